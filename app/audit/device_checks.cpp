#include "app/audit/device_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace hippocrypt::app {
namespace {

using DevicePatients = std::vector<federation::DataUnit>;
using StepSums = std::vector<StepSum>;

constexpr std::size_t device_repeats = 3;
/// The sum of a batch is exact, but it is compared as floats.
constexpr double float_sum_tolerance = 1e-6;

/// Returns the relative error that rounding may cause. model/engine/README.md has measurements.
double gradient_tolerance(federation::Precision precision) {
  if (precision == federation::Precision::fp32) return 0.002;
  return precision == federation::Precision::fp16 ? 0.1 : 0.5;
}

/// Returns infinity if a value is not finite or the reference is zero, so that neither can pass.
double relative_distance(std::span<const float> found, std::span<const float> reference) {
  HIPPOCRYPT_CHECK(found.size() == reference.size());
  double error = 0, square = 0;
  for (std::size_t i = 0; i < found.size(); ++i) {
    error += std::pow(static_cast<double>(found[i] - reference[i]), 2);
    square += std::pow(static_cast<double>(reference[i]), 2);
  }
  return square > 0 && std::isfinite(error) ? std::sqrt(error / square) : HUGE_VAL;
}

/// Cuts the probe's text into patients. Each is a third as long as the one before, and the last has
/// two sequences.
DevicePatients device_patients(const StepProbe& probe, std::size_t count) {
  std::vector<std::uint32_t> text;
  for (const federation::DataUnit& unit : probe.units())
    std::ranges::copy(unit.sequences.front().tokens, std::back_inserter(text));
  std::size_t size = std::min<std::size_t>(probe.config().training.max_note_tokens,
                                           probe.base_model().config->max_context);
  const std::size_t shortest = std::min<std::size_t>(size, 15);
  const auto head = federation::first_local_part(probe.config())->task_head();
  DevicePatients patients(count);
  for (std::size_t i = 0, next = 0; i <= count; ++i, size = std::max(shortest, size / 3)) {
    federation::TokenSequence sequence = federation::dummy_sequence(size, head.get());
    for (std::uint32_t& token : sequence.tokens) token = text[next++ % text.size()];
    sequence.tokens.front() = text.front();  // Models expect their start token.
    sequence.document = i;
    patients[std::min(i, count - 1)].sequences.push_back(std::move(sequence));
  }
  return patients;
}

Result<StepSums> sums_of_each(StepProbe& probe, const ProbeAdapter& phase,
                              const DevicePatients& patients) {
  StepSums sums;
  for (const federation::DataUnit& patient : patients) {
    HIPPOCRYPT_TRY(sums.emplace_back(), probe.sum(phase, {patient}));
  }
  return sums;
}

privacy::audit::CheckResult compare_with_reference(const StepSums& found, const StepSums& expected,
                                                   double tolerance) {
  double gradient = 0, loss = 0;
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (found[i].rejected > 0)
      return {"gradients", 0, "a gradient is not finite; try the precision bf16 or fp32"};
    gradient = std::max(gradient, relative_distance(found[i].values, expected[i].values));
    // The gradient of a head could hide an error in that of LoRA.
    if (const std::size_t lora = found[i].values.size() - found[i].head_values; lora > 0) {
      gradient = std::max(gradient, relative_distance({found[i].values.data(), lora},
                                                      {expected[i].values.data(), lora}));
    }
    const double ratio = found[i].loss / expected[i].loss;
    loss = std::max(loss, std::isnan(ratio) ? HUGE_VAL : std::abs(ratio - 1));
  }
  return {"gradients", std::max(gradient, loss) <= tolerance ? 1.0 : 0.0,
          fmt::format("largest relative error of {} patients: {:.2g}, and {:.2g} in the loss; "
                      "allowed: {:g}",
                      found.size(), gradient, loss, tolerance)};
}

privacy::audit::CheckResult compare_repeats(const StepSums& repeats) {
  for (const StepSum& again : repeats) {
    if (again.values == repeats.front().values) continue;
    return {"determinism", 0,
            fmt::format("a repeated step differs by {:.2g} of its norm",
                        relative_distance(again.values, repeats.front().values))};
  }
  return {"determinism", 1, fmt::format("{} equal steps give identical sums", repeats.size())};
}

privacy::audit::CheckResult compare_with_parts(const StepSum& batch, const StepSums& alone) {
  std::vector<float> total(batch.values.size());
  for (const StepSum& part : alone)
    std::ranges::transform(total, part.values, total.begin(), std::plus{});
  const double distance = relative_distance(batch.values, total);
  return {"independence", distance <= float_sum_tolerance ? 1.0 : 0.0,
          fmt::format("a batch differs from the sum of its patients by {:.1g} of its norm; "
                      "allowed: {:g}",
                      distance, float_sum_tolerance)};
}

TimedDeviceStep fastest_step(const StepSums& repeats, const DevicePatients& patients) {
  TimedDeviceStep step{
      .patients = patients.size(),
      .longest = patients.front().token_count(),
      .seconds = std::ranges::min_element(repeats, {}, &StepSum::seconds)->seconds};
  for (const federation::DataUnit& patient : patients) step.tokens += patient.token_count();
  return step;
}

}  // namespace

Status check_device_phase(StepProbe& device, StepProbe* reference, const ProbeAdapter& phase,
                          ModelOnDevice& found) {
  // Every step of a head computes its whitening again, so that phase takes fewer of them.
  const bool is_head = phase.step < device.config().head_steps();
  const DevicePatients patients = device_patients(device, is_head ? 2 : most_probe_units);
  const auto add = [&](privacy::audit::CheckResult check) {
    if (is_head) check.name.insert(0, "head ");
    found.checks.push_back(std::move(check));
  };
  HIPPOCRYPT_TRY(const StepSums alone, sums_of_each(device, phase, patients));
  if (reference != nullptr) {
    HIPPOCRYPT_TRY(const StepSums expected, sums_of_each(*reference, phase, patients));
    add(compare_with_reference(alone, expected,
                               gradient_tolerance(device.config().encryption.engine.precision)));
  }
  StepSums repeats(is_head ? 2 : device_repeats);
  for (StepSum& sum : repeats) {
    HIPPOCRYPT_TRY(sum, device.sum(phase, patients));
  }
  add(compare_repeats(repeats));
  add(compare_with_parts(repeats.front(), alone));
  if (!is_head) found.step = fastest_step(repeats, patients);
  return {};
}

}  // namespace hippocrypt::app
