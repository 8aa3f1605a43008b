#include "model/transformer/block.hpp"

#include <complex>
#include <cstdint>
#include <type_traits>
#include <utility>

#include "model/core/column_kernels.hpp"
#include "model/core/gather_columns.hpp"
#include "model/core/numeric.hpp"
#include "model/transformer/attention.hpp"
#include "model/transformer/block_products.hpp"
#include "model/transformer/branch_norm.hpp"

namespace hippocrypt::model {
namespace {

/// dbias += the sums of dy's rows.
template <class T>
void add_bias_gradient(const MatrixT<T>& dy, std::span<T> dbias) {
  HIPPOCRYPT_CHECK(dbias.size() == dy.rows());
  for (std::size_t r = 0; r < dy.rows(); ++r) {
    WideT<T> sum{};
    for (const T value : dy.row(r)) sum += static_cast<WideT<T>>(value);
    dbias[r] += static_cast<T>(sum);
  }
}

template <class T>
MatrixT<T>& slot(std::array<MatrixT<T>, linear_group_count>& matrices, LinearGroup group) {
  return matrices[static_cast<std::size_t>(group)];
}

/// Returns the input of down, from the output of gate_up.
template <class T>
MatrixT<T> activate(const BlockContextT<T>& context, const MatrixT<T>& gate_up) {
  const PhaseTimer::Span span{context.options.timer, "elementwise"};
  const std::size_t ffn = context.config->ffn, up = gate_up.rows() - ffn;
  MatrixT<T> act = MatrixT<T>::for_overwrite(ffn, gate_up.cols());
  gated_forward<T>(context.config->activation, gate_up.view().row_block(0, ffn),
                   gate_up.view().row_block(ffn, up), act.view(), context.options.threads);
  return act;
}

template <class T>
MatrixT<T> activate_backward(const BlockContextT<T>& context, const MatrixT<T>& gate_up,
                             const MatrixT<T>& dact) {
  const PhaseTimer::Span span{context.options.timer, "elementwise"};
  const std::size_t ffn = context.config->ffn, up = gate_up.rows() - ffn;
  MatrixT<T> d = MatrixT<T>::for_overwrite(gate_up.rows(), gate_up.cols());
  gated_backward<T>(context.config->activation, gate_up.view().row_block(0, ffn),
                    gate_up.view().row_block(ffn, up), dact, d.view().row_block(0, ffn),
                    d.view().row_block(ffn, up), context.options.threads);
  return d;
}

/// The plain GELU of an encoder is applied to each part of a product while that is in the cache.
template <class T>
bool activates_parts(const ModelConfig& config) {
  return std::is_same_v<T, float> && config->activation == Activation::exact_gelu &&
         config.out_features(LinearGroup::gate_up) == config->ffn;
}

template <class T>
column_kernels::Shape shape_of_part(MatrixViewT<T> part) {
  return {part.rows(), part.cols(), part.stride()};
}

/// Returns the input of down. Unless it is null, `gate_up` receives what was activated.
template <class T>
Result<MatrixT<T>> ffn_hidden(const BlockContextT<T>& context, std::size_t block,
                              const MatrixT<T>& x, std::vector<MatrixT<T>>* ax,
                              MatrixT<T>* gate_up) {
  const bool by_parts = activates_parts<T>(context.config);
  MatrixT<T> act;
  if (by_parts && gate_up != nullptr)
    act = MatrixT<T>::for_overwrite(context.config->ffn, x.cols());
  PartSinkT<T> then;
  if constexpr (std::is_same_v<T, float>) {
    then = [&](std::size_t row, std::size_t column, MatrixView part) {
      if (!by_parts) return;
      column_kernels::chosen().gelu(shape_of_part(part), part.data(),
                                    gate_up == nullptr ? part.data() : &act(row, column));
    };
  }
  const BlockProductsT<T> products{context, block};
  HIPPOCRYPT_TRY(MatrixT<T> y,
                 products.forward(LinearGroup::gate_up, BlockVector::gate_up_bias, x, ax, then));
  if (by_parts && gate_up == nullptr) return y;
  if (!by_parts) act = activate(context, y);
  if (gate_up != nullptr) *gate_up = std::move(y);
  return act;
}

/// Returns the gradient of gate_up's output, and consumes that output. Unless it is null, `act`
/// receives the input of down.
template <class T>
Result<MatrixT<T>> ffn_hidden_backward(const BlockContextT<T>& context, std::size_t block,
                                       MatrixT<T> gate_up, const MatrixT<T>& ddown,
                                       const BlockSinksT<T>& sinks, MatrixT<T>* act) {
  const BlockProductsT<T> products{context, block};
  if constexpr (std::is_same_v<T, float>) {
    if (activates_parts<T>(context.config)) {
      const auto then = [&](std::size_t row, std::size_t column, MatrixView part) {
        column_kernels::chosen().gelu_backward(shape_of_part(part), &gate_up(row, column),
                                               part.data());
      };
      auto d = products.backward(LinearGroup::down, ddown, sinks, then);
      if (act != nullptr) *act = std::move(gate_up);
      return d;
    }
  }
  HIPPOCRYPT_TRY(const MatrixT<T> dact, products.backward(LinearGroup::down, ddown, sinks));
  if (act != nullptr) *act = activate(context, gate_up);
  return activate_backward(context, gate_up, dact);
}

std::vector<std::uint8_t> gather_mask(InputMask is_input, std::span<const std::size_t> columns) {
  std::vector<std::uint8_t> gathered;
  if (is_input.empty()) return gathered;
  for (const std::size_t column : columns) gathered.push_back(is_input[column]);
  return gathered;
}

/// Queries and keys are neighbours, so one call turns both.
template <class T>
MatrixViewT<T> queries_and_keys(const ModelConfig& config, MatrixT<T>& qkv) {
  return qkv.view().row_block(0, config.query_width() + config.kv_width());
}

template <class T>
InnerNormsT<T> inner_norms(const BlockContextT<T>& context, std::size_t block) {
  return {context.config, context.weights, block, context.options.threads};
}

/// dx_mid in, in `d`: dy of the block on entry. Down, gate, gate_up and the ffn's norms.
template <class T>
Status ffn_backward(const BlockContextT<T>& context, std::size_t block, BlockCacheT<T>& cache,
                    const BlockSinksT<T>& sinks, MatrixT<T>& d) {
  const BlockProductsT<T> products{context, block};
  const BranchNormT<T> norm{context, block, BlockVector::ffn_norm, &cache};
  norm.leave_backward(d);
  MatrixT<T> scratch;
  const MatrixT<T>& ddown =
      inner_norms(context, block)
          .backward(BlockVector::post_ffn_norm, cache.inner_norms, d, scratch, sinks.gradient);
  MatrixT<T>* const act = products.inputs_taped(LinearGroup::down, sinks)
                              ? &slot(sinks.tape->x, LinearGroup::down)
                              : nullptr;
  HIPPOCRYPT_TRY(MatrixT<T> dgate_up,
                 ffn_hidden_backward(context, block, std::move(cache.gate_up), ddown, sinks, act));
  if (products.taped(LinearGroup::down, sinks)) slot(sinks.tape->dy, LinearGroup::down) = ddown;
  HIPPOCRYPT_TRY(const MatrixT<T> dh, products.backward(LinearGroup::gate_up, dgate_up, sinks));
  if (products.taped(LinearGroup::gate_up, sinks)) {
    slot(sinks.tape->dy, LinearGroup::gate_up) = std::move(dgate_up);
  }
  if (products.inputs_taped(LinearGroup::gate_up, sinks)) {
    slot(sinks.tape->x, LinearGroup::gate_up) = norm.enter_again(cache.x_mid);
  }
  norm.enter_backward(cache.x_mid, dh, d, sinks.gradient);
  return {};
}

}  // namespace

template <class T>
MatrixT<T> block_attention(const BlockContextT<T>& context, std::size_t block, MatrixT<T>& qkv,
                           InnerNormCachesT<T>* inner_caches) {
  const ModelConfig& config = context.config;
  const InnerNormsT<T> inner = inner_norms(context, block);
  const std::size_t threads = context.options.threads;
  MatrixT<T> attended = MatrixT<T>::for_overwrite(config.query_width(), qkv.cols());
  const PhaseTimer::Span span{context.options.timer, "attention"};
  const MatrixViewT<T> turned = queries_and_keys(config, qkv);
  inner.forward(BlockVector::q_norm, turned.row_block(0, config.query_width()), inner_caches);
  inner.forward(BlockVector::k_norm, turned.row_block(config.query_width(), config.kv_width()),
                inner_caches);
  context.ropes.apply(RopeDirection::forward, block, context.sequences, turned, threads);
  if (context.kv_caches.empty()) {
    attention_forward<T>(config, context.sequences, block, qkv, attended.view(), threads,
                         context.earlier_at(block));
  } else {
    attention_extend<T>(config, context.sequences, block, context.kv_caches, qkv, attended.view(),
                        threads);
  }
  return attended;
}

template <class T>
Result<MatrixT<T>> block_forward(const BlockContextT<T>& context, std::size_t block, MatrixT<T> x,
                                 BlockCacheT<T>* cache) {
  HIPPOCRYPT_CHECK(cache == nullptr || context.kv_caches.empty());
  const BlockProductsT<T> products{context, block};
  const InnerNormsT<T> inner = inner_norms(context, block);
  InnerNormCachesT<T>* const inner_caches = cache == nullptr ? nullptr : &cache->inner_norms;
  std::vector<MatrixT<T>>* ax = nullptr;
  if (cache != nullptr && context.adapter != nullptr) {
    cache->ax.resize(context.adapter->shapes().size());
    ax = &cache->ax;
  }
  MatrixT<T> h;
  const BranchNormT<T> first{context, block, BlockVector::attention_norm, cache};
  HIPPOCRYPT_TRY(MatrixT<T> qkv,
                 products.forward(LinearGroup::qkv, BlockVector::qkv_bias, first.enter(x, h), ax));
  MatrixT<T> attended = block_attention<T>(context, block, qkv, inner_caches);
  BlockContextT<T> of_wanted = context;
  std::vector<std::uint8_t> wanted_inputs;
  if (!context.wanted_columns.empty() && block + 1 == context.config->blocks) {
    attended = gather_columns<T>(attended, context.wanted_columns);
    x = gather_columns<T>(x, context.wanted_columns);
    wanted_inputs = gather_mask(context.is_input, context.wanted_columns);
    of_wanted.is_input = wanted_inputs;
  }
  const BlockProductsT<T> later{of_wanted, block};
  HIPPOCRYPT_TRY(MatrixT<T> x_mid,
                 later.forward(LinearGroup::attention_out, BlockVector::out_bias, attended, ax));
  inner.forward(BlockVector::post_attention_norm, x_mid.view(), inner_caches);
  first.leave(x, x_mid);

  const BranchNormT<T> second{context, block, BlockVector::ffn_norm, cache};
  HIPPOCRYPT_TRY(const MatrixT<T> act, ffn_hidden(of_wanted, block, second.enter(x_mid, h), ax,
                                                  cache == nullptr ? nullptr : &cache->gate_up));
  HIPPOCRYPT_TRY(MatrixT<T> y, later.forward(LinearGroup::down, BlockVector::down_bias, act, ax));
  inner.forward(BlockVector::post_ffn_norm, y.view(), inner_caches);
  second.leave(x_mid, y);
  if (cache != nullptr) {
    cache->x = std::move(x);
    cache->qkv = std::move(qkv);
    cache->context = std::move(attended);
    cache->x_mid = std::move(x_mid);
  }
  return y;
}

template <class T>
Result<MatrixT<T>> block_backward(const BlockContextT<T>& context, std::size_t block, MatrixT<T> dy,
                                  BlockCacheT<T> cache, const BlockSinksT<T>& sinks,
                                  bool want_input_gradient) {
  HIPPOCRYPT_CHECK(sinks.tape == nullptr || context.adapter != nullptr);
  const ModelConfig& config = context.config;
  const BlockProductsT<T> products{context, block};
  const std::size_t threads = context.options.threads;
  if (sinks.tape != nullptr) {
    sinks.tape->ax = std::move(cache.ax);
    sinks.tape->bdy.resize(context.adapter->shapes().size());
  }
  MatrixT<T> d = std::move(dy);
  HIPPOCRYPT_TRY_VOID(ffn_backward(context, block, cache, sinks, d));

  const BranchNormT<T> norm{context, block, BlockVector::attention_norm, &cache};
  norm.leave_backward(d);
  const InnerNormsT<T> inner = inner_norms(context, block);
  MatrixT<T> scratch;
  const MatrixT<T>& dout = inner.backward(BlockVector::post_attention_norm, cache.inner_norms, d,
                                          scratch, sinks.gradient);
  HIPPOCRYPT_TRY(const MatrixT<T> dattended,
                 products.backward(LinearGroup::attention_out, dout, sinks));
  if (products.taped(LinearGroup::attention_out, sinks)) {
    slot(sinks.tape->dy, LinearGroup::attention_out) = dout;
  }
  if (products.inputs_taped(LinearGroup::attention_out, sinks)) {
    slot(sinks.tape->x, LinearGroup::attention_out) = std::move(cache.context);
  }
  MatrixT<T> dqkv = MatrixT<T>::for_overwrite(cache.qkv.rows(), cache.qkv.cols());
  {
    const PhaseTimer::Span span{context.options.timer, "attention"};
    attention_backward<T>(config, context.sequences, block, cache.qkv, dattended, dqkv.view(),
                          threads, context.earlier_at(block));
    const MatrixViewT<T> dturned = queries_and_keys(config, dqkv);
    context.ropes.apply(RopeDirection::backward, block, context.sequences, dturned, threads);
    inner.backward_in_place(BlockVector::q_norm, cache.inner_norms,
                            dturned.row_block(0, config.query_width()), sinks.gradient);
    inner.backward_in_place(BlockVector::k_norm, cache.inner_norms,
                            dturned.row_block(config.query_width(), config.kv_width()),
                            sinks.gradient);
    if (sinks.gradient != nullptr && config->qkv_bias) {
      add_bias_gradient<T>(dqkv, sinks.gradient->qkv_bias.at(block));
    }
  }

  if (want_input_gradient) {
    HIPPOCRYPT_TRY(const MatrixT<T> dh, products.backward(LinearGroup::qkv, dqkv, sinks));
    norm.enter_backward(cache.x, dh, d, sinks.gradient);
  } else {
    products.tape_products(LinearGroup::qkv, dqkv, sinks);
  }
  if (products.taped(LinearGroup::qkv, sinks)) {
    slot(sinks.tape->dy, LinearGroup::qkv) = std::move(dqkv);
  }
  if (products.inputs_taped(LinearGroup::qkv, sinks)) {
    slot(sinks.tape->x, LinearGroup::qkv) = norm.enter_again(cache.x);
  }
  return d;
}

template <class T>
void block_top_gradient(const BlockContextT<T>& context, std::size_t block, const MatrixT<T>& d,
                        BlockCacheT<T> cache, const BlockSinksT<T>& sinks) {
  HIPPOCRYPT_CHECK(sinks.tape != nullptr && context.adapter != nullptr);
  const ModelConfig& config = context.config;
  const BlockProductsT<T> products{context, block};
  sinks.tape->ax = std::move(cache.ax);
  sinks.tape->bdy.resize(context.adapter->shapes().size());
  for (std::size_t g = 0; g < linear_group_count; ++g) {
    const auto group = static_cast<LinearGroup>(g);
    if (!products.taped(group, sinks)) continue;
    const bool writes_residual = group == LinearGroup::attention_out || group == LinearGroup::down;
    MatrixT<T>& dy = slot(sinks.tape->dy, group);
    if (writes_residual) {
      const BlockVector norm = group == LinearGroup::down ? BlockVector::post_ffn_norm
                                                          : BlockVector::post_attention_norm;
      MatrixT<T> scratch;
      dy = inner_norms(context, block).backward(norm, cache.inner_norms, d, scratch, nullptr);
    } else {
      dy = MatrixT<T>{config.out_features(group), d.cols()};
    }
    products.tape_products(group, dy, sinks);
    if (!products.inputs_taped(group, sinks)) continue;
    MatrixT<T>& x = slot(sinks.tape->x, group);
    if (group == LinearGroup::attention_out) {
      x = std::move(cache.context);
    } else if (group == LinearGroup::down) {
      x = activate(context, cache.gate_up);
    } else {
      x = MatrixT<T>{config.in_features(group), d.cols()};  // its gradient is 0 whatever it is
    }
  }
}

#define HIPPOCRYPT_INSTANTIATE(T)                                                                 \
  template Result<MatrixT<T>> block_forward<T>(const BlockContextT<T>&, std::size_t, MatrixT<T>,  \
                                               BlockCacheT<T>*);                                  \
  template Result<MatrixT<T>> block_backward<T>(const BlockContextT<T>&, std::size_t, MatrixT<T>, \
                                                BlockCacheT<T>, const BlockSinksT<T>&, bool);     \
  template void block_top_gradient<T>(const BlockContextT<T>&, std::size_t, const MatrixT<T>&,    \
                                      BlockCacheT<T>, const BlockSinksT<T>&);
HIPPOCRYPT_FOR_EACH_SCALAR(HIPPOCRYPT_INSTANTIATE)
#undef HIPPOCRYPT_INSTANTIATE
template Matrix block_attention<float>(const BlockContextT<float>&, std::size_t, Matrix&,
                                       InnerNormCachesT<float>*);

}  // namespace hippocrypt::model
