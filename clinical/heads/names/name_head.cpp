#include "clinical/heads/names/name_head.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "clinical/heads/names/name_matcher.hpp"
#include "task/config/head_traits.hpp"

namespace hippocrypt::task {
namespace {

/// Selected words have the value 1 / sqrt(their number + this), so that few words weigh less.
constexpr float word_count_offset = 10;

void add_multiple(float factor, const float* values, std::span<float> sum) {
  for (std::size_t i = 0; i < sum.size(); ++i) sum[i] += factor * values[i];
}

}  // namespace

NameHead::NameHead(const TaskConfig& task, std::span<const float> values)
    : CaseHead{task, positive_name_weight},
      names_{task},
      reads_states_{head_traits(task).encoder_share > 0},
      weights_{values} {
  if (values.empty()) return;
  HIPPOCRYPT_CHECK(values.size() >= names_.stored());
  slot_of_bucket_.assign(word_buckets, no_slot);
  for (std::size_t slot = 0; slot < names_.slots; ++slot) {
    if (const auto bucket = names_.bucket_in(values, slot))
      slot_of_bucket_[*bucket] = static_cast<std::uint16_t>(slot);
  }
}

float NameHead::word_value(const NameMatches& matches) const {
  const auto count = std::ranges::count_if(
      matches.buckets, [this](std::uint16_t bucket) { return slot_of_bucket_[bucket] != no_slot; });
  return 1 / std::sqrt(static_cast<float>(count) + word_count_offset);
}

void NameHead::add_inputs(const NameMatches& matches, std::size_t row,
                          std::vector<Input>& inputs) const {
  for (std::size_t label = 0; label < names_.label_inputs; ++label) {
    if (const float value = feature_at(matches, label, all_sentences); value > 0)
      inputs.push_back({label, row, value});
  }
  const float value = word_value(matches);
  for (const std::uint16_t bucket : matches.buckets) {
    if (const std::uint16_t slot = slot_of_bucket_[bucket]; slot != no_slot)
      inputs.push_back({names_.label_inputs + slot, row, value});
  }
}

void NameHead::add_input(std::size_t index, float value, std::span<float> logits) const {
  add_multiple(value, &weights_[names_.first_input_weight() + index * names_.labels], logits);
}

void NameHead::add_logits(const NameMatches& matches, std::span<float> logits) const {
  for (std::size_t label = 0; label < names_.labels; ++label) {
    const float* const own = &weights_[label * names_.label_weights];
    float sum = own[names_.features];
    for (std::size_t k = 0; k < names_.features; ++k) sum += own[k] * feature_at(matches, label, k);
    logits[label] += sum;
  }
  std::vector<Input> inputs;
  add_inputs(matches, 0, inputs);
  for (const Input& input : inputs) add_input(input.index, input.value, logits);
}

Matrix NameHead::with_names(const HeadRows& rows, Matrix logits) const {
  HIPPOCRYPT_CHECK(!weights_.empty(), "the head was made without its weights");
  for (std::size_t row = 0; row < rows.matches.size(); ++row) {
    if (rows.matches[row] != nullptr) add_logits(*rows.matches[row], logits.row(row));
  }
  return logits;
}

/// Appends the sum of each input's value times the factors of its row, at the input's place.
void NameHead::add_products(std::vector<Input> inputs, ConstMatrixView factors, std::size_t first,
                            HeadGradient& gradient) {
  std::ranges::stable_sort(inputs, {}, &Input::index);
  const std::size_t width = factors.cols();
  std::size_t end = gradient.values.size();
  gradient.values.resize(end + inputs.size() * width);
  gradient.places.resize(gradient.values.size());
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    if (i == 0 || inputs[i].index != inputs[i - 1].index) {
      std::iota(&gradient.places[end], &gradient.places[end] + width,
                static_cast<std::uint32_t>(first + inputs[i].index * width));
      end += width;
    }
    add_multiple(inputs[i].value, factors.row(inputs[i].row).data(),
                 {&gradient.values[end - width], width});
  }
  gradient.values.resize(end);
  gradient.places.resize(end);
}

void NameHead::extend_gradient(const HeadRows& rows, ConstMatrixView errors,
                               HeadGradient& gradient) const {
  const std::size_t first = gradient.values.size();
  const std::size_t dense = names_.shared_gradients() + names_.first_input_weight();
  gradient.values.resize(first + dense);
  gradient.places.resize(first + dense);
  std::iota(gradient.places.begin(), gradient.places.end(), 0U);
  float* const shared = &gradient.values[first];
  std::vector<Input> inputs;
  for (std::size_t row = 0; row < rows.matches.size(); ++row) {
    if (rows.matches[row] == nullptr) continue;
    add_inputs(*rows.matches[row], row, inputs);
    for (float* of_field = shared; const LabelField& field : names_.fields) {
      of_field += names_.label_weights;
      for (std::size_t label = field.first; label < field.first + field.size; ++label) {
        float* const own = shared + names_.shared_gradients() + label * names_.label_weights;
        for (std::size_t k = 0; k < names_.features; ++k) {
          const float value = errors(row, label) * feature_at(*rows.matches[row], label, k);
          shared[k] += name_scales::shared * value;
          of_field[k] += name_scales::of_field * value;
          own[k] += name_scales::own * value;
        }
        own[names_.features] += name_scales::bias * errors(row, label);
      }
    }
  }
  for (Input& input : inputs)
    input.value *=
        input.index < names_.label_inputs ? name_scales::label_input : name_scales::word_input;
  add_products(std::move(inputs), errors, first + dense, gradient);
}

HeadGradient NameHead::word_table(const HeadRows& rows, std::size_t slice, float length) const {
  Matrix labels{rows.matches.size(), names_.labels};
  std::ranges::transform(std::span{rows.targets}.first(labels.size()), labels.data(),
                         [](std::uint8_t target) { return target == 1 ? 1.0F : 0.0F; });
  std::vector<Input> inputs;
  for (std::size_t row = 0; row < rows.matches.size(); ++row) {
    const auto known = static_cast<std::size_t>(std::ranges::count(labels.row(row), 1.0F));
    if (rows.matches[row] == nullptr || known == 0) continue;
    const std::size_t before = inputs.size();
    for (const std::uint16_t bucket : rows.matches[row]->buckets) {
      if (bucket % word_slices == slice) inputs.push_back({bucket / word_slices, row});
    }
    const auto words = std::span{inputs}.subspan(before);
    for (Input& word : words)
      word.value = length / std::sqrt(static_cast<float>(words.size() * known));
  }
  HeadGradient table;
  add_products(std::move(inputs), labels, 0, table);
  return table;
}

void NameHead::score_sentences(
    const MatchedText& note, const NameMatches& of_case,
    const std::function<void(std::string_view, std::span<const float>)>& take) const {
  const float of_word = word_value(of_case);
  std::vector<float> logits(names_.labels);
  std::vector<std::size_t> last_sentence(names_.slots, SIZE_MAX);
  auto match = note.sentences.begin();
  auto stated = note.values.begin();
  for (std::size_t s = 0, word = 0; s < note.words.sentences.size(); ++s) {
    std::ranges::fill(logits, 0.0F);
    for (; match != note.sentences.end() && match->sentence == s; ++match) {
      const double square = match->share * match->share;
      const std::array features{match->share,
                                square,
                                damped_sum(square),
                                match->is_whole() ? 1.0 : 0,
                                match->affirmed_share * match->affirmed_share,
                                match->has_pattern ? 1.0 : 0};
      for (std::size_t k = 0; k < features.size(); ++k)
        logits[match->label] +=
            weights_[match->label * names_.label_weights + k] * static_cast<float>(features[k]);
      if (names_.label_inputs > 0)
        add_input(match->label, static_cast<float>(features[all_sentences]), logits);
    }
    for (; stated != note.values.end() && stated->sentence == s; ++stated) {
      for (std::size_t k = word_features; k < names_.features; ++k)
        logits[stated->label] += weights_[stated->label * names_.label_weights + k] *
                                 static_cast<float>(stated->features[k]);
    }
    for (; word < note.words.sentences[s].end; ++word) {
      const WordHash hash = note.words.words[word];
      const std::uint16_t slot = slot_of_bucket_[bucket_of(hash)];
      if (slot == no_slot || std::exchange(last_sentence[slot], s) == s) continue;
      if (!is_number_word(hash) && std::ranges::binary_search(of_case.buckets, bucket_of(hash)))
        add_input(names_.label_inputs + slot, of_word, logits);
    }
    take(note.words.sentences[s].text, logits);
  }
}

}  // namespace hippocrypt::task
