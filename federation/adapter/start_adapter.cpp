#include "federation/adapter/start_adapter.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/name_layout.hpp"

namespace hippocrypt::federation {
namespace {

/// Copies the outputs that both heads have. The others keep their initial values.
void take_over_head(const model::LoraAdapter& start, model::LoraAdapter& adapter) {
  const model::HeadShape &own = start.config().head(), &wanted = adapter.config().head();
  if (own.kind != wanted.kind) return;
  for (std::size_t k = 0; k < wanted.outputs.size(); ++k) {
    const auto same = std::ranges::find(own.outputs, wanted.outputs[k]);
    if (same == own.outputs.end()) continue;
    const auto row = static_cast<std::size_t>(same - own.outputs.begin());
    std::ranges::copy(start.head().row(row), adapter.head().row(k).begin());
  }
}

Status take_over_names(const FederationConfig& config, const std::filesystem::path& folder,
                       const model::LoraAdapter& start, model::LoraAdapter& adapter) {
  if (start.names().size() == 0 || adapter.names().size() == 0) return {};
  HIPPOCRYPT_TRY(const auto record, read_adapter_record(folder));
  if (!record || start.config().head() != head_shape_of(record->task, config.head.layer)) {
    return Error{Errc::mismatch,
                 folder.string() + " lacks the record of its task; copy the whole folder again"};
  }
  if (start.config().head().kind == adapter.config().head().kind)
    take_over_name_values(record->task, start.names().values(), config.task,
                          adapter.names().values());
  return {};
}

/// Returns whether a run with `wanted` keeps all that `own` has learned, and has more outputs.
bool only_gains_outputs(const model::LoraAdapter& own, const model::LoraAdapter& wanted) {
  const model::HeadShape &before = own.config().head(), &after = wanted.config().head();
  const auto is_kept = [&after](const std::string& output) {
    return std::ranges::count(after.outputs, output) > 0;
  };
  return before != after && before.layer > 0 && before.layer == after.layer &&
         before.kind == after.kind && std::ranges::all_of(before.outputs, is_kept) &&
         own.config().rank() == wanted.config().rank() &&
         own.first_block() == wanted.first_block() &&
         own.config().targets() == wanted.config().targets();
}

Status keep_scaled_start(const FederationConfig& config, const std::filesystem::path& folder) {
  const bool is_drawn = config.model.matrix_scales.empty() && config.adapter.frozen_factor->empty();
  if ((is_drawn && !config.adapter.is_activated()) || is_there(folder / "adapter_config.json"))
    return {};
  HIPPOCRYPT_TRY(const auto model_config, model::open_config(config.model.path.string()));
  HIPPOCRYPT_TRY(const auto adapter, make_initial_adapter(config, model_config));
  return model::save_lora_adapter(adapter, "", folder);
}

}  // namespace

std::string start_hash_of(const model::LoraAdapter& start) {
  Sha256 hash;
  hash.add(start.config().fingerprint());
  for (std::size_t block = start.first_block(); block < start.blocks(); ++block) {
    for (std::size_t i = 0; i < start.shapes().size(); ++i) {
      hash.add_field(raw_bytes(start.at(block, i).a.values()));
      hash.add_field(raw_bytes(start.at(block, i).b.values()));
    }
  }
  if (start.head().size() > 0) hash.add_field(raw_bytes(start.head().values()));
  if (start.names().size() > 0) hash.add_field(raw_bytes(start.names().values()));
  if (start.output().size() > 0) hash.add_field(raw_bytes(start.output().values()));
  return to_hex(hash.finish());
}

Status begin_with_start(const FederationConfig& run, const model::ModelConfig& model_config,
                        model::LoraAdapter& adapter) {
  const AdapterConfig& config = run.adapter;
  HIPPOCRYPT_TRY(const auto start, model::load_lora_adapter(config.start, model_config));
  const model::LoraConfig &own = start.config(), &wanted = adapter.config();
  const bool fits = config.mode != AdapterMode::fed_sb && own.rank() <= wanted.rank() &&
                    own.head().layer == wanted.head().layer &&
                    own.invocation() == wanted.invocation() &&
                    (own.targets().empty() || own.first_block() >= wanted.first_block()) &&
                    std::ranges::includes(wanted.targets(), own.targets());
  if (!fits || (!config.start_hash.empty() && config.start_hash != start_hash_of(start))) {
    return Error{Errc::mismatch, config.start.string() +
                                     " is no longer the adapter that the run was configured with; "
                                     "restore it, or start the command again"};
  }
  model::take_over_update(start, adapter);
  take_over_head(start, adapter);
  if (own.has_selector() && wanted.has_selector()) adapter.head() = start.head();
  wanted.output().write(output_rows_of(&start), adapter.output().values());
  return take_over_names(run, config.start, start, adapter);
}

Result<model::LoraAdapter> adapter_to_continue(const FederationConfig& config,
                                               const std::filesystem::path& folder,
                                               const model::ModelConfig& model_config) {
  HIPPOCRYPT_TRY(auto loaded, model::load_lora_adapter(folder, model_config));
  if (!config.has_head() || config.evaluation.only) return loaded;
  HIPPOCRYPT_TRY(auto adapter, make_initial_adapter(config, model_config));
  const auto record = read_adapter_record(folder);
  if (!record || !*record || !only_gains_outputs(loaded, adapter)) return loaded;
  const task::TaskConfig &learned = (*record)->task, &asked = config.task;
  if (learned.labels.empty() || learned.matching != asked.matching ||
      (learned.selected_words && !asked.selected_words))
    return loaded;
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i)
      adapter.at(block, i) = loaded.at(block, i);
  }
  take_over_head(loaded, adapter);
  HIPPOCRYPT_TRY_VOID(take_over_names(config, folder, loaded, adapter));
  return adapter;
}

Status keep_start(const FederationConfig& config, const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY_VOID(keep_run_plan(config, run_folder));
  const auto folder = run_folder / start_folder;
  if (config.adapter.start.empty())
    return keep_scaled_start(config, run_folder / scaled_start_folder);
  if (is_there(folder / adapter_statement_file)) return {};
  const std::string base = config.model.path.string();
  HIPPOCRYPT_TRY(const auto model_config, model::open_config(base));
  HIPPOCRYPT_TRY(const auto adapter, make_initial_adapter(config, model_config));
  HIPPOCRYPT_TRY(const auto statement, read_statement(config.adapter.start));
  HIPPOCRYPT_TRY_VOID(write_adapter_record(make_adapter_record(config.task, base), folder));
  HIPPOCRYPT_TRY_VOID(model::save_lora_adapter(adapter, base, folder));
  return write_statement(statement, folder);
}

Result<std::vector<privacy::Dependency>> initial_dependencies(
    const FederationConfig& config, const std::filesystem::path& first_adapter) {
  std::vector<privacy::Dependency> found;
  HIPPOCRYPT_TRY(auto base, read_model_statement(config.model.path));
  found.push_back(
      {fmt::format("the base model ({})", config.model.path.string()), std::move(base)});
  for (const auto& [name, folder] : {std::pair{"adapter.start", config.adapter.start},
                                     std::pair{"the starting adapter", first_adapter}}) {
    if (folder.empty()) continue;
    HIPPOCRYPT_TRY(auto history, read_statement(folder));
    found.push_back({fmt::format("{} ({})", name, folder.string()), std::move(history)});
  }
  return found;
}

privacy::NotPrivate decision_on_privacy(const FederationConfig& config, bool is_joining) {
  const bool claims_privacy = is_private(config.privacy) || config.evaluation.only;
  if (!claims_privacy || config.privacy.allows_not_private) return privacy::NotPrivate::accepted;
  return is_joining ? privacy::NotPrivate::needs_setting : privacy::NotPrivate::needs_flag;
}

Result<std::vector<Notice>> start_adapter_warnings(const FederationConfig& config) {
  std::vector<Notice> warnings;
  if (config.adapter.start.empty()) return warnings;
  const std::string name = config.adapter.start.string();
  HIPPOCRYPT_TRY(const auto record, read_adapter_record(config.adapter.start));
  if (!record) return warnings;
  if (record->task.has_examples() && !config.task.has_examples()) {
    warnings.push_back(Notice::warning(
        "examples_dropped",
        fmt::format(
            "adapter.start ({}) was trained with examples in its prompt, which this run's task "
            "does not keep; give examples that fit the task with `hippocrypt init --examples`",
            name)));
  }
  return warnings;
}

Status check_base_of_start(const FederationConfig& config,
                           const std::filesystem::path& first_adapter) {
  const auto& folder = first_adapter.empty() ? config.adapter.start : first_adapter;
  if (folder.empty()) return {};
  HIPPOCRYPT_TRY(const auto record, read_adapter_record(folder));
  if (!record) return {};
  const model::ModelSample here = model::sample_model(config.model.path.string());
  std::string difference = model::sample_difference(record->base_sample, here);
  for (const auto& [option, was_on] : record->base_sample.tokenizer_options) {
    const auto own = here.tokenizer_options.find(option);
    if (difference.empty() && own != here.tokenizer_options.end() && own->second != was_on)
      difference = fmt::format("tokenizer ({} was {} in tokenizer_config.json)", option, was_on);
  }
  if (difference.empty()) return {};
  return Error{Errc::mismatch,
               fmt::format("the starting adapter {} was trained on a base model that differs from "
                           "model.path in its {}; give the model that it was trained on, or start "
                           "from an adapter of this model",
                           folder.string(), difference)};
}

}  // namespace hippocrypt::federation
