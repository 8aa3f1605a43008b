#include "model/files/stored_rows.hpp"

#include <algorithm>

namespace hippocrypt::model {
namespace {

constexpr std::uint64_t longest_stored_row = 1 << 20;

/// Quantised values come in blocks, so the whole row is read.
Status read_start_of_row(const GgufFile& file, const GgufTensors::value_type& named,
                         std::uint64_t row, std::span<float> values) {
  const std::uint64_t columns = named.second.shape.back();
  if (columns > longest_stored_row)
    return Error{Errc::limit_exceeded, named.first + " has longer rows than any model"};
  std::vector<float> whole(columns);
  HIPPOCRYPT_TRY_VOID(file.read_rows(named, row, whole));
  std::copy_n(whole.begin(), values.size(), values.begin());
  return {};
}

}  // namespace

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
              return read_start_of_row(file, *found, row, values);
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
        return file.read_part(tensor, row * tensor.shape.back(), values);
      });
    }
  }
  return {};
}

std::optional<std::vector<float>> StoredRows::row(std::uint64_t index) const {
  if (columns() > longest_stored_row) return {};
  return start_of_row(index, columns());
}

std::optional<std::vector<float>> StoredRows::start_of_row(std::uint64_t index,
                                                           std::size_t count) const {
  if (index >= rows()) return {};
  std::vector<float> values(std::min<std::uint64_t>(count, columns()));
  if (!read_(index, values)) return {};
  return values;
}

}  // namespace hippocrypt::model
