#pragma once
// A model in the form in which local products are fastest (base/gemm/packed_matrix.hpp), as one run
// of bytes that can be mapped from a file. model_packer.hpp writes it.
//
// The bytes hold the four matrices of each layer, the output head in pieces of packed_head_rows,
// the embedding and an untied head in float32, the gains and biases, two hashes, and the float
// PackedWeights::coarse_error. Every size is derived from the model's shape. An encoder has no
// head.

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "base/byte_reader.hpp"
#include "base/gemm/packed_matrix.hpp"
#include "base/sha256.hpp"
#include "base/shared_bytes.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::model {

/// Whether packing makes a model faster. Smaller ones spend their time elsewhere.
bool gains_by_packing(const ModelConfig& config);

/// Lists the packed matrices in their order: the layers', then the pieces of the head.
std::vector<PackedLayout> packed_layouts(const ModelConfig& config);
/// Returns the size of the packed form.
std::uint64_t packed_model_bytes(const ModelConfig& config);

/// The frozen matrices of a packed model. Any number of threads may use them.
struct PackedWeights {
  SharedBytes bytes;
  std::vector<PackedMatrix> matrices;  ///< layer after layer, group after group
  Hash256 fingerprint{};               ///< model_fingerprint() of the float weights
  Hash256 identity{};                  ///< model_identity() of the float model
  /// How far logits, or an encoder's hidden states, are off when all layers have Precision::bytes.
  /// If that is too far, `matrices` have the precision of their layouts.
  float coarse_error = 0;
  std::size_t first_block = 0;  ///< is the layer that `matrices` begin with
};

struct PackedModel {
  ClientWeights client;  ///< Its tables and its packed head are views of the bytes.
  PackedWeights weights;
};

/// Reads the packed form of this shape; `bytes` are aligned to 64. Errors: malformed.
Result<PackedModel> view_packed_model(const ModelConfig& config, const SharedBytes& bytes);

/// Returns the size of the last `count` layers and the head, which lie together.
std::uint64_t last_layers_bytes(const ModelConfig& config, std::size_t count);
/// Returns those bytes of a whole packed model.
ByteView last_layers_of(const ModelConfig& config, const PackedWeights& whole, std::size_t count);
/// Views them. The result has only the matrices and the packed head. Errors: malformed.
Result<PackedModel> view_last_layers(const ModelConfig& config, const SharedBytes& bytes,
                                     std::size_t count, float coarse_error);

/// Returns the same weights at the precision of their layouts, which takes about two and a half
/// times as long. Returns null if they have it already.
std::shared_ptr<const PackedWeights> finer_weights(const ModelConfig& config,
                                                   const PackedWeights& weights);

/// Takes the next bytes of a file or a buffer.
using ByteSink = std::function<Status(ByteView bytes)>;

/// Writes the tables and vectors, ParameterCounts::client() floats in all. Errors: the sink's.
Status write_client_weights(const ClientWeights& client, const ByteSink& write);
/// Reads them from `reader`, which reads `bytes`. The tables stay there. Errors: malformed.
Status view_client_weights(ByteReader& reader, const ModelConfig& config, const SharedBytes& bytes,
                           ClientWeights& client);

/// Views the bytes of a matrix with that layout at Precision::bytes. Errors: malformed.
Result<PackedMatrix> view_coarsely(ByteView bytes, const PackedLayout& layout);

}  // namespace hippocrypt::model
