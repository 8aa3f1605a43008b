#pragma once
// Reads the pickle of a state_dict, in which each tensor is a view of a storage.

#include <map>

#include "base/byte_reader.hpp"
#include "model/files/safetensors.hpp"

namespace hippocrypt::model {

inline constexpr std::size_t max_pytorch_tensors = std::size_t{1} << 14;
inline constexpr std::size_t max_pytorch_dimensions = 8;

struct StoredTensor {
  TensorInfo info;           ///< begin and end count from the start of the storage
  std::string_view storage;  ///< its key, in the reader's bytes
  std::size_t value_bytes = 0;
  std::uint64_t count = 0;  ///< of its values, at most 2^40
};
using StateDict = std::map<std::string, StoredTensor>;

/// Errors: those of read_pickle, and unsupported (no dictionary, or an entry that is no tensor).
Result<StateDict> read_state_dict(ByteReader& reader);

}  // namespace hippocrypt::model
