// How long LocalTrainer takes for the costliest batch that its settings allow. The batch is made of
// dummies, so that the time depends on no patient.

#include <algorithm>
#include <cmath>
#include <numeric>

#include "base/flush_denormals.hpp"
#include "federation/client/training/local_trainer.hpp"
#include "model/lora/unit_gradient.hpp"

namespace hippocrypt::federation {
namespace {

constexpr std::size_t shortest_unit = 2;

/// Returns a unit of `tokens` learned tokens in notes of the greatest length.
DataUnit dummy_unit(std::size_t tokens, const LocalTrainerOptions& options) {
  DataUnit unit;
  for (std::size_t done = 0; done < tokens; done += options.dummy_tokens) {
    const std::size_t size = std::min(options.dummy_tokens, tokens - done);
    unit.sequences.push_back(dummy_sequence(size, options.task_head.layout));
  }
  return unit;
}

double far_more_than(double expected_units) {
  return expected_units + 8 * std::sqrt(expected_units) + 8;
}

/// The longest units fill the room, since attention costs most in them. Each unit also has a cost
/// of its own, so short ones follow, up to far more than a batch is expected to have.
std::vector<DataUnit> costliest_units(const LocalTrainerOptions& options, double expected_units) {
  const StepRoom& room = options.room;
  const std::size_t capacity = room.lot_capacity();
  std::vector<DataUnit> units((capacity + room.max_unit_tokens - 1) / room.max_unit_tokens,
                              dummy_unit(room.max_unit_tokens, options));
  const double many =
      std::min(far_more_than(expected_units), static_cast<double>(capacity) / shortest_unit);
  units.resize(std::max(units.size(), static_cast<std::size_t>(many)),
               dummy_unit(shortest_unit, options));
  return units;
}

}  // namespace

Status LocalTrainer::try_engine() {
  if (oracle_.engine() == nullptr) return {};
  const privacy::DpSgdParams& params = engine_.params();
  privacy::LotAccumulator sum{model::layer_sizes(adapter_, options_.trainable),
                              params.rule(params.noise_multiplier, params.clip)};
  // While a patient's later sequences are computed, the sum of the earlier ones takes memory too.
  DataUnit unit = dummy_unit(options_.dummy_tokens + shortest_unit, options_);
  std::ranges::reverse(unit.sequences);
  HIPPOCRYPT_TRY_VOID(add_lot_by_engine({unit}, options_.trainable, sum));
  return {};
}

Seconds LocalTrainer::time_stored_batch(std::size_t tokens) {
  // One thread evaluates the held-out notes.
  const double least = static_cast<double>(tokens * options_.threads) /
                       static_cast<double>(options_.room.max_unit_tokens);
  return time_stored_units(std::max(far_more_than(engine_.params().expected_lot), least));
}

Result<Seconds> LocalTrainer::time_full_batch(const Watcher& watcher) {
  const privacy::DpSgdParams& params = engine_.params();
  const std::vector<DataUnit> units = costliest_units(options_, params.expected_lot);
  std::vector<std::size_t> members(units.size());
  std::iota(members.begin(), members.end(), std::size_t{0});
  const std::size_t micro = options_.micro_batch_tokens;
  auto groups =
      micro_batches(members, token_counts(units), micro > 0 ? micro : options_.room.pass_tokens);
  if (micro == 0) groups.resize(std::max(groups.size(), options_.room.passes));

  // Products with a factor of zeros are skipped. Every step writes its own values over these.
  const auto layers = model::layer_sizes(adapter_, options_.trainable);
  privacy::LotAccumulator sum{layers, params.rule(params.noise_multiplier, params.clip)};
  model::scatter<float>(std::vector<float>(sum.size(), 1e-4F), options_.trainable, adapter_);
  if (oracle_.engine() != nullptr) {
    const auto asked = std::chrono::steady_clock::now();
    HIPPOCRYPT_TRY_VOID(add_lot_by_engine(units, options_.trainable, sum));
    return Seconds{std::chrono::steady_clock::now() - asked};
  }
  const auto work = [&](const std::vector<std::size_t>& group) -> Status {
    if (watcher.is_stopped()) return Error{Errc::cancelled, "stopped by the user"};
    Lot lot = pack(units, group);
    HIPPOCRYPT_TRY_VOID(set_inputs(lot.batch, {}));
    HIPPOCRYPT_TRY_VOID(add_gradients(lot, {options_.trainable, model::FlatPart::all}, sum, sum));
    return {};
  };
  const FloatMode mode = flush_denormals();
  // The first micro-batch of a process also loads the weights.
  HIPPOCRYPT_TRY_VOID(oracle_.run_whole([&] { return work({}); }));
  const auto began = std::chrono::steady_clock::now();
  HIPPOCRYPT_TRY_VOID(
      for_each_micro_batch(groups.size(), [&](std::size_t index) { return work(groups[index]); }));
  return Seconds{std::chrono::steady_clock::now() - began};
}

}  // namespace hippocrypt::federation
