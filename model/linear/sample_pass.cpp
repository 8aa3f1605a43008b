#include "model/linear/sample_pass.hpp"

#include <algorithm>
#include <utility>

#include "base/matrix_copy.hpp"
#include "base/random.hpp"
#include "model/core/final_norm.hpp"
#include "model/core/norm.hpp"
#include "model/core/numeric.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/transformer/block.hpp"
#include "model/transformer/head.hpp"

namespace hippocrypt::model {
namespace {

/// Passes the products of one layer on and notes what goes in.
class RecordingOracle final : public LinearOracle {
 public:
  RecordingOracle(LinearOracle& inner, BlockInputs& inputs) : inner_{inner}, inputs_{inputs} {}
  Result<Matrix> forward(LinearSite site, ConstMatrixView x) override {
    inputs_.at(static_cast<std::size_t>(site.group)) = dense_copy(x);
    return inner_.forward(site, x);
  }
  Result<Matrix> backward(LinearSite site, ConstMatrixView dy) override {
    return inner_.backward(site, dy);
  }

 private:
  LinearOracle& inner_;
  BlockInputs& inputs_;
};

}  // namespace

Batch encoder_sample(const ModelConfig& config, const SequenceFrame& frame) {
  constexpr std::size_t sequences = 16, length = 30, octaves = 5;
  SeededSequence random{1, "tokens that stand in for an encoder's text"};
  Batch batch;
  for (std::size_t s = 0; s < sequences; ++s) {
    std::vector<std::uint32_t> tokens = frame.prefix;
    for (std::size_t t = 0; t < length; ++t) {  // Frequent tokens have small IDs.
      const std::size_t end = (config->vocab >> random.below(octaves)) + 1;
      tokens.push_back(static_cast<std::uint32_t>(random.below(end)));
    }
    tokens.insert(tokens.end(), frame.suffix.begin(), frame.suffix.end());
    std::erase_if(tokens, [&](std::uint32_t token) { return token >= config->vocab; });
    tokens.resize(std::min(tokens.size(), config->max_context));
    append_sequence(batch, tokens, 0.0F);
  }
  return batch;
}

SamplePass::SamplePass(const Model& model, Batch batch, std::size_t threads)
    : model_{model},
      threads_{threads},
      batch_{std::move(batch)},
      stream_{first_stream<float>(model.config, model.client, batch_, threads)} {}

Result<BlockInputs> SamplePass::next_block() {
  PlainFp32Oracle plain{model_.base, threads_};
  return next_block(plain);
}

Result<BlockInputs> SamplePass::next_block(LinearOracle& oracle) {
  BlockInputs inputs;
  RecordingOracle recorder{oracle, inputs};
  const BlockRopesT<float> ropes{model_.config, batch_.tokens.size()};
  const BlockContextT<float> context{model_.config,    model_.client, recorder,  nullptr,
                                     batch_.sequences, ropes,         {threads_}};
  HIPPOCRYPT_TRY(stream_, block_forward<float>(context, block_++, std::move(stream_), nullptr));
  return inputs;
}

Result<Matrix> SamplePass::head_input(const Model& model) const {
  Matrix h = FinalNormT<float>{model.config, model.client, threads_}.forward(stream_);
  if (all_finite(std::as_const(h).view())) return h;
  return Error{Errc::not_finite, "the model's activations overflow; its weights may be damaged"};
}

}  // namespace hippocrypt::model
