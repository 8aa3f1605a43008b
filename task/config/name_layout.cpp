#include "task/config/name_layout.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <ranges>
#include <utility>

#include "hippocrypt/check.hpp"

namespace hippocrypt::task {
namespace {

constexpr std::array<float, most_name_features> start_weights{
    1.5F, 1,    2,    1,    1.5F, 2,       // words
    0.5F, 1,    3,    1,    1,    -3, -3,  // context
    1,    0.5F, 0.5F, 0.5F, 0,    0,  0};  // phrases
/// A run with noise fills at most half of the slots, so that a hospital's own model can add its own
/// words.
constexpr std::size_t selections = 2;

constexpr std::size_t most_tabled_labels = 128, counted_slices = 4;
/// With more, the weights of words would exceed what an adapter may hold.
constexpr std::size_t most_labels_with_words = 8000;
/// A higher rate mostly makes up for hospitals that have fewer patients than they declare.
constexpr double most_slowed_rate = 120;
/// With counted words, the weights that many patients inform learn at no higher rates than these.
constexpr double most_shared_rate = 0.8, most_field_rate = 4, most_own_rate = 30,
                 most_bias_rate = 5;
constexpr float counted_word_scale = 2, largest_rarity = 8;
/// A word's weight of so many times the noise on words is halved.
constexpr double halved_deviations = 3;
/// Neighbours have 0.3 times the scale of counted words, and so of their noise. This halves a
/// neighbour's weight at 1.7 times its own noise.
constexpr double halved_neighbour_deviations = 0.5;

void shrink(std::span<float> weights, double halved) {
  for (float& weight : weights) {
    const double square = double{weight} * double{weight};
    weight *= static_cast<float>(square / (square + halved * halved));
  }
}

/// Clears the weights of empty slots, and returns their standard deviation.
double take_noise_of_empty_slots(const NameLayout& layout, std::span<float> values) {
  double squares = 0, count = 0;
  for (std::size_t slot = 0; slot < layout.slots; ++slot) {
    if (layout.bucket_in(values, slot)) continue;
    for (float& weight : layout.slot_weights(values, slot)) {
      squares += double{weight} * double{weight};
      weight = 0;
    }
    count += static_cast<double>(layout.labels);
  }
  return squares == 0 ? 0 : std::sqrt(squares / count);
}

void multiply_by_rarities(const NameLayout& layout, std::span<float> values) {
  for (std::size_t slot = 0; slot < layout.rarities; ++slot) {
    const float rarity = layout.rarity_in(values, slot);
    for (float& weight : layout.slot_weights(values, slot)) weight *= rarity;
  }
}

void take_over_neighbours(const NameLayout& from, std::span<float> start, const NameLayout& to,
                          std::span<float> values) {
  if (from.neighbours == 0 || to.neighbours == 0) return;
  for (const auto& [old_place, field] : std::views::enumerate(from.fields)) {
    const auto same = std::ranges::find(to.fields, field.name, &LabelField::name);
    if (same == to.fields.end()) continue;
    const auto place = static_cast<std::size_t>(same - to.fields.begin());
    std::ranges::copy(from.neighbour_weights(start, static_cast<std::size_t>(old_place)),
                      to.neighbour_weights(values, place).begin());
  }
}

}  // namespace

bool counts_words(const TaskConfig& task) {
  return task.reads_phrases() && task.labels.size() > most_tabled_labels;
}

bool picks_one_of_many(const TaskConfig& task) {
  return counts_words(task) && !has_multi_label(task);
}

bool may_select_words(const TaskConfig& task) {
  return task.labels.size() <=
         (task.reads_phrases() ? most_labels_with_words : most_labels_with_inputs);
}

std::uint32_t word_selection_rounds(const TaskConfig& task) {
  return counts_words(task) ? word_slices / counted_slices : word_slices;
}

NameScales name_scales(const TaskConfig& task, double rate) {
  const NameScales few;
  if (!counts_words(task)) return few;
  // Many labels need a high rate for their words. The weights that every patient informs would
  // overshoot at that rate, and use up the clipping norm.
  const auto slowed = [rate](float scale, double largest_rate) {
    return std::min(scale,
                    static_cast<float>(std::sqrt(largest_rate / std::min(rate, most_slowed_rate))));
  };
  return {.shared = slowed(few.shared, most_shared_rate),
          .of_field = slowed(few.of_field, most_field_rate),
          .own = slowed(few.own, most_own_rate),
          .bias = slowed(few.bias, most_bias_rate),
          .word_input = counted_word_scale};
}

NameLayout::NameLayout(const TaskConfig& task) {
  if (!task.matches_names()) return;
  fields = label_fields(task);
  labels = task.labels.size();
  features = name_features(task);
  label_weights = features + 1;
  label_inputs = labels > most_labels_with_inputs ? 0 : labels;
  table_columns = counts_words(task) ? counted_slices : labels;
  if (task.selected_words && may_select_words(task)) slots = selections * word_slices * slice_slots;
  if (slots > 0 && picks_one_of_many(task)) {
    neighbours = fields.size() * field_neighbours;
    rarities = slots;
  }
}

std::optional<std::uint16_t> NameLayout::bucket_in(std::span<const float> values,
                                                   std::size_t slot) const {
  const float place = std::round(values[weights() + slot]) - 1;
  if (!(place >= 0 && place < slice_buckets)) return {};
  return static_cast<std::uint16_t>(static_cast<std::size_t>(place) * word_slices +
                                    slot / slice_slots % word_slices);
}

float NameLayout::rarity_in(std::span<const float> values, std::size_t slot) const {
  if (rarities == 0) return 1;
  const float rarity = values[weights() + slots + slot];
  return rarity > 0 ? std::min(rarity, largest_rarity) : 0;
}

void NameLayout::set_rarity(std::span<float> values, std::size_t slot, float rarity) const {
  if (rarities > 0) values[weights() + slots + slot] = rarity;
}

void NameLayout::move(std::span<const float> step, const NameScales& scales,
                      std::span<float> values) const {
  const auto own = step.subspan(shared_gradients());
  for (std::size_t f = 0; f < fields.size(); ++f) {
    for (std::size_t label = fields[f].first; label < fields[f].first + fields[f].size; ++label) {
      const std::size_t at = label * label_weights;
      for (std::size_t k = 0; k < features; ++k) {
        values[at + k] += scales.shared * step[k] +
                          scales.of_field * step[(1 + f) * label_weights + k] +
                          scales.own * own[at + k];
      }
      values[at + features] += scales.bias * own[at + features];
    }
  }
  for (std::size_t at = first_neighbour_weight(); at < first_input_weight(); ++at)
    values[at] += scales.neighbour * own[at];
  const std::size_t first_word = first_input_weight() + label_inputs * labels;
  for (std::size_t at = first_input_weight(); at < weights(); ++at)
    values[at] += (at < first_word ? scales.label_input : scales.word_input) * own[at];
}

void initialize_name_values(const TaskConfig& task, std::span<float> values) {
  const NameLayout layout{task};
  for (const LabelField& field : layout.fields) {
    // It adds to the linear head's -log(size). Rounding gives all parties the same bits.
    const double bias =
        std::round(64 * (0.7 * std::log(static_cast<double>(field.size)) - 3.3)) / 64;
    for (std::size_t label = field.first; label < field.first + field.size; ++label) {
      const auto own = values.subspan(label * layout.label_weights, layout.label_weights);
      std::copy_n(start_weights.begin(), layout.features, own.begin());
      own.back() = field.multi_label ? static_cast<float>(bias) : 0;
    }
  }
}

void remove_word_noise(const TaskConfig& task, std::span<float> values) {
  if (!task.reads_phrases()) return;
  const NameLayout layout{task};
  const double noise = take_noise_of_empty_slots(layout, values);
  if (noise == 0) return;
  for (std::size_t slot = 0; slot < layout.slots; ++slot) {
    if (layout.bucket_in(values, slot))
      shrink(layout.slot_weights(values, slot), halved_deviations * noise);
  }
  shrink(values.subspan(layout.first_neighbour_weight(), layout.neighbours),
         halved_neighbour_deviations * noise);
}

void take_over_name_values(const TaskConfig& of_start, std::span<const float> stored,
                           const TaskConfig& task, std::span<float> values) {
  const NameLayout from{of_start}, to{task};
  HIPPOCRYPT_CHECK(from.features == to.features);
  std::vector<float> start{stored.begin(), stored.end()};
  remove_word_noise(of_start, start);
  if (to.rarities == 0) multiply_by_rarities(from, start);
  std::map<std::string_view, std::size_t> places;
  for (const std::string& label : of_start.labels) places.emplace(label, places.size());
  std::vector<std::pair<std::size_t, std::size_t>> labels;
  for (std::size_t label = 0; label < to.labels; ++label) {
    if (const auto same = places.find(task.labels[label]); same != places.end())
      labels.emplace_back(same->second, label);
  }
  auto inputs = labels;
  if (from.label_inputs == 0 || to.label_inputs == 0) inputs.clear();
  for (std::size_t slot = 0; slot < std::min(from.slots, to.slots); ++slot) {
    inputs.emplace_back(from.label_inputs + slot, to.label_inputs + slot);
    values[to.weights() + slot] = start[from.weights() + slot];
    to.set_rarity(values, slot, from.rarity_in(start, slot));
  }
  take_over_neighbours(from, start, to, values);
  for (const auto& [old_label, label] : labels) {
    std::ranges::copy(std::span{start}.subspan(old_label * to.label_weights, to.label_weights),
                      &values[label * to.label_weights]);
    for (const auto& [old_input, input] : inputs) {
      values[to.first_input_weight() + input * to.labels + label] =
          start[from.first_input_weight() + old_input * from.labels + old_label];
    }
  }
}

}  // namespace hippocrypt::task
