#include "model/files/head_adapter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "base/file.hpp"
#include "base/format_version.hpp"
#include "model/files/adapter_config.hpp"
#include "model/files/encoder_head.hpp"
#include "model/files/encoder_model.hpp"
#include "model/files/foreign_model.hpp"
#include "model/files/head_layers.hpp"
#include "model/files/model_place.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::uint64_t head_file_version = 2;  ///< Version 1 has no name features.
constexpr std::uint64_t most_name_values = std::uint64_t{1} << 24;
constexpr std::array head_kind_names{"tags", "one_label", "several_labels"};
constexpr const char* peft_prefix = "base_model.model.";

/// PEFT's layer_replication finds the layers of BERT, Megatron-BERT and ModernBERT only.
/// ModernBERT's labels need further options, so they must not load without any.
bool peft_cuts_model(const TrainedHead& head) {
  const EncoderFamily family = head.encoder.encoder;
  return family == EncoderFamily::bert || family == EncoderFamily::megatron_bert ||
         (family == EncoderFamily::modernbert && head.shape.kind == HeadShape::Kind::tags);
}

/// Names a module of the first layer that must not exist. Since it is listed as saved but is not,
/// PEFT fails on a model that was not cut, where it would otherwise give meaningless results.
std::string depth_guard(const ModelLiteral& encoder, std::size_t depth) {
  return fmt::format("{}.{}.{}", encoder.modules().layers, depth,
                     encoder_names(encoder.encoder).ffn_norm);
}

std::vector<WholeTensor> saved_tensors(const TrainedHead& head) {
  if (head.names.empty()) return HeadLayers{head.encoder, head.shape}.tensors(head.values);
  const auto linear = head.values.values();
  return {{"head.linear", {head.values.rows(), head.values.cols()}, {linear.begin(), linear.end()}},
          {"head.names", {head.names.size()}, head.names}};
}

/// PEFT refuses an adapter without LoRA, so a head alone gets one pair of factors that are zero.
AdapterTensor placeholder_factors(const ForeignLayout& layout) {
  const ForeignLayout::Module& first = layout.matrices.front();
  return {0, first.name, Matrix{1, first.in}, Matrix{first.out, 1}};
}

bool is_placeholder(const std::vector<AdapterTensor>& tensors) {
  return tensors.size() == 1 &&
         std::ranges::all_of(tensors.front().a.values(), [](float value) { return value == 0; });
}

std::string head_adapter_config(const AdapterFolder& adapter, const TrainedHead& head) {
  const ForeignLayout& layout = adapter.config.foreign;
  // Whole paths are needed, because "output.dense" also matches "attention.output.dense".
  std::set<std::string> targets, saved;
  for (const AdapterTensor& tensor : adapter.tensors)
    targets.insert(fmt::format("{}.{}.{}", layout.layers, tensor.block, tensor.module));
  for (const WholeTensor& tensor : adapter.whole) {
    const std::string& name = tensor.name;
    saved.insert(name.starts_with("classifier.") ? "classifier" : name.substr(0, name.rfind('.')));
  }
  Json config = Json::parse(render_adapter_config(adapter.config));
  config["layers_to_transform"] = nullptr;
  config["target_modules"] = targets;
  config["task_type"] = "NAME_FEATURES";  // PEFT refuses this, instead of running half of the head.
  if (!head.names.empty()) return json_text(config);
  const std::size_t depth = HeadLayers{head.encoder, head.shape}.depth();
  if (!peft_cuts_model(head)) saved.insert(depth_guard(head.encoder, depth));
  config["task_type"] = head.shape.kind == HeadShape::Kind::tags ? "TOKEN_CLS" : "SEQ_CLS";
  config["modules_to_save"] = saved;
  if (peft_cuts_model(head)) {
    Json& ranges = config["layer_replication"];
    ranges.push_back({0, head.shape.layer});
    if (depth > head.shape.layer) ranges.push_back({0, 1});
  }
  return json_text(config);
}

Result<AdapterFileConfig> read_head_adapter_config(const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(const auto file, JsonObject::read(path, max_adapter_config_bytes));
  Json plain = file.json();
  plain.erase("task_type");
  plain.erase("layer_replication");
  return parse_adapter_config(json_text(plain), path.string());
}

/// Returns a head without values, if the model can carry it.
Result<TrainedHead> fitting_head(const ModelConfig& model, HeadShape shape,
                                 const std::filesystem::path& folder) {
  const auto fits = LoraConfig::create({.targets = {}, .head = shape}, model);
  if (!fits) return Error{Errc::mismatch, folder.string() + ": " + fits.error().detail};
  return TrainedHead{std::move(shape), {}, model.literal()};
}

/// Returns the linear weights, and reads the further values into `head`.
std::optional<Matrix> stored_head(SafetensorsFile& file, TrainedHead& head) {
  if (head.shape.name_values > 0) {
    head.names.resize(head.shape.name_values);
    auto linear = file.read_matrix(std::string{peft_prefix} + "head.linear");
    if (!linear || !file.read_into(std::string{peft_prefix} + "head.names", head.names)) return {};
    return std::move(*linear);
  }
  const HeadLayers layers{head.encoder, head.shape};
  const auto weight = [&](const std::string& path) -> Result<Matrix> {
    if (path.empty()) return Matrix{};
    return file.read_matrix(peft_prefix + path + ".weight");
  };
  const auto inner = weight(layers.inner_path()), output = weight(layers.output_path());
  std::vector<float> bias(head.shape.outputs.size());
  if (!inner || !output || !file.read_into(peft_prefix + layers.output_path() + ".bias", bias))
    return {};
  return layers.head_in(*inner, *output, bias);
}

Error unfit_head_adapter(const std::filesystem::path& folder) {
  return {Errc::mismatch,
          folder.string() +
              ": the adapter belongs to a model of another shape or family, or was changed after "
              "training; use the original adapter with the model that it was trained on"};
}

}  // namespace

Result<HeadDescription> read_head_description(const std::filesystem::path& folder) {
  HeadDescription head;
  if (!is_there(folder / head_file)) return head;
  HIPPOCRYPT_TRY(const auto file, JsonObject::read(folder / head_file, max_adapter_config_bytes));
  HIPPOCRYPT_TRY(const std::uint64_t version, file.unsigned_value("version"));
  HIPPOCRYPT_TRY_VOID(check_version(file.source(), version, {1, head_file_version}));
  HIPPOCRYPT_TRY(head.shape.layer, file.unsigned_value("layer"));
  if (head.shape.layer == 0) return file.wrong("layer", "above 0");
  HIPPOCRYPT_TRY(const std::string name, file.text("kind"));
  const auto* const kind = std::find(head_kind_names.begin(), head_kind_names.end(), name);
  if (kind == head_kind_names.end()) return file.wrong("kind", "tags, one_label or several_labels");
  head.shape.kind = static_cast<HeadShape::Kind>(kind - head_kind_names.begin());
  HIPPOCRYPT_TRY(const Json* const outputs, file.require("outputs"));
  for (const Json& output : *outputs) {
    if (!outputs->is_array() || !output.is_string())
      return file.wrong("outputs", "a list of names");
    head.shape.outputs.push_back(output.get<std::string>());
  }
  for (const auto& [key, size] : {std::pair{"name_values", &head.shape.name_values},
                                  std::pair{"scratch_values", &head.shape.scratch_values}}) {
    if (version < 2) break;
    HIPPOCRYPT_TRY(*size, file.unsigned_value(key));
    if (*size > most_name_values) return file.wrong(key, "at most 16777216");
  }
  HIPPOCRYPT_TRY(const JsonObject options, file.object("model_options"));
  for (const auto& [key, value] : options.json().items()) head.model_options[key] = value.dump();
  return head;
}

Result<HeadShape> read_head_shape(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(HeadDescription head, read_head_description(folder));
  return std::move(head.shape);
}

Status write_head_description(const HeadDescription& head, const std::filesystem::path& folder) {
  const auto path = folder / head_file;
  if (head.shape.layer == 0) return remove_file(path);
  Json options = Json::object();
  for (const auto& [key, value] : head.model_options) options[key] = Json::parse(value);
  Json file{{"version", head_file_version},
            {"layer", head.shape.layer},
            {"kind", head_kind_names.at(static_cast<std::size_t>(head.shape.kind))},
            {"outputs", head.shape.outputs},
            {"model_options", options},
            {"name_values", head.shape.name_values},
            {"scratch_values", head.shape.scratch_values}};
  return write_file_atomically(path, as_bytes(json_text(file)));
}

Status write_head_adapter(const AdapterFolder& adapter, const std::filesystem::path& folder) {
  HIPPOCRYPT_CHECK(adapter.classifier.has_value());
  const TrainedHead& head = *adapter.classifier;
  AdapterFolder files{adapter.config, adapter.tensors, {}, saved_tensors(head)};
  if (files.tensors.empty()) {
    files.tensors.push_back(placeholder_factors(files.config.foreign));
    files.config.target_modules = {files.tensors.front().module};
  }
  HeadDescription description{head.shape};
  if (head.names.empty()) {
    const HeadLayers layers{head.encoder, head.shape};
    Json options = layers.settings();
    if (!peft_cuts_model(head)) options["num_hidden_layers"] = layers.depth();
    for (const auto& [key, value] : options.items()) description.model_options[key] = value.dump();
  }
  HIPPOCRYPT_TRY_VOID(write_adapter_tensors(files, folder));
  HIPPOCRYPT_TRY_VOID(write_head_description(description, folder));
  return write_file_atomically(folder / "adapter_config.json",
                               as_bytes(head_adapter_config(files, head)));
}

Result<AdapterFolder> read_head_adapter(const ModelConfig& model,
                                        const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY_VOID(check_adapter_place(folder));
  AdapterFolder adapter;
  HIPPOCRYPT_TRY(adapter.config, read_head_adapter_config(folder / "adapter_config.json"));
  HIPPOCRYPT_TRY(HeadShape shape, read_head_shape(folder));
  if (shape.layer == 0) {
    return Error{Errc::unsupported,
                 fmt::format("the model is an encoder, but {} has no {}, which Hippocrypt writes "
                             "for an encoder's adapter; restore that file, or {}",
                             folder.string(), head_file, merge_with_peft)};
  }
  HIPPOCRYPT_TRY(TrainedHead head, fitting_head(model, std::move(shape), folder));
  HIPPOCRYPT_TRY(auto file, SafetensorsFile::open(folder / "adapter_model.safetensors",
                                                  default_adapter_limit_bytes));
  auto values = stored_head(file, head);
  if (!values) return unfit_head_adapter(folder);
  head.values = std::move(*values);
  HIPPOCRYPT_TRY_VOID(read_listed_factors(file, model->modules(), head.shape.layer, adapter));
  const std::size_t known = 2 * adapter.tensors.size() + saved_tensors(head).size();
  if (known != file.tensors().size() || !adapter.config.has_plain_scale())
    return unfit_head_adapter(folder);
  if (is_placeholder(adapter.tensors)) {
    adapter.tensors.clear();
    adapter.config.target_modules.clear();
  }
  std::set<std::size_t> blocks;
  for (const AdapterTensor& tensor : adapter.tensors) {
    if (tensor.a.rows() != adapter.config.rank) return unfit_head_adapter(folder);
    blocks.insert(tensor.block);
  }
  adapter.config.only_blocks.assign(blocks.begin(), blocks.end());
  adapter.classifier = std::move(head);
  return adapter;
}

Result<std::optional<AdapterFolder>> open_merged_head(const std::string& spec) {
  const auto folder = locate_model(spec);
  if (spec.empty() || !folder || !is_there(*folder / head_file))
    return std::optional<AdapterFolder>{};
  HIPPOCRYPT_TRY(const ModelConfig model, open_config(spec));
  HIPPOCRYPT_TRY(HeadShape shape, read_head_shape(*folder));
  if (shape.name_values > 0) return unfit_head_adapter(*folder);
  HIPPOCRYPT_TRY(TrainedHead head, fitting_head(model, std::move(shape), *folder));
  HIPPOCRYPT_TRY(const auto own, open_classifier_head(spec, model));
  const HeadLayers layers{head.encoder, head.shape};
  auto values =
      own ? layers.head_in(own->inner.weight, own->output.weight, own->output.bias) : std::nullopt;
  if (!values || layers.depth() != model->blocks) {
    return Error{
        Errc::mismatch,
        fmt::format(
            "{} was changed after it was merged; delete its {} to run it as transformers does",
            spec, head_file)};
  }
  head.values = std::move(*values);
  return std::optional{AdapterFolder{.config = {}, .tensors = {}, .classifier = std::move(head)}};
}

}  // namespace hippocrypt::model
