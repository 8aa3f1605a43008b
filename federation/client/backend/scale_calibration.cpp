#include "federation/client/backend/scale_calibration.hpp"

#include <algorithm>
#include <cmath>

#include "base/random.hpp"

namespace hippocrypt::federation {

Status calibrate_scale(model::LinearOracle& oracle, const model::Transformer& transformer,
                       const model::ModelConfig& shape, const model::LoraAdapter& adapter) {
  SeededSequence random{1, "calibration of the checked scale"};
  model::Batch batch;
  while (batch.tokens.size() < calibration_tokens) {
    const std::size_t left = calibration_tokens - batch.tokens.size();
    std::vector<std::uint32_t> tokens(std::min({left, shape->max_context, std::size_t{64}}));
    // Vocabularies begin with their frequent tokens, so this is roughly Zipf's law.
    for (std::uint32_t& token : tokens) {
      token = static_cast<std::uint32_t>(std::pow(shape->vocab, random.uniform())) - 1;
    }
    model::append_sequence(batch, tokens, 1);
  }
  const auto random_gradient = [&random](Matrix states) -> Result<Matrix> {
    for (float& value : states.values()) value = static_cast<float>(random.uniform() - 0.5);
    return states;
  };
  return oracle.calibrate([&]() -> Status {
    if (!shape->is_encoder()) {
      HIPPOCRYPT_TRY_VOID(transformer.forward_backward(batch, adapter, model::Trainable::b_only));
    } else if (adapter.shapes().empty()) {
      HIPPOCRYPT_TRY_VOID(transformer.hidden(batch, &adapter, adapter.blocks()));
    } else {
      HIPPOCRYPT_TRY_VOID(transformer.backward_from_hidden(batch, adapter, model::Trainable::b_only,
                                                           random_gradient));
    }
    return {};
  });
}

}  // namespace hippocrypt::federation
