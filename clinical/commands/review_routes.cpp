// Shows the cases of a run's review queue, and stores what a reviewer decides.

#include "base/file.hpp"
#include "base/parse.hpp"
#include "base/system_user.hpp"
#include "base/trim.hpp"
#include "cli/console/json_api.hpp"
#include "cli/console/routes.hpp"
#include "clinical/review/review_files.hpp"

namespace hippocrypt::cli {
namespace {

using ReviewAnswer = Result<Json> (*)(app::ReviewQueue&, const net::HttpCall&, const Json& body);

Result<app::ReviewQueue> queue_of_call(const net::HttpCall& call, const Workplace& workplace) {
  HIPPOCRYPT_TRY_VOID(check_may_review(call.exchange, workplace));
  HIPPOCRYPT_TRY(const auto folder, workplace.folder_of(call.names.front()));
  return app::ReviewQueue::open(folder / app::review_file_name);
}

/// Returns the queue's counts, with the case unless `key` is empty.
Result<Json> review_state(app::ReviewQueue& queue, const std::string& key) {
  HIPPOCRYPT_TRY(Json state, queue.counts());
  if (key.empty()) return state;
  HIPPOCRYPT_TRY(const app::ReviewCase one, queue.find(key));
  state["case"] = nlohmann::json(one.for_reviewer());
  HIPPOCRYPT_TRY(const auto earlier, queue.earlier_notes(one));
  state["earlier_notes"] = nlohmann::json(earlier);
  return state;
}

Result<Json> store_decision(app::ReviewQueue& queue, const net::HttpCall& call, const Json& body) {
  const std::string name{without_outer_spaces(text_in(body, "reviewer"))};
  // Only people at this machine may review, so the console's user is the likeliest reviewer.
  const app::Decision decision{text_in(body, "field"), texts_in(body, "values"),
                               name.empty() ? system_user().name : name, "", "console"};
  HIPPOCRYPT_TRY_VOID(queue.decide(call.names.back(), decision, texts_in(body, "replaced"),
                                   is_set(body, "allows_unlisted")));
  return review_state(queue, call.names.back());
}

Json worklist_row(const app::ReviewCase& one) {
  Json row{{"key", one.key},         {"patient", one.patient},    {"case_id", one.case_id},
           {"notes", Json::array()}, {"is_check", one.is_check},  {"waiting", one.waiting_fields()},
           {"changed", one.changed}, {"decisions", one.decisions}};
  for (const app::QueuedNote& note : one.notes) row["notes"].push_back(note.note);
  if (!one.history.empty()) {
    row["reviewer"] = one.history.back().reviewer;
    row["time"] = one.history.back().time;
  }
  return row;
}

Result<Json> list_review_cases(app::ReviewQueue& queue, const net::HttpCall& call, const Json&) {
  app::CaseFilter filter{.field = call.parameter("field"), .search = call.parameter("search")};
  if (!call.parameter("state").empty()) filter.state = call.parameter("state");
  filter.offset = parse_number<std::size_t>(call.parameter("offset")).value_or(0);
  HIPPOCRYPT_TRY(const app::CaseList found, queue.list(filter));
  Json state{{"total", found.total}, {"cases", Json::array()}};
  for (const app::ReviewCase& one : found.cases) state["cases"].push_back(worklist_row(one));
  return state;
}

Result<Json> list_review_queues(const net::HttpCall& call, const Workplace& workplace) {
  HIPPOCRYPT_TRY_VOID(check_may_review(call.exchange, workplace));
  Json queues = Json::array();
  for (const auto& [run, folder] : workplace.all_runs()) {
    if (!is_there(folder / app::review_file_name)) continue;
    auto queue = app::ReviewQueue::open(folder / app::review_file_name);
    const Result<Json> counts = queue ? queue->counts() : queue.error();
    queues.emplace_back(counts ? *counts : Json{{"error", counts.error().detail}})["run"] = run;
  }
  return Json{{"queues", queues}};
}

}  // namespace

Status check_may_review(const net::HttpExchange& exchange, const Workplace& workplace) {
  if (is_at_this_machine(exchange, workplace.paths())) return {};
  return Error{Errc::unavailable,
               "reviews show whole notes, so they work only on the console's own machine; start a "
               "console there without --password-file, or use Label Studio"};
}

void add_review_routes(net::HttpRouter& router, Workplace& workplace) {
  const auto add = [&](const char* method, const char* pattern, ReviewAnswer answer) {
    add_json(router, method, pattern,
             [&workplace, answer](const auto& call, const Json& body) -> Result<Json> {
               HIPPOCRYPT_TRY(app::ReviewQueue queue, queue_of_call(call, workplace));
               return answer(queue, call, body);
             });
  };
  add_json(router, "GET", "/api/reviews",
           [&](const auto& call, const Json&) { return list_review_queues(call, workplace); });
  add("GET", "/api/reviews/*", [](auto& queue, auto&, auto&) -> Result<Json> {
    return Json{{"fields", nlohmann::json(queue.fields())}, {"reviewer", system_user().name}};
  });
  add("POST", "/api/reviews/*/next", [](auto& queue, auto&, auto&) -> Result<Json> {
    HIPPOCRYPT_TRY(const std::string key, queue.show_next());
    return review_state(queue, key);
  });
  add("GET", "/api/reviews/*/cases/*",
      [](auto& queue, auto& call, auto&) { return review_state(queue, call.names.back()); });
  add("POST", "/api/reviews/*/cases/*", store_decision);
  add("GET", "/api/reviews/*/cases", list_review_cases);
  const auto add_table = [&](const char* pattern, const char* ending, auto write) {
    add_route(router, "GET", pattern, [&workplace, ending, write](net::HttpCall& call) -> Status {
      HIPPOCRYPT_TRY(app::ReviewQueue queue, queue_of_call(call, workplace));
      HIPPOCRYPT_TRY(const std::string table, write(queue));
      net::HttpAnswer answer = attachment("text/csv; charset=utf-8", call.names.front() + ending);
      answer.body =
          "\xEF\xBB\xBF" + table;  // Without a byte order mark, Excel does not read UTF-8.
      call.exchange.answer(answer);
      return {};
    });
  };
  add_table("/api/reviews/*/table", "-reviews.csv", app::review_table);
  add_table("/api/reviews/*/history", "-decisions.csv", app::decision_history);
}

}  // namespace hippocrypt::cli
