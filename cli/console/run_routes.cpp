// The runs of the workplace, and what can be asked about each.

#include <fmt/format.h>

#include <thread>

#include "app/common/stop_request.hpp"
#include "app/records/report/chart.hpp"
#include "base/plain_name.hpp"
#include "cli/console/json_api.hpp"
#include "cli/console/privacy_texts.hpp"
#include "cli/console/routes.hpp"
#include "cli/console/run_outcome.hpp"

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
Status follow(net::HttpCall& call, Workplace& workplace) {
  const std::string& run = call.names.front();
  HIPPOCRYPT_TRY_VOID(workplace.look(run));
  call.exchange.begin({200, "text/event-stream", ""});
  std::string last;
  int unchanged = 0;
  do {
    const auto state = workplace.look(run);
    const std::string text =
        json_line(state ? with_epsilon_texts(*state) : Json{{"error", state.error().detail}});
    // A word now and then finds out whether anybody is there.
    const bool is_due = text != last || ++unchanged % looks_between_signs == 0;
    const std::string message = text == last ? ": \n\n" : "data: " + text + "\n\n";
    if (is_due && !call.exchange.send(message)) break;
    last = text;
  } while (rest(call.exchange));
  return {};
}

Result<Json> list(const net::HttpCall& call, const Workplace& workplace, RunInputs& inputs) {
  Json all = Json::array();
  for (const auto& place : workplace.run_places()) {
    HIPPOCRYPT_TRY(Json listed, json_of({"runs", "--runs=" + place.string()}, call.exchange));
    for (Json& run : listed["runs"]) {
      const auto folder = workplace.folder_of(text_in(run, "run"));
      if (folder ? *folder != place / text_in(run, "run") : place != workplace.runs()) continue;
      if (folder) {
        run.update(run_outcome(*folder));
        run.update(inputs.of(*folder, text_in(run, "started")));
      }
      all.push_back(std::move(run));
    }
  }
  return Json{{"runs", std::move(all)}};
}

/// Returns the runs with their settings, and their training losses in one chart.
Result<Json> compare_runs(const Json& body, Workplace& workplace, RunInputs& inputs) {
  namespace metrics = federation::metrics;
  constexpr std::size_t most_compared = 8;
  const std::vector<std::string> names = texts_in(body, "runs");
  if (names.size() > most_compared) {
    return Error{Errc::invalid_config, "at most 8 runs can be compared at once; choose fewer"};
  }
  app::LineChart chart{
      "Training loss by round, for each run", "round", "loss (nats per prediction)", {}};
  Json runs = Json::array();
  for (const std::string& name : names) {
    HIPPOCRYPT_TRY(const auto folder, workplace.folder_of(name));
    HIPPOCRYPT_TRY(Json state, workplace.look(name));
    state.update(inputs.of(folder, metrics::first_time(folder / "metrics.jsonl")));
    Json settings = Json::object();
    app::ChartSeries losses{name, {}};
    metrics::MetricsFollower{folder / "metrics.jsonl"}.news([&](const metrics::Event& event) {
      if (const auto* start = std::get_if<metrics::RunStart>(&event)) {
        settings = start->settings;
        for (const auto& [hospital, budget] : start->budgets)
          settings["budget of " + hospital] = fmt::format("{:g}", budget);
      }
      if (const auto* round = std::get_if<metrics::Round>(&event);
          round != nullptr && round->is_closed()) {
        losses.points.push_back({static_cast<double>(round->round), round->loss});
      }
    });
    // What was in effect takes the place of what was written.
    state["settings"] = written_settings_json(folder);
    state["settings"].update(settings);
    chart.series.push_back(std::move(losses));
    runs.push_back(std::move(state));
  }
  return Json{{"runs", std::move(runs)}, {"chart", app::line_chart(chart)}};
}

Result<Json> own_model(const net::HttpCall& call, const Json& body, Workplace& workplace) {
  HIPPOCRYPT_TRY(const auto adapter, workplace.adapter_of(call.names.front()));
  const std::string hospital = text_in(body, "hospital");
  if (!is_plain_name(hospital))
    return Error{Errc::invalid_config, "'hospital' must name one of the run's hospitals"};
  HIPPOCRYPT_TRY(const std::string run,
                 workplace.trainings().start_own_model(adapter.parent_path(), hospital));
  return Json{{"run", run}};
}

}  // namespace

void add_run_routes(net::HttpRouter& router, Workplace& workplace) {
  const auto inputs = std::make_shared<RunInputs>();
  add_json(router, "GET", "/api/runs",
           [&, inputs](const auto& call, const Json&) { return list(call, workplace, *inputs); });
  add_json(router, "GET", "/api/runs/*",
           [&](const auto& call, const Json&) { return workplace.look(call.names.front()); });
  add_route(router, "GET", "/api/runs/*/live", [&](auto& call) { return follow(call, workplace); });
  add_json(router, "DELETE", "/api/runs/*", [&](const auto& call, const Json&) {
    return done(workplace.delete_run(call.names.front()));
  });
  add_json(router, "POST", "/api/comparison", [&, inputs](const auto&, const Json& body) {
    return compare_runs(body, workplace, *inputs);
  });
  add_json(router, "POST", "/api/runs/*/stop", [&](const auto& call, const Json&) -> Result<Json> {
    HIPPOCRYPT_TRY_VOID(workplace.check_control(call.names.front()));
    HIPPOCRYPT_TRY(const auto folder, workplace.folder_of(call.names.front()));
    return done(app::request_stop(folder));
  });
  add_json(router, "POST", "/api/runs/*/own",
           [&](const auto& call, const Json& body) { return own_model(call, body, workplace); });
  add_json(router, "POST", "/api/runs/*/resume",
           [&](const auto& call, const Json&) -> Result<Json> {
             HIPPOCRYPT_TRY_VOID(workplace.folder_of(call.names.front()));
             return done(workplace.trainings().resume(call.names.front(), workplace.paths()));
           });
  add_json(router, "POST", "/api/runs/*/finish",
           [&](const auto& call, const Json&) -> Result<Json> {
             HIPPOCRYPT_TRY_VOID(workplace.check_control(call.names.front()));
             HIPPOCRYPT_TRY(const auto folder, workplace.folder_of(call.names.front()));
             return json_of({"finish", std::filesystem::absolute(folder).string()}, call.exchange);
           });
}

}  // namespace hippocrypt::cli
