// The gradient sources that take a loss back through the transformer to LoRA.

#include "federation/client/training/gradient_source.hpp"
#include "federation/client/training/lot_gradients.hpp"

namespace hippocrypt::federation {
namespace {

using TapeSink = model::SpillT<float>;

/// Holds what the forward and backward pass leave for the members of a micro-batch.
struct Backward {
  model::LoraTape tape;
  UnitLosses losses;
  Matrix heads;                      ///< It holds HeadGradients.
  std::vector<double> weights = {};  ///< A decoder's units have them.
  bool has_selector = false;         ///< The head is a sentence selector.

  HeadGradients unit_heads(std::size_t units) const {
    return {heads.view().row_block(0, units), has_selector};
  }
  HeadGradients dummy_heads(std::size_t units) const {
    return {heads.view().row_block(units, heads.rows() - units), has_selector};
  }
};

Result<Backward> decoder_backward(const LocalModel& local, const MicroBatch& batch, Phase phase,
                                  double clip, const TapeSink* sink) {
  HIPPOCRYPT_TRY(auto step,
                 local.transformer.forward_backward(batch.packed, local.adapter, phase.factors,
                                                    local.config.training.backprop, sink));
  Backward result{
      std::move(step.tape), {}, Matrix{batch.members.size(), local.adapter.head().size()}};
  result.has_selector = local.adapter.config().has_selector();
  for (std::size_t i = 0; i < batch.members.size(); ++i) {
    result.losses.push_back(batch.weighted_loss(i, step.report));
    std::ranges::copy(local.selector_gradient(batch.members[i], clip), result.heads.row(i).begin());
  }
  for (std::size_t i = 0; i < batch.units; ++i)
    result.weights.push_back(local.gradient_weight(batch.members[i], result.losses[i]));
  return result;
}

Result<Backward> encoder_backward(const LocalModel& local, const MicroBatch& batch, Phase phase,
                                  double /*clip*/, const TapeSink* sink) {
  HeadBackward head;
  const auto through_head = [&](const Matrix& states) -> Result<Matrix> {
    head = head_backward(*local.loaded_head(), local.adapter.head(), batch, states,
                         phase.trains_head, local.threads);
    return std::move(head.state_gradient);
  };
  model::Batch aligned = batch.packed;
  if (!local.config.encryption.uses_server()) model::align_tokens(aligned);
  HIPPOCRYPT_TRY(auto tape, local.transformer.backward_from_hidden(
                                aligned, local.adapter, phase.factors, through_head,
                                local.config.training.backprop, sink));
  return Backward{std::move(tape), std::move(head.losses), std::move(head.gradients)};
}

/// The size of a micro-batch decides where its tape and gradients are kept, which changes no bit.
class BackwardSource final : public MicroBatchSource {
 public:
  using MicroBatchSource::MicroBatchSource;

  Result<UnitLosses> add_micro_batch(MicroBatch& batch, ClippedSum& sum,
                                     ClippedSum& discarded) override {
    HIPPOCRYPT_TRY_VOID(fill_inputs(batch));
    if (batch.tokens() > local().tokens_in_memory) {
      const auto file = SealedFile::temporary(local().spill_folder);
      auto losses = file ? add_by_layer(batch, file->get(), sum, discarded) : file.error();
      if (losses || losses.error().code != Errc::io) return losses;
      return Error{Errc::io, losses.error().detail +
                                 "; name another folder for activations with training.cache, or "
                                 "raise training.activation_mib"};
    }
    // A unit's gradient is about as large as the tape of `rank` tokens.
    const bool is_smaller =
        batch.members.size() * local().adapter.config().rank() <= batch.tokens();
    if (is_smaller && !local().asks_server) return add_by_layer(batch, nullptr, sum, discarded);
    HIPPOCRYPT_TRY(Backward step, pass_(local(), batch, phase(), sum.rule().clip, nullptr));
    const UnitSpans spans{batch.spans};
    const std::size_t units = batch.units, threads = local().threads;
    const auto guard = lock();
    add_units(step.tape, spans.first(units), sum, threads, step.unit_heads(units), step.weights);
    add_units(step.tape, spans.subspan(units), discarded, threads, step.dummy_heads(units));
    return std::move(step.losses);
  }

 private:
  /// Continues cached inputs, or starts from DP-Forward's noisy embeddings or stored hidden states.
  Status fill_inputs(MicroBatch& batch) {
    if (local().input_cache) return local().input_cache->fill(batch);
    const std::lock_guard guard{inputs_mutex_};
    return local().replace_inputs(batch);
  }

  Result<UnitLosses> add_by_layer(const MicroBatch& batch, SealedFile* file, ClippedSum& sum,
                                  ClippedSum& discarded) {
    const UnitSpans spans{batch.spans};
    LayerGradients units{spans.first(batch.units), sum, file, local().threads};
    LayerGradients dummies{spans.subspan(batch.units), discarded, file, local().threads};
    const TapeSink sink{file, [&](std::size_t block, const model::LoraTape& tape) -> Status {
                          HIPPOCRYPT_TRY_VOID(units.take_tape(block, tape));
                          return dummies.take_tape(block, tape);
                        }};
    HIPPOCRYPT_TRY(Backward step, pass_(local(), batch, phase(), sum.rule().clip, &sink));
    const auto guard = lock();
    HIPPOCRYPT_TRY_VOID(units.add_to_sum(step.unit_heads(batch.units), step.weights));
    HIPPOCRYPT_TRY_VOID(dummies.add_to_sum(step.dummy_heads(batch.units)));
    return std::move(step.losses);
  }

  decltype(&decoder_backward) pass_ = local().head ? encoder_backward : decoder_backward;
  std::mutex inputs_mutex_;
};

}  // namespace

std::unique_ptr<GradientSource> backward_source(LocalModel& local, Phase phase) {
  return std::make_unique<BackwardSource>(local, phase);
}

}  // namespace hippocrypt::federation
