// Applies a run's model to notes, evaluates it, and downloads base models.

#include <fstream>
#include "base/file.hpp"
#include "cli/console/draft_requests.hpp"
#include "cli/console/files.hpp"
#include "cli/console/jobs.hpp"
#include "cli/console/json_api.hpp"
#include "cli/console/result_table.hpp"
#include "cli/console/routes.hpp"
#include "cli/console/run_outcome.hpp"
#include "cli/console/worker/works.hpp"
#include "model/files/hub_cache.hpp"

namespace hippocrypt::cli {
namespace {

/// Returns {run, adapter, task} for a worker. Errors: not_found, invalid_config.
Result<Json> task_model_of(const std::string& run, const Workplace& workplace) {
  HIPPOCRYPT_TRY(const auto adapter, workplace.adapter_of(run));
  const std::string task = task_of_run(adapter.parent_path());
  const task::TaskType* type = task::find_type(task);
  if (type == nullptr || !type->has_answers) {
    return Error{
        Errc::invalid_config,
        run + " has learned no task with answers, such as facts or labels; choose another run"};
  }
  return Json{{"run", run}, {"adapter", adapter.string()}, {"task", task}};
}

/// Adds the second model and the terminology that `body` names. Errors: not_found, invalid_config.
Status add_mention_details(const Json& body, const Workplace& workplace, Json& request) {
  if (const std::string run = text_in(body, "assertion"); !run.empty()) {
    HIPPOCRYPT_TRY(const auto adapter, workplace.adapter_of(run));
    request["assertion"] = adapter.string();
  }
  if (const std::string path = text_in(body, "codes"); !path.empty()) {
    HIPPOCRYPT_TRY(const Json allowed, allowed_notes({{"path", path}}, workplace.paths()));
    request["codes"] = text_in(allowed, "path");
  }
  return {};
}

/// Returns the checked parts of a request for a job. Errors: not_found, invalid_config.
Result<Json> job_request(const Json& body, const Workplace& workplace) {
  const std::string work = text_in(body, "work");
  if (work == "download") {
    if (model::is_hub_name(text_in(body, "model")))
      return Json{{"work", work}, {"model", body["model"]}};
    return Error{Errc::invalid_config,
                 "that is no name of a model on Hugging Face; write OWNER/NAME"};
  }
  if (work != "table" && work != "evaluation") {
    return Error{Errc::invalid_config, "the field work must be table, evaluation or download"};
  }
  HIPPOCRYPT_TRY(Json request, task_model_of(text_in(body, "run"), workplace));
  request["work"] = work;
  request["keep"] = texts_in(body, "keep");
  if (work == "table") HIPPOCRYPT_TRY_VOID(add_mention_details(body, workplace, request));
  if (work == "table" || body.contains("notes")) {
    HIPPOCRYPT_TRY(request["notes"], allowed_notes(field_in(body, "notes"), workplace.paths()));
    return request;
  }
  // The list of errors quotes the notes, so the request must be allowed to read them.
  HIPPOCRYPT_TRY(const auto config, config_of_adapter(text_in(request, "adapter")));
  for (const app::NoteFileSpec& source : app::note_sources(config)) {
    HIPPOCRYPT_TRY_VOID(allowed_notes({{"path", source.path}}, workplace.paths()));
    HIPPOCRYPT_TRY_VOID(check_reading_files(source.fields, workplace.paths()));
  }
  return request;
}

Result<Json> job_rows(const Job& job, const net::HttpCall& call) {
  const std::filesystem::path partial = job.table_file().string() + ".partial";
  return table_page(is_there(partial) ? partial : job.table_file(), call.query);
}

Status send_job_table(net::HttpCall& call) {
  HIPPOCRYPT_TRY(const Job job, Job::find(call.names.front()));
  std::ifstream table{job.table_file(), std::ios::binary};
  if (!table)
    return Error{Errc::unavailable, "the table is not complete; let the job finish first"};
  const std::string run = text_in(stored_json(job.request_file()), "run");
  call.exchange.begin(attachment("text/csv; charset=utf-8", run + '-' + job.name() + ".csv"));
  call.exchange.send("\xEF\xBB\xBF");  // Without a byte order mark, Excel does not read UTF-8.
  for_each_piece(table, [&call](std::string_view piece) { return call.exchange.send(piece); });
  return {};
}

void add_job_route(net::HttpRouter& router, const char* method, const char* pattern,
                   Result<Json> (*answer)(const Job&, const net::HttpCall&)) {
  add_json(router, method, pattern, [answer](const auto& call, const Json&) -> Result<Json> {
    HIPPOCRYPT_TRY(const Job job, Job::find(call.names.front()));
    return answer(job, call);
  });
}

}  // namespace

void add_job_routes(net::HttpRouter& router, Workplace& workplace) {
  add_json(router, "POST", "/api/runs/*/answer",
           [&](const auto& call, const Json& body) -> Result<Json> {
             HIPPOCRYPT_TRY(Json request, task_model_of(call.names.front(), workplace));
             HIPPOCRYPT_TRY_VOID(add_mention_details(body, workplace, request));
             request["text"] = text_in(body, "text");
             request["base"] = is_set(body, "base");
             return ask_worker("answer", request, call.exchange);
           });
  add_json(router, "POST", "/api/jobs", [&](const auto& call, const Json& body) -> Result<Json> {
    HIPPOCRYPT_TRY(Json request, job_request(body, workplace));
    if (field_in(body, "accuracy").is_number()) {
      HIPPOCRYPT_TRY_VOID(check_may_review(call.exchange, workplace));
      request["accuracy"] = body["accuracy"];
    }
    HIPPOCRYPT_TRY(const Job job, Job::create(std::move(request)));
    return job.state();
  });
  add_json(router, "GET", "/api/jobs", [](const auto&, const Json&) {
    Json jobs = Json::array();
    for (const Job& job : Job::all()) jobs.push_back(job.state());
    return Json{{"jobs", std::move(jobs)}};
  });
  add_job_route(router, "GET", "/api/jobs/*", [](const Job& job, const auto&) -> Result<Json> {
    Json state = job.state();
    state["result"] = stored_json(job.result_file());
    return state;
  });
  add_job_route(router, "DELETE", "/api/jobs/*",
                [](const Job& job, const auto&) { return done(job.remove()); });
  add_job_route(router, "POST", "/api/jobs/*/stop",
                [](const Job& job, const auto&) { return done(job.stop()); });
  add_job_route(router, "POST", "/api/jobs/*/resume",
                [](const Job& job, const auto&) { return done(job.start()); });
  add_job_route(router, "GET", "/api/jobs/*/rows", job_rows);
  add_route(router, "GET", "/api/jobs/*/table", send_job_table);
}

}  // namespace hippocrypt::cli
