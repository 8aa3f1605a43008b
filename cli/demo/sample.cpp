#include "cli/demo/sample.hpp"

#include <fmt/format.h>

#include <chrono>
#include <cmath>

#include "app/common/shipped_files.hpp"
#include "base/matrix_copy.hpp"
#include "cli/support/app_names.hpp"
#include "crypto/client/tile_cipher.hpp"
#include "crypto/core/masks.hpp"
#include "crypto/server/product.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/source/open_model.hpp"
#include "model/transformer/transformer.hpp"

namespace hippocrypt::cli::demo {
namespace {

/// Multiplies in the clear, and keeps the last product with gate and up.
class Tap final : public model::LinearOracle {
 public:
  Tap(model::LinearOracle& next, Sample& sample) : next_{next}, sample_{sample} {}

  Result<Matrix> forward(model::LinearSite site, ConstMatrixView x) override {
    HIPPOCRYPT_TRY(Matrix y, next_.forward(site, x));
    if (site.group != model::LinearGroup::gate_up) return y;
    sample_.input = dense_copy(x);
    sample_.output = y;
    return y;
  }
  Result<Matrix> backward(model::LinearSite site, ConstMatrixView dy) override {
    return next_.backward(site, dy);
  }

 private:
  model::LinearOracle& next_;
  Sample& sample_;
};

crypto::RowNormBounds row_norms(const model::QuantizedView& weights) {
  crypto::RowNormBounds bounds;
  for (std::size_t r = 0; r < weights.rows; ++r) {
    double squares = 0, sum = 0;
    for (const double value : std::span{weights.values}.subspan(r * weights.cols, weights.cols)) {
      squares += value * value;
      sum += std::abs(value);
    }
    bounds = {std::max(bounds.max_l2, std::sqrt(squares)), std::max(bounds.max_l1, sum)};
  }
  return bounds;
}

}  // namespace

Result<Sample> sample_of(const std::string& text) {
  HIPPOCRYPT_TRY(const auto bundle, model::open_model((shipped_folder() / "data/model").string()));
  const model::ModelConfig& config = bundle.model.config;
  HIPPOCRYPT_TRY(const auto tokens, bundle.tokenizer.encode(text));
  if (tokens.size() < 2 || tokens.size() > config->max_context) {
    return Error{Errc::invalid_config,
                 fmt::format("--text must have 2 to {} tokens, but has {}; give a sentence or two",
                             config->max_context, tokens.size())};
  }
  HIPPOCRYPT_TRY(const auto weights, model::quantize_base(bundle.model.base));
  Sample sample;
  sample.weights = weights->blocks.back()[static_cast<std::size_t>(model::LinearGroup::gate_up)];
  sample.frozen_weights = model::parameter_counts(config).frozen;
  model::PlainInt8Oracle plain{weights, 1};
  Tap tap{plain, sample};
  model::Batch batch;
  model::append_sequence(batch, tokens, 1);
  const model::Transformer transformer{config, bundle.model.client, tap};
  HIPPOCRYPT_TRY_VOID(transformer.evaluate(batch, nullptr));
  return sample;
}

Result<BlindProduct> multiply_blindly(const Sample& sample) {
  SystemRandom random;
  HIPPOCRYPT_TRY(const auto params, crypto::Params::named("rlwe2048"));
  const crypto::Int8MatrixView weights{sample.weights.values, sample.weights.rows,
                                       sample.weights.cols};
  crypto::MaskNonce nonce{};
  random.fill(nonce);
  const auto masks = crypto::make_masks(params, {}, nonce, weights.in);
  const auto hints = crypto::compute_hints(weights, masks.view(), 1);
  const auto bounds = row_norms(sample.weights);
  HIPPOCRYPT_TRY(const auto server, crypto::pack_weights(weights));

  const auto began = std::chrono::steady_clock::now();
  HIPPOCRYPT_TRY(auto tile,
                 crypto::encrypt_tile(params, masks.view(), bounds, sample.input,
                                      crypto::OneTimeSecret::sample(params, random), random));
  HIPPOCRYPT_TRY(Bytes answer, server->multiply(tile.body, sample.input.cols(), 1, params.wire()));
  Matrix output{weights.out, sample.input.cols()};
  HIPPOCRYPT_TRY_VOID(crypto::decrypt_tile_into(params, hints.view(), answer, tile.token_scale,
                                                tile.key, sample.weights.row_scale, output.view(),
                                                1));
  const std::chrono::duration<double> taken = std::chrono::steady_clock::now() - began;
  return BlindProduct{std::move(tile.body), std::move(answer), std::move(output), taken.count()};
}

}  // namespace hippocrypt::cli::demo
