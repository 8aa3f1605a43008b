#include "model/transformer/attention.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <complex>
#include <type_traits>
#include <vector>

#include "base/gemm/gemm.hpp"
#include "base/parallel.hpp"
#include "model/core/column_kernels.hpp"
#include "model/core/numeric.hpp"
#include "model/core/row_kernels.hpp"
#include "model/core/transpose.hpp"
#include "model/core/wide_loops.hpp"
#include "model/transformer/attention_tile.hpp"
#include "model/transformer/gaussian_kernel.hpp"
#include "model/transformer/seen_tokens.hpp"

namespace hippocrypt::model {
namespace {

using attention::SeenGradient;
using attention::SeenTokens;
using attention::Tile;
using attention::tile_queries;

Tile make_tile(const ModelConfig& config, std::size_t block, const SequenceSpan& span,
               std::size_t column) {
  const std::size_t reach = config.window_of(block);
  const std::size_t position = span.past + column;
  const std::size_t hidden = reach == 0 || position < reach ? 0 : position + 1 - reach;
  const std::size_t count = std::min(tile_queries, span.count - column);
  const std::size_t to_each_side = reach == 0 ? span.count : reach - 1;
  const std::size_t ahead = config->is_encoder() ? to_each_side : 0;
  const std::size_t after = std::min(ahead, span.count - column - count);
  return {column, hidden, position - hidden, count, reach, ahead, after};
}

template <class T>
ConstMatrixViewT<T> window(ConstMatrixViewT<T> x, std::size_t row, std::size_t rows,
                           std::size_t column, std::size_t columns) {
  return x.row_block(row, rows).columns(column, columns);
}
template <class T>
MatrixViewT<T> window(MatrixViewT<T> x, std::size_t row, std::size_t rows, std::size_t column,
                      std::size_t columns) {
  return x.row_block(row, rows).columns(column, columns);
}

/// The same as masked_softmax, bit for bit, for a single query, which sees all keys: they lie side
/// by side, so that the exponentials of many are taken at once.
template <class T>
void softmax_of_one(T scale, std::span<T> scores) {
  T top = scores.back();
  for (const T score : scores) top = real_part(score) > real_part(top) ? score : top;
  std::array<T, tile_queries> largest{};
  largest.fill(top);
  T sum{};
  for (std::size_t begin = 0; begin < scores.size(); begin += tile_queries) {
    const auto part = scores.subspan(begin, std::min(tile_queries, scores.size() - begin));
    std::array<T, tile_queries> unused{};
    row_kernels::exponentials(part.data(), largest.data(), scale, unused.data(), part.size());
    for (const T value : part) sum += value;
  }
  const T share = T{1} / sum;
  for (T& score : scores) score *= share;
}

/// scores (keys, queries) → probabilities over the keys of every column, 0 where it sees none.
template <class T>
void masked_softmax(const Tile& tile, T scale, MatrixViewT<T> scores) {
  if (tile.count == 1) return softmax_of_one(scale, std::span{scores.row(0).data(), tile.keys()});
  std::array<T, tile_queries> largest{};
  std::array<T, tile_queries> sum{};
  for (std::size_t c = 0; c < tile.count; ++c) largest[c] = scores(tile.first + c, c);  // itself
  for (std::size_t key = 0; key < tile.keys(); ++key) {
    const T* const row = scores.row(key).data();
    const std::size_t end = tile.end(key);
    for (std::size_t c = tile.begin(key); c < end; ++c) {
      largest[c] = real_part(row[c]) > real_part(largest[c]) ? row[c] : largest[c];
    }
  }
  for (std::size_t key = 0; key < tile.keys(); ++key) {
    T* const row = scores.row(key).data();
    const std::size_t begin = tile.begin(key), end = tile.end(key);
    std::fill_n(row, begin, T{});
    row_kernels::exponentials(row + begin, largest.data() + begin, scale, sum.data() + begin,
                              end - begin);
    std::fill_n(row + end, tile.count - end, T{});
  }
  for (std::size_t c = 0; c < tile.count; ++c) sum[c] = T{1} / sum[c];
  for (std::size_t key = 0; key < tile.keys(); ++key) {
    T* const row = scores.row(key).data();
    const std::size_t end = tile.end(key);
    for (std::size_t c = tile.begin(key); c < end; ++c) row[c] *= sum[c];
  }
}

/// dp becomes scale·p∘(dp − Σ_key p·dp), the gradient with respect to the unscaled scores.
template <class T>
void softmax_backward(const Tile& tile, T scale, ConstMatrixViewT<T> p, MatrixViewT<T> dp) {
  std::array<T, tile_queries> inner{};
  for (std::size_t key = 0; key < tile.keys(); ++key) {
    const T* const row = p.row(key).data();
    const T* const d = dp.row(key).data();
    for (std::size_t c = 0; c < tile.count; ++c) inner[c] += row[c] * d[c];
  }
  for (std::size_t key = 0; key < tile.keys(); ++key) {
    const T* const row = p.row(key).data();
    T* const d = dp.row(key).data();
    for (std::size_t c = 0; c < tile.count; ++c) d[c] = scale * (row[c] * (d[c] - inner[c]));
  }
}

/// Calls body(head, tile) for every tile of one sequence in the heads that share `kv_head`.
template <class Body>
void for_tiles_of_group(const ModelConfig& config, const SequenceSpan& span, std::size_t block,
                        std::size_t kv_head, const Body& body) {
  const std::size_t group = config->heads / config->kv_heads;
  for (std::size_t head = kv_head * group; head < (kv_head + 1) * group; ++head) {
    for (std::size_t column = 0; column < span.count; column += tile_queries) {
      body(head, make_tile(config, block, span, column));
    }
  }
}

/// Scratch of every worker: `count` matrices of a tile's scores.
template <class T>
class ScoreScratch {
 public:
  ScoreScratch(std::span<const SequenceSpan> sequences, std::size_t threads, std::size_t count)
      : count_{count} {
    for (const SequenceSpan& span : sequences) {
      size_ =
          std::max(size_, (span.past + span.count) * stride_of(std::min(span.count, tile_queries)));
    }
    values_ = MatrixT<T>::for_overwrite(count * std::max<std::size_t>(threads, 1), size_);
  }
  MatrixViewT<T> view(std::size_t worker, std::size_t index, const Tile& tile) {
    return {values_.data() + (worker * count_ + index) * size_, tile.keys(), tile.count,
            stride_of(tile.count)};
  }

 private:
  /// Rows begin at cache lines, unless they are single values.
  static std::size_t stride_of(std::size_t queries) {
    return queries == 1 ? 1 : (queries + 15) / 16 * 16;
  }

  std::size_t count_, size_ = 0;
  MatrixT<T> values_;
};

template <class T>
T score_scale(const ModelConfig& config) {
  return from_double<T>(1.0 / std::sqrt(config->query_scalar));
}

template <class T>
void fill_zero(MatrixViewT<T> x) {
  if (x.stride() == x.cols()) x = {x.data(), 1, x.rows() * x.cols(), x.rows() * x.cols()};
  for (std::size_t r = 0; r < x.rows(); ++r) std::fill_n(x.row(r).data(), x.cols(), T{});
}

/// What one tile of one head looks with, at and takes: (head_dim, tile.count) and twice
/// (head_dim, tile.keys()).
template <class T>
struct HeadTile {
  ConstMatrixViewT<T> query, key, value;
};

/// weights (tile.keys(), tile.count): how much each query takes of each value.
template <class T>
void weigh_keys(const ModelConfig& config, const Tile& tile, const HeadTile<T>& head,
                MatrixViewT<T> weights) {
  gemm<T>(Transpose::yes, head.key, Transpose::no, head.query, weights);
  if constexpr (std::is_same_v<T, float>) {
    const bool sees_all = tile.begin(tile.keys() - 1) == 0 && tile.end(0) == tile.count;
    if (sees_all && tile.count > 1 && config->attention == Attention::softmax) {
      return column_kernels::chosen().softmax({tile.keys(), tile.count, weights.stride()},
                                              score_scale<T>(config), weights.data());
    }
  }
  if (config->attention == Attention::gaussian) {
    attention::gaussian_kernel(tile, score_scale<T>(config), head.query, head.key, weights);
  } else {
    with_wide_vectors(tile.count, [&] { masked_softmax(tile, score_scale<T>(config), weights); });
  }
}

/// out (head_dim, tile.count); scores (tile.keys(), tile.count) is scratch.
template <class T>
void attend(const ModelConfig& config, const Tile& tile, const HeadTile<T>& head,
            MatrixViewT<T> scores, MatrixViewT<T> out) {
  weigh_keys(config, tile, head, scores);
  gemm<T>(Transpose::no, head.value, Transpose::no, scores, out);
}

template <class T>
void prefetch(ConstMatrixViewT<T> rows) {
  constexpr std::size_t line = 64 / sizeof(T);
  for (std::size_t i = 0; i < rows.rows() * rows.stride(); i += line)
    __builtin_prefetch(rows.data() + i);
}

/// Does the same, bit for bit, for a single token and all heads that share these keys and values
/// (tokens, head_dim), which are then read once. query and out are (heads·head_dim, 1).
template <class T>
void attend_with_one_token(const ModelConfig& config, ConstMatrixViewT<T> query,
                           ConstMatrixViewT<T> keys, ConstMatrixViewT<T> values,
                           MatrixViewT<T> out) {
  const std::size_t dim = config->head_dim, group = out.rows() / dim;
  MatrixT<T> queries = MatrixT<T>::for_overwrite(dim, group);
  MatrixT<T> by_key = MatrixT<T>::for_overwrite(keys.rows(), group);
  MatrixT<T> taken = MatrixT<T>::for_overwrite(group, dim);
  prefetch<T>(keys);
  for (std::size_t h = 0; h < group; ++h) {
    for (std::size_t r = 0; r < dim; ++r) queries(r, h) = query(h * dim + r, 0);
  }
  gemm<T>(Transpose::no, keys, Transpose::no, queries, by_key.view());
  MatrixT<T> scores = transposed<T>(by_key);
  for (std::size_t h = 0; h < group; ++h) softmax_of_one(score_scale<T>(config), scores.row(h));
  gemm<T>(Transpose::no, scores, Transpose::no, values, taken.view());
  for (std::size_t r = 0; r < out.rows(); ++r) out(r, 0) = taken.data()[r];
}

/// Attends with all heads of one sequence that share `kv_head`. `whole` has the queries of the
/// batch, and all keys and values that the sequence sees.
template <class T>
void attend_by_tile(const ModelConfig& config, const SequenceSpan& span, std::size_t block,
                    std::size_t kv_head, const HeadTile<T>& whole, ScoreScratch<T>& scratch,
                    std::size_t worker, MatrixViewT<T> out) {
  const std::size_t dim = config->head_dim;
  for_tiles_of_group(config, span, block, kv_head, [&](std::size_t head, const Tile& tile) {
    const std::size_t column = span.begin + tile.column;
    attend<T>(config, tile,
              {window(whole.query, head * dim, dim, column, tile.count),
               whole.key.columns(tile.hidden, tile.keys()),
               whole.value.columns(tile.hidden, tile.keys())},
              scratch.view(worker, 0, tile), window(out, head * dim, dim, column, tile.count));
  });
}

}  // namespace

template <class T>
void attention_forward(const ModelConfig& config, std::span<const SequenceSpan> sequences,
                       std::size_t block, ConstMatrixViewT<T> qkv, MatrixViewT<T> out,
                       std::size_t threads, const Matrix* prefix) {
  HIPPOCRYPT_CHECK(qkv.rows() == config.out_features(LinearGroup::qkv));
  HIPPOCRYPT_CHECK(out.rows() == config.query_width() && out.cols() == qkv.cols());
  fill_zero(out);
  const std::size_t dim = config->head_dim;
  ScoreScratch<T> scratch{sequences, threads, 1};
  const auto attend_group = [&](std::size_t piece, std::size_t worker) {
    const SequenceSpan& span = sequences[piece / config->kv_heads];
    const std::size_t kv_head = piece % config->kv_heads;
    const SeenTokens<T> keys{config, qkv, prefix, span, kv_head * dim};
    const SeenTokens<T> values{config, qkv, prefix, span, config.kv_width() + kv_head * dim};
    attend_by_tile<T>(config, span, block, kv_head, {qkv, keys.view(), values.view()}, scratch,
                      worker, out);
  };
  run_pieces(sequences.size() * config->kv_heads, threads, attend_group);
}

template <class T>
void attention_extend(const ModelConfig& config, std::span<const SequenceSpan> sequences,
                      std::size_t block, std::span<KvCacheT<T>* const> caches,
                      ConstMatrixViewT<T> qkv, MatrixViewT<T> out, std::size_t threads) {
  HIPPOCRYPT_CHECK(qkv.rows() == config.out_features(LinearGroup::qkv));
  HIPPOCRYPT_CHECK(out.rows() == config.query_width() && out.cols() == qkv.cols());
  HIPPOCRYPT_CHECK(caches.size() == sequences.size());
  fill_zero(out);
  const std::size_t queries = config.query_width();
  const auto new_keys = qkv.row_block(queries, config.kv_width());
  const auto new_values = qkv.row_block(queries + config.kv_width(), config.kv_width());
  run_pieces(sequences.size(), threads, [&](std::size_t s, std::size_t) {
    const auto [begin, count, past] = sequences[s];
    caches[s]->write(block, past, new_keys.columns(begin, count), new_values.columns(begin, count));
  });
  ScoreScratch<T> scratch{sequences, threads, 1};
  run_pieces(
      sequences.size() * config->kv_heads, threads, [&](std::size_t piece, std::size_t worker) {
        const SequenceSpan& span = sequences[piece / config->kv_heads];
        const KvCacheT<T>& cache = *caches[piece / config->kv_heads];
        const std::size_t kv_head = piece % config->kv_heads, width = queries / config->kv_heads;
        const auto key_rows = cache.keys(block, kv_head, span.past + span.count);
        const auto value_rows = cache.values(block, kv_head, span.past + span.count);
        if (span.count == 1 && config->attention == Attention::softmax) {
          const Tile tile = make_tile(config, block, span, 0);
          return attend_with_one_token<T>(config,
                                          window(qkv, kv_head * width, width, span.begin, 1),
                                          key_rows.row_block(tile.hidden, tile.keys()),
                                          value_rows.row_block(tile.hidden, tile.keys()),
                                          window(out, kv_head * width, width, span.begin, 1));
        }
        const MatrixT<T> keys = transposed<T>(key_rows), values = transposed<T>(value_rows);
        attend_by_tile<T>(config, span, block, kv_head, {qkv, keys.view(), values.view()}, scratch,
                          worker, out);
      });
}

template <class T>
void attention_backward(const ModelConfig& config, std::span<const SequenceSpan> sequences,
                        std::size_t block, ConstMatrixViewT<T> qkv, ConstMatrixViewT<T> dout,
                        MatrixViewT<T> dqkv, std::size_t threads, const Matrix* prefix) {
  HIPPOCRYPT_CHECK(qkv.rows() == config.out_features(LinearGroup::qkv));
  HIPPOCRYPT_CHECK(dout.rows() == config.query_width() && dout.cols() == qkv.cols());
  HIPPOCRYPT_CHECK(dqkv.rows() == qkv.rows() && dqkv.cols() == qkv.cols());
  fill_zero(dqkv);
  const std::size_t dim = config->head_dim;
  ScoreScratch<T> scratch{sequences, threads, 2};
  // The heads of a sequence that share keys are one piece of work, as they add to one gradient.
  const auto backward_group = [&](std::size_t piece, std::size_t worker) {
    const SequenceSpan& span = sequences[piece / config->kv_heads];
    const std::size_t kv_head = piece % config->kv_heads;
    const std::size_t key_row = kv_head * dim, value_row = config.kv_width() + key_row;
    const SeenTokens<T> keys{config, qkv, prefix, span, key_row};
    const SeenTokens<T> values{config, qkv, prefix, span, value_row};
    SeenGradient<T> dkeys{config, dqkv, span, key_row}, dvalues{config, dqkv, span, value_row};
    for_tiles_of_group(config, span, block, kv_head, [&](std::size_t head, const Tile& tile) {
      const std::size_t column = span.begin + tile.column;
      const auto query = window(qkv, head * dim, dim, column, tile.count);
      const auto key = keys.view().columns(tile.hidden, tile.keys());
      const auto value = values.view().columns(tile.hidden, tile.keys());
      const auto d = window(dout, head * dim, dim, column, tile.count);
      const MatrixViewT<T> p = scratch.view(worker, 0, tile);
      const MatrixViewT<T> dp = scratch.view(worker, 1, tile);
      weigh_keys<T>(config, tile, {query, key, value}, p);
      gemm<T>(Transpose::no, d, Transpose::yes, p, dvalues.view().columns(tile.hidden, tile.keys()),
              true);
      gemm<T>(Transpose::yes, value, Transpose::no, d, dp);
      const auto dquery = window(dqkv, head * dim, dim, column, tile.count);
      const auto dkey = dkeys.view().columns(tile.hidden, tile.keys());
      const bool is_gaussian = config->attention == Attention::gaussian;
      if (is_gaussian) {
        attention::gaussian_backward<T>(score_scale<T>(config), p, dp);
      } else {
        softmax_backward<T>(tile, score_scale<T>(config), p, dp);
      }
      gemm<T>(Transpose::no, key, Transpose::no, dp, dquery);
      gemm<T>(Transpose::no, query, Transpose::yes, dp, dkey, true);
      if (is_gaussian) attention::add_length_gradients<T>(dp, query, key, dquery, dkey);
    });
    dkeys.finish();
    dvalues.finish();
  };
  run_pieces(sequences.size() * config->kv_heads, threads, backward_group);
}

#define HIPPOCRYPT_INSTANTIATE(T)                                                            \
  template void attention_forward<T>(const ModelConfig&, std::span<const SequenceSpan>,      \
                                     std::size_t, ConstMatrixViewT<T>, MatrixViewT<T>,       \
                                     std::size_t, const Matrix*);                            \
  template void attention_extend<T>(const ModelConfig&, std::span<const SequenceSpan>,       \
                                    std::size_t, std::span<KvCacheT<T>* const>,              \
                                    ConstMatrixViewT<T>, MatrixViewT<T>, std::size_t);       \
  template void attention_backward<T>(const ModelConfig&, std::span<const SequenceSpan>,     \
                                      std::size_t, ConstMatrixViewT<T>, ConstMatrixViewT<T>, \
                                      MatrixViewT<T>, std::size_t, const Matrix*);
HIPPOCRYPT_FOR_EACH_SCALAR(HIPPOCRYPT_INSTANTIATE)
#undef HIPPOCRYPT_INSTANTIATE

}  // namespace hippocrypt::model
