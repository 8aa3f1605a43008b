#pragma once
// Reads single rows of a tensor, which may have gigabytes, from either file format.

#include <functional>
#include <optional>

#include "model/files/gguf/gguf_file.hpp"
#include "model/files/safetensors.hpp"

namespace hippocrypt::model {

/// Refers to a vector or a matrix of floats in a file, which must outlive it.
class StoredRows {
 public:
  /// Returns nothing if the file has no such tensor that can be read.
  static std::optional<StoredRows> find(const GgufFile& file, std::string_view name);
  /// Does the same for the first tensor whose name, as the file has it, is wanted.
  static std::optional<StoredRows> find(std::span<const SafetensorsFile> files,
                                        const std::function<bool(const std::string&)>& is_wanted);

  /// A vector has one row.
  std::uint64_t rows() const { return shape_.size() == 2 ? shape_.front() : 1; }
  std::uint64_t columns() const { return shape_.back(); }
  bool is_matrix() const { return shape_.size() == 2; }
  bool is_quantised() const { return is_quantised_; }

  /// Returns nothing if the row is missing, damaged, or longer than that of any model.
  std::optional<std::vector<float>> row(std::uint64_t index) const;
  /// Returns at most `count` first values. Of a safetensors file, it reads no others.
  std::optional<std::vector<float>> start_of_row(std::uint64_t index, std::size_t count) const;

 private:
  /// Fills `values` from the start of a row.
  using Reader = std::function<Status(std::uint64_t row, std::span<float> values)>;
  static std::optional<StoredRows> of(const std::vector<std::uint64_t>& shape, bool is_quantised,
                                      Reader read);

  std::vector<std::uint64_t> shape_;
  bool is_quantised_ = false;
  Reader read_;
};

}  // namespace hippocrypt::model
