#include "model/files/token_rows.hpp"

#include <algorithm>

#include "model/files/gguf/gguf_file.hpp"
#include "model/files/hf_shards.hpp"
#include "model/files/hospital_part.hpp"
#include "model/files/open_weights.hpp"
#include "model/files/stored_rows.hpp"
#include "model/files/tensor_names.hpp"

namespace hippocrypt::model {
namespace {

bool is_near_row(std::span<const float> own, std::span<const float> other, double tolerance) {
  constexpr double least_square = 1e-16;
  double distance = 0, length = 0;
  for (std::size_t i = 0; i < own.size(); ++i) {
    const double value = own[i], difference = value - double{other[i]};
    distance += difference * difference;
    length += value * value;
  }
  return distance <= tolerance * tolerance * length + least_square;
}

/// Returns the output head, which may be the embedding.
std::optional<StoredRows> find_head_rows(const GgufFile& file) {
  auto head = StoredRows::find(file, "output.weight");
  return head ? head : StoredRows::find(file, "token_embd.weight");
}

std::optional<StoredRows> find_head_rows(std::span<const SafetensorsFile> files,
                                         std::initializer_list<std::string_view> names) {
  for (const std::string_view wanted : names) {
    auto head = StoredRows::find(
        files, [&](const std::string& name) { return language_tensor_name(name) == wanted; });
    if (head) return head;
  }
  return {};
}

}  // namespace

bool is_untrained_token(const std::string& spec, std::uint32_t token,
                        std::span<const std::uint32_t> others, double tolerance) {
  const auto path = locate_model(spec);
  const auto config = open_config(spec);
  if (!path || !config) return false;
  const auto has_twin = [&](const std::optional<StoredRows>& head) {
    if (!head || !head->is_matrix() || head->columns() != (*config)->hidden) return false;
    const auto own = head->row(token);
    if (!own) return false;
    if (is_near_row(*own, std::vector<float>(own->size()), tolerance)) return true;
    return std::ranges::any_of(others, [&](std::uint32_t other) {
      const auto row = head->row(other);
      return other != token && row && is_near_row(*own, *row, tolerance);
    });
  };
  if (is_gguf_file(*path)) {
    const auto file = GgufFile::open(*path);
    return file && has_twin(find_head_rows(*file));
  }
  if (is_hospital_part(*path)) {
    const auto file = SafetensorsFile::open(*path / "hospital_part.safetensors");
    return file && has_twin(find_head_rows({&*file, 1}, {"head", "embedding"}));
  }
  const auto shards = HfShards::open(*path, default_safetensors_limit_bytes);
  return shards && has_twin(find_head_rows(shards->files(), {head_name, embedding_name}));
}

}  // namespace hippocrypt::model
