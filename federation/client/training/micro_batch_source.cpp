// Divides a batch into micro-batches, and spreads them over the threads.

#include <numeric>

#include "base/flush_denormals.hpp"
#include "base/parallel.hpp"
#include "federation/client/training/gradient_source.hpp"

namespace hippocrypt::federation {
namespace {

/// Returns the units of each micro-batch. Only dummies may exceed a blind server's number of them.
std::vector<std::vector<std::size_t>> group_units(const LocalModel& local,
                                                  const std::vector<DataUnit>& units,
                                                  bool are_dummies) {
  std::vector<std::size_t> all(units.size());
  std::iota(all.begin(), all.end(), std::size_t{0});
  std::vector<std::uint32_t> tokens = token_counts(units);
  for (std::size_t i = 0; local.input_cache && !local.asks_server && i < units.size(); ++i) {
    tokens[i] = static_cast<std::uint32_t>(
        local.input_cache->weight_in_micro_batch(units[i], local.local_tokens));
  }
  if (!local.asks_server) return micro_batches(all, tokens, local.local_tokens);
  if (!are_dummies) return split_lot(all, tokens, local.room);
  auto groups = micro_batches(all, tokens, local.room.pass_tokens);
  groups.resize(std::max(groups.size(), local.room.passes));
  return groups;
}

/// Calls work(index) for `count` micro-batches, locally on several threads at once.
Status for_each_micro_batch(LocalModel& local, std::size_t count,
                            const std::function<Status(std::size_t)>& work) {
  const std::size_t threads = local.config.encryption.uses_server() ? 1 : local.local_parallel;
  // Threads that share a micro-batch wait for each other, so they share only those that are left.
  const std::size_t parallel = threads > 1 ? count - count % threads : 0;
  const FloatMode mode = flush_denormals();
  return local.backend.run_whole([&]() -> Status {
    std::vector<Status> outcomes(parallel);
    run_pieces(parallel, threads, [&](std::size_t i, std::size_t) { outcomes[i] = work(i); });
    for (const Status& outcome : outcomes) HIPPOCRYPT_TRY_VOID(outcome);
    for (std::size_t i = parallel; i < count; ++i) HIPPOCRYPT_TRY_VOID(work(i));
    return {};
  });
}

}  // namespace

Result<UnitLosses> MicroBatchSource::add(const SampledBatch& batch, ClippedSum& sum) {
  HIPPOCRYPT_TRY_VOID(local().update_prefix());
  ClippedSum discarded{sum.layers(), sum.rule()};  // It is never read.
  const auto groups = group_units(local(), batch.units, false);
  UnitLosses losses(batch.units.size());
  const auto work = [&](std::size_t index) -> Status {
    MicroBatch part = local().pack(batch.units, groups[index]);
    local().backend.set_units(part.lengths);
    HIPPOCRYPT_TRY(const UnitLosses own, add_micro_batch(part, sum, discarded));
    for (std::size_t i = 0; i < part.units; ++i) losses[groups[index][i]] = own[i];
    return {};
  };
  HIPPOCRYPT_TRY_VOID(for_each_micro_batch(local(), groups.size(), work));
  return losses;
}

Result<Seconds> MicroBatchSource::time(const SampledBatch& dummies, ClippedSum& sum,
                                       const Watcher& watcher) {
  const auto groups = group_units(local(), dummies.units, true);
  const auto work = [&](const std::vector<std::size_t>& group) -> Status {
    if (watcher.is_stopped()) return Error{Errc::cancelled, "stopped by the user"};
    MicroBatch part = local().pack(dummies.units, group);
    part.units = 0;
    local().backend.set_units(part.lengths);
    HIPPOCRYPT_TRY_VOID(add_micro_batch(part, sum, sum));
    return {};
  };
  HIPPOCRYPT_TRY_VOID(local().update_prefix());
  // The first micro-batch of a process also loads the weights.
  HIPPOCRYPT_TRY_VOID(for_each_micro_batch(local(), 1, [&](std::size_t) { return work({}); }));
  const auto began = std::chrono::steady_clock::now();
  // A real step has new values, so a plain adapter computes the prefix too.
  if (!local().last_stage.skips_inputs) local().prefix.reset();
  HIPPOCRYPT_TRY_VOID(local().update_prefix());
  HIPPOCRYPT_TRY_VOID(
      for_each_micro_batch(local(), groups.size(), [&](std::size_t i) { return work(groups[i]); }));
  return Seconds{std::chrono::steady_clock::now() - began};
}

}  // namespace hippocrypt::federation
