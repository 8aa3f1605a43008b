#include "app/inference/weights/activation_magnitudes.hpp"

#include <algorithm>
#include <vector>

#include "model/linear/plain_oracle.hpp"
#include "model/transformer/transformer.hpp"

namespace hippocrypt::app {

Result<model::ChannelMagnitudes> measure_activations(const model::ModelBundle& bundle,
                                                     const std::vector<std::string>& texts,
                                                     const std::string& file, std::size_t window) {
  constexpr std::size_t max_measured_tokens = 8192;  // The mean square settles long before.
  std::vector<std::uint32_t> ids;
  for (std::size_t i = 0; i < texts.size() && ids.size() < max_measured_tokens; ++i) {
    HIPPOCRYPT_TRY(const auto more, bundle.tokenizer.encode(texts[i]));
    ids.insert(ids.end(), more.begin(), more.end());
  }
  ids.resize(std::min(ids.size(), max_measured_tokens));
  if (ids.empty()) return Error{Errc::malformed, file + ": there is no text to measure on"};
  const model::Model& model = bundle.model;
  model::ChannelMagnitudes magnitudes{model.config};
  model::PlainFp32Oracle exact{model.base, 2};
  model::MeasuringOracle oracle{exact, magnitudes};
  const model::Transformer transformer{model.config, model.client, oracle};
  window = std::min(window, model.config->max_context);
  for (std::size_t at = 0; at < ids.size(); at += window) {
    const std::size_t count = std::min(window, ids.size() - at);
    model::Batch batch;
    const auto begin = ids.begin() + static_cast<std::ptrdiff_t>(at);
    model::append_sequence(batch, {begin, begin + static_cast<std::ptrdiff_t>(count)}, 1);
    HIPPOCRYPT_TRY_VOID(transformer.logits(batch, nullptr, model::LogitPositions::last));
  }
  return magnitudes;
}

}  // namespace hippocrypt::app
