#include "app/inference/session/adapter_source.hpp"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "app/inference/session/remote_model.hpp"
#include "app/inference/session/run_checkpoint.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/settings/run_lookup.hpp"
#include "base/file.hpp"
#include "base/utf8.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/common/run_record.hpp"
#include "model/files/foreign_model.hpp"
#include "model/files/hospital_part.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/json.hpp"
#include "model/files/model_place.hpp"
#include "model/files/open_weights.hpp"
#include "model/tokenizer/vocabulary_files.hpp"

namespace hippocrypt::app {
namespace {

using KnownRecord = std::optional<federation::AdapterRecord>;

constexpr std::size_t most_shown_base_bytes = 400;

Result<KnownRecord> record_of_adapter(const std::filesystem::path& adapter) {
  return federation::read_adapter_record(is_run_checkpoint(adapter) ? run_of_checkpoint(adapter)
                                                                    : adapter);
}

/// Puts the folder or checkpoint that `run` or `adapter` means into `adapter`.
Status settle_adapter(ModelOptions& options) {
  if (!options.run.empty() && !options.adapter.empty()) {
    return Error{Errc::invalid_config, "both a run and an adapter are named; give one of them"};
  }
  const std::filesystem::path given = options.adapter;
  if (is_run_checkpoint(given) && !is_there(given)) {
    return Error{Errc::not_found, options.adapter + ": does not exist" +
                                      kept_checkpoints_advice(run_of_checkpoint(given))};
  }
  if (!is_run_checkpoint(given)) HIPPOCRYPT_TRY_VOID(model::check_adapter_place(given));
  const auto folder = given.has_filename() ? given : given.parent_path();
  if (folder.filename() == "checkpoints" && is_there(folder.parent_path() / "run.json")) {
    return Error{Errc::not_found,
                 options.adapter + " is a folder" + kept_checkpoints_advice(folder.parent_path())};
  }
  const bool is_run = !given.empty() && !is_there(given / "adapter_config.json") &&
                      find_run(options.adapter).has_value();
  if (!is_run && options.run.empty()) return {};
  HIPPOCRYPT_TRY(const auto run, find_run(is_run ? options.adapter : options.run));
  if (!is_there(run / "adapter" / "adapter_config.json")) {
    return Error{Errc::not_found, run.string() + " has no adapter, because it has not finished" +
                                      kept_checkpoints_advice(run)};
  }
  options.adapter = (run / "adapter").string();
  options.run.clear();
  return {};
}

/// Lists what the adapter and its run call the base model, the most reliable name first.
std::vector<std::string> base_model_names(const std::filesystem::path& adapter,
                                          const KnownRecord& record) {
  const bool is_checkpoint = is_run_checkpoint(adapter);
  const auto run = is_checkpoint ? run_of_checkpoint(adapter) : (adapter / "..").lexically_normal();
  std::vector<std::string> names;
  if (record) names.push_back(record->base_path);
  if (is_there(run / "run.json")) {
    const auto of_run = federation::read_adapter_record(run);
    if (of_run && *of_run && is_there((*of_run)->base_path)) {
      names.push_back((*of_run)->base_path);
    } else if (const auto config = config_with_notes_of(run)) {
      names.push_back(config->model.path.string());  // The whole project may have moved.
    }
  }
  if (record) names.push_back(record->base_name);
  const auto file = (is_checkpoint ? run / "adapter" : adapter) / "adapter_config.json";
  if (const auto peft = model::JsonObject::read(file, model::max_adapter_config_bytes)) {
    if (const auto name = peft->text("base_model_name_or_path")) names.push_back(*name);
  }
  std::erase(names, "");
  for (std::string& name : names) {  // A snapshot is called by its Hub name if that means it here.
    const auto hub_name = model::hub_name_of(name);
    if (!hub_name) continue;
    std::error_code ignored;
    const auto located = model::locate_model(*hub_name);
    if (located && std::filesystem::equivalent(*located, name, ignored)) name = *hub_name;
  }
  return names;
}

Result<std::string> find_base_model(const std::string& adapter) {
  HIPPOCRYPT_TRY(const KnownRecord record, record_of_adapter(adapter));
  const auto names = base_model_names(adapter, record);
  if (names.empty()) {
    if (!is_run_checkpoint(adapter)) HIPPOCRYPT_TRY_VOID(model::read_adapter_folder(adapter));
    return Error{Errc::not_found, adapter + " does not name its base model; give it with --model"};
  }
  std::optional<Error> replaced;
  for (const std::string& name : names) {
    if (!model::sample_model(name, model::Sampled::weights).is_of_whole_model()) continue;
    const Status same = check_base_model(adapter, name);
    if (same) return name;
    if (!replaced) replaced = same.error();
  }
  if (replaced) return *replaced;
  const bool has_name = record && !record->base_name.empty();
  const std::string& base = has_name ? record->base_name : names.front();
  std::string remedy = "give the model's folder or file with --model";
  if (model::is_hospital_part(base)) {
    remedy = "give the hospital's site file with --site, or the whole model with --model";
  } else if (model::is_hub_name(base) && !is_there(base)) {
    remedy += ", or run: " + model::hub_download_command(base);
  }
  return Error{Errc::not_found,
               fmt::format("the adapter {} was trained on {}, whose weights were not found; {}",
                           adapter, shown(base, most_shown_base_bytes), remedy)};
}

}  // namespace

Status check_base_model(const std::string& adapter, const std::string& spec) {
  if (adapter.empty()) return {};
  HIPPOCRYPT_TRY(const KnownRecord record, record_of_adapter(adapter));
  if (!record) return {};
  const std::string what = model::sample_difference(record->base_sample, model::sample_model(spec));
  if (what.empty()) return {};
  return Error{
      Errc::mismatch,
      fmt::format("the adapter {} was trained on a base model that differs from the present {} in "
                  "its {}; restore that model, or name a copy of it with --model",
                  adapter, shown(spec, most_shown_base_bytes), what)};
}

Result<ModelOptions> with_whole_base_model(ModelOptions options) {
  HIPPOCRYPT_TRY_VOID(settle_adapter(options));
  // A script may name the encoder or the server that its `quick` runs needed before recipe 4.
  const auto record = options.adapter.empty() ? KnownRecord{} : record_of_adapter(options.adapter);
  if (record && *record && !(*record)->task.uses_encoder) {
    const bool names_one = !options.model.empty() && options.model != model::no_encoder;
    if (options.on_notice && (names_one || !options.site.empty())) {
      options.on_notice(Notice::info(
          "no_encoder", "this adapter needs no encoder, so --model and --site are not used"));
    }
    options.model = model::no_encoder;
    options.site.clear();
  }
  if (!options.model.empty() || !options.site.empty()) return options;
  if (options.adapter.empty()) {
    return Error{Errc::invalid_config,
                 "no model is named; give --model, --run or --adapter, or a hospital's site file "
                 "with --site"};
  }
  HIPPOCRYPT_TRY(options.model, find_base_model(options.adapter));
  return options;
}

Result<ModelOptions> with_base_model(const ModelOptions& options) {
  auto local = with_whole_base_model(options);
  if (local || (local.error().code != Errc::not_found && local.error().code != Errc::mismatch))
    return local;
  ModelOptions remote = options;
  if (!settle_adapter(remote) || remote.adapter.empty()) return local;
  remote.site =
      site_of_client_part((std::filesystem::path{remote.adapter} / "..").lexically_normal());
  if (remote.site.empty()) return local;
  return remote;
}

std::string site_of_client_part(const std::filesystem::path& run_folder) {
  const auto written = WrittenSettings::load(run_folder);
  std::optional<std::filesystem::path> site = site_file_of_run(run_folder);
  if (!site && written && *written && (*written)->site) site = (*written)->site->path;
  if (!site) {
    const auto own = config_without_notes_of(run_folder);
    const bool is_remote =
        own && !own->server.site.empty() && model::is_hospital_part(own->model.path.string());
    return is_remote ? run_folder.string() : "";
  }
  if (!is_there(*site)) return {};
  const auto config = config_with_notes_of(run_folder);
  return config && model::is_hospital_part(config->model.path.string()) ? site->string() : "";
}

Result<std::string> find_base_configuration(const std::string& adapter) {
  HIPPOCRYPT_TRY(const KnownRecord record, record_of_adapter(adapter));
  if (record && !record->task.uses_encoder) return std::string{model::no_encoder};
  for (std::string& name : base_model_names(adapter, record)) {
    if (model::open_config(name)) return std::move(name);
  }
  return Error{Errc::not_found, "the base model of " + adapter +
                                    " was not found; put it back where it was during the run"};
}

Result<task::TaskConfig> recorded_task(const ModelOptions& options) {
  ModelOptions settled = options;
  HIPPOCRYPT_TRY_VOID(settle_adapter(settled));
  std::filesystem::path source = settled.adapter;
  if (source.empty()) {  // A merged model has the record of its adapter.
    const auto located = model::locate_model(settled.model);
    if (settled.model.empty() || !located) return task::TaskConfig{};
    source = *located;
  }
  HIPPOCRYPT_TRY(const KnownRecord record, record_of_adapter(source));
  return record ? record->task : task::TaskConfig{};
}

Result<model::AdapterFolder> open_adapter(const ModelOptions& options) {
  HIPPOCRYPT_TRY(const KnownRecord record, record_of_adapter(options.adapter));
  const std::string difference =
      record ? model::sample_difference(record->base_sample, model::sample_model(options.model))
             : "";
  if (!difference.empty() && options.on_notice) {
    const std::string& base = record->base_name.empty() ? record->base_path : record->base_name;
    options.on_notice(Notice::warning(
        "other_base_model",
        fmt::format(
            "the adapter {} was trained on {}, but is used with {}, which differs from that "
            "model in its {}; the results may be meaningless, so give the right model with --model",
            options.adapter, shown(base, most_shown_base_bytes),
            shown(options.model, most_shown_base_bytes), difference)));
  }
  HIPPOCRYPT_TRY(const auto config, model::open_config(options.model));
  if (!is_run_checkpoint(options.adapter)) return model::read_adapter_for(config, options.adapter);
  return read_run_checkpoint(options.adapter, config);
}

Status tokenize_as_trained(const ModelOptions& options, model::Tokenizer& tokenizer) {
  if (options.adapter.empty()) return {};
  HIPPOCRYPT_TRY(const KnownRecord record, record_of_adapter(options.adapter));
  if (!record || record->base_sample.tokenizer_options.empty()) return {};
  HIPPOCRYPT_TRY(
      const auto recorded,
      model::JsonObject::parse(nlohmann::json(record->base_sample.tokenizer_options).dump(),
                               options.adapter));
  model::TokenizerParts parts = tokenizer.parts();
  const auto switches = [](const model::TokenizerParts& own) {
    std::vector<bool> all{own.adds_prefix_space};
    for (const model::NormalizerStep& step : own.pieces.normalizer) {
      const model::BertNormalization& bert = step.bert;
      all.insert(all.end(), {bert.lowercases, bert.separates_chinese,
                             bert.strips_accents.value_or(bert.lowercases)});
    }
    return all;
  };
  HIPPOCRYPT_TRY_VOID(model::apply_encoder_options(recorded, parts));
  if (switches(parts) == switches(tokenizer.parts())) return {};
  HIPPOCRYPT_TRY(tokenizer, model::Tokenizer::create(std::move(parts)));
  return {};
}

Result<federation::AdapterStatement> statement_of_adapter(const ModelOptions& options) {
  return is_run_checkpoint(options.adapter) ? checkpoint_statement(options.adapter, options.model)
                                            : federation::read_statement(options.adapter);
}

Status copy_adapter_record(const ModelOptions& options, const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(KnownRecord record, record_of_adapter(options.adapter));
  if (record) {
    auto here = federation::make_adapter_record({}, options.model);
    if (model::sample_difference(record->base_sample, here.base_sample).empty()) {
      record->base_path = std::move(here.base_path);  // The model may have moved.
      if (!here.base_name.empty()) record->base_name = std::move(here.base_name);
    }
  }
  return federation::write_adapter_record(std::move(record), folder);
}

}  // namespace hippocrypt::app
