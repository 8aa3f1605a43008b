// Shows the cases of a run's review queue, and stores what a reviewer decides.

#include "base/file.hpp"
#include "cli/console/json_api.hpp"
#include "cli/console/routes.hpp"
#include "inference/review/review_files.hpp"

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
    return Json{{"fields", nlohmann::json(queue.model().fields)}};
  });
  add("POST", "/api/reviews/*/next", [](auto& queue, auto&, auto&) -> Result<Json> {
    HIPPOCRYPT_TRY(const std::string key, queue.show_next());
    return review_state(queue, key);
  });
  add("GET", "/api/reviews/*/cases/*",
      [](auto& queue, auto& call, auto&) { return review_state(queue, call.names.back()); });
  add("POST", "/api/reviews/*/cases/*", [](auto& queue, auto& call, auto& body) -> Result<Json> {
    HIPPOCRYPT_TRY_VOID(queue.decide(call.names.back(), text_in(body, "field"),
                                     texts_in(body, "values"), texts_in(body, "replaced")));
    return review_state(queue, call.names.back());
  });
  add_route(router, "GET", "/api/reviews/*/table", [&](net::HttpCall& call) -> Status {
    HIPPOCRYPT_TRY(app::ReviewQueue queue, queue_of_call(call, workplace));
    HIPPOCRYPT_TRY(const std::string table, review_table(queue));
    net::HttpAnswer answer =
        attachment("text/csv; charset=utf-8", call.names.front() + "-reviews.csv");
    answer.body = "\xEF\xBB\xBF" + table;  // Without a byte order mark, Excel does not read UTF-8.
    call.exchange.answer(answer);
    return {};
  });
}

}  // namespace hippocrypt::cli
