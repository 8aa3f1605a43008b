#pragma once
// An engine that holds a whole encoder. It computes hidden states, and takes their gradient back to
// LoRA. Pooling, heads and their losses stay with the caller.

#include "model/core/classifier_head.hpp"
#include "model/transformer/external_engine.hpp"

namespace hippocrypt::model {

/// Says which hidden states a head reads.
struct HeadInput {
  std::size_t layers = 0;
  /// With pooling, Longformer's first token attends globally, as it does in transformers. For the
  /// mean, Megatron-BERT's final norm has no gain or bias, so that HeadLayers can express it.
  ClassifierHead::Pooling pooling = ClassifierHead::Pooling::none;

  static HeadInput of(const LoraAdapter& adapter) {
    const bool is_pooled = adapter.config().head().kind != HeadShape::Kind::tags;
    return {adapter.blocks(),
            is_pooled ? ClassifierHead::Pooling::mean : ClassifierHead::Pooling::none};
  }
};

/// With `none`, each sequence goes through the model alone. Otherwise they share one pass, whose
/// shape affects the rounding of all, so that is only for inference.
enum class Padding : bool { none, to_longest };

class EncodingEngine : public WorkerEngine {
 public:
  /// Returns (hidden, tokens).
  virtual Result<Matrix> states(const LoraValues& adapter, HeadInput input, const Batch& batch,
                                Padding padding) = 0;
  /// Takes the gradient of a loss with respect to states(), and gives `sink` that of LoRA for each
  /// unit's sequences, in their order.
  virtual Status backward(const LoraValues& adapter, HeadInput input, const Batch& batch,
                          std::span<const std::vector<SequenceSpan>> units,
                          const Matrix& state_gradient,
                          const std::function<void(std::span<const float>)>& sink) = 0;

  Status gradients(const LoraValues&, std::span<const PatientTokens>, const Sink&) final {
    return predicts_no_tokens();
  }
  Result<std::vector<float>> losses(const LoraValues&, const WeightedTokens&) final {
    return predicts_no_tokens();
  }

 private:
  static Error predicts_no_tokens() {
    return {Errc::unsupported, "an encoder predicts no next token; choose a decoder"};
  }
};

inline EncodingEngine& as_encoding(GradientEngine& engine) {
  auto* const encoding = dynamic_cast<EncodingEngine*>(&engine);
  HIPPOCRYPT_CHECK(encoding != nullptr);
  return *encoding;
}

}  // namespace hippocrypt::model
