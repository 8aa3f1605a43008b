#pragma once
// Weights of a model, split by who holds them: the frozen matrices of the blocks
// belong to the blind server (and to the plain oracles), the rest to every hospital.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "base/gemm/packed_matrix.hpp"
#include "base/matrix.hpp"
#include "base/sha256.hpp"
#include "base/shared_bytes.hpp"
#include "hippocrypt/result.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::model {

/// blocks[b][group] is the stacked matrix W (out_features(group), in_features(group)).
template <class T>
struct BaseWeightsT {
  std::vector<std::array<MatrixT<T>, linear_group_count>> blocks;
  /// out_gate_up and down_qkv of each block after offer_composed(), else empty.
  std::vector<std::array<MatrixT<T>, 2>> composed = {};

  const MatrixT<T>& at(LinearSite site) const {
    if (is_composed(site.group))
      return composed.at(site.block)[site.group == LinearGroup::down_qkv];
    return blocks.at(site.block)[static_cast<std::size_t>(site.group)];
  }
  MatrixT<T>& at(LinearSite site) { return const_cast<MatrixT<T>&>(std::as_const(*this).at(site)); }
};
using BaseWeights = BaseWeightsT<float>;

/// The vectors that blocks have beside their frozen matrices, in the order of hashes and files.
enum class BlockVector : std::uint8_t {
  attention_norm,
  ffn_norm,
  qkv_bias,
  q_norm,
  k_norm,
  post_attention_norm,
  post_ffn_norm,
  out_bias,
  gate_up_bias,
  down_bias,
  attention_norm_bias,
  ffn_norm_bias
};
inline constexpr std::array block_vectors{BlockVector::attention_norm,
                                          BlockVector::ffn_norm,
                                          BlockVector::qkv_bias,
                                          BlockVector::q_norm,
                                          BlockVector::k_norm,
                                          BlockVector::post_attention_norm,
                                          BlockVector::post_ffn_norm,
                                          BlockVector::out_bias,
                                          BlockVector::gate_up_bias,
                                          BlockVector::down_bias,
                                          BlockVector::attention_norm_bias,
                                          BlockVector::ffn_norm_bias};
/// The name of its member of ClientWeightsT.
const char* to_string(BlockVector vector);
/// Whether a model of this shape has it.
bool has_vector(BlockVector vector, const ModelLiteral& model);
/// How many values a block of this shape has of it; 0: the model has none.
std::size_t size_of(BlockVector vector, const ModelConfig& config);

/// The vectors that a model has once, in the order of hashes and files.
enum class ModelVector : std::uint8_t {
  final_norm,
  final_norm_bias,
  embedding_norm,
  embedding_norm_bias,
  positions
};
inline constexpr std::array model_vectors{ModelVector::final_norm, ModelVector::final_norm_bias,
                                          ModelVector::embedding_norm,
                                          ModelVector::embedding_norm_bias, ModelVector::positions};
/// Returns the name of its member of ClientWeightsT.
const char* to_string(ModelVector vector);
/// Returns how many values it has; 0 if the model lacks it.
std::size_t size_of(ModelVector vector, const ModelConfig& config);

/// How many values a model of some shape has.
struct ParameterCounts {
  std::uint64_t frozen = 0;  ///< the blocks' matrices: the blind server's
  std::uint64_t embedding = 0;
  std::uint64_t head = 0;  ///< 0 when tied
  std::uint64_t rest = 0;  ///< gains, biases and learned positions
  std::uint64_t client() const { return embedding + head + rest; }
  std::uint64_t total() const { return frozen + client(); }
};
ParameterCounts parameter_counts(const ModelConfig& config);

inline constexpr std::size_t packed_head_rows = 2048;

/// What a hospital needs besides the oracle. Gradients with respect to it have the same type.
template <class T>
struct ClientWeightsT {
  MatrixT<T> embedding;                        ///< (vocab, hidden)
  std::vector<std::vector<T>> attention_norm;  ///< per block, hidden gains
  std::vector<std::vector<T>> ffn_norm;        ///< per block, hidden gains
  std::vector<T> final_norm;                   ///< hidden gains
  MatrixT<T> head;                             ///< (vocab, hidden); empty when tied
  /// Per block, out_features(qkv) values; no blocks when the model has none. The server does not
  /// know them: they are added after its product is decrypted.
  std::vector<std::vector<T>> qkv_bias;
  /// Per block, the head_dim gains of every head of q and of k; no blocks without qk_norm.
  std::vector<std::vector<T>> q_norm, k_norm;
  /// Per block, hidden gains; no blocks without post_norms.
  std::vector<std::vector<T>> post_attention_norm, post_ffn_norm;
  /// An encoder may have these, with one value for each output of the matrix or norm.
  std::vector<std::vector<T>> out_bias, gate_up_bias, down_bias, attention_norm_bias, ffn_norm_bias;
  std::vector<T> final_norm_bias, embedding_norm, embedding_norm_bias;
  /// Row p of (max_context, hidden) is added to the embedding of a sequence's token p. It includes
  /// the embedding of token type 0, and RoBERTa's rows for padding are left out.
  std::vector<T> positions;

  /// A hospital's part and a packed model leave both tables in their file, and `embedding` and
  /// `head` are empty.
  struct MappedTables {
    SharedBytes file;
    ConstMatrixViewT<T> embedding, head;
  };
  std::optional<MappedTables> mapped = {};
  /// A packed model has the head once more, in pieces of packed_head_rows that lie in that file.
  std::vector<PackedMatrix> packed_head = {};

  ConstMatrixViewT<T> embedding_table() const {
    return mapped ? mapped->embedding : embedding.view();
  }
  ConstMatrixViewT<T> head_table() const { return mapped ? mapped->head : output_head().view(); }
  const MatrixT<T>& output_head() const { return head.size() == 0 ? embedding : head; }
  /// Per block; no blocks when the model has none.
  std::vector<std::vector<T>>& of(BlockVector vector) { return this->*member(vector); }
  const std::vector<std::vector<T>>& of(BlockVector vector) const { return this->*member(vector); }
  /// Returns the values of one block, which are empty if the model has none.
  std::span<const T> of(BlockVector vector, std::size_t block) const {
    return of(vector).empty() ? std::span<const T>{} : of(vector).at(block);
  }
  std::vector<T>& of(ModelVector vector) { return this->*member(vector); }
  const std::vector<T>& of(ModelVector vector) const { return this->*member(vector); }

 private:
  static std::vector<T> ClientWeightsT::*member(ModelVector vector) {
    constexpr std::array by_vector{&ClientWeightsT::final_norm, &ClientWeightsT::final_norm_bias,
                                   &ClientWeightsT::embedding_norm,
                                   &ClientWeightsT::embedding_norm_bias,
                                   &ClientWeightsT::positions};
    static_assert(by_vector.size() == model_vectors.size());
    return by_vector.at(static_cast<std::size_t>(vector));
  }
  static std::vector<std::vector<T>> ClientWeightsT::*member(BlockVector vector) {
    constexpr std::array by_vector{&ClientWeightsT::attention_norm,
                                   &ClientWeightsT::ffn_norm,
                                   &ClientWeightsT::qkv_bias,
                                   &ClientWeightsT::q_norm,
                                   &ClientWeightsT::k_norm,
                                   &ClientWeightsT::post_attention_norm,
                                   &ClientWeightsT::post_ffn_norm,
                                   &ClientWeightsT::out_bias,
                                   &ClientWeightsT::gate_up_bias,
                                   &ClientWeightsT::down_bias,
                                   &ClientWeightsT::attention_norm_bias,
                                   &ClientWeightsT::ffn_norm_bias};
    static_assert(by_vector.size() == block_vectors.size());
    return by_vector.at(static_cast<std::size_t>(vector));
  }
};
using ClientWeights = ClientWeightsT<float>;

struct Model {
  ModelConfig config;
  BaseWeights base;
  ClientWeights client;
};

/// int8 weights: W[r][c] ≈ row_scale[r]·values[r·cols + c], values in [-127, 127].
struct QuantizedMatrix {
  std::size_t rows = 0, cols = 0;
  std::vector<std::int8_t> values;
  std::vector<float> row_scale;
};

/// Symmetric, per row: row_scale = max|W_r| / 127 (0 for a zero row). Errors: not_finite.
Result<QuantizedMatrix> quantize_rows(ConstMatrixView weights);

/// All zero, of the shapes that `config` asks for (gradient sinks); no head in the base.
template <class T>
BaseWeightsT<T> zero_base_weights(const ModelConfig& config);
template <class T>
ClientWeightsT<T> zero_client_weights(const ModelConfig& config);

/// Whether every vector that the config asks for has a value for each block, and no other has one.
template <class T>
bool has_all_vectors(const ClientWeightsT<T>& weights, const ModelConfig& config);

/// Errors: mismatch when a matrix or gain vector does not have the shape that the config asks for;
/// not_finite when one holds NaN or infinity.
Status check_weights(const Model& model);

}  // namespace hippocrypt::model
