#include "model/files/matrix_sizes.hpp"

#include <fmt/format.h>

#include <cmath>

#include "model/files/gguf/gguf_file.hpp"
#include "model/files/gguf/gguf_names.hpp"
#include "model/files/hf_shards.hpp"
#include "model/files/open_weights.hpp"
#include "model/files/stored_rows.hpp"
#include "model/files/tensor_names.hpp"
#include "model/lora/lora_config.hpp"

namespace hippocrypt::model {
namespace {

/// The count is prime, so that the rows do not lie at the same place of every attention head.
constexpr std::uint64_t measured_rows = 13;

/// Returns 0 for a tensor that is no matrix or cannot be read.
double rms_of_rows(const std::optional<StoredRows>& matrix) {
  if (!matrix || !matrix->is_matrix()) return 0;
  double squares = 0;
  for (std::uint64_t i = 0; i < measured_rows; ++i) {
    const auto row = matrix->row(i * matrix->rows() / measured_rows);
    if (!row) return 0;
    for (const double value : *row) squares += value * value;
  }
  return std::sqrt(squares / static_cast<double>(measured_rows * matrix->columns()));
}

double matrix_rms(const GgufFile& file, const ModelConfig& config, std::size_t block,
                  LoraTarget target) {
  return rms_of_rows(
      StoredRows::find(file, gguf_block_tensor(block, gguf_module(config, target)) + ".weight"));
}

double matrix_rms(const HfShards& shards, const ModelConfig& config, std::size_t block,
                  LoraTarget target) {
  const std::string module = lora_target_name(config->modules(), target);
  // An encoder's tensors have various prefixes, so only the end of the name is known.
  const std::string ending =
      config->modules().empty()
          ? module_path(block, module) + ".weight"
          : fmt::format("{}.{}.{}.weight", config->modules().stored_layers, block, module);
  return rms_of_rows(StoredRows::find(shards.files(), [&](const std::string& name) {
    return language_tensor_name(name).ends_with(ending);
  }));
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
