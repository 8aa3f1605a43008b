#pragma once
// Lists the tensors of a file that torch.save wrote, without running anything in it.

#include "model/files/safetensors.hpp"

namespace hippocrypt::model {

/// Tensors may share or repeat values, but together they may be only so many times the file.
inline constexpr std::uint64_t max_pytorch_expansion = 16;

/// Returns tensors that lie within `file`, with begin and end counted from its start. It takes at
/// most about 100 MB. Errors: unsupported (the pickle needs more than tensors, which it names),
/// malformed, limit_exceeded.
Result<std::map<std::string, TensorInfo>> parse_pytorch_checkpoint(ByteView file,
                                                                   const std::string& source);

}  // namespace hippocrypt::model
