// A new training: notes, a configuration and what it will cost.

#include <set>
#include <string>

#include "app/common/shipped_files.hpp"
#include "app/planning/epsilon_curve.hpp"
#include "app/settings/toml_parser.hpp"
#include "base/file.hpp"
#include "cli/console/account_notices.hpp"
#include "cli/console/draft_requests.hpp"
#include "cli/console/json_api.hpp"
#include "cli/console/privacy_texts.hpp"
#include "cli/console/routes.hpp"
#include "cli/console/uploads.hpp"
#include "cli/support/app_names.hpp"
#include "federation/client/state/account_check.hpp"
#include "federation/client/state/known_notes.hpp"
#include "federation/common/federation_config.hpp"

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

Result<Json> plan_of_request(const net::HttpCall& call, const Json& body,
                             const AllowedPaths& paths) {
  const std::string file = own_or_example(text_in(body, "config"));
  if (paths.confines(file)) HIPPOCRYPT_TRY_VOID(paths.load(file));
  return json_of({"plan", file}, call.exchange);
}

/// Configurations that the wizard has written and nobody has started yet.
class Drafts {
 public:
  /// The configuration that follows from the answers, and what it costs but for the time. An
  /// earlier draft is replaced. Errors: those of init and plan.
  Result<Json> write(const net::HttpCall& call, const Json& body, const Workplace& workplace) {
    const AllowedPaths& paths = workplace.paths();
    HIPPOCRYPT_TRY(auto arguments, draft_flags_of(body, workplace, false));
    const std::string file = reserve(text_in(body, "name"), text_in(body, "replaces"));
    arguments.insert(arguments.begin(), {"init", "--output=" + file});
    HIPPOCRYPT_TRY(Json draft, remarks_of(arguments, call.exchange, "task", "task_summary"));
    const auto config = runnable_config(file, body, paths);
    if (!config) {
      std::error_code ignored;
      std::filesystem::remove(file, ignored);
      return config.error();
    }
    HIPPOCRYPT_TRY(draft["toml"], read_text_file(file, max_config_bytes));
    // Nothing is charged, and the time is measured when it is asked for.
    HIPPOCRYPT_TRY(draft["plan"], json_of({"plan", file, "--no-calibration"}, call.exchange));
    draft["file"] = file;
    draft["claim"] = planned_claim(draft["plan"], to_string(config->privacy.unit));
    draft["curve"] = epsilon_curve(*config);
    return draft;
  }
  void keep(const std::string& file) {
    const std::lock_guard lock{mutex_};
    files_.erase(file);
  }

 private:
  /// A file that does not exist, or no longer.
  std::string reserve(const std::string& name, const std::string& replaced) {
    const std::lock_guard lock{mutex_};
    std::error_code ignored;
    if (files_.erase(replaced) != 0) std::filesystem::remove(replaced, ignored);
    std::string stem = file_name_of(name);
    if (stem.empty()) stem = "training";
    // A study's files have these names.
    if (stem == "site" || stem == "federation" || stem == "server" || stem == "aggregator")
      stem += "-run";
    std::string file = stem + ".toml";
    for (int i = 2; std::filesystem::exists(file, ignored); ++i) {
      file = stem + '-' + std::to_string(i) + ".toml";
    }
    files_.insert(file);
    return file;
  }

  std::mutex mutex_;  // guards the set
  std::set<std::string> files_;
};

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
    return drafts->write(call, body, workplace);
  });
  add_json(router, "POST", "/api/plan", [&paths](const auto& call, const Json& body) {
    return plan_of_request(call, body, paths);
  });
  add_json(router, "POST", "/api/spending",
           [&paths](const auto&, const Json& body) -> Result<Json> {
             HIPPOCRYPT_TRY(const auto config,
                            runnable_config(own_or_example(text_in(body, "config")), body, paths));
             return account_notices(config);
           });
  add_json(router, "POST", "/api/trainings",
           [&workplace, drafts](const auto&, const Json& body) -> Result<Json> {
             const std::string config = text_in(body, "config");
             const std::string file = own_or_example(config);
             HIPPOCRYPT_TRY(const auto loaded, runnable_config(file, body, workplace.paths()));
             HIPPOCRYPT_TRY_VOID(federation::check_accounts(loaded));
             HIPPOCRYPT_TRY(const std::string run, workplace.trainings().start(file, loaded));
             drafts->keep(config);
             return Json{{"run", run}};
           });
}

}  // namespace hippocrypt::cli
