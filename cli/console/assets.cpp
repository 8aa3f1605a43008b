#include "cli/console/assets.hpp"

#include <sstream>
#include "app/records/report/html_parts.hpp"
#include "cli/support/app_names.hpp"

namespace hippocrypt::cli {
namespace {

/// Nothing from outside, no scripts and styles in the page, in nobody's frame.
constexpr const char* policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; "
    "connect-src 'self'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'";

void add(net::HttpRouter& router, const std::string& path, const char* type,
         std::string_view text) {
  router.add("GET", path, [=](net::HttpCall& call) {
    net::HttpAnswer answer{200, type, std::string{text}};
    answer.headers = {{"Content-Security-Policy", policy},
                      {"X-Content-Type-Options", "nosniff"},
                      {"Referrer-Policy", "no-referrer"}};
    call.exchange.answer(answer);
  });
}

}  // namespace

void add_assets(net::HttpRouter& router) {
  add(router, "/", "text/html; charset=utf-8", console_asset("index"));
  add(router, "/report.css", "text/css; charset=utf-8", report_asset("report"));
  add(router, "/console.css", "text/css; charset=utf-8", console_asset("console"));
  // A browser asks for /favicon.ico when a page, such as the welcome or a report, names no icon.
  for (const char* path : {"/icon.svg", "/favicon.ico"}) {
    add(router, path, "image/svg+xml", console_asset("icon"));
  }
  std::istringstream scripts{HIPPOCRYPT_CONSOLE_SCRIPTS};
  for (std::string name; scripts >> name;) {
    add(router, '/' + name + ".js", "text/javascript; charset=utf-8", console_asset(name));
  }
}

}  // namespace hippocrypt::cli
