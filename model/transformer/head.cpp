#include "model/transformer/head.hpp"

#include <algorithm>
#include <complex>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/gemm/gemm.hpp"
#include "base/parallel.hpp"
#include "model/core/gather_columns.hpp"
#include "model/core/norm.hpp"
#include "model/core/numeric.hpp"
#include "model/core/weights.hpp"
#include "model/transformer/chunked_head.hpp"
#include "model/transformer/chunked_softmax.hpp"

namespace hippocrypt::model {
namespace {

/// Tokens whose logits exist together: at most about 2^24 values, 64 MiB of floats, in equal
/// blocks.
std::size_t block_tokens(std::size_t vocab, std::size_t tokens) {
  const std::size_t most = std::clamp<std::size_t>((std::size_t{1} << 24) / vocab, 16, 512);
  const std::size_t blocks = (tokens + most - 1) / most;
  return std::min(tokens, ((tokens + blocks - 1) / blocks + 15) / 16 * 16);
}

std::vector<std::size_t> head_tokens(const Batch& batch) {
  std::vector<std::size_t> out;
  for (std::size_t t = 0; t < batch.loss_weight.size(); ++t) {
    if (batch.head_takes_all || batch.loss_weight[t] != 0.0F) out.push_back(t);
  }
  return out;
}

}  // namespace

template <class T>
MatrixT<T> embed(ConstMatrixViewT<T> embedding, std::span<const std::uint32_t> tokens) {
  MatrixT<T> x{embedding.cols(), tokens.size()};
  for (std::size_t r = 0; r < x.rows(); ++r) {
    for (std::size_t t = 0; t < tokens.size(); ++t) x(r, t) = embedding(tokens[t], r);
  }
  return x;
}

template <class T>
void scale_embeddings(const ModelConfig& config, MatrixT<T>& x) {
  if (config.input_scale() == 1.0) return;
  const T scale = from_double<T>(config.input_scale());
  for (T& value : x.values()) value *= scale;
}

template <class T>
MatrixT<T> first_stream(const ModelConfig& config, const ClientWeightsT<T>& weights,
                        const Batch& batch, std::size_t threads) {
  MatrixT<T> x = batch.inputs.size() == 0 ? embed<T>(weights.embedding_table(), batch.tokens)
                                          : convert_matrix<T>(batch.inputs);
  if (batch.first_block > 0) return x;
  scale_embeddings<T>(config, x);
  if (!config->is_encoder()) return x;
  HIPPOCRYPT_CHECK(weights.positions.size() == size_of(ModelVector::positions, config));
  for (std::size_t r = 0; r < x.rows() && config->learned_positions; ++r) {
    for (const SequenceSpan& span : batch.sequences) {
      for (std::size_t p = 0; p < span.count; ++p) {
        x(r, span.begin + p) += weights.positions[p * x.rows() + r];
      }
    }
  }
  const StreamNormT<T> norm{config, weights.embedding_norm, weights.embedding_norm_bias, threads};
  std::vector<T> unused;
  return norm.forward(x, unused);
}

template <class T>
void embed_backward(ConstMatrixViewT<T> dx, std::span<const std::uint32_t> tokens,
                    MatrixT<T>& gradient) {
  HIPPOCRYPT_CHECK(dx.cols() == tokens.size() && dx.rows() == gradient.cols());
  for (std::size_t r = 0; r < dx.rows(); ++r) {
    for (std::size_t t = 0; t < tokens.size(); ++t) gradient(tokens[t], r) += dx(r, t);
  }
}

namespace {

/// Weighted tokens [begin, begin + count) of a batch, on their way through the head.
template <class T>
class HeadBlock {
 public:
  HeadBlock(const ChunkedHead<T>& head, const OutputRows& output, ConstMatrixViewT<T> x,
            const Batch& batch, std::span<const std::size_t> columns, MatrixT<T>& logits,
            std::size_t threads)
      : head_{head},
        output_{output},
        output_rows_{convert_matrix<T>(output.rows)},
        of_output_{output.tokens.size(), columns.size()},
        columns_{columns},
        threads_{threads},
        rows_{head.chunk_rows()},
        chunks_{(head.table().rows() + rows_ - 1) / rows_},
        inputs_{gather_columns(x, columns)},
        logits_{logits.data(), head.table().rows(), columns.size(), columns.size()},
        softmax_{chunks_, columns.size()},
        nll_(columns.size()) {
    for (const std::size_t column : columns) {
      // A token of weight 0 may have no next one, and its target does not matter.
      targets_.push_back(batch.target(column));
      weights_.push_back(from_float<T>(batch.loss_weight[column]));
      HIPPOCRYPT_CHECK(targets_.back() < head.table().rows());
    }
  }

  void forward() {
    std::vector<T> target_logits(columns_.size());
    if (!output_.empty())
      gemm<T>(Transpose::no, output_rows_, Transpose::no, inputs_, of_output_.view());
    for_each_chunk([&](std::size_t chunk, std::size_t first, std::size_t rows) {
      const MatrixViewT<T> part = logits_.row_block(first, rows);
      head_.multiply(Transpose::no, first, inputs_, part);
      for_each_selected(first, rows, [](std::span<T> logits, std::span<T> changes) {
        std::ranges::transform(logits, changes, logits.begin(), std::plus{});
      });
      for_each_target(first, rows,
                      [&](std::size_t c) { target_logits[c] = logits_(targets_[c], c); });
      softmax_.exponentiate(chunk, part);
    });
    softmax_.join(nll_);
    for (std::size_t c = 0; c < nll_.size(); ++c) nll_[c] -= target_logits[c];
  }

  /// After forward().
  void add_to(LossReportT<T>& report, const Batch& batch) const {
    for (std::size_t c = 0; c < columns_.size(); ++c) {
      if (batch.loss_weight[columns_[c]] == 0.0F) continue;
      ++report.predicted;
      report.nll[columns_[c]] = nll_[c];
      report.weighted_nll += static_cast<WideT<T>>(weights_[c]) * static_cast<WideT<T>>(nll_[c]);
      report.weight += static_cast<double>(batch.loss_weight[columns_[c]]);
    }
  }

  /// After forward().
  void backward(const HeadSinksT<T>& sinks) {
    std::vector<MatrixT<T>> parts(chunks_);
    for_each_chunk([&](std::size_t chunk, std::size_t first, std::size_t rows) {
      const MatrixViewT<T> d = logits_.row_block(first, rows);
      softmax_.to_probabilities(chunk, weights_, d);
      for_each_target(first, rows, [&](std::size_t c) { logits_(targets_[c], c) -= weights_[c]; });
      for_each_selected(first, rows, [](std::span<T> gradients, std::span<T> kept) {
        std::ranges::copy(gradients, kept.begin());
      });
      parts[chunk] = MatrixT<T>::for_overwrite(inputs_.rows(), columns_.size());
      if (head_.is_packed()) return multiply_packed(first, d, parts[chunk]);
      head_.multiply(Transpose::yes, first, d, parts[chunk].view());
      if (sinks.dhead == nullptr) return;
      gemm<T>(Transpose::no, d, Transpose::yes, inputs_, sinks.dhead->view().row_block(first, rows),
              true);
    });
    if (!output_.empty())
      gemm<T>(Transpose::yes, output_rows_, Transpose::no, of_output_, parts.back().view(), true);
    run_ranges(inputs_.rows(), 16, threads_, [&](std::size_t first, std::size_t count) {
      for (std::size_t r = first; r < first + count; ++r) add_parts(parts, r, *sinks.dx);
    });
  }

 private:
  /// Takes the row of each target in float, since its gradient dwarfs the others in 8 bits.
  void multiply_packed(std::size_t first, MatrixViewT<T> d, MatrixT<T>& part) const {
    std::vector<T> own(targets_.size());
    for_each_target(first, d.rows(),
                    [&](std::size_t c) { own[c] = std::exchange(d(targets_[c] - first, c), T{}); });
    head_.multiply(Transpose::yes, first, d, part.view());
    for_each_target(first, d.rows(), [&](std::size_t c) {
      const auto row = head_.table().row(targets_[c]);
      for (std::size_t r = 0; r < row.size(); ++r) part(r, c) += own[c] * row[r];
    });
  }
  /// body(chunk, first row, rows).
  template <class Body>
  void for_each_chunk(const Body& body) const {
    run_ranges(logits_.rows(), rows_, threads_, [&](std::size_t first, std::size_t rows) {
      body(first / rows_, first, rows);
      head_.release(first, rows);
    });
  }
  template <class Body>
  void for_each_target(std::size_t first, std::size_t rows, const Body& body) const {
    for (std::size_t c = 0; c < targets_.size(); ++c) {
      if (targets_[c] >= first && targets_[c] < first + rows) body(c);
    }
  }
  /// Calls body(row of the logits, row of of_output_) for the output adapter's tokens in a chunk.
  template <class Body>
  void for_each_selected(std::size_t first, std::size_t rows, const Body& body) {
    for (std::size_t slot = 0; slot < output_.tokens.size(); ++slot) {
      const std::size_t token = output_.tokens[slot];
      if (token >= first && token < first + rows) body(logits_.row(token), of_output_.row(slot));
    }
  }
  /// Row r of dx, in the order of the chunks.
  void add_parts(const std::vector<MatrixT<T>>& parts, std::size_t r, MatrixT<T>& dx) const {
    for (std::size_t c = 0; c < columns_.size(); ++c) {
      T sum{};
      for (const MatrixT<T>& part : parts) sum += part(r, c);
      dx(r, columns_[c]) = sum;
    }
  }

  const ChunkedHead<T>& head_;
  const OutputRows& output_;
  MatrixT<T> output_rows_;
  /// Holds what the output adapter adds to its tokens' logits, and later their gradients.
  MatrixT<T> of_output_;
  std::span<const std::size_t> columns_;
  std::size_t threads_, rows_, chunks_;
  MatrixT<T> inputs_;  ///< (hidden, tokens of the block)
  MatrixViewT<T> logits_;
  ChunkedSoftmaxT<T> softmax_;
  std::vector<std::uint32_t> targets_;
  std::vector<T> weights_, nll_;
};

}  // namespace

template <class T>
LossReportT<T> head_loss(ConstMatrixViewT<T> head, ConstMatrixViewT<T> x, const Batch& batch,
                         const HeadSinksT<T>& sinks, std::size_t threads,
                         const HeadProducts& products, const OutputRows& output) {
  const ChunkedHead<T> chunks{head, products};
  HIPPOCRYPT_CHECK(!chunks.is_packed() || sinks.dhead == nullptr);
  HIPPOCRYPT_CHECK(x.rows() == head.cols() && x.cols() == batch.tokens.size());
  HIPPOCRYPT_CHECK(sinks.dx != nullptr || sinks.dhead == nullptr);
  LossReportT<T> report;
  report.nll.resize(batch.tokens.size());
  if (sinks.dx != nullptr) *sinks.dx = MatrixT<T>{x.rows(), x.cols()};
  const std::vector<std::size_t> columns = head_tokens(batch);
  if (columns.empty()) return report;
  const std::size_t width = block_tokens(head.rows(), columns.size());
  MatrixT<T> logits = MatrixT<T>::for_overwrite(head.rows(), width);
  for (std::size_t next = 0; next < columns.size(); next += width) {
    const auto own = std::span{columns}.subspan(next, std::min(width, columns.size() - next));
    HeadBlock<T> block{chunks, output, x, batch, own, logits, threads};
    block.forward();
    block.add_to(report, batch);
    if (sinks.dx != nullptr) block.backward(sinks);
  }
  return report;
}

template <class T>
MatrixT<T> head_logits(ConstMatrixViewT<T> head, ConstMatrixViewT<T> x, std::size_t threads,
                       const HeadProducts& products) {
  const ChunkedHead<T> chunks{head, products};
  MatrixT<T> logits = MatrixT<T>::for_overwrite(head.rows(), x.cols());
  run_ranges(head.rows(), chunks.chunk_rows(), threads, [&](std::size_t first, std::size_t rows) {
    chunks.multiply(Transpose::no, first, x, logits.view().row_block(first, rows));
  });
  return logits;
}

// NOLINTBEGIN(bugprone-macro-parentheses): a type cannot stand in parentheses
#define HIPPOCRYPT_INSTANTIATE(T)                                                                 \
  template MatrixT<T> embed<T>(ConstMatrixViewT<T>, std::span<const std::uint32_t>);              \
  template void scale_embeddings<T>(const ModelConfig&, MatrixT<T>&);                             \
  template MatrixT<T> first_stream<T>(const ModelConfig&, const ClientWeightsT<T>&, const Batch&, \
                                      std::size_t);                                               \
  template void embed_backward<T>(ConstMatrixViewT<T>, std::span<const std::uint32_t>,            \
                                  MatrixT<T>&);                                                   \
  template LossReportT<T> head_loss<T>(ConstMatrixViewT<T>, ConstMatrixViewT<T>, const Batch&,    \
                                       const HeadSinksT<T>&, std::size_t, const HeadProducts&,    \
                                       const OutputRows&);                                        \
  template MatrixT<T> head_logits<T>(ConstMatrixViewT<T>, ConstMatrixViewT<T>, std::size_t,       \
                                     const HeadProducts&);
// NOLINTEND(bugprone-macro-parentheses)
HIPPOCRYPT_FOR_EACH_SCALAR(HIPPOCRYPT_INSTANTIATE)
#undef HIPPOCRYPT_INSTANTIATE

}  // namespace hippocrypt::model
