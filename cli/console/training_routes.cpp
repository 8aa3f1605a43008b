// A new training: notes, a configuration and what it will cost.

#include <string>

#include "app/planning/epsilon_curve.hpp"
#include "app/training/interrupted_run.hpp"
#include "base/plain_name.hpp"
#include "cli/console/account_notices.hpp"
#include "cli/console/draft_requests.hpp"
#include "cli/console/drafts.hpp"
#include "cli/console/json_api.hpp"
#include "cli/console/privacy_texts.hpp"
#include "cli/console/routes.hpp"
#include "cli/support/app_names.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/client/state/account_check.hpp"
#include "federation/client/state/known_notes.hpp"
#include "federation/common/federation_config.hpp"
#include "federation/common/settings/row.hpp"

namespace hippocrypt::cli {
namespace {

Result<Json> check_chosen_notes(const net::HttpCall& call, const Json& body,
                                const AllowedPaths& paths) {
  HIPPOCRYPT_TRY_VOID(paths.check(text_in(body, "path"), AllowedPaths::Purpose::notes));
  std::vector<std::string> arguments{"notes", "check"};
  HIPPOCRYPT_TRY_VOID(add_reading_flags(arguments, body, paths));
  arguments.emplace_back("--");
  arguments.push_back(text_in(body, "path"));
  return json_of(std::move(arguments), call.exchange);
}

/// Returns the configuration that a request names, if the console may run it. Errors:
/// invalid_config.
Result<federation::FederationConfig> runnable_config(const std::string& file, const Json& body,
                                                     const AllowedPaths& paths) {
  HIPPOCRYPT_TRY(auto config, paths.load(file));
  config.privacy.allows_overlap = is_set(body, "allow_overlap");
  for (const std::size_t hospital : config.all_hospitals())
    HIPPOCRYPT_TRY_VOID(federation::check_has_no_mark(config, hospital));
  return config;
}

Result<Json> plan_of_file(const net::HttpCall& call, const std::string& file,
                          const AllowedPaths& paths) {
  if (paths.confines(file)) HIPPOCRYPT_TRY_VOID(paths.load(file));
  return json_of({"plan", file}, call.exchange);
}

/// Returns the stopped run that this one would repeat, by its folder if the console does not show
/// it. It is empty if there is none.
Result<std::string> repeated_run(const std::string& file,
                                 const federation::FederationConfig& config,
                                 const Workplace& workplace) {
  HIPPOCRYPT_TRY(const auto written, app::WrittenSettings::read(file, {}));
  federation::RunNotes notes{config};
  const auto folder =
      app::find_interrupted({config, notes, config.all_hospitals(), {}}, written, workplace.runs());
  if (!folder) return std::string{};
  const auto shown = workplace.folder_of(folder->filename().string());
  return shown && *shown == *folder ? folder->filename().string() : folder->string();
}

/// Refuses what a run would refuse of its base model and its start. Errors: invalid_config.
Status check_starting_models(const federation::FederationConfig& config) {
  HIPPOCRYPT_TRY(const auto models, federation::initial_dependencies(config, {}));
  HIPPOCRYPT_TRY_VOID(admit_dependencies(models, federation::decision_on_privacy(config, false)));
  return {};
}

/// Writes the configuration that is derived from the answers, and returns what it costs but for the
/// time. Errors: those of init and plan.
Result<Json> write_draft(const net::HttpCall& call, const Json& body, const Workplace& workplace,
                         const std::string& file) {
  HIPPOCRYPT_TRY(auto arguments, draft_flags_of(body, workplace, false));
  const std::string name = hyphenated(text_in(body, "name"));
  const std::string quoted = federation::settings::toml_string(name.empty() ? "training" : name);
  arguments.insert(arguments.begin(), {"init", "--output=" + file, "--set=run.name=" + quoted});
  HIPPOCRYPT_TRY(Json draft, remarks_of(arguments, call.exchange, "task", "task_summary"));
  HIPPOCRYPT_TRY(const auto config, runnable_config(file, body, workplace.paths()));
  HIPPOCRYPT_TRY_VOID(check_starting_models(config));
  // Nothing is charged, and the time is measured when it is asked for.
  HIPPOCRYPT_TRY(draft["plan"], json_of({"plan", file, "--no-calibration"}, call.exchange));
  HIPPOCRYPT_TRY(draft["stopped_run"], repeated_run(file, config, workplace));
  draft["claim"] = planned_claim(draft["plan"], to_string(config.privacy.unit));
  draft["curve"] = epsilon_curve(config);
  return draft;
}

/// A draft is saved only once its run has passed the checks.
Result<Json> start_training(const Json& body, Drafts& drafts, Workplace& workplace) {
  const std::string config = text_in(body, "config");
  return drafts.with_file(config, [&](const std::string& file) -> Result<Json> {
    HIPPOCRYPT_TRY(const auto loaded, runnable_config(file, body, workplace.paths()));
    HIPPOCRYPT_TRY_VOID(federation::check_accounts(loaded));
    HIPPOCRYPT_TRY(const std::string saved, drafts.save(config, loaded.run.name));
    HIPPOCRYPT_TRY(const std::string run, workplace.trainings().start(saved, loaded));
    return Json{{"run", run}};
  });
}

}  // namespace

void add_training_routes(net::HttpRouter& router, Workplace& workplace) {
  const auto drafts = std::make_shared<Drafts>();
  const AllowedPaths& paths = workplace.paths();
  add_json(router, "POST", "/api/notes/check", [&paths](const auto& call, const Json& body) {
    return check_chosen_notes(call, body, paths);
  });
  add_json(router, "GET", "/api/settings", [](const auto& call, const Json&) -> Result<Json> {
    HIPPOCRYPT_TRY(const std::string schema, output_of({"config", "schema"}, call.exchange));
    return Json::parse(schema, nullptr, false);
  });
  add_json(router, "GET", "/api/drafts/options",
           [](const auto&, const Json&) { return draft_options_json(); });
  add_json(router, "POST", "/api/drafts/sources",
           [](const auto&, const Json& body) { return sources_json(texts_in(body, "notes")); });
  add_json(router, "POST", "/api/drafts", [&workplace, drafts](const auto& call, const Json& body) {
    return drafts->add(text_in(body, "replaces"), [&](const std::string& file) {
      return write_draft(call, body, workplace, file);
    });
  });
  add_json(router, "POST", "/api/plan", [&paths, drafts](const auto& call, const Json& body) {
    return drafts->with_file(text_in(body, "config"), [&](const std::string& file) {
      return plan_of_file(call, file, paths);
    });
  });
  add_json(router, "POST", "/api/spending", [&paths, drafts](const auto&, const Json& body) {
    return drafts->with_file(text_in(body, "config"), [&](const std::string& file) -> Result<Json> {
      HIPPOCRYPT_TRY(const auto config, runnable_config(file, body, paths));
      return account_notices(config);
    });
  });
  add_json(router, "POST", "/api/trainings", [&workplace, drafts](const auto&, const Json& body) {
    return start_training(body, *drafts, workplace);
  });
}

}  // namespace hippocrypt::cli
