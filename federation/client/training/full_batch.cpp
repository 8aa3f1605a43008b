#include "federation/client/training/full_batch.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <ranges>

namespace hippocrypt::federation {
namespace {

constexpr std::size_t shortest_unit = 2;

/// Returns a unit of `tokens` learned tokens in notes of the greatest length.
DataUnit dummy_unit(std::size_t tokens, const LocalModel& local) {
  DataUnit unit;
  for (std::size_t done = 0; done < tokens; done += unit.sequences.back().adapted_tokens())
    unit.sequences.push_back(local.step_dummy(tokens - done));
  return unit;
}

double far_more_than(double expected_units) {
  return expected_units + 8 * std::sqrt(expected_units) + 8;
}

/// The longest units fill the room, since attention costs most in them. Each unit also has a cost
/// of its own, so short ones follow, up to far more than a batch is expected to have.
std::vector<DataUnit> costliest_units(const LocalModel& local) {
  const StepRoom& room = local.room;
  const std::size_t capacity = room.lot_capacity();
  std::vector<DataUnit> units((capacity + room.max_unit_tokens - 1) / room.max_unit_tokens,
                              dummy_unit(room.max_unit_tokens, local));
  const double many = std::min(far_more_than(local.params.expected_lot),
                               static_cast<double>(capacity) / shortest_unit);
  units.resize(std::max(units.size(), static_cast<std::size_t>(many)),
               dummy_unit(shortest_unit, local));
  return units;
}

ClippedSum unread_sum(const LocalModel& local, Phase phase) {
  const privacy::DpSgdParams& params = local.params;
  return {phase.layers(local.adapter), params.rule(params.noise_multiplier, params.clip)};
}

}  // namespace

Status try_engine(LocalModel& local) {
  // Computing all stored rows before the first step is a trial of its own.
  const std::optional<StoredRows>& rows = local.last_stage.rows;
  if (local.backend.engine() == nullptr || (rows && !rows->may_be_lazy)) return {};
  ClippedSum sum = unread_sum(local, local.phases.whole());
  // While a patient's later sequences are computed, the sum of the earlier ones takes memory too.
  DataUnit unit = dummy_unit(local.longest_sequence() + shortest_unit, local);
  std::ranges::reverse(unit.sequences);
  HIPPOCRYPT_TRY_VOID(gradient_source(local, local.phases.whole())->add({.units = {unit}}, sum));
  return {};
}

Seconds time_stored_batch(LocalModel& local, std::size_t tokens) {
  // One thread evaluates the held-out notes.
  const double least =
      static_cast<double>(tokens * local.threads) / static_cast<double>(local.room.max_unit_tokens);
  const double units = std::max(far_more_than(local.params.expected_lot), least);
  const SampledBatch sample{std::vector<std::size_t>(16 * local.threads)};
  // Each part counts with its costliest phase. No word may be selected yet, for example, but a
  // slice has twice as many as can be, so it stands in for them too.
  std::map<const TrainablePart*, Seconds> costliest;
  for (const Phase& phase : local.phases.all()) {
    if (phase.passes_model()) continue;
    ClippedSum sum = unread_sum(local, phase);
    const Seconds took = local.first_part->source(local, phase)->time(sample, sum, {}).value();
    costliest[phase.part] = std::max(costliest[phase.part], took);
  }
  const double samples = std::ceil(units / static_cast<double>(sample.indices.size()));
  return samples * std::ranges::fold_left(std::views::values(costliest), Seconds{}, std::plus{});
}

Result<Seconds> time_full_batch(LocalModel& local, const Watcher& watcher) {
  const Phase phase = local.phases.whole();
  ClippedSum sum = unread_sum(local, phase);
  // Products with a factor of zeros are skipped. Every step writes its own values over these.
  local.load(std::vector<float>(local.flat_size(), 1e-4F));
  return gradient_source(local, phase)->time({.units = costliest_units(local)}, sum, watcher);
}

}  // namespace hippocrypt::federation
