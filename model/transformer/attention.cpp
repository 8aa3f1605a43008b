#include "model/transformer/attention.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <complex>
#include <type_traits>
#include <vector>

#include "base/gemm/gemm.hpp"
#include "base/parallel.hpp"
#include "base/wide_loops.hpp"
#include "model/core/column_kernels.hpp"
#include "model/core/numeric.hpp"
#include "model/core/row_kernels.hpp"
#include "model/core/transpose.hpp"
#include "model/transformer/attention_tile.hpp"
#include "model/transformer/gaussian_kernel.hpp"
#include "model/transformer/seen_tokens.hpp"

namespace hippocrypt::model {
namespace {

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

/// scores (keys, queries) → probabilities over the keys of every column, 0 where it sees none.
template <class T>
void softmax_by_rows(const Tile& tile, T scale, MatrixViewT<T> scores) {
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

/// Does the same, bit for bit, with a kernel for the usual masks.
template <class T>
void masked_softmax(const Tile& tile, T scale, MatrixViewT<T> scores) {
  if constexpr (std::is_same_v<T, float>) {
    const column_kernels::Kernels& kernels = column_kernels::chosen();
    const column_kernels::Shape shape{tile.keys(), tile.count, scores.stride()};
    if (tile.count == 1) return kernels.single_softmax(tile.keys(), scale, scores.data());
    const bool all_see_first_key = tile.end(0) == tile.count;
    if (all_see_first_key && tile.begin(tile.keys() - 1) == 0)
      return kernels.softmax(shape, scale, scores.data());
    if (all_see_first_key && tile.ahead == 0)
      return kernels.causal_softmax(shape, scale, scores.data());
  }
  with_wide_vectors(tile.count, [&] { softmax_by_rows(tile, scale, scores); });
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
  if (config->attention == Attention::gaussian) {
    attention::gaussian_kernel(tile, score_scale<T>(config), head.query, head.key, weights);
  } else {
    masked_softmax(tile, score_scale<T>(config), weights);
  }
}

template <class T>
using CachedRows = std::array<typename KvCacheT<T>::Rows, 2>;

/// out (head_dim, tile.count); scores (tile.keys(), tile.count) is scratch.
template <class T>
void attend(const ModelConfig& config, const Tile& tile, const HeadTile<T>& head,
            MatrixViewT<T> scores, MatrixViewT<T> out) {
  weigh_keys(config, tile, head, scores);
  gemm<T>(Transpose::no, head.value, Transpose::no, scores, out);
}

/// Does the same, bit for bit, for a single token and all heads that share these keys and values
/// (tokens, head_dim), which are then read once. query and out are (heads·head_dim, 1).
template <class T>
void attend_with_one_token(const ModelConfig& config, const Tile& tile, ConstMatrixViewT<T> query,
                           const CachedRows<T>& seen, MatrixViewT<T> out) {
  const auto& [shared, own] = seen;
  const std::size_t split = shared.keys.rows(), rest = own.keys.rows();
  const std::size_t dim = config->head_dim, group = out.rows() / dim;
  MatrixT<T> queries = MatrixT<T>::for_overwrite(group, dim);
  MatrixT<T> scores = MatrixT<T>::for_overwrite(group, split + rest);
  MatrixT<T> taken = MatrixT<T>::for_overwrite(group, dim);
  for (std::size_t r = 0; r < query.rows(); ++r) queries.data()[r] = query(r, 0);
  const MatrixViewT<T> of_shared = scores.view().columns(0, split),
                       of_own = scores.view().columns(split, rest);
  gemm<T>(Transpose::no, queries, Transpose::yes, shared.keys, of_shared);
  gemm<T>(Transpose::no, queries, Transpose::yes, own.keys, of_own);
  for (std::size_t h = 0; h < group; ++h)
    masked_softmax<T>(tile, score_scale<T>(config), {scores.row(h).data(), tile.keys(), 1, 1});
  if (split > 0) gemm<T>(Transpose::no, of_shared, Transpose::no, shared.values, taken.view());
  gemm<T>(Transpose::no, of_own, Transpose::no, own.values, taken.view(), split > 0);
  for (std::size_t r = 0; r < out.rows(); ++r) out(r, 0) = taken.data()[r];
}

/// Does what attend() does with a softmax, bit for bit, but reads the keys and values of a cache
/// (tokens, head_dim) where they are.
template <class T>
void attend_to_cache(const ModelConfig& config, const Tile& tile, ConstMatrixViewT<T> query,
                     const CachedRows<T>& seen, MatrixViewT<T> scores, MatrixViewT<T> out) {
  const auto& [shared, own] = seen;
  const std::size_t split = shared.keys.rows();
  const MatrixViewT<T> of_shared = scores.row_block(0, split),
                       of_own = scores.row_block(split, own.keys.rows());
  gemm<T>(Transpose::no, shared.keys, Transpose::no, query, of_shared);
  gemm<T>(Transpose::no, own.keys, Transpose::no, query, of_own);
  masked_softmax(tile, score_scale<T>(config), scores);
  if (split > 0) gemm<T>(Transpose::yes, shared.values, Transpose::no, of_shared, out);
  gemm<T>(Transpose::yes, own.values, Transpose::no, of_own, out, split > 0);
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

/// Does the same with the keys and values of a cache, which already has the new tokens.
template <class T>
void extend_group(const ModelConfig& config, const SequenceSpan& span, std::size_t block,
                  std::size_t kv_head, const KvCacheT<T>& cache, ConstMatrixViewT<T> qkv,
                  ScoreScratch<T>& scratch, std::size_t worker, MatrixViewT<T> out) {
  if (config->attention != Attention::softmax) {
    const auto [shared, own] = cache.rows(block, kv_head, 0, span.past + span.count);
    HIPPOCRYPT_CHECK(shared.keys.rows() == 0);
    const MatrixT<T> keys = transposed<T>(own.keys), values = transposed<T>(own.values);
    return attend_by_tile<T>(config, span, block, kv_head, {qkv, keys.view(), values.view()},
                             scratch, worker, out);
  }
  const auto seen_by = [&](const Tile& tile) {
    return cache.rows(block, kv_head, tile.hidden, tile.hidden + tile.keys());
  };
  if (span.count == 1) {
    const std::size_t width = config.query_width() / config->kv_heads;
    const Tile tile = make_tile(config, block, span, 0);
    return attend_with_one_token<T>(
        config, tile, window(qkv, kv_head * width, width, span.begin, 1), seen_by(tile),
        window(out, kv_head * width, width, span.begin, 1));
  }
  for_tiles_of_group(config, span, block, kv_head, [&](std::size_t head, const Tile& tile) {
    const std::size_t dim = config->head_dim, column = span.begin + tile.column;
    attend_to_cache<T>(config, tile, window(qkv, head * dim, dim, column, tile.count),
                       seen_by(tile), scratch.view(worker, 0, tile),
                       window(out, head * dim, dim, column, tile.count));
  });
}

}  // namespace

template <class T>
void attention_forward(const ModelConfig& config, std::span<const SequenceSpan> sequences,
                       std::size_t block, ConstMatrixViewT<T> qkv, MatrixViewT<T> out,
                       std::size_t threads, const EarlierTokens& earlier) {
  HIPPOCRYPT_CHECK(qkv.rows() == config.out_features(LinearGroup::qkv));
  HIPPOCRYPT_CHECK(out.rows() == config.query_width() && out.cols() == qkv.cols());
  fill_zero(out);
  const std::size_t dim = config->head_dim;
  ScoreScratch<T> scratch{sequences, threads, 1};
  const auto attend_group = [&](std::size_t piece, std::size_t worker) {
    const std::size_t s = piece / config->kv_heads, kv_head = piece % config->kv_heads;
    const SequenceSpan& span = sequences[s];
    const SeenTokens<T> keys{config, qkv, earlier, s, span, kv_head * dim};
    const SeenTokens<T> values{config, qkv, earlier, s, span, config.kv_width() + kv_head * dim};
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
  const std::size_t pieces = sequences.size() * config->kv_heads;
  run_pieces(pieces, threads, [&](std::size_t index, std::size_t worker) {
    const std::size_t piece = pieces - 1 - index;  // Prompts come last, and take longest.
    const std::size_t s = piece / config->kv_heads;
    extend_group<T>(config, sequences[s], block, piece % config->kv_heads, *caches[s], qkv, scratch,
                    worker, out);
  });
}

template <class T>
void attention_backward(const ModelConfig& config, std::span<const SequenceSpan> sequences,
                        std::size_t block, ConstMatrixViewT<T> qkv, ConstMatrixViewT<T> dout,
                        MatrixViewT<T> dqkv, std::size_t threads, const EarlierTokens& earlier) {
  HIPPOCRYPT_CHECK(qkv.rows() == config.out_features(LinearGroup::qkv));
  HIPPOCRYPT_CHECK(dout.rows() == config.query_width() && dout.cols() == qkv.cols());
  HIPPOCRYPT_CHECK(dqkv.rows() == qkv.rows() && dqkv.cols() == qkv.cols());
  fill_zero(dqkv);
  const std::size_t dim = config->head_dim;
  ScoreScratch<T> scratch{sequences, threads, 2};
  // The heads of a sequence that share keys are one piece of work, as they add to one gradient.
  const auto backward_group = [&](std::size_t piece, std::size_t worker) {
    const std::size_t s = piece / config->kv_heads, kv_head = piece % config->kv_heads;
    const SequenceSpan& span = sequences[s];
    const std::size_t key_row = kv_head * dim, value_row = config.kv_width() + key_row;
    const SeenTokens<T> keys{config, qkv, earlier, s, span, key_row};
    const SeenTokens<T> values{config, qkv, earlier, s, span, value_row};
    for_tiles_of_group(config, span, block, kv_head, [&](std::size_t head, const Tile& tile) {
      const std::size_t column = span.begin + tile.column;
      const auto query = window(qkv, head * dim, dim, column, tile.count);
      const auto key = keys.view().columns(tile.hidden, tile.keys());
      const auto value = values.view().columns(tile.hidden, tile.keys());
      const auto d = window(dout, head * dim, dim, column, tile.count);
      const MatrixViewT<T> p = scratch.view(worker, 0, tile);
      const MatrixViewT<T> dp = scratch.view(worker, 1, tile);
      weigh_keys<T>(config, tile, {query, key, value}, p);
      // Only the last keys are those of this pass, and the others need no gradient.
      const std::size_t past = span.past - std::min(span.past, tile.hidden);
      const std::size_t own = tile.keys() - past;
      const auto gradient_at = [&](std::size_t row) {
        return window(dqkv, config.query_width() + row, dim,
                      span.begin + tile.hidden + past - span.past, own);
      };
      gemm<T>(Transpose::no, d, Transpose::yes, p.row_block(past, own), gradient_at(value_row),
              true);
      gemm<T>(Transpose::yes, value, Transpose::no, d, dp);
      const auto dquery = window(dqkv, head * dim, dim, column, tile.count);
      const auto dkey = gradient_at(key_row);
      const bool is_gaussian = config->attention == Attention::gaussian;
      if (is_gaussian) {
        attention::gaussian_backward<T>(score_scale<T>(config), p, dp);
      } else {
        softmax_backward<T>(tile, score_scale<T>(config), p, dp);
      }
      gemm<T>(Transpose::no, key, Transpose::no, dp, dquery);
      gemm<T>(Transpose::no, query, Transpose::yes, dp.row_block(past, own), dkey, true);
      if (is_gaussian) attention::add_length_gradients<T>(dp, query, key, dquery, dkey);
    });
  };
  run_pieces(sequences.size() * config->kv_heads, threads, backward_group);
}

#define HIPPOCRYPT_INSTANTIATE(T)                                                            \
  template void attention_forward<T>(const ModelConfig&, std::span<const SequenceSpan>,      \
                                     std::size_t, ConstMatrixViewT<T>, MatrixViewT<T>,       \
                                     std::size_t, const EarlierTokens&);                     \
  template void attention_extend<T>(const ModelConfig&, std::span<const SequenceSpan>,       \
                                    std::size_t, std::span<KvCacheT<T>* const>,              \
                                    ConstMatrixViewT<T>, MatrixViewT<T>, std::size_t);       \
  template void attention_backward<T>(const ModelConfig&, std::span<const SequenceSpan>,     \
                                      std::size_t, ConstMatrixViewT<T>, ConstMatrixViewT<T>, \
                                      MatrixViewT<T>, std::size_t, const EarlierTokens&);
HIPPOCRYPT_FOR_EACH_SCALAR(HIPPOCRYPT_INSTANTIATE)
#undef HIPPOCRYPT_INSTANTIATE

}  // namespace hippocrypt::model
