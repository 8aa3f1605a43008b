#include "model/files/model_sample.hpp"

#include <algorithm>
#include <cmath>

#include "base/file.hpp"
#include "model/files/encoder_model.hpp"
#include "model/files/gguf/gguf_file.hpp"
#include "model/files/gguf/gguf_names.hpp"
#include "model/files/half.hpp"
#include "model/files/hf_shards.hpp"
#include "model/files/hospital_part.hpp"
#include "model/files/model_family.hpp"
#include "model/files/open_weights.hpp"
#include "model/files/stored_rows.hpp"
#include "model/files/tensor_names.hpp"
#include "model/files/tokenizer_sample.hpp"

namespace hippocrypt::model {
namespace {

// Adapters record samples, so other places or sizes need a new version of that record.
constexpr std::size_t sampled_values = 32;
constexpr std::size_t most_sampled_tokens = std::size_t{1} << 20;

/// Names one tensor in a sample, a model's folder, a hospital's part and a GGUF file.
struct SampledTensor {
  std::string key, in_folder, in_part, in_gguf;
  std::uint64_t row = 0;
};

/// An encoder's names are given without their prefix, which differs between files.
std::vector<SampledTensor> sampled_encoder_tensors(const ModelConfig& config) {
  const EncoderNames names = encoder_names(config->encoder);
  std::vector<SampledTensor> tensors{
      {"embedding", names.words + ".weight", "embedding", "", config->vocab / 2}};
  const std::string stem = names.layers + '.' + std::to_string(config->blocks - 1) + '.';
  for (const auto& matrix : config->modules().matrices)
    tensors.push_back({matrix.name, stem + matrix.name + ".weight", "", ""});
  return tensors;
}

/// Takes the first row of each matrix, because GGUF reorders the other rows of q and k.
std::vector<SampledTensor> sampled_tensors(const ModelConfig& config) {
  if (config->is_encoder()) return sampled_encoder_tensors(config);
  std::vector<SampledTensor> tensors{
      {"embedding", std::string{embedding_name}, "embedding", "token_embd.weight",
       config->vocab / 2},
      {"norm", std::string{final_norm_name}, "final_norm", "output_norm.weight"}};
  const std::size_t last = config->blocks - 1;
  const std::string stem = config->foreign.stored_layers + '.' + std::to_string(last) + '.';
  for (const auto& matrix : config->foreign.matrices)
    tensors.push_back({matrix.name, stem + matrix.name + ".weight", "", ""});
  if (!config->foreign.empty()) return tensors;
  for (const LoraTarget target : all_lora_targets(config->modules())) {
    tensors.push_back({lora_target_name(config->modules(), target),
                       lora_module_path(config->modules(), last, target) + ".weight", "",
                       gguf_block_tensor(last, gguf_module(config, target)) + ".weight"});
  }
  return tensors;
}

ModelSample::Values sampled_values_of(std::span<const float> row, bool is_quantised) {
  ModelSample::Values values;
  values.is_quantised = is_quantised;
  for (const float value : row) values.bfloat16.push_back(float_to_bfloat16(value));
  return values;
}

void sample_safetensors(const SafetensorsFile& file, const ModelConfig& config, bool is_part,
                        ModelSample& sample) {
  for (const SampledTensor& wanted : sampled_tensors(config)) {
    const auto tensor = StoredRows::find({&file, 1}, [&](const std::string& name) {
      if (config->is_encoder() && !is_part) return name.ends_with(wanted.in_folder);
      return language_tensor_name(name) == (is_part ? wanted.in_part : wanted.in_folder);
    });
    auto row = tensor ? tensor->start_of_row(wanted.row, sampled_values) : std::nullopt;
    if (!row) continue;
    // Only Gemma's own folders store the gains of norms minus 1.
    const bool is_offset =
        !is_part && wanted.key == "norm" && config->family == ModelFamily::gemma3;
    for (float& value : *row) value += is_offset ? 1.0F : 0.0F;
    sample.weights[wanted.key] = sampled_values_of(*row, false);
  }
}

ModelSample sample_folder(const std::filesystem::path& folder, const ModelConfig& config,
                          Sampled what) {
  ModelSample sample;
  if (is_hospital_part(folder)) {
    const auto file = SafetensorsFile::open(folder / "hospital_part.safetensors");
    if (file) sample_safetensors(*file, config, true, sample);
  } else if (const auto shards = HfShards::open(folder, default_safetensors_limit_bytes)) {
    for (const auto& file : shards->files()) sample_safetensors(file, config, false, sample);
  }
  if (what == Sampled::all) sample_tokenizer(folder, config->is_encoder(), sample);
  return sample;
}

ModelSample sample_gguf(const GgufFile& file, const ModelConfig& config, Sampled what) {
  ModelSample sample;
  const std::size_t longest_row = std::max({config->hidden, config->ffn, config.query_width()});
  for (const SampledTensor& wanted : sampled_tensors(config)) {
    const auto tensor = StoredRows::find(file, wanted.in_gguf);
    if (!tensor || tensor->columns() > longest_row) continue;
    if (const auto row = tensor->start_of_row(wanted.row, sampled_values))
      sample.weights[wanted.key] = sampled_values_of(*row, tensor->is_quantised());
  }
  if (what == Sampled::weights) return sample;
  if (const auto texts = file.metadata().texts("tokenizer.ggml.tokens", most_sampled_tokens))
    sample.vocabulary = vocabulary_hash(*texts);
  return sample;
}

/// Values that are not quantised must agree one by one. Quantised ones are off by up to half of
/// their length, and those of unrelated models by 1.4 times their length.
bool sampled_weights_agree(const ModelSample& first, const ModelSample& second) {
  constexpr double most_quantisation_error = 0.7, bfloat16_step = 0x1p-7, float16_least = 0x1p-24;
  double errors = 0, quantised = 0;
  for (const auto& [key, one] : first.weights) {
    if (!second.weights.contains(key)) continue;
    const ModelSample::Values& other = second.weights.at(key);
    if (one.bfloat16.size() != other.bfloat16.size()) return false;
    const bool is_quantised = one.is_quantised || other.is_quantised;
    // A gain that is stored minus 1 is rounded on the scale of 1.
    const double least = key == "norm" ? bfloat16_step / 2 : float16_least;
    double distance = 0, length = 0;
    for (std::size_t i = 0; i < one.bfloat16.size(); ++i) {
      const double a = bfloat16_to_float(one.bfloat16[i]), b = bfloat16_to_float(other.bfloat16[i]);
      const double size = std::max(std::abs(a), std::abs(b));
      if (!is_quantised && std::abs(a - b) > size * bfloat16_step + least) return false;
      distance += (a - b) * (a - b);
      length += (a * a + b * b) / 2;
    }
    if (!is_quantised || !(length > 0)) continue;
    errors += std::sqrt(distance / length);
    ++quantised;
  }
  return errors <= most_quantisation_error * quantised;
}

}  // namespace

ModelSample sample_model(const std::string& spec, Sampled what) {
  const auto path = locate_model(spec);
  const auto config = open_config(spec);
  if (!path || !config) return {};
  if (!is_gguf_file(*path)) return sample_folder(*path, *config, what);
  const auto file = GgufFile::open(*path);
  return file ? sample_gguf(*file, *config, what) : ModelSample{};
}

std::string tokenizer_digest(const ModelSample& sample) {
  if (sample.vocabulary.empty()) return {};
  Sha256 hash;
  hash.add_field(sample.vocabulary);
  for (const auto& [name, is_on] : sample.tokenizer_options) {
    if (is_on) hash.add_field(name);
  }
  const auto lowercases = sample.tokenizer_options.find("do_lower_case");
  const bool is_uncased = lowercases != sample.tokenizer_options.end() && lowercases->second;
  return (is_uncased ? "uncased-" : "cased-") + to_hex(hash.finish()).substr(0, 8);
}

std::string sample_difference(const ModelSample& first, const ModelSample& second) {
  const bool has_other_tokens = !first.vocabulary.empty() && !second.vocabulary.empty() &&
                                first.vocabulary != second.vocabulary;
  if (sampled_weights_agree(first, second)) return has_other_tokens ? "tokenizer" : "";
  return has_other_tokens ? "weights and tokenizer" : "weights";
}

}  // namespace hippocrypt::model
