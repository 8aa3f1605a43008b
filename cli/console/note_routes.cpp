// Uploads, and what a source of notes holds.

#include "app/common/shipped_files.hpp"
#include "cli/console/draft_requests.hpp"
#include "cli/console/json_api.hpp"
#include "cli/console/routes.hpp"
#include "cli/console/uploads.hpp"
#include "task/notes/option_table.hpp"

namespace hippocrypt::cli {
namespace {

Json uploads_json() {
  Json uploads = Json::array();
  for (const auto& path : list_uploads()) {
    std::error_code failure;
    const auto bytes = std::filesystem::file_size(path, failure);
    if (!failure)
      uploads.push_back(
          {{"name", path.filename().string()}, {"path", path.string()}, {"bytes", bytes}});
  }
  return {{"uploads", std::move(uploads)}};
}

Json reading_options_json() {
  Json options = Json::array();
  for (const notes::OptionRow& row : notes::option_rows()) {
    options.push_back({{"key", row.key},
                       {"help", row.help},
                       {"choices", row.choices},
                       {"is_column", std::string_view{row.value_name} == "COLUMN"},
                       {"is_list", row.list != nullptr}});
  }
  return {{"options", std::move(options)}};
}

}  // namespace

bool is_at_this_machine(const net::HttpExchange& exchange, const AllowedPaths& paths) {
  const std::string_view origin = exchange.header("Origin");
  return !paths.options().has_password && exchange.header("X-Forwarded-For").empty() &&
         exchange.header("Forwarded").empty() &&
         (origin.empty() || net::is_this_machine(origin.substr(origin.rfind('/') + 1)));
}

Result<Json> allowed_notes(const Json& body, const AllowedPaths& paths) {
  const std::string path = text_in(body, "path");
  if (path.empty()) return Error{Errc::invalid_config, "no notes are named; choose a file"};
  HIPPOCRYPT_TRY_VOID(paths.check(path, AllowedPaths::Purpose::notes));
  HIPPOCRYPT_TRY_VOID(check_reading_files(reading_in(body), paths));
  Json source{{"path", app::own_or_shipped(path)}};
  for (const notes::OptionRow& row : notes::option_rows()) {
    if (body.contains(row.key)) source[row.key] = body[row.key];
  }
  return source;
}

void add_note_routes(net::HttpRouter& router, Workplace& workplace) {
  const AllowedPaths& paths = workplace.paths();
  add_route(router, "POST", "/api/notes", [](net::HttpCall& call) -> Status {
    HIPPOCRYPT_TRY(const auto path, store_upload(call.parameter("name"), call.exchange));
    answer_json(call.exchange, 200, {{"path", path.string()}});
    return {};
  });
  add_json(router, "GET", "/api/notes", [](const auto&, const Json&) { return uploads_json(); });
  add_json(router, "DELETE", "/api/notes/*",
           [](const auto& call, const Json&) { return done(delete_upload(call.names.front())); });
  add_json(router, "GET", "/api/notes/options",
           [](const auto&, const Json&) { return reading_options_json(); });
  add_json(router, "POST", "/api/notes/preview",
           [&paths](const auto& call, const Json& body) -> Result<Json> {
             HIPPOCRYPT_TRY(Json source, allowed_notes(body, paths));
             source["with_rows"] = is_at_this_machine(call.exchange, paths);
             return ask_worker("preview", source, call.exchange);
           });
  add_json(router, "POST", "/api/notes/summary",
           [&paths](const auto& call, const Json& body) -> Result<Json> {
             HIPPOCRYPT_TRY(Json source, allowed_notes(body, paths));
             source["inference"] = is_set(body, "inference");
             return ask_worker("summary", source, call.exchange);
           });
}

}  // namespace hippocrypt::cli
