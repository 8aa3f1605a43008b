#include "model/linear/model_packer.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <memory>

#include "base/byte_reader.hpp"
#include "base/random.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/transformer/head.hpp"

namespace hippocrypt::model {
namespace {

/// Returns random tokens in place of text. Vocabularies are sorted by frequency, so the ids follow
/// Zipf's law. Sequences are short, since the first token of each has massive activations.
Batch stand_in_text(const ModelConfig& config) {
  constexpr std::size_t sequences = 8, length = 32;
  SeededSequence random{1, "tokens that stand in for text"};
  const auto octaves = static_cast<std::size_t>(std::bit_width(config->vocab / 256 | 1));
  Batch batch;
  for (std::size_t s = 0; s < sequences; ++s) {
    std::vector<std::uint32_t> tokens(std::min(length, config->max_context));
    for (auto& token : tokens) {
      token = static_cast<std::uint32_t>(random.below(config->vocab >> random.below(octaves)));
    }
    append_sequence(batch, tokens, 0.0F);
  }
  return batch;
}

/// Multiplies by the packed matrices of one layer, whichever layer is asked for.
class PackedLayer final : public LinearOracle {
 public:
  explicit PackedLayer(std::size_t threads) : threads_{threads} {}
  void add(SharedBytes bytes, const PackedMatrix& matrix) {
    matrices_.emplace_back(std::move(bytes), matrix);
  }

  Result<Matrix> forward(LinearSite site, ConstMatrixView x) override {
    const PackedMatrix& w = matrices_.at(static_cast<std::size_t>(site.group)).second;
    Matrix y = Matrix::for_overwrite(w.rows(), x.cols());
    if (w.multiply(Transpose::no, x, y.view(), threads_)) return y;
    return not_finite_input(site, Transpose::no);
  }
  Result<Matrix> backward(LinearSite /*site*/, ConstMatrixView /*dy*/) override {
    check_failed(__FILE__, __LINE__, "a sample pass only goes forward");
  }

 private:
  std::size_t threads_;
  std::vector<std::pair<SharedBytes, PackedMatrix>> matrices_;
};

/// Returns the median over the tokens of the standard deviation of the error of their logits, among
/// the most frequent words. An error that all logits of a token share changes no probability.
float logit_error(ConstMatrixView head, const Matrix& exact, Matrix rounded) {
  for (std::size_t i = 0; i < rounded.size(); ++i) rounded.data()[i] -= exact.data()[i];
  const Matrix errors =
      head_logits<float>(head.row_block(0, std::min(packed_head_rows, head.rows())), rounded);
  const auto words = static_cast<float>(errors.rows());
  std::vector<float> deviations;
  for (std::size_t t = 0; t < errors.cols(); ++t) {
    float sum = 0, squares = 0;
    for (std::size_t v = 0; v < errors.rows(); ++v) {
      sum += errors(v, t);
      squares += errors(v, t) * errors(v, t);
    }
    deviations.push_back(std::sqrt(std::max(0.0F, (squares - sum * sum / words) / words)));
  }
  std::ranges::sort(deviations);
  return deviations[deviations.size() / 2];
}

/// Returns the median over the tokens of the error of their hidden states. Each channel counts in
/// units of its standard deviation, so that large and constant channels hide nothing.
float hidden_error(const Matrix& exact, const Matrix& rounded) {
  const auto tokens = static_cast<float>(exact.cols());
  std::vector<float> squares(exact.cols());
  for (std::size_t r = 0; r < exact.rows(); ++r) {
    float mean = 0, variance = 0;
    for (const float value : exact.row(r)) mean += value / tokens;
    for (const float value : exact.row(r)) variance += (value - mean) * (value - mean) / tokens;
    for (std::size_t t = 0; t < exact.cols() && std::isnormal(variance); ++t) {
      const float error = rounded(r, t) - exact(r, t);
      squares[t] += error * error / variance;
    }
  }
  std::ranges::sort(squares);
  return std::sqrt(squares[squares.size() / 2] / static_cast<float>(exact.rows()));
}

}  // namespace

ModelPacker::ModelPacker(const ModelConfig& config, ByteSink write, std::size_t threads,
                         const SequenceFrame& frame)
    : write_{std::move(write)},
      text_{config->is_encoder() ? encoder_sample(config, frame) : stand_in_text(config)},
      unseen_energy_{config->is_encoder() ? 3.0 : 0.0},  // Most of its neurons rarely fire.
      threads_{threads},
      layouts_{packed_layouts(config)},
      fingerprint_{config, config->blocks} {}

Result<SharedBytes> ModelPacker::add_matrix(ConstMatrixView weights, ConstMatrixView samples) {
  const PackedLayout& layout = layouts_.at(next_++);
  const auto memory = aligned_bytes(layout.size);
  pack_matrix(weights, samples, layout.precision, memory.second, threads_, unseen_energy_);
  HIPPOCRYPT_TRY_VOID(write_(memory.second));
  return memory.first;
}

Status ModelPacker::add_block(const Model& model, std::uint32_t block) {
  if (block == 0) {
    exact_.emplace(model, text_, threads_);
    coarse_.emplace(*exact_);
  }
  const BlockWeights& weights = model.base.blocks[block];
  fingerprint_.add(weights);
  HIPPOCRYPT_TRY(const BlockInputs inputs, exact_->next_block());
  PackedLayer layer{threads_};
  for (std::size_t g = 0; g < linear_group_count; ++g) {
    HIPPOCRYPT_TRY(const SharedBytes bytes, add_matrix(weights[g], inputs[g]));
    layer.add(bytes, view_coarsely(*bytes, layouts_[next_ - 1]).value());
  }
  HIPPOCRYPT_TRY_VOID(coarse_->next_block(layer));
  return {};
}

Status ModelPacker::finish(const Model& model) {
  const ClientWeights& client = model.client;
  const ConstMatrixView head = client.head_table();
  HIPPOCRYPT_TRY(const Matrix inputs, exact_->head_input(model));
  HIPPOCRYPT_TRY(Matrix rounded, coarse_->head_input(model));
  for (std::size_t row = 0; next_ < layouts_.size(); row += packed_head_rows) {
    HIPPOCRYPT_TRY_VOID(
        add_matrix(head.row_block(row, std::min(packed_head_rows, head.rows() - row)), inputs));
  }
  HIPPOCRYPT_TRY_VOID(write_client_weights(client, write_));
  const Hash256 fingerprint = fingerprint_.finish({});
  HIPPOCRYPT_TRY_VOID(write_(fingerprint));
  HIPPOCRYPT_TRY_VOID(write_(model_identity(fingerprint, client)));
  const float error = model.config->is_encoder() ? hidden_error(inputs, rounded)
                                                 : logit_error(head, inputs, std::move(rounded));
  return write_(raw_bytes(std::array{error}));
}

std::pair<SharedBytes, std::span<std::uint8_t>> aligned_bytes(std::size_t size) {
  using Tile = gemm_kernels::WeightTile;
  const std::shared_ptr<Tile[]> tiles =
      std::make_unique_for_overwrite<Tile[]>(size / sizeof(Tile) + 1);
  const std::span bytes{reinterpret_cast<std::uint8_t*>(tiles.get()), size};
  return {SharedBytes{tiles, bytes}, bytes};
}

ByteSink writer_into(std::span<std::uint8_t> memory) {
  return [memory](ByteView bytes) mutable {
    HIPPOCRYPT_CHECK(bytes.size() <= memory.size());
    std::ranges::copy(bytes, memory.begin());
    memory = memory.subspan(bytes.size());
    return Status{};
  };
}

Result<PackedModel> pack_model(const Model& model, std::size_t threads) {
  const auto memory = aligned_bytes(packed_model_bytes(model.config));
  ModelPacker packer{model.config, writer_into(memory.second), threads};
  for (std::uint32_t block = 0; block < model.config->blocks; ++block) {
    HIPPOCRYPT_TRY_VOID(packer.add_block(model, block));
  }
  HIPPOCRYPT_TRY_VOID(packer.finish(model));
  return view_packed_model(model.config, memory.first);
}

}  // namespace hippocrypt::model
