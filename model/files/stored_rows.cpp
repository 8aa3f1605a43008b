#include "model/files/stored_rows.hpp"

namespace hippocrypt::model {

std::optional<StoredRows> StoredRows::of(const std::vector<std::uint64_t>& shape, bool is_quantised,
                                         Reader read) {
  if (shape.empty() || shape.size() > 2 || shape.back() == 0) return {};
  StoredRows rows;
  rows.shape_ = shape;
  rows.is_quantised_ = is_quantised;
  rows.read_ = std::move(read);
  return rows;
}

std::optional<StoredRows> StoredRows::find(const GgufFile& file, std::string_view name) {
  const auto found = file.tensors().find(name);
  if (found == file.tensors().end() || found->second.type == nullptr) return {};
  return of(found->second.shape, found->second.type->block_values > 1,
            [&file, found](std::uint64_t row, std::span<float> values) {
              return file.read_rows(*found, row, values);
            });
}

std::optional<StoredRows> StoredRows::find(
    std::span<const SafetensorsFile> files,
    const std::function<bool(const std::string&)>& is_wanted) {
  for (const SafetensorsFile& file : files) {
    for (const auto& entry : file.tensors()) {
      const TensorInfo& tensor = entry.second;
      if (tensor.dtype == TensorDtype::other || !is_wanted(entry.first)) continue;
      return of(tensor.shape, false, [&file, &tensor](std::uint64_t row, std::span<float> values) {
        return file.read_part(tensor, row * values.size(), values);
      });
    }
  }
  return {};
}

std::optional<std::vector<float>> StoredRows::row(std::uint64_t index) const {
  constexpr std::uint64_t longest_row = 1 << 20;
  if (index >= rows() || columns() > longest_row) return {};
  std::vector<float> values(columns());
  if (!read_(index, values)) return {};
  return values;
}

}  // namespace hippocrypt::model
