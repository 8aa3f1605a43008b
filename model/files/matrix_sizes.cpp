#include "model/files/matrix_sizes.hpp"

#include <fmt/format.h>

#include <cmath>

#include "model/files/gguf/gguf_file.hpp"
#include "model/files/gguf/gguf_names.hpp"
#include "model/files/hf_shards.hpp"
#include "model/files/open_weights.hpp"
#include "model/files/tensor_names.hpp"
#include "model/lora/lora_config.hpp"

namespace hippocrypt::model {
namespace {

/// The count is prime, so that the rows do not lie at the same place of every attention head.
constexpr std::uint64_t measured_rows = 13;
constexpr std::uint64_t longest_measured_row = 1 << 20;

/// Returns 0 for a tensor that is no matrix or cannot be read.
template <class ReadRow>
double rms_of_rows(const std::vector<std::uint64_t>& shape, const ReadRow& read) {
  if (shape.size() != 2 || shape[0] == 0 || shape[1] == 0 || shape[1] > longest_measured_row)
    return 0;
  std::vector<float> row(shape[1]);
  double squares = 0;
  for (std::uint64_t i = 0; i < measured_rows; ++i) {
    if (!read(i * shape[0] / measured_rows, row)) return 0;
    for (const double value : row) squares += value * value;
  }
  return std::sqrt(squares / static_cast<double>(measured_rows * row.size()));
}

double matrix_rms(const GgufFile& file, const ModelConfig& config, std::size_t block,
                  LoraTarget target) {
  const auto found =
      file.tensors().find(gguf_block_tensor(block, gguf_module(config, target)) + ".weight");
  if (found == file.tensors().end() || found->second.type == nullptr) return 0;
  return rms_of_rows(found->second.shape, [&](std::uint64_t row, std::span<float> values) {
    return file.read_rows(*found, row, values);
  });
}

double matrix_rms(const HfShards& shards, const ModelConfig& config, std::size_t block,
                  LoraTarget target) {
  const std::string module = lora_target_name(config->modules(), target);
  // An encoder's tensors have various prefixes, so only the end of the name is known.
  const std::string ending =
      config->modules().empty()
          ? module_path(block, module) + ".weight"
          : fmt::format("{}.{}.{}.weight", config->modules().stored_layers, block, module);
  for (const SafetensorsFile& file : shards.files()) {
    for (const auto& entry : file.tensors()) {
      const TensorInfo& tensor = entry.second;
      if (tensor.dtype == TensorDtype::other) continue;
      if (!language_tensor_name(entry.first).ends_with(ending)) continue;
      return rms_of_rows(tensor.shape, [&](std::uint64_t row, std::span<float> values) {
        return file.read_part(tensor, row * values.size(), values);
      });
    }
  }
  return 0;
}

template <class Files>
std::vector<MatrixSize> sizes_in(const Result<Files>& files, const ModelConfig& config) {
  std::vector<MatrixSize> sizes;
  for (std::size_t block = 0; files && block < config->blocks; ++block) {
    for (const LoraTarget target : all_lora_targets(config->modules())) {
      const double rms = matrix_rms(*files, config, block, target);
      if (std::isnormal(rms))
        sizes.push_back({block, lora_target_name(config->modules(), target), rms});
    }
  }
  return sizes;
}

}  // namespace

std::vector<MatrixSize> measure_matrices(const std::string& spec) {
  const auto path = locate_model(spec);
  const auto config = open_config(spec);
  if (!path || !config) return {};
  if (is_gguf_file(*path)) return sizes_in(GgufFile::open(*path), *config);
  return sizes_in(HfShards::open(*path, default_safetensors_limit_bytes), *config);
}

}  // namespace hippocrypt::model
