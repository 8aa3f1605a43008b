#include "model/files/adapter_file.hpp"

#include <algorithm>

#include "base/file.hpp"
#include "model/files/adapter_config.hpp"
#include "model/files/head_adapter.hpp"
#include "model/files/selector_file.hpp"
#include "model/files/vision_family.hpp"
#include "model/lora/lora_config.hpp"

namespace hippocrypt::model {
namespace {

/// Returns the path of an adapted module in transformers.
std::string adapted_path(const AdapterFileConfig& config, const AdapterTensor& tensor) {
  const LoraTarget target = lora_target_named(config.foreign, tensor.module).value();
  std::string path = lora_module_path(config.foreign, tensor.block, target);
  if (!config.pinned_layers.empty()) path.replace(0, plain_layers.size(), config.pinned_layers);
  return path;
}

/// PEFT's name of an adapted module.
std::string tensor_stem(const AdapterFileConfig& config, const AdapterTensor& tensor) {
  return "base_model.model." + adapted_path(config, tensor);
}

/// With short targets, PEFT also adapts a vision part, and accepts a class with other paths without
/// loading any matrix into it. With whole paths, it refuses such a class.
AdapterFileConfig with_pinned_targets(const AdapterFolder& adapter) {
  AdapterFileConfig config = adapter.config;
  if (config.pinned_layers.empty()) return config;
  config.target_modules.clear();
  for (const AdapterTensor& tensor : adapter.tensors)
    config.target_modules.push_back(adapted_path(config, tensor));
  return config;
}

/// Gives lm_head the rank of its tokens, and a scale of 1.
AdapterFileConfig with_output_target(AdapterFileConfig config, const AdapterFolder& adapter) {
  if (!adapter.output) return config;
  const std::size_t tokens = adapter.output->rows.tokens.size();
  config.target_modules.emplace_back(output_module);
  if (adapter.tensors.empty()) {
    config.rank = tokens;
    config.alpha = static_cast<double>(tokens);
    return config;
  }
  config.rank_pattern[output_module] = static_cast<double>(tokens);
  config.alpha_pattern[output_module] = static_cast<double>(tokens);
  return config;
}

}  // namespace

Status write_adapter_tensors(const AdapterFolder& adapter, const std::filesystem::path& folder) {
  std::vector<NamedTensor> tensors;
  for (const AdapterTensor& tensor : adapter.tensors) {
    const auto& targets = adapter.config.target_modules;
    HIPPOCRYPT_CHECK(std::count(targets.begin(), targets.end(), tensor.module) == 1, tensor.module);
    HIPPOCRYPT_CHECK(tensor.a.rows() == adapter.config.rank);
    HIPPOCRYPT_CHECK(tensor.b.cols() == adapter.config.rank);
    const std::string stem = tensor_stem(adapter.config, tensor);
    tensors.push_back(
        {stem + ".lora_A.weight", {tensor.a.rows(), tensor.a.cols()}, tensor.a.values()});
    tensors.push_back(
        {stem + ".lora_B.weight", {tensor.b.rows(), tensor.b.cols()}, tensor.b.values()});
  }
  for (const WholeTensor& tensor : adapter.whole)
    tensors.push_back({"base_model.model." + tensor.name, tensor.shape, tensor.values});
  Matrix selection;
  if (adapter.output) {
    const auto& [output, vocab] = *adapter.output;
    const std::string stem = output_tensor_stem;
    selection = token_selection(output, vocab);
    tensors.push_back(
        {stem + ".lora_A.weight", {output.rows.rows(), output.rows.cols()}, output.rows.values()});
    tensors.push_back({stem + ".lora_B.weight",
                       {vocab, selection.cols()},
                       selection.values(),
                       TensorDtype::bf16});
  }
  HIPPOCRYPT_TRY(const TensorMetadata metadata, selector_metadata(adapter.selector));
  return write_safetensors(folder / "adapter_model.safetensors", std::move(tensors),
                           TensorDtype::f32, metadata);
}

Status write_adapter_folder(const AdapterFolder& adapter, const std::filesystem::path& folder) {
  if (adapter.classifier) return write_head_adapter(adapter, folder);
  HIPPOCRYPT_TRY_VOID(write_adapter_tensors(adapter, folder));
  HIPPOCRYPT_TRY_VOID(write_head_description({}, folder));
  const std::string config =
      render_adapter_config(with_output_target(with_pinned_targets(adapter), adapter));
  return write_file_atomically(folder / "adapter_config.json", as_bytes(config));
}

Status check_adapter_fits(const AdapterFolder& adapter, const ModelConfig& config) {
  if (adapter.output && (adapter.output->vocab != config->vocab ||
                         adapter.output->rows.rows.cols() != config->hidden)) {
    return Error{Errc::mismatch,
                 "the adapter's matrices for lm_head do not fit the model's; use the base model "
                 "that it was trained on"};
  }
  for (const AdapterTensor& tensor : adapter.tensors) {
    HIPPOCRYPT_TRY(const LoraTarget target, lora_target_named(config->modules(), tensor.module));
    const LoraTargetShape shape = lora_target_shape(config, target);
    const std::string stem =
        "base_model.model." + lora_module_path(config->modules(), tensor.block, target);
    if (tensor.block >= config->blocks) {
      return Error{Errc::mismatch,
                   stem + ": the model has only " + std::to_string(config->blocks) + " layers"};
    }
    const std::size_t rank = adapter.config.rank;
    if (tensor.a.rows() > rank || tensor.a.rows() != tensor.b.cols()) {
      return Error{Errc::mismatch, stem + ": does not have rank " + std::to_string(rank)};
    }
    if (tensor.a.cols() != shape.in || tensor.b.rows() != shape.out) {
      return Error{Errc::mismatch, stem + ": the adapter maps " + std::to_string(tensor.a.cols()) +
                                       " to " + std::to_string(tensor.b.rows()) +
                                       " features but the model " + std::to_string(shape.in) +
                                       " to " + std::to_string(shape.out)};
    }
  }
  return {};
}

}  // namespace hippocrypt::model
