#pragma once
// The tensors of a model folder, whether in one file or in several with an index.

#include <array>
#include <cstdint>
#include <filesystem>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"
#include "model/core/config.hpp"
#include "model/files/hf_model.hpp"

namespace hippocrypt::model {

/// The first of these files that a folder has holds its weights, or names their shards.
inline constexpr std::array weight_file_names{"model.safetensors", "model.safetensors.index.json",
                                              "pytorch_model.bin", "pytorch_model.bin.index.json"};

class HfShards {
 public:
  /// Opens the weights that weight_file_names leads to; shards that end in .bin are PyTorch's.
  /// Errors: those of SafetensorsFile::open, and malformed (an index that names paths, too many
  /// files, or tensors that are elsewhere).
  static Result<HfShards> open(const std::filesystem::path& folder,
                               std::uint64_t shard_limit_bytes);

  /// As SafetensorsFile::expect and read_into, by the names of the language model alone.
  Status expect(const std::string& name, std::span<const std::uint64_t> shape) const;
  Status read_into(const std::string& name, std::span<float> out);
  bool contains(std::string_view name) const { return stored_names_.contains(std::string{name}); }

  const std::vector<SafetensorsFile>& files() const { return files_; }

  /// A phrase for each kind of tensor that a model with these parts does not have: leaving it out
  /// would silently give another model.
  std::vector<std::string> unsupported_tensors(const ModelLiteral& literal) const;

 private:
  HfShards() = default;
  Status add_shard(const std::filesystem::path& path, std::uint64_t limit_bytes);
  Status read_index(const std::filesystem::path& folder, const char* index_file,
                    std::uint64_t limit_bytes);

  std::string folder_;
  std::vector<SafetensorsFile> files_;
  std::map<std::string, std::size_t> file_of_tensor_;
  std::map<std::string, std::string> stored_names_;  ///< by language_tensor_name
};

/// Writes model.safetensors, or model-00001-of-0000N.safetensors and their index, and removes the
/// other kind, so that no reader takes an old model for the new one. Errors: those of
/// write_safetensors.
Status write_shards(const std::filesystem::path& folder, std::vector<NamedTensor> tensors,
                    const SaveModelOptions& options);

}  // namespace hippocrypt::model
