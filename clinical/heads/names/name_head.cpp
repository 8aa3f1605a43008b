#include "clinical/heads/names/name_head.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "base/wide_loops.hpp"
#include "clinical/heads/names/name_matcher.hpp"
#include "task/config/head_traits.hpp"

namespace hippocrypt::task {
namespace {

/// A selected word has the value rarity / sqrt(the sum of all squared rarities + this), so that few
/// words weigh less.
constexpr float word_count_offset = 10;

void add_multiple(float factor, const float* values, std::span<float> sum) {
  with_wide_vectors(sum.size(), [&] {
    for (std::size_t i = 0; i < sum.size(); ++i) sum[i] += factor * values[i];
  });
}

/// Calls `take` with the label, the place among all fields' neighbours and the value of each
/// neighbour of a label's best phrase.
template <class Take>
void for_each_neighbour(const NameLayout& names, const NameMatches& matches, const Take& take) {
  if (names.neighbours == 0) return;
  for (std::size_t field = 0; const NameMatches::OfLabel& own : matches.labels) {
    if (own.features[best_phrase] == 0) continue;
    while (own.label >= names.fields[field].first + names.fields[field].size) ++field;
    for (const std::uint16_t neighbour : own.neighbours)
      take(own.label, field * field_neighbours + neighbour, own[best_phrase]);
  }
}

void sort_inputs(std::vector<SparseInput>& inputs) {
  std::ranges::stable_sort(inputs, {}, &SparseInput::index);
}

}  // namespace

NameHead::NameHead(const TaskConfig& task, std::span<const float> values, double rate)
    : CaseHead{task, positive_name_weight},
      names_{task},
      scales_{name_scales(task, rate)},
      reads_states_{head_traits(task).encoder_share > 0},
      counts_words_{counts_words(task)} {
  if (values.empty()) return;
  HIPPOCRYPT_CHECK(values.size() >= names_.stored());
  weights_.assign_range(values.first(names_.stored()));
  remove_word_noise(task, weights_);
  slot_of_bucket_.assign(word_buckets, no_slot);
  for (std::size_t slot = 0; slot < names_.slots; ++slot) {
    if (const auto bucket = names_.bucket_in(values, slot))
      slot_of_bucket_[*bucket] = static_cast<std::uint16_t>(slot);
    rarity_of_slot_.push_back(names_.rarity_in(values, slot));
  }
}

float NameHead::word_value(const NameMatches& matches) const {
  float squares = word_count_offset;
  for (const std::uint16_t bucket : matches.buckets) {
    if (const std::uint16_t slot = slot_of_bucket_[bucket]; slot != no_slot)
      squares += rarity_of_slot_[slot] * rarity_of_slot_[slot];
  }
  return 1 / std::sqrt(squares);
}

void NameHead::add_inputs(const NameMatches& matches, std::size_t row,
                          std::vector<SparseInput>& inputs) const {
  const auto add = [&](std::size_t index, float value) {
    inputs.push_back({static_cast<std::uint32_t>(index), static_cast<std::uint32_t>(row), value});
  };
  for (const NameMatches::OfLabel& own : matches.labels) {
    if (own.label < names_.label_inputs && own[all_sentences] > 0)
      add(own.label, own[all_sentences]);
  }
  const float value = word_value(matches);
  for (const std::uint16_t bucket : matches.buckets) {
    if (const std::uint16_t slot = slot_of_bucket_[bucket]; slot != no_slot)
      add(names_.label_inputs + slot, value * rarity_of_slot_[slot]);
  }
}

void NameHead::add_input(std::size_t index, float value, std::span<float> logits) const {
  add_multiple(value, &weights_[names_.first_input_weight() + index * names_.labels], logits);
}

void NameHead::add_logits(const NameMatches& matches, std::span<float> logits) const {
  HIPPOCRYPT_CHECK(!weights_.empty(), "the head was made without its weights");
  auto next = matches.labels.begin();
  for (std::size_t label = 0; label < names_.labels; ++label) {
    const float* const own = &weights_[label * names_.label_weights];
    float sum = own[names_.features];
    if (next != matches.labels.end() && next->label == label) {
      for (std::size_t k = 0; k < names_.features; ++k) sum += own[k] * (*next)[k];
      ++next;
    }
    logits[label] += sum;
  }
  for_each_neighbour(names_, matches, [&](std::size_t label, std::size_t place, float value) {
    logits[label] += value * weights_[names_.first_neighbour_weight() + place];
  });
  std::vector<SparseInput> inputs;
  add_inputs(matches, 0, inputs);
  for (const SparseInput& input : inputs) add_input(input.index, input.value, logits);
}

Matrix NameHead::with_names(const HeadRows& rows, Matrix logits) const {
  for (std::size_t row = 0; row < rows.matches.size(); ++row) {
    if (rows.matches[row] != nullptr) add_logits(*rows.matches[row], logits.row(row));
  }
  return logits;
}

/// Appends the gradient of the shared weights, of each label's bias, and of the own weights of the
/// labels that any row has matched.
void NameHead::add_own_gradients(const HeadRows& rows, FactoredGradient& gradient) const {
  const std::size_t first = gradient.errors.cols() * gradient.features.cols();
  std::vector<std::span<const NameMatches::OfLabel>> rest(rows.matches.size());
  for (std::size_t row = 0; row < rest.size(); ++row) {
    if (rows.matches[row] != nullptr) rest[row] = rows.matches[row]->labels;
  }
  const auto add = [&](std::size_t place, std::span<const float> values, float scale) {
    const std::size_t end = gradient.values.size();
    gradient.values.resize(end + values.size());
    gradient.places.resize(end + values.size());
    for (std::size_t k = 0; k < values.size(); ++k) {
      gradient.values[end + k] = scale * values[k];
      gradient.places[end + k] = static_cast<std::uint32_t>(first + place + k);
    }
  };
  add(0, std::vector<float>(names_.shared_gradients()), 0);
  for (std::size_t of_field = 0; const LabelField& field : names_.fields) {
    std::array<float, most_name_features> field_sum{};
    for (std::size_t label = field.first; label < field.first + field.size; ++label) {
      const std::size_t place = names_.shared_gradients() + label * names_.label_weights;
      float bias = 0;
      bool is_matched = false;
      std::array<float, most_name_features> own{};
      for (std::size_t row = 0; row < rest.size(); ++row) {
        const float error = rows.matches[row] != nullptr ? gradient.errors(row, label) : 0;
        bias += error;
        if (rest[row].empty() || rest[row].front().label != label) continue;
        for (std::size_t k = 0; k < own.size(); ++k) own[k] += error * rest[row].front()[k];
        rest[row] = rest[row].subspan(1);
        is_matched = true;
      }
      if (is_matched) {
        add_multiple(1, own.data(), field_sum);
        add(place, std::span{own}.first(names_.features), scales_.own);
      }
      gradient.values.push_back(scales_.bias * bias);
      gradient.places.push_back(static_cast<std::uint32_t>(first + place + names_.features));
    }
    of_field += names_.label_weights;
    const std::span shared{gradient.values};
    add_multiple(scales_.shared, field_sum.data(), shared.first(names_.features));
    add_multiple(scales_.of_field, field_sum.data(), shared.subspan(of_field, names_.features));
  }
}

void NameHead::add_neighbour_gradients(const HeadRows& rows, FactoredGradient& gradient) const {
  std::vector<std::pair<std::size_t, float>> terms;
  for (std::size_t row = 0; row < rows.matches.size(); ++row) {
    if (rows.matches[row] == nullptr) continue;
    const auto add = [&](std::size_t label, std::size_t place, float value) {
      terms.emplace_back(place, scales_.neighbour * value * gradient.errors(row, label));
    };
    for_each_neighbour(names_, *rows.matches[row], add);
  }
  std::ranges::sort(terms, {}, &std::pair<std::size_t, float>::first);
  const std::size_t first = gradient.errors.cols() * gradient.features.cols() +
                            names_.shared_gradients() + names_.first_neighbour_weight();
  for (const auto& [place, term] : terms) {
    if (gradient.places.back() != first + place) {
      gradient.places.push_back(static_cast<std::uint32_t>(first + place));
      gradient.values.push_back(0);
    }
    gradient.values.back() += term;
  }
}

void NameHead::extend_gradient(const HeadRows& rows, FactoredGradient& gradient) const {
  add_own_gradients(rows, gradient);
  add_neighbour_gradients(rows, gradient);
  for (std::size_t row = 0; row < rows.matches.size(); ++row) {
    if (rows.matches[row] != nullptr) add_inputs(*rows.matches[row], row, gradient.inputs);
  }
  for (SparseInput& input : gradient.inputs) {
    input.value *= input.index < names_.label_inputs ? scales_.label_input : scales_.word_input;
  }
  sort_inputs(gradient.inputs);
  gradient.first_input = gradient.errors.cols() * gradient.features.cols() +
                         names_.shared_gradients() + names_.first_input_weight();
}

/// Gives each of the unit's distinct words in the round's slices the same value.
FactoredGradient NameHead::word_counts(const HeadRows& rows, std::size_t round,
                                       float length) const {
  FactoredGradient table;
  const std::size_t columns = names_.table_columns;
  for (const NameMatches* matches : rows.matches) {
    if (matches == nullptr) continue;
    for (const std::size_t bucket : matches->buckets) {
      if (bucket % word_slices / columns == round)
        table.places.push_back(
            static_cast<std::uint32_t>(bucket / word_slices * columns + bucket % columns));
    }
  }
  std::ranges::sort(table.places);
  table.places.erase(std::ranges::unique(table.places).begin(), table.places.end());
  const std::size_t words = table.places.size();
  table.values.assign(words, length / std::sqrt(static_cast<float>(words)));
  return table;
}

FactoredGradient NameHead::word_table(const HeadRows& rows, std::size_t round, float length,
                                      Matrix& labels) const {
  if (counts_words_) return word_counts(rows, round, length);
  labels = Matrix{rows.matches.size(), names_.labels};
  std::ranges::transform(std::span{rows.targets}.first(labels.size()), labels.data(),
                         [](std::uint8_t target) { return target == 1 ? 1.0F : 0.0F; });
  FactoredGradient table{labels, labels.view().columns(0, 0)};
  for (std::uint32_t row = 0; row < rows.matches.size(); ++row) {
    const auto known = static_cast<std::size_t>(std::ranges::count(labels.row(row), 1.0F));
    if (rows.matches[row] == nullptr || known == 0) continue;
    const std::size_t before = table.inputs.size();
    for (const std::uint16_t bucket : rows.matches[row]->buckets) {
      if (bucket % word_slices == round)
        table.inputs.push_back({static_cast<std::uint32_t>(bucket / word_slices), row});
    }
    const auto words = std::span{table.inputs}.subspan(before);
    for (SparseInput& word : words)
      word.value = length / std::sqrt(static_cast<float>(words.size() * known));
  }
  sort_inputs(table.inputs);
  return table;
}

void NameHead::score_sentences(
    const MatchedText& note, const NameMatches& of_case,
    const std::function<void(std::string_view, std::span<const float>)>& take) const {
  const float of_word = word_value(of_case);
  std::vector<float> logits(names_.labels);
  std::vector<std::size_t> last_sentence(names_.slots, SIZE_MAX);
  auto match = note.sentences.begin();
  std::array found{std::span{note.values}, std::span{note.phrases}};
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
    for (std::span<const SentenceFeatures>& rest : found) {
      for (; !rest.empty() && rest.front().sentence == s; rest = rest.subspan(1)) {
        const auto& [sentence, label, features, phrase] = rest.front();
        for (std::size_t k = word_features; k < names_.features; ++k)
          logits[label] +=
              weights_[label * names_.label_weights + k] * static_cast<float>(features[k]);
      }
    }
    for (; word < note.words.sentences[s].end; ++word) {
      const WordHash hash = note.words.words[word];
      const std::uint16_t slot = slot_of_bucket_[bucket_of(hash)];
      if (slot == no_slot || std::exchange(last_sentence[slot], s) == s) continue;
      if (!is_number_word(hash) && std::ranges::binary_search(of_case.buckets, bucket_of(hash)))
        add_input(names_.label_inputs + slot, of_word * rarity_of_slot_[slot], logits);
    }
    take(note.words.sentences[s].text, logits);
  }
}

}  // namespace hippocrypt::task
