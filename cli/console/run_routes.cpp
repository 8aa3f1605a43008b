// The runs of the workplace, and what can be asked about each.

#include <thread>

#include "base/file.hpp"
#include "base/plain_name.hpp"
#include "cli/console/json_api.hpp"
#include "cli/console/routes.hpp"
#include "cli/support/version.hpp"
#include "hippocrypt/run.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::chrono::milliseconds look_every{1000}, nap{100};
constexpr int looks_between_signs = 10;

/// Waits for the next look; false once the console ends.
bool rest(const net::HttpExchange& exchange) {
  for (auto waited = nap; waited < look_every && exchange.is_open(); waited += nap) {
    std::this_thread::sleep_for(nap);
  }
  return exchange.is_open();
}

/// The run's state whenever it has changed, as server-sent events.
void follow(net::HttpCall& call, Workplace& workplace) {
  const std::string& run = call.names.front();
  if (const auto first = workplace.look(run); !first) {
    return answer_error(call.exchange, first.error());
  }
  call.exchange.begin({200, "text/event-stream", ""});
  std::string last;
  int unchanged = 0;
  do {
    const auto state = workplace.look(run);
    const std::string text = (state ? *state : Json{{"error", state.error().detail}})
                                 .dump(-1, ' ', false, Json::error_handler_t::replace);
    // A word now and then finds out whether anybody is there.
    const bool is_due = text != last || ++unchanged % looks_between_signs == 0;
    const std::string message = text == last ? ": \n\n" : "data: " + text + "\n\n";
    if (is_due && !call.exchange.send(message)) return;
    last = text;
  } while (rest(call.exchange));
}

Result<Json> list(const net::HttpCall& call, const Workplace& workplace) {
  if (!is_there(workplace.runs())) return Json{{"runs", Json::array()}};
  return json_of({"runs", "--runs=" + workplace.runs().string()}, call.exchange);
}

/// The program's own page about the run.
void report(net::HttpCall& call, const Workplace& workplace) {
  const auto folder = workplace.folder_of(call.names.front());
  if (!folder) return answer_error(call.exchange, folder.error());
  const auto run = Run::open(*folder);
  if (!run) return answer_error(call.exchange, run.error());
  const auto page = run->report({call.query.count("shareable") != 0, version_line()});
  if (!page) return answer_error(call.exchange, page.error());
  net::HttpAnswer answer{200, "text/html; charset=utf-8", *page};
  answer.headers["Content-Security-Policy"] =
      "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'";
  call.exchange.answer(answer);
}

Result<Json> budget(const net::HttpCall& call, const Workplace& workplace) {
  HIPPOCRYPT_TRY(const auto folder, workplace.folder_of(call.names.front()));
  std::vector<std::string> arguments{"budget", folder.string()};
  for (const char* question : {"target-epsilon", "sigma-for-rounds"}) {
    add_flag(arguments, "--" + std::string{question}, call.parameter(question));
  }
  return json_of(std::move(arguments), call.exchange);
}

Result<Json> statement(const net::HttpCall& call, const Workplace& workplace) {
  HIPPOCRYPT_TRY(const auto folder, workplace.folder_of(call.names.front()));
  HIPPOCRYPT_TRY(const std::string text,
                 output_of({"budget", folder.string(), "--statement"}, call.exchange));
  return Json{{"statement", text}};
}

/// A party of a real federation, which others wait for. Its run has no configuration of its own.
bool is_federated(const std::filesystem::path& folder) {
  return !is_there(folder / "invocation.json");
}

}  // namespace

void add_run_routes(net::HttpRouter& router, Workplace& workplace) {
  add_json(router, "GET", "/api/runs",
           [&](const auto& call, const Json&) { return list(call, workplace); });
  add_json(router, "GET", "/api/runs/*",
           [&](const auto& call, const Json&) { return workplace.look(call.names.front()); });
  router.add("GET", "/api/runs/*/live", [&](auto& call) { follow(call, workplace); });
  router.add("GET", "/api/runs/*/report", [&](auto& call) { report(call, workplace); });
  add_json(router, "GET", "/api/runs/*/budget",
           [&](const auto& call, const Json&) { return budget(call, workplace); });
  add_json(router, "GET", "/api/accounts", [](const auto& call, const Json&) {
    return json_of({"budget", "--accounts"}, call.exchange);
  });
  add_json(router, "GET", "/api/runs/*/statement",
           [&](const auto& call, const Json&) { return statement(call, workplace); });
  add_json(router, "POST", "/api/runs/*/stop", [&](const auto& call, const Json&) -> Result<Json> {
    HIPPOCRYPT_TRY_VOID(workplace.check_control(call.names.front()));
    HIPPOCRYPT_TRY_VOID(workplace.trainings().stop(call.names.front()));
    return Json::object();
  });
  add_json(
      router, "POST", "/api/runs/*/resume", [&](const auto& call, const Json&) -> Result<Json> {
        HIPPOCRYPT_TRY_VOID(workplace.folder_of(call.names.front()));
        HIPPOCRYPT_TRY_VOID(workplace.trainings().resume(call.names.front(), workplace.paths()));
        return Json::object();
      });
}

Result<std::filesystem::path> Workplace::folder_of(const std::string& run) const {
  auto folder = runs_ / run;
  if (is_plain_name(run) && is_there(folder / "run.json")) return folder;
  return Error{Errc::not_found, "there is no run '" + run + "' in " + runs_.string()};
}

Result<nlohmann::ordered_json> Workplace::look(const std::string& run) {
  const auto folder = folder_of(run);
  auto word = trainings_.word_of(run);
  if (!folder && word.is_null()) return folder.error();
  if (!folder) return word;
  std::shared_ptr<LiveRun> live;
  {
    const std::lock_guard lock{mutex_};
    auto& known = live_[run];
    if (known == nullptr) known = std::make_shared<LiveRun>(*folder);
    live = known;
  }
  HIPPOCRYPT_TRY(auto state, live->look());
  if (!word.is_null() && state["status"] != "running") {
    if (word["status"] == "starting") state["status"] = "starting";
    if (word["failure"] != "") state["failure"] = word["failure"];
  }
  state["federated"] = is_federated(*folder);
  state["control"] = check_control(run).has_value();
  return state;
}

Status Workplace::check_control(const std::string& run) const {
  HIPPOCRYPT_TRY(const auto folder, folder_of(run));
  if (may_control_ || !is_federated(folder)) return {};
  return Error{Errc::unavailable,
               "others take part in this run; start the console with --control to stop it here"};
}

}  // namespace hippocrypt::cli
