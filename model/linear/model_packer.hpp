#pragma once
// Writes the packed form of a model (packed_model.hpp).

#include <optional>
#include <utility>

#include "model/core/model_fingerprint.hpp"
#include "model/linear/packed_model.hpp"
#include "model/linear/sample_pass.hpp"

namespace hippocrypt::model {

/// Packs a model while it is being read, so that one layer at a time is in float32. Random tokens
/// go through the float layers, to show what their inputs are like, and through the packed ones, to
/// show how sensitive the model is to rounding.
class ModelPacker {
 public:
  /// Only an encoder uses `frame`.
  ModelPacker(const ModelConfig& config, ByteSink write, std::size_t threads,
              const SequenceFrame& frame = {});

  /// Packs the next layer, as a BlockSink gets it. Errors: not_finite, those of the writer.
  Status add_block(const Model& model, std::uint32_t block);
  /// Writes the rest, after the last layer. Errors: the same.
  Status finish(const Model& model);

 private:
  /// Writes the next matrix, and returns its bytes.
  Result<SharedBytes> add_matrix(ConstMatrixView weights, ConstMatrixView samples);

  ByteSink write_;
  Batch text_;
  double unseen_energy_;
  std::size_t threads_, next_ = 0;
  std::vector<PackedLayout> layouts_;
  ModelFingerprint fingerprint_;
  std::optional<SamplePass> exact_, coarse_;
};

/// Returns `size` bytes that are aligned to 64, and where to write them.
std::pair<SharedBytes, std::span<std::uint8_t>> aligned_bytes(std::size_t size);

/// Returns a writer that fills `memory` from its start.
ByteSink writer_into(std::span<std::uint8_t> memory);

/// Packs a model that is in memory. Errors: not_finite.
Result<PackedModel> pack_model(const Model& model, std::size_t threads);

}  // namespace hippocrypt::model
