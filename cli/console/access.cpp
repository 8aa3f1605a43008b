#include "cli/console/access.hpp"

#include <openssl/crypto.h>

#include <array>
#include <utility>

#include "app/records/report/html_parts.hpp"
#include "base/random.hpp"
#include "base/sha256.hpp"
#include "base/text.hpp"
#include "cli/console/assets.hpp"

namespace hippocrypt::cli {
namespace {

std::string secret() {
  std::array<std::uint8_t, 24> bytes{};
  SystemRandom{}.fill(bytes);
  return to_hex(bytes);
}

/// In a time that does not tell how much of it is right.
bool equals(std::string_view given, std::string_view wanted) {
  const auto hash = [](std::string_view text) { return sha256(as_bytes(text)); };
  const Hash256 a = hash(given), b = hash(wanted);
  return CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

/// A cookie's value; of equal names the first.
std::string_view cookie_of(const net::HttpExchange& exchange, std::string_view name) {
  std::string_view rest = exchange.header("Cookie");
  while (!rest.empty()) {
    std::string_view pair = cut_at(rest, ';');
    pair.remove_prefix(std::min(pair.find_first_not_of(' '), pair.size()));
    if (pair.starts_with(name) && pair.substr(name.size()).starts_with('=')) {
      return pair.substr(name.size() + 1);
    }
  }
  return {};
}

net::HttpAnswer access_page(int status, std::string_view name) {
  // No file is served before the login, so the page carries its style sheets.
  std::string page{console_asset(name)};
  page.insert(page.find("</head>"), "<style>" + std::string{app::report_asset("report")} +
                                        std::string{console_asset("console")} + "</style>\n");
  return {status,
          "text/html; charset=utf-8",
          std::move(page),
          {{"Content-Security-Policy",
            "default-src 'none'; style-src 'unsafe-inline'; img-src 'self'; form-action 'self'; "
            "frame-ancestors 'none'"}}};
}

/// Returns the login page with a sentence above its form.
net::HttpAnswer login_page(int status, const std::string& sentence) {
  net::HttpAnswer page = access_page(status, "login");
  page.body.insert(page.body.find("<form"),
                   "<p class=\"error\" role=\"alert\">" + sentence + "</p>\n");
  return page;
}

std::string password_in_form(net::HttpExchange& exchange) {
  std::string body;
  (void)exchange.read_body(4096, [&body](std::string_view piece) {
    body += piece;
    return Status{};
  });
  auto form = net::parse_target("/?" + body);
  return form ? form->query["password"] : std::string{};
}

}  // namespace

Access::Access(Options options)
    : options_{std::move(options)},
      token_{secret()},
      session_{secret()},
      name_{"hippocrypt_" + secret().substr(0, 8)} {}

bool Access::admit(net::HttpExchange& exchange) {
  if (!is_from_here(exchange)) {
    exchange.answer(
        {403, "text/plain; charset=utf-8",
         "this request comes from another site's page, or names another machine; open "
         "the console by the link that it printed, or give it --password-file behind a proxy\n"});
    return false;
  }
  constexpr std::string_view bearer = "Bearer ";
  const std::string_view given = exchange.header("Authorization");
  if (given.starts_with(bearer)) return admit_bearer(exchange, given.substr(bearer.size()));
  if (equals(cookie_of(exchange, name_), session_)) return true;
  log_in(exchange);
  return false;
}

/// Pages of other sites must not ask in the user's name: neither through a name of theirs that
/// leads here, nor with the user's cookie.
bool Access::is_from_here(const net::HttpExchange& exchange) const {
  const std::string_view host = exchange.header("Host");
  // A password is asked for by name, so a foreign name that leads here opens nothing.
  if (!options_.password && !net::is_this_machine(host)) return false;
  const std::string_view origin = exchange.header("Origin");
  if (origin.empty()) return true;
  // A proxy may change the scheme and the host. The browser's own verdict passes through it.
  const std::string_view site = exchange.header("Sec-Fetch-Site");
  if (!site.empty()) return site == "same-origin";
  return origin == "https://" + std::string{host} ||
         (!is_secure(exchange) && origin == "http://" + std::string{host});
}

/// Returns whether the browser uses TLS, which a proxy may have ended.
bool Access::is_secure(const net::HttpExchange& exchange) const {
  return options_.is_encrypted || exchange.header("X-Forwarded-Proto") == "https" ||
         exchange.header("Origin").starts_with("https://");
}

bool Access::admit_bearer(net::HttpExchange& exchange, std::string_view given) {
  if (options_.password) return accept_password(exchange, given);
  if (equals(given, token_)) return true;
  exchange.answer(access_page(401, "expired"));
  return false;
}

/// Every password goes through here. A request that is not accepted is answered.
bool Access::accept_password(net::HttpExchange& exchange, std::string_view given) {
  const auto verdict =
      password_check_.compare([&] { return equals(given, *options_.password); }, exchange);
  if (verdict == PasswordCheck::Verdict::right) return true;
  if (verdict == PasswordCheck::Verdict::wrong) {
    exchange.answer(login_page(401, "That password is wrong."));
    return false;
  }
  net::HttpAnswer busy = login_page(
      429, "Too many wrong passwords are arriving, so yours was not checked. Try again.");
  busy.headers["Retry-After"] = "5";
  exchange.answer(busy);
  return false;
}

/// The first page with the link's token, or the password: from then on a cookie will do.
void Access::log_in(net::HttpExchange& exchange) {
  auto target = net::parse_target(exchange.target());
  const bool is_page = target && target->path == "/";
  if (options_.password) {
    if (!is_page || exchange.method() != "POST") return exchange.answer(access_page(401, "login"));
    if (!accept_password(exchange, password_in_form(exchange))) return;
  } else if (!is_page || !equals(target->query["token"], token_)) {
    return exchange.answer(access_page(401, "expired"));
  }
  net::HttpAnswer welcome = access_page(200, "welcome");
  welcome.headers["Set-Cookie"] = name_ + '=' + session_ + "; Path=/; HttpOnly; SameSite=Strict" +
                                  (is_secure(exchange) ? "; Secure" : "");
  exchange.answer(welcome);
}

}  // namespace hippocrypt::cli
