#pragma once
// The place in a Model of each tensor of a GGUF file, for reading and for writing.

#include <functional>
#include <string>
#include <vector>

#include "model/core/weights.hpp"

namespace hippocrypt::model {

/// Where one tensor's values go.
struct GgufSlot {
  std::string name;
  std::vector<std::uint64_t> shape;
  std::function<std::span<float>(Model&)> values;
  bool is_rotated = false;  ///< rows of q or k
};

/// Every tensor of a model of this shape: a list for each block, then what is outside of blocks.
std::vector<std::vector<GgufSlot>> gguf_slots_of(const ModelConfig& config);

}  // namespace hippocrypt::model
