#include "model/transformer/layer_stream.hpp"

#include <algorithm>
#include <deque>

#include "base/matrix_copy.hpp"
#include "model/transformer/branch_norm.hpp"

namespace hippocrypt::model {
namespace {

Matrix last_tokens(ConstMatrixView x, std::size_t count) {
  return dense_copy(x.columns(x.cols() - count, count));
}

/// Takes the columns of matrices, and gives them out in other groups.
class TokenQueue {
 public:
  std::size_t size() const { return size_; }

  void push(Matrix tokens) {
    size_ += tokens.cols();
    parts_.push_back(std::move(tokens));
  }

  Matrix pop(std::size_t count) {
    HIPPOCRYPT_CHECK(count > 0 && count <= size_);
    Matrix out = Matrix::for_overwrite(parts_.front().rows(), count);
    for (std::size_t at = 0; at < count;) {
      const ConstMatrixView part = parts_.front();
      const std::size_t next = std::min(count - at, part.cols() - taken_);
      copy_leading(part.columns(taken_, next), out.view().columns(at, next));
      at += next;
      taken_ += next;
      if (taken_ == part.cols()) {
        parts_.pop_front();
        taken_ = 0;
      }
    }
    size_ -= count;
    return out;
  }

 private:
  std::deque<Matrix> parts_;
  std::size_t size_ = 0;
  std::size_t taken_ = 0;  // of the first part
};

/// Computes what block_forward() does, with one function for the work after each product.
class LayerPipeline {
 public:
  LayerPipeline(const BlockContextT<float>& context, const LayerStream& stream)
      : context_{context},
        stream_{stream},
        attention_norm_{context, stream.layer, BlockVector::attention_norm, nullptr},
        ffn_norm_{context, stream.layer, BlockVector::ffn_norm, nullptr},
        inner_norms_{context.config, context.weights, stream.layer, context.options.threads} {}

  Status run() {
    while (written_ < stream_.lengths.size()) {
      if (down_.product) HIPPOCRYPT_TRY_VOID(after_down());
      if (gate_up_.product) HIPPOCRYPT_TRY_VOID(after_gate_up());
      if (out_.product) HIPPOCRYPT_TRY_VOID(after_out());
      if (qkv_.product) HIPPOCRYPT_TRY_VOID(after_qkv());
      HIPPOCRYPT_TRY_VOID(begin_tile());
    }
    return {};
  }

 private:
  struct Stage {
    LinearGroup group;
    BlockVector bias;
    LinearOracle::PendingProduct product = {};  // It is empty while no tile is at this stage.
    Matrix residual = {};
  };

  void start(Stage& stage, Matrix input, Matrix residual) const {
    const LinearSite site{static_cast<std::uint32_t>(stream_.layer), stage.group};
    stage.product = context_.oracle.start_forward(site, std::move(input));
    stage.residual = std::move(residual);
  }

  void start_branch(Stage& stage, const BranchNormT<float>& norm, Matrix residual) const {
    Matrix input;
    if (&norm.enter(residual, input) != &input) input = residual;
    start(stage, std::move(input), std::move(residual));
  }

  Status take_rows(Stage& stage, const LinearOracle::RowSink& sink) const {
    const std::span<const float> bias = context_.weights.of(stage.bias, stream_.layer);
    return std::exchange(stage.product, nullptr)([&](std::size_t first, MatrixView rows) {
      if (!bias.empty())
        add_bias<float>(bias.subspan(first, rows.rows()), rows, context_.options.threads);
      sink(first, rows);
    });
  }

  /// Returns the columns of `before`, and then those of the product.
  Result<Matrix> finish(Stage& stage, const Matrix& before = {}) const {
    const std::size_t tokens = stage.residual.cols();
    Matrix y =
        Matrix::for_overwrite(context_.config.out_features(stage.group), before.cols() + tokens);
    if (before.cols() > 0) copy_leading(before, y.view().columns(0, before.cols()));
    const auto store = [&](std::size_t first, MatrixView rows) {
      copy_leading(rows, y.view().columns(before.cols(), tokens).row_block(first, rows.rows()));
    };
    HIPPOCRYPT_TRY_VOID(take_rows(stage, store));
    return y;
  }

  /// Each row of the gate waits in the result for its row of up, if the layer has those.
  Result<Matrix> finish_activation() {
    const std::size_t ffn = context_.config->ffn;
    Matrix y = Matrix::for_overwrite(ffn, gate_up_.residual.cols());
    const auto activate = [this](MatrixView gate, ConstMatrixView up) {
      gated_forward<float>(context_.config->activation, gate, up, gate, context_.options.threads);
    };
    const auto combine = [&](std::size_t first, MatrixView rows) {
      const std::size_t gates = first < ffn ? std::min(rows.rows(), ffn - first) : 0;
      if (gates > 0) copy_leading(rows, y.view().row_block(first, gates));
      if (const std::size_t ups = rows.rows() - gates; ups > 0)
        activate(y.view().row_block(first + gates - ffn, ups), rows.row_block(gates, ups));
    };
    HIPPOCRYPT_TRY_VOID(take_rows(gate_up_, combine));
    if (context_.config.out_features(LinearGroup::gate_up) == ffn) activate(y.view(), Matrix{});
    return y;
  }

  Status begin_tile() {
    while (inputs_.size() < stream_.tile_tokens && read_ < stream_.lengths.size()) {
      HIPPOCRYPT_TRY(Matrix sequence, stream_.read(read_));
      HIPPOCRYPT_CHECK(sequence.cols() == stream_.lengths[read_]);
      inputs_.push(std::move(sequence));
      ++read_;
    }
    const std::size_t tokens = std::min(inputs_.size(), stream_.tile_tokens);
    if (tokens > 0) start_branch(qkv_, attention_norm_, inputs_.pop(tokens));
    return {};
  }

  /// A sequence that the tile does not end stays in `unfinished_`, and is attended to again.
  Matrix attend(Matrix qkv, std::size_t tokens) {
    const std::size_t past = stream_.prefix != nullptr ? stream_.prefix->tokens.size() : 0;
    std::vector<SequenceSpan> sequences;
    for (std::size_t at = 0; at < qkv.cols(); at += sequences.back().count) {
      const std::size_t count = std::min(stream_.lengths[attended_], qkv.cols() - at);
      sequences.push_back({at, count, past});
      if (count == stream_.lengths[attended_]) {
        ++attended_;
      } else {
        unfinished_ = last_tokens(qkv, count);
      }
    }
    BlockContextT<float> context = context_;
    context.sequences = sequences;
    return last_tokens(block_attention<float>(context, stream_.layer, qkv, nullptr), tokens);
  }

  Status after_qkv() {
    HIPPOCRYPT_TRY(Matrix qkv, finish(qkv_, std::exchange(unfinished_, {})));
    Matrix attended = attend(std::move(qkv), qkv_.residual.cols());
    start(out_, std::move(attended), std::move(qkv_.residual));
    return {};
  }

  Status after_out() {
    HIPPOCRYPT_TRY(Matrix y, finish(out_));
    inner_norms_.forward(BlockVector::post_attention_norm, y.view(), nullptr);
    attention_norm_.leave(std::exchange(out_.residual, {}), y);
    start_branch(gate_up_, ffn_norm_, std::move(y));
    return {};
  }

  Status after_gate_up() {
    HIPPOCRYPT_TRY(Matrix y, finish_activation());
    Matrix residual = std::move(gate_up_.residual);
    // The next tile's gate_up goes first, so that its large answer arrives during this large
    // upload.
    if (out_.product) HIPPOCRYPT_TRY_VOID(after_out());
    start(down_, std::move(y), std::move(residual));
    return {};
  }

  Status after_down() {
    HIPPOCRYPT_TRY(Matrix y, finish(down_));
    inner_norms_.forward(BlockVector::post_ffn_norm, y.view(), nullptr);
    ffn_norm_.leave(std::exchange(down_.residual, {}), y);
    HIPPOCRYPT_TRY_VOID(stream_.on_tile(y.cols()));
    outputs_.push(std::move(y));
    while (outputs_.size() > 0 && outputs_.size() >= stream_.lengths[written_]) {
      HIPPOCRYPT_TRY_VOID(stream_.write(written_, outputs_.pop(stream_.lengths[written_])));
      ++written_;
    }
    return {};
  }

  const BlockContextT<float>& context_;
  const LayerStream& stream_;
  const BranchNormT<float> attention_norm_, ffn_norm_;
  const InnerNormsT<float> inner_norms_;
  Stage qkv_{LinearGroup::qkv, BlockVector::qkv_bias};
  Stage out_{LinearGroup::attention_out, BlockVector::out_bias};
  Stage gate_up_{LinearGroup::gate_up, BlockVector::gate_up_bias};
  Stage down_{LinearGroup::down, BlockVector::down_bias};
  TokenQueue inputs_, outputs_;
  Matrix unfinished_;
  std::size_t read_ = 0, attended_ = 0, written_ = 0;  // count sequences
};

}  // namespace

Status stream_through_layer(const ModelConfig& config, const ClientWeights& weights,
                            LinearOracle& oracle, const LayerStream& stream, std::size_t threads) {
  HIPPOCRYPT_CHECK(!config->is_encoder() && stream.tile_tokens > 0);
  HIPPOCRYPT_CHECK(!stream.lengths.empty() && std::ranges::min(stream.lengths) > 0);
  const std::size_t past = stream.prefix != nullptr ? stream.prefix->tokens.size() : 0;
  const BlockRopesT<float> ropes{config, past + std::ranges::max(stream.lengths)};
  BlockContextT<float> context{config, weights, oracle, nullptr, {}, ropes, {threads}};
  context.prefix = stream.prefix;
  return oracle.run_whole([&] { return LayerPipeline{context, stream}.run(); });
}

}  // namespace hippocrypt::model
