#pragma once
// The parts of a GGUF file of version 3 (ggml's docs/gguf.md): a header with the metadata and the
// places of all tensors, and then their values in the same order.

#include <span>
#include <string>

#include "base/byte_reader.hpp"
#include "base/matrix.hpp"
#include "model/files/gguf/gguf_file.hpp"
#include "model/files/tensor_values.hpp"

namespace hippocrypt::model {

/// Each key must be added at most once.
class GgufHeader {
 public:
  void add_text(std::string_view key, std::string_view text);
  void add_count(std::string_view key, std::size_t count);
  void add_number(std::string_view key, double number);
  void add_flag(std::string_view key, bool flag);
  void add_list(std::string_view key, std::span<const std::string> texts);
  void add_list(std::string_view key, std::span<const float> numbers);
  void add_list(std::string_view key, std::span<const std::int32_t> numbers);
  void add_list(std::string_view key, std::span<const std::uint32_t> numbers);
  /// `shape` has the rows first, and each row must be whole blocks of the type.
  void add_tensor(std::string_view name, std::span<const std::uint64_t> shape, GgmlType type);

  Bytes take() &&;

 private:
  void add_key(std::string_view key, GgufType type);
  void add_list_key(std::string_view key, GgufType type, std::uint64_t count);

  ByteWriter pairs_, tensors_;
  std::uint64_t pair_count_ = 0, tensor_count_ = 0, tensor_bytes_ = 0;
};

/// Appends the values of a tensor as F32, F16, BF16 or Q8_0. Errors: those of append_values.
Status append_gguf_tensor(AtomicFile& file, const TensorPlace& place, std::span<const float> values,
                          GgmlType type);

/// Reorders the rows of each head from two halves into the neighbouring pairs that llama.cpp
/// rotates.
Matrix interleave_halves(ConstMatrixView from, std::size_t head_dim);

}  // namespace hippocrypt::model
