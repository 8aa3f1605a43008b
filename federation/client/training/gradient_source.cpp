#include "federation/client/training/gradient_source.hpp"

namespace hippocrypt::federation {
namespace {

/// Lets another source start from DP-Forward's noisy embeddings, or from stored hidden states.
class ReplacedInputs final : public MicroBatchSource {
 public:
  ReplacedInputs(LocalModel& local, Phase phase, std::unique_ptr<MicroBatchSource> inner)
      : MicroBatchSource{local, phase}, inner_{std::move(inner)} {}

  Result<UnitLosses> add_micro_batch(MicroBatch& batch, ClippedSum& sum,
                                     ClippedSum& discarded) override {
    auto guard = lock();
    HIPPOCRYPT_TRY_VOID(local().replace_inputs(batch));
    guard.unlock();
    return inner_->add_micro_batch(batch, sum, discarded);
  }

 private:
  std::unique_ptr<MicroBatchSource> inner_;
};

/// Lets another source compute only answers, which continue the cached inputs.
class CachedInputs final : public MicroBatchSource {
 public:
  CachedInputs(LocalModel& local, Phase phase, std::unique_ptr<MicroBatchSource> inner)
      : MicroBatchSource{local, phase}, inner_{std::move(inner)} {}

  Result<UnitLosses> add_micro_batch(MicroBatch& batch, ClippedSum& sum,
                                     ClippedSum& discarded) override {
    HIPPOCRYPT_TRY_VOID(local().input_cache->fill(batch));
    return inner_->add_micro_batch(batch, sum, discarded);
  }

 private:
  std::unique_ptr<MicroBatchSource> inner_;
};

}  // namespace

Result<Seconds> GradientSource::time(const SampledBatch& dummies, ClippedSum& sum, const Watcher&) {
  const auto began = std::chrono::steady_clock::now();
  HIPPOCRYPT_TRY_VOID(add(dummies, sum));
  return Seconds{std::chrono::steady_clock::now() - began};
}

std::unique_ptr<GradientSource> gradient_source(LocalModel& local, Phase phase) {
  if (phase.output != OutputPhase::none) return output_adapter_source(local, phase);
  if (phase.is_head_alone()) {
    if (local.features_apply()) return stored_feature_source(local, phase);
    return fresh_feature_source(local, phase);
  }
  const bool is_encoder = local.head != nullptr;
  if (local.backend.engine() != nullptr)
    return is_encoder ? engine_encoder_source(local, phase) : engine_decoder_source(local, phase);
  auto source = is_encoder ? encoder_source(local, phase) : decoder_source(local, phase);
  if (local.input_cache) return std::make_unique<CachedInputs>(local, phase, std::move(source));
  if (local.inputs) return std::make_unique<ReplacedInputs>(local, phase, std::move(source));
  return source;
}

}  // namespace hippocrypt::federation
