#include "federation/client/training/gradient_source.hpp"

#include "base/flush_denormals.hpp"
#include "base/parallel.hpp"

namespace hippocrypt::federation {

Result<Seconds> GradientSource::time(const SampledBatch& dummies, ClippedSum& sum, const Watcher&) {
  const auto began = std::chrono::steady_clock::now();
  HIPPOCRYPT_TRY_VOID(add(dummies, sum));
  return Seconds{std::chrono::steady_clock::now() - began};
}

std::unique_ptr<GradientSource> gradient_source(LocalModel& local, Phase phase) {
  if (phase.passes_model()) return local_lora(local.config)->source(local, phase);
  const LocalPart& part = *local.first_part;
  return local.features_apply() ? part.source(local, phase) : part.fresh_source(local, phase);
}

Status add_in_parallel(std::size_t count, std::size_t threads, ClippedSum& sum,
                       const std::function<Status(std::size_t, std::size_t, ClippedSum&)>& work) {
  const FloatMode mode = flush_denormals();
  std::vector<ClippedSum> sums;
  sums.reserve(threads);
  for (std::size_t i = 0; i < threads; ++i) sums.emplace_back(sum.layers(), sum.rule());
  std::vector<Status> outcomes(threads);
  run_pieces(count, threads, [&](std::size_t index, std::size_t worker) {
    if (outcomes[worker]) outcomes[worker] = work(index, worker, sums[worker]);
  });
  for (const Status& outcome : outcomes) HIPPOCRYPT_TRY_VOID(outcome);
  for (ClippedSum& part : sums) sum.merge(std::move(part));
  return {};
}

}  // namespace hippocrypt::federation
