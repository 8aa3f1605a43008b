#include "app/inference/session/model_origin.hpp"

#include <fmt/format.h>

#include <cctype>
#include "app/inference/session/adapter_source.hpp"
#include "app/inference/session/run_checkpoint.hpp"
#include "base/file.hpp"
#include "base/utf8.hpp"
#include "federation/adapter/statement_json.hpp"
#include "federation/common/ledger_place.hpp"
#include "model/files/hub_cache.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t most_marked_name_bytes = 100, most_kept_mark_bytes = std::size_t{1} << 20;

/// The name of a run follows this. No packed document begins so.
constexpr std::string_view not_private_start = "hippocrypt-model:not-private-";

struct MarkedModel {
  std::string name = "whose mark is damaged", version;
  privacy::ModelHistory history{{}, true};
};

/// The name leaves the hospital, so it holds no path.
std::string public_name_of(const std::string& spec) {
  if (model::is_hub_name(spec) && !is_there(spec)) return spec;
  std::error_code ignored;
  auto path = std::filesystem::weakly_canonical(spec, ignored);
  if (path.filename() == "adapter") path = path.parent_path();
  return model::hub_name_of(spec).value_or(path.filename().string());
}

MarkedModel model_in_mark(std::string_view mark) {
  if (mark.starts_with(not_private_start)) {
    const std::string run{mark.substr(not_private_start.size(), most_marked_name_bytes)};
    return {run, {}, {.runs = {privacy::StatedRun{run, "patient", "run"}}}};
  }
  const auto read = [](const nlohmann::json& value) {
    return MarkedModel{shown(value.at("name").get<std::string>(), most_marked_name_bytes),
                       value.at("model_version").get<std::string>(), federation::history_in(value)};
  };
  const auto model = federation::decode_json(notes::unpack_model_mark(mark).value_or(""), "a mark",
                                             federation::statement_format, read);
  return model ? *model : MarkedModel{};
}

Result<std::filesystem::path> kept_mark_file(const std::string& version) {
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home({}));
  return home / "models" / version.substr(notes::model_version_start.size());
}

MarkedModel model_of_version(const std::string& version) {
  auto file = kept_mark_file(version);
  // A project of Label Studio may have added a suffix.
  if (const std::size_t last = version.rfind('-');
      file && !is_there(*file) && last != version.npos && last > notes::model_version_start.size())
    file = kept_mark_file(version.substr(0, last));
  if (!file || !is_there(*file))
    return {version, version, {.runs = {}, .unknown_models = {version}}};
  const auto mark = read_text_file(*file, most_kept_mark_bytes);
  return mark && mark->starts_with(notes::model_mark_start) ? model_in_mark(*mark) : MarkedModel{};
}

}  // namespace

Result<privacy::ModelHistory> history_of_model(const ModelOptions& model) {
  HIPPOCRYPT_TRY(auto history, federation::read_model_statement(model.model));
  const std::string& weights = model.adapter.empty() ? model.model : model.adapter;
  if (!federation::has_statement(weights) && !is_run_checkpoint(model.adapter)) {
    history.unknown_models.push_back(public_name_of(weights));
  } else if (!model.adapter.empty()) {
    HIPPOCRYPT_TRY(const auto own, statement_of_adapter(model));
    history.append(own);
  }
  return history;
}

Result<std::string> mark_of_models(std::span<const ModelOptions> models,
                                   const std::string& version) {
  privacy::ModelHistory all;
  std::string names;
  for (const ModelOptions& one : models) {
    HIPPOCRYPT_TRY(const auto history, history_of_model(one));
    all.depend_on(history);
    names.append(names.empty() ? "" : " with ")
        .append(public_name_of(one.adapter.empty() ? one.model : one.adapter));
  }
  nlohmann::ordered_json document{{"version", federation::statement_format.newest_version},
                                  {"name", names.empty() ? "a list of terms" : names},
                                  {"model_version", version}};
  document.update(federation::history_json(all.without_ledgers()));
  return notes::pack_model_mark(
      document.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace));
}

std::string not_private_mark(const privacy::ModelHistory& history) {
  const auto run = std::ranges::find_if(history.runs, &privacy::StatedRun::lacks_noise);
  if (run == history.runs.end()) return {};
  std::string name = run->run.substr(0, most_marked_name_bytes);
  std::ranges::replace_if(
      name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '_'; }, '-');
  return std::string{not_private_start} + name;
}

std::string not_private_mark(const ModelOptions& model) {
  auto history = federation::read_model_statement(model.model, federation::Binding::unchecked);
  const bool has_own = federation::has_statement(model.adapter) || is_run_checkpoint(model.adapter);
  if (history && !history->lacks_noise() && has_own) history = statement_of_adapter(model);
  return history ? not_private_mark(*history) : std::string{notes::model_mark_start};
}

Status remember_model_mark(const std::string& version, const std::string& mark) {
  HIPPOCRYPT_TRY(const auto file, kept_mark_file(version));
  HIPPOCRYPT_TRY_VOID(create_private_folder(file.parent_path().parent_path()));
  return write_file_atomically(file, as_bytes(mark), Readers::owner);
}

std::vector<privacy::Dependency> models_of_marks(const notes::OriginMarks& marks,
                                                 const std::string& file) {
  std::vector<MarkedModel> models;
  for (const std::string& mark : marks) {
    if (mark.starts_with(notes::model_mark_start)) models.push_back(model_in_mark(mark));
  }
  for (const std::string& mark : marks) {
    if (mark.starts_with(notes::model_version_start) &&
        std::ranges::count(models, mark, &MarkedModel::version) == 0)
      models.push_back(model_of_version(mark));
  }
  const auto has_suggested = [](const MarkedModel& model) { return !model.version.empty(); };
  if (marks.contains(std::string{notes::predictions_mark}) &&
      std::ranges::none_of(models, has_suggested)) {
    const std::string name = "behind the annotation tool's predictions";
    models.push_back({name, {}, {.runs = {}, .unknown_models = {name}}});
  }
  std::vector<privacy::Dependency> found;
  found.reserve(models.size());
  for (MarkedModel& model : models) {
    found.push_back(
        {fmt::format("the model {} (it suggested, labelled, chose or masked notes in {})",
                     model.name, file),
         std::move(model.history)});
  }
  return found;
}

}  // namespace hippocrypt::app
