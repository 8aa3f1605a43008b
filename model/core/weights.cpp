#include "model/core/weights.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <complex>

#include "base/allocation.hpp"
#include "model/core/block_weights.hpp"
#include "model/core/numeric.hpp"

namespace hippocrypt::model {
namespace {

struct BlockVectorKind {
  const char* name;
  bool ModelLiteral::*needs;        ///< null: every model has it
  std::size_t ModelLiteral::*size;  ///< null: one value for each output of `group`
  LinearGroup group = LinearGroup::qkv;
};

/// The rows are in the order of BlockVector.
constexpr std::array<BlockVectorKind, block_vectors.size()> block_vector_kinds{{
    {"attention_norm", nullptr, &ModelLiteral::hidden},
    {"ffn_norm", nullptr, &ModelLiteral::hidden},
    {"qkv_bias", &ModelLiteral::qkv_bias, nullptr},
    {"q_norm", &ModelLiteral::qk_norm, &ModelLiteral::head_dim},
    {"k_norm", &ModelLiteral::qk_norm, &ModelLiteral::head_dim},
    {"post_attention_norm", &ModelLiteral::post_norms, &ModelLiteral::hidden},
    {"post_ffn_norm", &ModelLiteral::post_norms, &ModelLiteral::hidden},
    {"out_bias", &ModelLiteral::out_bias, &ModelLiteral::hidden},
    {"gate_up_bias", &ModelLiteral::ffn_bias, nullptr, LinearGroup::gate_up},
    {"down_bias", &ModelLiteral::ffn_bias, &ModelLiteral::hidden},
    {"attention_norm_bias", &ModelLiteral::norm_bias, &ModelLiteral::hidden},
    {"ffn_norm_bias", &ModelLiteral::norm_bias, &ModelLiteral::hidden},
}};

Status check_matrix(const char* name, const Matrix& matrix, std::size_t rows, std::size_t cols) {
  if (matrix.rows() != rows || matrix.cols() != cols) {
    return Error{Errc::mismatch, fmt::format("{} is {} x {}; the config asks for {} x {}", name,
                                             matrix.rows(), matrix.cols(), rows, cols)};
  }
  if (!all_finite(matrix.view())) {
    return Error{Errc::not_finite, fmt::format("{} holds NaN or infinity", name)};
  }
  return {};
}

Status check_vector(const char* name, const std::vector<float>& values, std::size_t count) {
  if (values.size() != count) {
    return Error{Errc::mismatch, fmt::format("{} has {} values; the config asks for {}", name,
                                             values.size(), count)};
  }
  if (!all_finite(ConstMatrixView{values.data(), 1, values.size()})) {
    return Error{Errc::not_finite, fmt::format("{} holds NaN or infinity", name)};
  }
  return {};
}

}  // namespace

const char* to_string(BlockVector vector) {
  return block_vector_kinds.at(static_cast<std::size_t>(vector)).name;
}

bool has_vector(BlockVector vector, const ModelLiteral& model) {
  const auto needs = block_vector_kinds.at(static_cast<std::size_t>(vector)).needs;
  return needs == nullptr || model.*needs;
}

std::size_t size_of(BlockVector vector, const ModelConfig& config) {
  if (!has_vector(vector, config.literal())) return 0;
  const BlockVectorKind& kind = block_vector_kinds.at(static_cast<std::size_t>(vector));
  return kind.size == nullptr ? config.out_features(kind.group) : config.literal().*kind.size;
}

const char* to_string(ModelVector vector) {
  constexpr std::array names{"final_norm", "final_norm_bias", "embedding_norm",
                             "embedding_norm_bias", "positions"};
  return names.at(static_cast<std::size_t>(vector));
}

std::size_t size_of(ModelVector vector, const ModelConfig& config) {
  const std::array has{config->has_final_norm, config->has_final_norm && config->norm_bias,
                       config->is_encoder(), config->norm_bias, config->learned_positions};
  if (!has.at(static_cast<std::size_t>(vector))) return 0;
  return config->hidden * (vector == ModelVector::positions ? config->max_context : 1);
}

ParameterCounts parameter_counts(const ModelConfig& config) {
  ParameterCounts out;
  for (std::size_t g = 0; g < linear_group_count; ++g) {
    const auto group = static_cast<LinearGroup>(g);
    out.frozen += std::uint64_t{config.out_features(group)} * config.in_features(group);
  }
  if (!config->foreign.empty()) out.frozen = 0;
  for (const auto& matrix : config->foreign.matrices) out.frozen += matrix.out * matrix.in;
  out.frozen *= config->blocks;
  out.embedding = std::uint64_t{config->vocab} * config->hidden;
  out.head = config->tied_head ? 0 : out.embedding;
  for (const ModelVector vector : model_vectors) out.rest += size_of(vector, config);
  for (const BlockVector vector : block_vectors) {
    out.rest += config->blocks * size_of(vector, config);
  }
  return out;
}

Result<QuantizedMatrix> quantize_rows(ConstMatrixView weights) {
  if (!all_finite(weights)) {
    return Error{Errc::not_finite, "a weight matrix with NaN or infinity cannot be quantized"};
  }
  QuantizedMatrix out{weights.rows(), weights.cols(), {}, {}};
  out.values.resize(weights.rows() * weights.cols());
  out.row_scale.resize(weights.rows());
  for (std::size_t r = 0; r < weights.rows(); ++r) {
    const std::span<const float> row = weights.row(r);
    std::int32_t largest_bits = 0;  // Sizes of finite floats are ordered as their bits are.
    for (const float value : row)
      largest_bits = std::max(largest_bits, std::bit_cast<std::int32_t>(value) & INT32_MAX);
    const auto largest = std::bit_cast<float>(largest_bits);
    out.row_scale[r] = largest / 127.0F;
    if (out.row_scale[r] == 0.0F) continue;  // a zero row, or one too small for a float's scale
    const double inverse = 127.0 / static_cast<double>(largest);
    std::int8_t* const to = &out.values[r * row.size()];
    for (std::size_t c = 0; c < row.size(); ++c) {
      // Adding 1.5·2^52 rounds as nearbyint does, but in vector code.
      const double scaled = std::min(static_cast<double>(row[c]) * inverse, 127.0);
      to[c] = static_cast<std::int8_t>(static_cast<std::int32_t>(scaled + 0x1.8p52 - 0x1.8p52));
    }
  }
  return out;
}

template <class T>
BaseWeightsT<T> zero_base_weights(const ModelConfig& config) {
  BaseWeightsT<T> out;
  out.blocks.resize(config->blocks);
  for (auto& block : out.blocks) block = zero_block_weights<T>(config);
  return out;
}

template <class T>
ClientWeightsT<T> zero_client_weights(const ModelConfig& config) {
  announce_memory("the weights of the model", sizeof(T) * parameter_counts(config).total());
  ClientWeightsT<T> out;
  out.embedding = MatrixT<T>{config->vocab, config->hidden};
  for (const BlockVector vector : block_vectors) {
    const std::size_t size = size_of(vector, config);
    if (size != 0) out.of(vector).assign(config->blocks, std::vector<T>(size));
  }
  for (const ModelVector vector : model_vectors) out.of(vector).resize(size_of(vector, config));
  if (!config->tied_head) out.head = MatrixT<T>{config->vocab, config->hidden};
  return out;
}

template <class T>
bool has_all_vectors(const ClientWeightsT<T>& weights, const ModelConfig& config) {
  return std::all_of(block_vectors.begin(), block_vectors.end(), [&](BlockVector vector) {
    const std::size_t blocks = has_vector(vector, config.literal()) ? config->blocks : 0;
    return weights.of(vector).size() == blocks;
  });
}

Status check_weights(const Model& model) {
  const ModelConfig& config = model.config;
  const ClientWeights& client = model.client;
  const std::size_t blocks = config->blocks;
  if (model.base.blocks.size() != blocks || !has_all_vectors(client, config)) {
    return Error{Errc::mismatch,
                 fmt::format("the weights are not those of a model of {} layers", blocks)};
  }
  for (std::size_t b = 0; b < blocks; ++b) {
    for (std::size_t g = 0; g < linear_group_count; ++g) {
      const auto group = static_cast<LinearGroup>(g);
      HIPPOCRYPT_TRY_VOID(check_matrix(to_string(group), model.base.blocks[b][g],
                                       config.out_features(group), config.in_features(group)));
    }
    for (const BlockVector vector : block_vectors) {
      const std::size_t size = size_of(vector, config);
      if (size == 0) continue;
      HIPPOCRYPT_TRY_VOID(check_vector(to_string(vector), client.of(vector)[b], size));
    }
  }
  for (const ModelVector vector : model_vectors) {
    HIPPOCRYPT_TRY_VOID(
        check_vector(to_string(vector), client.of(vector), size_of(vector, config)));
  }
  HIPPOCRYPT_TRY_VOID(check_matrix("embedding", client.embedding, config->vocab, config->hidden));
  const std::size_t head_rows = config->tied_head ? 0 : config->vocab;
  const std::size_t head_cols = config->tied_head ? 0 : config->hidden;
  return check_matrix("head", client.head, head_rows, head_cols);
}

#define HIPPOCRYPT_INSTANTIATE(T)                                        \
  template BaseWeightsT<T> zero_base_weights<T>(const ModelConfig&);     \
  template ClientWeightsT<T> zero_client_weights<T>(const ModelConfig&); \
  template bool has_all_vectors<T>(const ClientWeightsT<T>&, const ModelConfig&);
HIPPOCRYPT_FOR_EACH_SCALAR(HIPPOCRYPT_INSTANTIATE)
#undef HIPPOCRYPT_INSTANTIATE

}  // namespace hippocrypt::model
