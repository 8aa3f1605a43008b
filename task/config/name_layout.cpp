#include "task/config/name_layout.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "hippocrypt/check.hpp"

namespace hippocrypt::task {
namespace {

constexpr std::array<float, most_name_features> start_weights{1.5F, 1, 2, 1, 1.5F, 2, 0.5F,
                                                              1,    3, 1, 1, -3,   -3};
/// A run fills at most half of the slots, so that a hospital's own model can add its own words.
constexpr std::size_t selections = 2;

}  // namespace

NameLayout::NameLayout(const TaskConfig& task) {
  if (!task.matches_names()) return;
  fields = label_fields(task);
  labels = task.labels.size();
  features = name_features(task);
  label_weights = features + 1;
  if (labels > most_labels_with_inputs) return;
  label_inputs = labels;
  slots = task.selected_words ? selections * word_slices * slice_slots : 0;
}

std::optional<std::uint16_t> NameLayout::bucket_in(std::span<const float> values,
                                                   std::size_t slot) const {
  const float place = std::round(values[weights() + slot]) - 1;
  if (!(place >= 0 && place < slice_buckets)) return {};
  return static_cast<std::uint16_t>(static_cast<std::size_t>(place) * word_slices +
                                    slot / slice_slots % word_slices);
}

void NameLayout::move(std::span<const float> step, std::span<float> values) const {
  const auto own = step.subspan(shared_gradients());
  for (std::size_t f = 0; f < fields.size(); ++f) {
    for (std::size_t label = fields[f].first; label < fields[f].first + fields[f].size; ++label) {
      const std::size_t at = label * label_weights;
      for (std::size_t k = 0; k < features; ++k) {
        values[at + k] += name_scales::shared * step[k] +
                          name_scales::of_field * step[(1 + f) * label_weights + k] +
                          name_scales::own * own[at + k];
      }
      values[at + features] += name_scales::bias * own[at + features];
    }
  }
  const std::size_t first_word = first_input_weight() + label_inputs * labels;
  for (std::size_t at = first_input_weight(); at < weights(); ++at)
    values[at] += (at < first_word ? name_scales::label_input : name_scales::word_input) * own[at];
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

void take_over_name_values(const TaskConfig& of_start, std::span<const float> start,
                           const TaskConfig& task, std::span<float> values) {
  const NameLayout from{of_start}, to{task};
  HIPPOCRYPT_CHECK(from.features == to.features);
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
  }
  for (const auto& [old_label, label] : labels) {
    std::ranges::copy(start.subspan(old_label * to.label_weights, to.label_weights),
                      &values[label * to.label_weights]);
    for (const auto& [old_input, input] : inputs) {
      values[to.first_input_weight() + input * to.labels + label] =
          start[from.first_input_weight() + old_input * from.labels + old_label];
    }
  }
}

}  // namespace hippocrypt::task
