// The steps of a study, for its coordinator and for a hospital.

#include <csignal>
#include "app/common/scratch_folder.hpp"
#include "app/common/shipped_files.hpp"
#include "app/provision/show.hpp"
#include "app/study/approve.hpp"
#include "app/study/party.hpp"
#include "base/file.hpp"
#include "base/plain_name.hpp"
#include "cli/console/draft_requests.hpp"
#include "cli/console/json_api.hpp"
#include "cli/console/routes.hpp"
#include "cli/console/study_folder.hpp"
#include "cli/console/uploads.hpp"
#include "cli/support/app_names.hpp"
#include "federation/common/run_name.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::cli {
namespace {

constexpr unsigned certificate_days = 400;

struct StudyStep {
  const net::HttpExchange& exchange;
  const Json& body;
  const Workplace& workplace;
  std::filesystem::path file;  ///< holds the invitation, request or answer that was sent, if any

  std::string text(const char* key) const { return text_in(body, key); }
  CoordinatorFolder folder() const { return {{}, text("authority")}; }
};

/// Runs `study create` or `study update` with the flags that both take, and returns its notices.
Result<Json> write_study_invitation(const StudyStep& step, std::vector<std::string> arguments) {
  HIPPOCRYPT_TRY(const auto flags, draft_flags_of(step.body, step.workplace, true));
  arguments.insert(arguments.end(), flags.begin(), flags.end());
  Json notices;
  const auto ignore = [](std::string_view) { return Status{}; };
  HIPPOCRYPT_TRY_VOID(stream_of(arguments, step.exchange, {}, ignore, &notices));
  return Json{{"notices", std::move(notices)}};
}

/// Returns the checks of `preflight`, also if one has failed and the command fails with it.
Result<Json> preflight_of(const std::filesystem::path& site, const StudyStep& step) {
  std::string output;
  const auto keep = [&output](std::string_view piece) {
    output += piece;
    return Status{};
  };
  const Status status = stream_of({"preflight", site.string(), "--json"}, step.exchange, {}, keep);
  Json checks = Json::parse(output, nullptr, false);
  if (checks.contains("checks")) return checks;
  HIPPOCRYPT_TRY_VOID(status);
  return Error{Errc::malformed, "the program has printed no JSON"};
}

Result<Json> create_step(const StudyStep& step) {
  std::vector<std::string> arguments{"study", "create"};
  for (const char* key : {"name", "aggregator", "server"})
    add_flag(arguments, "--" + std::string{key}, step.text(key));
  const task::TaskType* type = task::find_type(step.text("task"));
  const std::string list = std::string{"--"} + (type && type->list.key ? type->list.key : "labels");
  for (const std::string& value : texts_in(step.body, "values")) add_flag(arguments, list, value);
  return write_study_invitation(step, std::move(arguments));
}

Result<Json> update_step(const StudyStep& step) {
  std::vector<std::string> arguments{"study", "update"};
  add_flag(arguments, "--run", step.text("run"));
  add_flag(arguments, "--authority", step.text("authority"));
  // The flag also takes a folder, but a request may name only a run.
  const std::string start = step.text("from_adapter");
  if (!start.empty() && start != "none") HIPPOCRYPT_TRY_VOID(step.workplace.folder_of(start));
  add_flag(arguments, "--from-adapter", start);
  return write_study_invitation(step, std::move(arguments));
}

/// Shows a request, and approves it only if the body repeats its fingerprint.
Result<Json> approve_step(const StudyStep& step) {
  const auto now = WallTime::clock::now();
  HIPPOCRYPT_TRY(const auto coordinator, Coordinator::open(step.folder()));
  HIPPOCRYPT_TRY(const auto checked, coordinator.check({step.file.string()}, now));
  const auto& [request, effect] = checked.front();
  if (step.body.contains("fingerprint")) {
    if (step.text("fingerprint") != request.fingerprint) {
      return Error{Errc::mismatch, "the request has another fingerprint; review it again"};
    }
    HIPPOCRYPT_TRY_VOID(coordinator.approve(request, certificate_days, now));
    HIPPOCRYPT_TRY_VOID(publish_roster(step.folder(), now));
  }
  return Json{{"party", party_text(request.names.identity)},
              {"fingerprint", request.fingerprint},
              {"effect", effect},
              {"is_covered_by_roster", coordinator.is_covered_by_roster(checked.front())}};
}

Result<Json> revoke_step(const StudyStep& step) {
  HIPPOCRYPT_TRY(const auto coordinator, Coordinator::open(step.folder()));
  HIPPOCRYPT_TRY_VOID(coordinator.revoke(step.text("hospital"), WallTime::clock::now()));
  HIPPOCRYPT_TRY(const auto roster, publish_roster(step.folder(), WallTime::clock::now()));
  return Json{{"has_server", coordinator.has_server()}, {"has_roster", roster.has_value()}};
}

Result<Json> aggregate_step(const StudyStep& step) {
  HIPPOCRYPT_TRY_VOID(invitation_summary(step.folder().aggregator() / kept_invitation_file));
  std::vector<std::string> arguments{step.folder().site_file().string()};
  for (const auto& [key, flag] : {std::pair{"start", "--from-adapter"}, {"resume", "--resume"}}) {
    if (step.text(key).empty()) continue;
    HIPPOCRYPT_TRY_VOID(step.workplace.folder_of(step.text(key)));
    add_flag(arguments, flag, step.text(key));
  }
  return done(background_aggregator().start(arguments, sibling_command("hippocrypt-aggregator")));
}

Result<Json> accept_step(const StudyStep& step) {
  const AllowedPaths& paths = step.workplace.paths();
  Json request = step.body;
  request["file"] = step.file.string();
  HIPPOCRYPT_TRY_VOID(paths.check(step.text("model"), AllowedPaths::Purpose::model));
  HIPPOCRYPT_TRY_VOID(paths.check(step.text("start"), AllowedPaths::Purpose::adapter));
  if (!step.text("model").empty()) request["model"] = own_or_shipped(step.text("model"));
  if (step.body.contains("notes")) {
    HIPPOCRYPT_TRY(request["notes"], allowed_notes(step.body["notes"], paths));
  }
  return ask_worker("accept", request, step.exchange);
}

Result<Json> answer_step(const StudyStep& step) {
  HIPPOCRYPT_TRY(const auto party, StudyParty::load(hospital_site_file));
  HIPPOCRYPT_TRY_VOID(install_answer(party, step.file, WallTime::clock::now()));
  background_hospital().send_signal(SIGHUP);  // A running hospital reloads its certificate.
  return done(write_file_atomically(party.name + ".answer", as_bytes(step.text("file"))));
}

Result<Json> renew_step(const StudyStep& /*step*/) {
  HIPPOCRYPT_TRY(const auto party, StudyParty::load(hospital_site_file));
  HIPPOCRYPT_TRY(const auto request, write_study_request(party, WallTime::clock::now()));
  return Json{{"fingerprint", request.fingerprint}};
}

Result<Json> join_step(const StudyStep& step) {
  HIPPOCRYPT_TRY(const auto party, StudyParty::load(hospital_site_file));
  // Given the answer, `join` first checks keys, memory and disk.
  const std::string answer = "./" + party.name + ".answer";
  const bool is_first = is_there(answer) && !is_there(federation::hospital_runs_folder);
  std::vector<std::string> arguments{"join", is_first ? answer : hospital_site_file};
  add_flag(arguments, "--run", step.text("run"));
  if (is_set(step.body, "first_use")) arguments.emplace_back("--first-use");
  if (is_set(step.body, "allow_overlap")) arguments.emplace_back("--allow-overlap");
  return done(background_hospital().start(arguments));
}

struct StudyRoute {
  const char* path = nullptr;
  Result<Json> (*take)(const StudyStep&) = nullptr;
  bool needs_file = false;
};

constexpr StudyRoute study_routes[] = {
    {"/api/study/create", create_step},
    {"/api/study/update", update_step},
    {"/api/study/approve", approve_step, true},
    {"/api/study/revoke", revoke_step},
    {"/api/study/aggregate", aggregate_step},
    {"/api/study/aggregate/check",
     [](const StudyStep& step) { return preflight_of(step.folder().site_file(), step); }},
    {"/api/study/aggregate/stop",
     [](const StudyStep&) { return done(background_aggregator().stop()); }},
    {"/api/study/invitation", [](const StudyStep& step) { return invitation_summary(step.file); },
     true},
    {"/api/study/accept", accept_step},
    {"/api/study/answer", answer_step, true},
    {"/api/study/renew", renew_step},
    {"/api/study/join", join_step},
    {"/api/study/join/check",
     [](const StudyStep& step) { return preflight_of(hospital_site_file, step); }},
    {"/api/study/join/stop", [](const StudyStep&) { return done(background_hospital().stop()); }}};

/// A file arrives with each step that needs it, so what was reviewed cannot be replaced meanwhile.
Result<Json> take_study_step(const StudyRoute& route, StudyStep step) {
  if (!step.workplace.may_change_study()) {
    return Error{
        Errc::unavailable,
        "the password does not allow changes to a study; start the console with --control"};
  }
  if (!route.needs_file && !step.body.contains("file")) return route.take(step);
  HIPPOCRYPT_TRY(const auto scratch, ScratchFolder::create("console"));
  const std::string folder = scratch->next().string() + '/',
                    name = file_name_of(step.text("file_name"));
  step.file = folder + (name.empty() ? "file" : name);
  HIPPOCRYPT_TRY_VOID(write_file_atomically(step.file, as_bytes(step.text("file"))));
  auto answer = route.take(step);
  if (answer) return answer;
  Error error = answer.error();
  if (const std::size_t place = error.detail.find(folder); place != std::string::npos) {
    error.detail.erase(place, folder.size());
    error.code = Errc::malformed;
  }
  return error;
}

/// Sends only invitations, requests and answers, none of which is secret.
Status send_study_file(net::HttpCall& call) {
  const std::filesystem::path name = call.names.front();
  if (!is_plain_name(name.stem().string()) || !read_study_file(name)) {
    return Error{Errc::not_found, "there is no invitation, request or answer '" + name.string() +
                                      "' in the console's folder"};
  }
  net::HttpAnswer answer = attachment("application/octet-stream", name.string());
  HIPPOCRYPT_TRY(answer.body, read_text_file(name, max_config_bytes));
  call.exchange.answer(answer);
  return {};
}

}  // namespace

void add_study_routes(net::HttpRouter& router, Workplace& workplace) {
  add_json(router, "GET", "/api/study", [&](const auto&, const Json&) -> Result<Json> {
    HIPPOCRYPT_TRY(Json roles, study_roles());
    roles["control"] = workplace.may_change_study();
    return roles;
  });
  add_json(router, "GET", "/api/study/status", [](const auto& call, const Json&) {
    return json_of({"study", "status"}, call.exchange);
  });
  add_route(router, "GET", "/api/study/files/*", send_study_file);
  const auto mutex = std::make_shared<std::mutex>();  // lets one step at a time change the files
  for (const StudyRoute& route : study_routes) {
    add_json(router, "POST", route.path, [&, mutex](const auto& call, const Json& body) {
      const std::lock_guard lock{*mutex};
      return take_study_step(route, {call.exchange, body, workplace, {}});
    });
  }
}

}  // namespace hippocrypt::cli
