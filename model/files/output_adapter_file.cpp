#include "model/files/output_adapter_file.hpp"

#include <algorithm>

namespace hippocrypt::model {
namespace {

constexpr std::uint32_t no_token = UINT32_MAX;
constexpr std::size_t selection_rows_at_once = 1024;

/// Returns each column's token, or nothing unless every column has a single 1 in a row of its own.
Result<std::vector<std::uint32_t>> selected_tokens(const SafetensorsFile& file,
                                                   const TensorInfo& b) {
  const std::size_t vocab = b.shape[0], rank = b.shape[1];
  std::vector<std::uint32_t> tokens(rank, no_token);
  std::vector<float> values;
  std::size_t last_token = no_token;
  for (std::size_t first = 0; first < vocab; first += selection_rows_at_once) {
    values.resize(std::min(selection_rows_at_once, vocab - first) * rank);
    HIPPOCRYPT_TRY_VOID(file.read_part(b, first * rank, values));
    for (std::size_t i = 0; i < values.size(); ++i) {
      if (values[i] == 0) continue;
      const std::size_t token = first + i / rank;
      if (values[i] != 1 || tokens[i % rank] != no_token || token == last_token)
        return std::vector<std::uint32_t>{};
      tokens[i % rank] = static_cast<std::uint32_t>(token);
      last_token = token;
    }
  }
  if (std::ranges::count(tokens, no_token) > 0) tokens.clear();
  return tokens;
}

}  // namespace

Matrix token_selection(const OutputRows& output, std::size_t vocab, float value) {
  Matrix selection{vocab, output.tokens.size()};
  for (std::size_t slot = 0; slot < output.tokens.size(); ++slot)
    selection(output.tokens[slot], slot) = value;
  return selection;
}

Result<std::optional<StoredOutput>> read_output_adapter(SafetensorsFile& file, const std::string& a,
                                                        const std::string& b, double scale) {
  std::optional<StoredOutput> found;
  const TensorInfo& selection = file.tensors().at(b);
  if (selection.shape.size() != 2 || selection.dtype == TensorDtype::other ||
      selection.count() == 0 || selection.shape[0] >= no_token)
    return found;
  HIPPOCRYPT_TRY(auto tokens, selected_tokens(file, selection));
  if (tokens.empty()) return found;
  HIPPOCRYPT_TRY(Matrix rows, file.read_matrix(a));
  if (rows.rows() != tokens.size()) return found;
  for (float& value : rows.values()) value = static_cast<float>(double{value} * scale);
  found = StoredOutput{{std::move(tokens), std::move(rows)}, selection.shape[0]};
  return found;
}

bool has_output_adapter(const std::filesystem::path& folder) {
  const auto file = SafetensorsFile::open(folder / "adapter_model.safetensors");
  return file && file->tensors().contains(std::string{output_tensor_stem} + ".lora_A.weight");
}

}  // namespace hippocrypt::model
