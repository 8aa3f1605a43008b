#include "model/files/adapter_lora.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "base/file.hpp"
#include "model/files/adapter_config.hpp"
#include "model/files/foreign_model.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/vision_family.hpp"

namespace hippocrypt::model {
namespace {

std::string_view layers_to_pin(const ModelLiteral& model, const std::string& spec) {
  const VisionFamily family = vision_family_of(spec);
  if (family == VisionFamily::causal_text) return plain_layers;
  if (family != VisionFamily::none) return nested_layers;
  // A GGUF file or a hospital's part does not say whether the model had a vision part.
  const bool may_have_vision =
      model.family == ModelFamily::gemma3 || model.family == ModelFamily::ministral3;
  return may_have_vision ? plain_layers : std::string_view{};
}

/// LoRA needs a rank of at least 1, so an adapter without any token gets a row of zeros.
StoredOutput stored_output_of(const LoraAdapter& adapter) {
  const OutputLayout layout = adapter.config().output();
  OutputRows output = output_rows_of(&adapter);
  if (output.empty()) output = {{0}, Matrix{1, layout.hidden}};
  return {std::move(output), layout.vocab};
}

}  // namespace

AdapterFolder to_adapter_folder(const LoraAdapter& adapter, std::string base_model) {
  AdapterFolder out;
  out.config.rank = adapter.config().rank();
  out.config.alpha = adapter.config().alpha();
  out.config.base_model = std::move(base_model);
  out.config.foreign = adapter.config().foreign();
  out.config.invocation = adapter.config().invocation();
  for (const LoraTargetShape& shape : adapter.shapes()) {
    out.config.target_modules.push_back(adapter.config().name_of(shape.target));
  }
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    if (adapter.first_block() > 0) out.config.only_blocks.push_back(block);
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
      const auto& factors = adapter.at(block, i);
      out.tensors.push_back({block, out.config.target_modules[i], factors.a, factors.b});
    }
  }
  std::sort(out.config.target_modules.begin(), out.config.target_modules.end());
  if (adapter.config().has_selector())
    out.selector.assign(adapter.head().values().begin(), adapter.head().values().end());
  if (adapter.config().has_output()) out.output = stored_output_of(adapter);
  if (!adapter.config().has_head()) return out;
  const HeadShape& shape = adapter.config().head();
  const auto names = adapter.names().values().first(shape.name_values);
  out.classifier =
      TrainedHead{shape, adapter.head(), adapter.config().model(), {names.begin(), names.end()}};
  return out;
}

Result<LoraAdapter> to_lora_adapter(const AdapterFolder& folder, const ModelConfig& model) {
  LoraLiteral literal{folder.config.rank, folder.config.alpha, {}};
  literal.invocation = folder.config.invocation;
  literal.has_selector = !folder.selector.empty();
  if (folder.output) literal.output_slots = folder.output->rows.tokens.size();
  if (folder.classifier) literal.head = folder.classifier->shape;
  for (const std::string& module : folder.config.target_modules) {
    HIPPOCRYPT_TRY(const LoraTarget target, lora_target_named(model->modules(), module));
    literal.targets.push_back(target);
  }
  const auto& only = folder.config.only_blocks;
  if (!only.empty() && only.front() < model->blocks) literal.first_block = only.front();
  HIPPOCRYPT_TRY(const LoraConfig config, LoraConfig::create(std::move(literal), model));
  HIPPOCRYPT_TRY_VOID(check_adapter_fits(folder, model));
  LoraAdapter out{model, config};
  std::ranges::copy(folder.selector, out.head().data());
  if (folder.output) config.output().write(folder.output->rows, out.output().values());
  if (folder.classifier) {
    if (folder.classifier->values.size() != out.head().size())
      return Error{Errc::mismatch, "the adapter's head belongs to a model of another width"};
    out.head() = folder.classifier->values;
    std::ranges::copy(folder.classifier->names, out.names().data());
  }
  std::set<std::pair<std::size_t, std::string_view>> places;
  for (const AdapterTensor& tensor : folder.tensors) {
    if (!places.emplace(tensor.block, tensor.module).second) {
      return Error{Errc::mismatch, "the adapter has " + tensor.module + " of layer " +
                                       std::to_string(tensor.block) + " twice"};
    }
    const auto& shapes = out.shapes();
    HIPPOCRYPT_TRY(const LoraTarget target, lora_target_named(model->modules(), tensor.module));
    const auto shape = std::ranges::find(shapes, target, &LoraTargetShape::target);
    if (shape == shapes.end()) {
      return Error{Errc::mismatch, "the adapter has matrices for " + tensor.module +
                                       ", which its config does not target"};
    }
    // Where the tensor's rank is smaller, the rest stays zero, which adds nothing.
    auto& factors = out.at(tensor.block, static_cast<std::size_t>(shape - shapes.begin()));
    std::copy(tensor.a.values().begin(), tensor.a.values().end(), factors.a.values().begin());
    for (std::size_t r = 0; r < tensor.b.rows(); ++r) {
      std::copy(tensor.b.row(r).begin(), tensor.b.row(r).end(), factors.b.row(r).begin());
    }
  }
  return out;
}

bool is_lora_of_projections(const AdapterFolder& folder) {
  const bool has_magnitude = std::any_of(folder.tensors.begin(), folder.tensors.end(),
                                         [](const auto& t) { return !t.magnitude.empty(); });
  return !has_magnitude && !folder.head && folder.whole.empty();
}

Status save_lora_adapter(const LoraAdapter& adapter, std::string base_model,
                         const std::filesystem::path& folder) {
  AdapterFolder files = to_adapter_folder(adapter, std::move(base_model));
  AdapterFileConfig& config = files.config;
  config.pinned_layers = layers_to_pin(adapter.config().model(), config.base_model);
  config.base_revision = pinned_hub_commit(config.base_model);
  if (auto name = hub_name_of(config.base_model)) config.base_model = std::move(*name);
  return write_adapter_folder(files, folder);
}

Result<LoraAdapter> expect_lora_adapter(const AdapterFolder& adapter,
                                        const std::filesystem::path& folder,
                                        const ModelConfig& model) {
  if (is_lora_of_projections(adapter)) return to_lora_adapter(adapter, model);
  return Error{Errc::unsupported,
               folder.string() +
                   ": the adapter changes more than LoRA of the projections does (DoRA, or weights "
                   "outside of them); merge it into its base model with hippocrypt merge, "
                   "and use that"};
}

Result<LoraAdapter> load_lora_adapter(const std::filesystem::path& folder,
                                      const ModelConfig& model) {
  HIPPOCRYPT_TRY(const AdapterFolder adapter, read_adapter_for(model, folder));
  return expect_lora_adapter(adapter, folder, model);
}

std::vector<std::uint32_t> invocation_of_adapter(const std::filesystem::path& folder) {
  const auto text = read_text_file(folder / "adapter_config.json", max_adapter_config_bytes);
  if (!text) return {};
  const auto config = parse_adapter_config(*text, folder.string());
  return config ? config->invocation : std::vector<std::uint32_t>{};
}

}  // namespace hippocrypt::model
