#pragma once
// Our own transformer as a GradientEngine.

#include "hippocrypt/gradient_engine.hpp"
#include "model/transformer/transformer.hpp"

namespace hippocrypt::model {

class TransformerEngine final : public GradientEngine {
 public:
  /// `owner` keeps alive what the other arguments refer to.
  TransformerEngine(std::shared_ptr<const void> owner, const ModelConfig& config,
                    const Transformer& transformer, LinearOracle& oracle)
      : owner_{std::move(owner)}, config_{config}, transformer_{transformer}, oracle_{oracle} {}

  /// Errors of both: mismatch (an adapter that does not fit the model), those of Transformer.
  Status gradients(const LoraValues& adapter, std::span<const PatientTokens> patients,
                   const Sink& sink) override;
  Result<std::vector<float>> losses(const LoraValues& adapter,
                                    const WeightedTokens& sequence) override;

 private:
  std::shared_ptr<const void> owner_;
  const ModelConfig& config_;
  Transformer transformer_;
  LinearOracle& oracle_;
};

}  // namespace hippocrypt::model
