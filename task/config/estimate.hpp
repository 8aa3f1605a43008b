#pragma once
// Derives a task's measures from noisy counts, with intervals that cover the noise.

#include <span>
#include <string>
#include <vector>

#include "task/config/counts.hpp"

namespace hippocrypt::task {

/// The value without noise is between `low` and `high` with a probability of at least 95 %.
struct Estimate {
  std::string name;
  double value = 0, low = 0, high = 0;
};

struct NoisyCounts {
  CountLayout layout;
  std::span<const double> sums;  ///< layout.size() of them, all finite
  double deviation = 0;          ///< of the independent noise on each
  double clip = 1;
  /// The intervals hold for so many evaluations at once, and therefore for the best of them.
  std::uint32_t candidates = 1;
};

/// Returns "loss", "strict F1", "macro F1", "micro F1", "ROUGE-L", or "mean F1" over the measures
/// of fields.
const char* measure_name(CountKind kind);

/// Returns the measure of counts without noise, from 0 to 1; a loss is a share of its clip. Macro
/// F1 leaves out the labels that are neither true nor predicted, except with multi_label.
double exact_measure(const CountLayout& layout, std::span<const double> sums);

/// Returns the counts of each named field.
std::vector<NoisyCounts> counts_by_field(const NoisyCounts& counts);

/// Returns a named field's accuracy, or with multi_label its micro F1.
Estimate field_score(const NoisyCounts& counts);

/// Returns the task's measure, followed by those that the same counts give.
std::vector<Estimate> estimates_of(const NoisyCounts& counts);

/// Returns the F1 of each label, without names.
std::vector<Estimate> label_estimates(const NoisyCounts& counts);

/// Returns how much better `after` is than `before`.
inline double gain_of(CountKind kind, const Estimate& before, const Estimate& after) {
  return kind == CountKind::loss ? before.value - after.value : after.value - before.value;
}

/// Returns a text such as "60.2 % (58.1 to 62.4)".
std::string estimate_text(CountKind kind, const Estimate& estimate);

}  // namespace hippocrypt::task
