#include "task/config/estimate.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <numbers>

namespace hippocrypt::task {
namespace {

/// Is below 5 %, which leaves room for the approximation in macro F1.
constexpr double miss_probability = 0.03;

/// Returns the square of the distance within which the noise on one count is taken to stay, in
/// so many intervals at once.
double squared_margin(const NoisyCounts& counts, std::size_t intervals = 1) {
  const double each = miss_probability / static_cast<double>(intervals);
  double low = 0, high = 10;
  while (high - low > 1e-9) {
    const double z = (low + high) / 2;
    (std::erfc(z / std::numbers::sqrt2) * counts.candidates > each ? low : high) = z;
  }
  return std::pow(high * counts.deviation, 2);
}

/// Holds a sum of counts, and its variance in multiples of one count's.
struct NoisySum {
  double value = 0, variance = 0;
};

/// Describes the measure part / (part + rest), where both have independent noise.
struct Proportion {
  NoisySum part, rest;
};

/// Fieller's interval holds each p for which (1 - p) part - p rest is within its noise of 0.
Estimate estimate_proportion(std::string name, const Proportion& sums, double margin) {
  const double part = std::max(0.0, sums.part.value);
  const double whole = part + std::max(0.0, sums.rest.value);
  // These p satisfy a p^2 - 2 b p + c <= 0.
  const double a = whole * whole - margin * (sums.part.variance + sums.rest.variance);
  const double b = part * whole - margin * sums.part.variance;
  const double c = part * part - margin * sums.part.variance;
  const double value = whole > 0 ? part / whole : 0;
  Estimate estimate{std::move(name), value, c <= 0 ? 0 : value, a - 2 * b + c <= 0 ? 1 : value};
  const double scaled_root = b + std::copysign(std::sqrt(b * b - a * c), b);
  for (const double root : {scaled_root / a, c / scaled_root}) {
    if (!(root >= 0 && root <= 1)) continue;
    estimate.low = std::min(estimate.low, root);
    estimate.high = std::max(estimate.high, root);
  }
  return estimate;
}

Proportion f1_proportion(const NoisyCounts& counts, std::size_t label) {
  const std::span<const double> sums = counts.sums;
  if (counts.layout.kind != CountKind::confusion)
    return {{2 * sums[3 * label], 4}, {sums[3 * label + 1] + sums[3 * label + 2], 2}};
  const std::size_t labels = counts.layout.labels;
  Proportion f1{{2 * sums[label * labels + label], 4}, {}};
  for (std::size_t other = 0; other < labels; ++other) {
    if (other == label) continue;
    f1.rest.value += sums[label * labels + other] + sums[other * labels + label];
    f1.rest.variance += 2;
  }
  return f1;
}

/// The errors of frequent labels add up in squares. Those of labels that the noise hides may all
/// have one sign, so they add up as they are, from intervals that hold for all labels at once.
Estimate estimate_macro_f1(const NoisyCounts& counts, double margin) {
  Estimate sum{measure_name(counts.layout.kind)};
  const double joint_margin = squared_margin(counts, counts.layout.labels);
  double squares_below = 0, squares_above = 0;
  for (std::size_t label = 0; label < counts.layout.labels; ++label) {
    Proportion f1 = f1_proportion(counts, label);
    const bool is_frequent =
        std::min(f1.part.value / std::sqrt(f1.part.variance),
                 f1.rest.value / std::sqrt(f1.rest.variance)) > std::sqrt(margin);
    // A cell beside the diagonal belongs to two labels, which at most doubles its variance.
    if (is_frequent && counts.layout.kind == CountKind::confusion) f1.rest.variance *= 2;
    const Estimate one = estimate_proportion({}, f1, is_frequent ? margin : joint_margin);
    sum.value += one.value;
    sum.low += is_frequent ? one.value : one.low;
    sum.high += is_frequent ? one.value : one.high;
    if (!is_frequent) continue;
    squares_below += std::pow(one.value - one.low, 2);
    squares_above += std::pow(one.high - one.value, 2);
  }
  const auto labels = static_cast<double>(counts.layout.labels);
  return {sum.name, sum.value / labels, (sum.low - std::sqrt(squares_below)) / labels,
          (sum.high + std::sqrt(squares_above)) / labels};
}

/// Returns the accuracy of a confusion matrix, or else the micro F1.
Estimate estimate_over_labels(const NoisyCounts& counts, double margin) {
  const bool is_matrix = counts.layout.kind == CountKind::confusion;
  const std::size_t stride = is_matrix ? counts.layout.labels + 1 : 3;
  Proportion all;
  for (std::size_t i = 0; i < counts.sums.size(); ++i) {
    const bool is_right = i % stride == 0;
    const double weight = is_right && !is_matrix ? 2 : 1;
    NoisySum& sum = is_right ? all.part : all.rest;
    sum.value += weight * counts.sums[i];
    sum.variance += weight * weight;
  }
  return estimate_proportion(is_matrix ? "accuracy" : "micro F1", all, margin);
}

/// The interval holds if the errors of all fields have one sign.
Estimate estimate_mean_f1(const NoisyCounts& counts) {
  Estimate mean{measure_name(CountKind::fields)};
  const auto fields = static_cast<double>(counts.layout.fields.size());
  for (const NoisyCounts& field : counts_by_field(counts)) {
    const Estimate own = estimates_of(field).front();
    mean.value += own.value / fields;
    mean.low += own.low / fields;
    mean.high += own.high / fields;
  }
  return mean;
}

}  // namespace

std::vector<NoisyCounts> counts_by_field(const NoisyCounts& counts) {
  std::vector<NoisyCounts> fields;
  for (std::size_t first = 0; const CountLayout& field : counts.layout.fields) {
    fields.push_back({field, counts.sums.subspan(first, field.size()), counts.deviation,
                      counts.clip, counts.candidates});
    first += field.size();
  }
  return fields;
}

Estimate field_score(const NoisyCounts& counts) {
  Estimate score = estimate_over_labels(counts, squared_margin(counts));
  if (!counts.layout.multi_label) score.name = "accuracy";  // It equals the micro F1.
  return score;
}

const char* measure_name(CountKind kind) {
  if (kind == CountKind::loss) return "loss";
  if (kind == CountKind::codes) return "micro F1";
  if (kind == CountKind::rouge) return "ROUGE-L";
  if (kind == CountKind::fields) return "mean F1";
  return kind == CountKind::facts ? "strict F1" : "macro F1";
}

double exact_measure(const CountLayout& layout, std::span<const double> sums) {
  if (layout.kind == CountKind::loss) return sums[0] / (sums[0] + sums[1]);
  if (layout.kind == CountKind::rouge) return sums[0] > 0 ? sums[0] / (sums[0] + sums[1]) : 0;
  double sum = 0, averaged = 0;
  for (const NoisyCounts& field : counts_by_field({layout, sums})) {
    sum += exact_measure(field.layout, field.sums);
    if (std::ranges::max(field.sums) > 0) ++averaged;
  }
  if (layout.kind == CountKind::fields) return sum / std::max(averaged, 1.0);
  for (std::size_t label = 0; label < std::max<std::size_t>(layout.labels, 1); ++label) {
    const auto [part, rest] = f1_proportion({layout, sums}, label);
    const double whole = part.value + rest.value;
    if (whole > 0) sum += part.value / whole;
    if (whole > 0 || layout.multi_label) ++averaged;
  }
  return sum / std::max(averaged, 1.0);
}

std::vector<Estimate> estimates_of(const NoisyCounts& counts) {
  const double margin = squared_margin(counts);
  const CountKind kind = counts.layout.kind;
  const auto first_against = [&](const char* name, std::size_t other) {
    return estimate_proportion(name, {{counts.sums[0], 1}, {counts.sums[other], 1}}, margin);
  };
  if (kind == CountKind::loss) {
    Estimate loss = first_against(measure_name(kind), 1);
    for (double* figure : {&loss.value, &loss.low, &loss.high}) *figure *= counts.clip;
    return {loss};
  }
  if (counts.layout.has_content) {
    const Proportion copied{{counts.sums[2], 1}, {counts.sums[3], 1}};
    return {first_against(measure_name(kind), 1),
            estimate_proportion("F1 of copied phrases", copied, margin)};
  }
  if (kind == CountKind::rouge) return {first_against(measure_name(kind), 1)};
  if (kind == CountKind::fields) return {estimate_mean_f1(counts)};
  if (kind == CountKind::confusion || kind == CountKind::labels)
    return {estimate_macro_f1(counts, margin), estimate_over_labels(counts, margin)};
  return {estimate_proportion(measure_name(kind), f1_proportion(counts, 0), margin),
          first_against("precision", 1), first_against("recall", 2)};
}

std::vector<Estimate> label_estimates(const NoisyCounts& counts) {
  const double margin = squared_margin(counts);
  std::vector<Estimate> estimates;
  for (std::size_t label = 0; label < counts.layout.labels; ++label)
    estimates.push_back(estimate_proportion({}, f1_proportion(counts, label), margin));
  return estimates;
}

std::string estimate_text(CountKind kind, const Estimate& estimate) {
  if (kind == CountKind::loss)
    return fmt::format("{:.3f} ({:.3f} to {:.3f})", estimate.value, estimate.low, estimate.high);
  return fmt::format("{:.1f} % ({:.1f} to {:.1f})", 100 * estimate.value, 100 * estimate.low,
                     100 * estimate.high);
}

}  // namespace hippocrypt::task
