#pragma once
// LoRA adapters in the folder layout of PEFT: adapter_config.json and adapter_model.safetensors
// with base_model.model.model.layers.L.self_attn.q_proj.lora_A.weight (r, in) and lora_B.weight
// (out, r). At the level of named matrices; adapter_lora.hpp turns them into the model's adapters.
// Source: peft's docs, "PEFT checkpoint format".

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/matrix.hpp"
#include "hippocrypt/result.hpp"
#include "model/core/config.hpp"
#include "model/files/output_adapter_file.hpp"
#include "model/files/safetensors.hpp"
#include "model/lora/lora_config.hpp"

namespace hippocrypt::model {

inline constexpr std::size_t max_adapter_config_bytes = std::size_t{1} << 20;
/// An adapter of rank 8 on a model of 7 billion parameters is 80 MB.
inline constexpr std::uint64_t default_adapter_limit_bytes = std::uint64_t{4} << 30;

/// What adapter_config.json says. The update is (alpha / rank)·B·A; read_adapter_folder makes this
/// hold for files with other scales too.
struct AdapterFileConfig {
  std::size_t rank = 0;
  double alpha = 0.0;
  std::vector<std::string> target_modules;  ///< "q_proj", …; ordered, without repeats
  std::string base_model = {};              ///< name of the base model; may be empty
  /// Set where target_modules is a pattern ("all-linear", a regular expression) or exclude_modules
  /// narrows it: PEFT has written matrices for exactly what matched, so they say what was meant.
  /// target_modules then names the modules that have some.
  bool targets_follow_tensors = false;
  std::vector<std::size_t> only_blocks = {};  ///< layers_to_transform, ordered; empty: every block
  bool root_scale = false;      ///< rsLoRA: the scale in the file is alpha / sqrt(rank)
  bool has_magnitudes = false;  ///< DoRA
  /// Ranks and alphas of the modules that match a regular expression.
  std::map<std::string, double> rank_pattern = {}, alpha_pattern = {};
  /// modules_to_save: copies of these were trained, so that a tied head does not follow them.
  std::vector<std::string> copied_modules = {};
  ForeignLayout foreign = {};                  ///< of the model, which then names the modules
  std::vector<std::uint32_t> invocation = {};  ///< alora_invocation_tokens of an activated LoRA
  // These two are only written.
  std::string base_revision = {};  ///< the commit on the Hub; empty: the main branch
  /// If set, the layers have this path in transformers, and the targets are written as whole paths.
  std::string pinned_layers = {};

  bool has_plain_scale() const {
    return !root_scale && rank_pattern.empty() && alpha_pattern.empty();
  }
};

/// The adapter of one projection.
struct AdapterTensor {
  std::size_t block = 0;
  std::string
      module;  ///< "q_proj", "k_proj", "v_proj", "o_proj", "gate_proj", "up_proj", "down_proj"
  Matrix a;    ///< (r, in); r may be below the config's rank
  Matrix b;    ///< (out, r)
  /// DoRA (Liu et al. 2024): the length of each row of the changed matrix; empty without.
  std::vector<float> magnitude = {};
};

/// Weights of the model that were trained whole and take the place of its own.
struct WholeTensor {
  std::string name;  ///< as in the model's files: "lm_head.weight"
  std::vector<std::uint64_t> shape;
  std::vector<float> values;
};

struct TrainedHead {
  HeadShape shape;
  Matrix values;  ///< (outputs, hidden + 1)
  ModelLiteral encoder;
  std::vector<float> names = {};  ///< shape.name_values
};

struct AdapterFolder {
  AdapterFileConfig config;
  std::vector<AdapterTensor> tensors;      ///< of the projections; ordered by block, then by module
  std::optional<AdapterTensor> head = {};  ///< of the output head
  std::vector<WholeTensor> whole = {};
  std::optional<TrainedHead> classifier = {};  ///< of an encoder
  std::vector<float> selector = {};            ///< the weights of a decoder's SentenceSelector
  /// An output adapter takes the place of `head`. Its rank and scale are not those of `config`.
  std::optional<StoredOutput> output = {};
};

/// Writes the two files, each atomically; creates the folder. Order of the tensors does not matter.
/// Every tensor must have rank config.rank, name a known module in config.target_modules, and come
/// once. Errors: not_finite (names the tensor), io.
Status write_adapter_folder(const AdapterFolder& adapter, const std::filesystem::path& folder);

/// Writes only adapter_model.safetensors, with the factors and the whole tensors.
Status write_adapter_tensors(const AdapterFolder& adapter, const std::filesystem::path& folder);

/// Reads the two files of any PEFT whose adapter is LoRA, also with a rank or alpha for each
/// module, DoRA, and modules that were saved whole. Values may be F32, F16 or BF16. Errors:
/// not_found, io, malformed (a half is missing, no tensors at all, matrices of a module or block
/// that is not targeted), unsupported (another method of PEFT, a pickle, …; in one sentence with
/// the way out), mismatch (a rank), not_finite, limit_exceeded.
Result<AdapterFolder> read_adapter_folder(const std::filesystem::path& folder,
                                          std::uint64_t limit_bytes = default_adapter_limit_bytes);

/// Whether every tensor of a projection fits this model. Errors: mismatch (names the tensor).
Status check_adapter_fits(const AdapterFolder& adapter, const ModelConfig& config);

}  // namespace hippocrypt::model
