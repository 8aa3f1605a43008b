#pragma once
// Keeps the packed form of models (model/linear/packed_model.hpp) in the cache of
// model/files/model_cache.hpp.

#include <filesystem>
#include <functional>
#include <string>

#include "base/local_cache.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "model/linear/packed_model.hpp"
#include "model/linear/sample_pass.hpp"

namespace hippocrypt::model {

struct PackingOptions {
  std::filesystem::path cache = cache_folder_named("packed");
  /// Is told what takes long and why, in sentences for people. It may be empty.
  OnNotice note = {};
  /// Is asked after each layer whether to give up. It may be empty.
  std::function<bool()> is_stopped = {};
  std::size_t layers = 0;  ///< after which an encoder stops; 0: all
};

/// Maps the packed form of the model at `place`, a folder or a GGUF file of this shape. It is made
/// first if it is missing or outdated, and in memory if the cache cannot be written. Errors: those
/// of open_weights and ModelPacker; limit_exceeded (memory), cancelled.
Result<PackedModel> open_packed_weights(const std::filesystem::path& place,
                                        const ModelConfig& config, const PackingOptions& options,
                                        const SequenceFrame& frame = {});

}  // namespace hippocrypt::model
