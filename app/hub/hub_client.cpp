#include "app/hub/hub_client.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <thread>

#include "app/common/quantities.hpp"
#include "base/file.hpp"
#include "base/text.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::app {
namespace {

constexpr int max_hub_redirects = 10;
constexpr int max_hub_retries = 5;
constexpr double longest_hub_wait_seconds = 3600;
constexpr std::size_t max_token_bytes = 8192;

std::string hub_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

long hub_timeout(const char* variable, long otherwise) {
  const long seconds = std::strtol(hub_variable(variable).c_str(), nullptr, 10);
  return seconds > 0 ? std::min(seconds, 3600L) : otherwise;
}

bool is_busy_status(long status) {
  return status == 408 || status == 429 || status == 500 || (status >= 502 && status <= 504);
}

/// Every reply of the Hub may have RateLimit, so it counts only when no request remains (r=0).
double seconds_before_retry(const HttpReply& reply, int retries) {
  double seconds = 0;
  if (reply.status == 429 &&
      re2::RE2::PartialMatch(reply.header("ratelimit"), R"(;\s*r\s*=\s*0\s*;\s*t\s*=\s*(\d{1,9}))",
                             &seconds)) {
    return seconds + 1;  // The time until the next window may be rounded down.
  }
  if (re2::RE2::FullMatch(reply.header("retry-after"), R"((\d{1,9}))", &seconds)) return seconds;
  return std::min(1 << retries, 8);
}

bool is_visible_ascii(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c <= '~'; });
}

bool is_web_url(const std::string& url) {
  const std::string origin = origin_of_url(url);
  return (origin.starts_with("https://") || origin.starts_with("http://")) &&
         is_visible_ascii(url) && url.find('\\') == url.npos;
}

/// Returns an empty text where the user has no token.
Result<std::string> read_hub_token() {
  if (is_hub_switch_on("HF_HUB_DISABLE_IMPLICIT_TOKEN")) return std::string{};
  std::string source = hub_variable("HF_TOKEN").empty() ? "HUGGING_FACE_HUB_TOKEN" : "HF_TOKEN";
  std::string token = hub_variable(source.c_str());
  if (token.empty()) {
    source =
        model::path_from_environment("HF_TOKEN_PATH").value_or(model::default_hub_home() / "token");
    if (!is_there(source)) return std::string{};
    HIPPOCRYPT_TRY(token, read_text_file(source, max_token_bytes));
  }
  token = std::string{after_spaces(token)};
  while (!token.empty() && is_space(token.back())) token.pop_back();
  if (is_visible_ascii(token)) return token;
  return Error{Errc::invalid_config,
               source + " holds characters that no token has; put only the access token there"};
}

}  // namespace

bool is_hub_switch_on(const char* name) {
  const std::string value = lower(hub_variable(name));
  return value == "1" || value == "on" || value == "yes" || value == "true";
}

Result<HubClient> HubClient::create(std::string name, ProgressListener& progress,
                                    const std::atomic<bool>& stop) {
  if (!model::is_hub_name(name)) {
    return Error{Errc::invalid_config, "'" + model::shortened(name) +
                                           "' is not a name on Hugging Face; give ORG/NAME, such "
                                           "as HuggingFaceTB/SmolLM2-135M"};
  }
  const std::string offline =
      hub_variable("HF_HUB_OFFLINE").empty() ? "TRANSFORMERS_OFFLINE" : "HF_HUB_OFFLINE";
  if (is_hub_switch_on(offline.c_str())) {
    return Error{Errc::invalid_config, offline + " forbids downloads; unset it"};
  }
  HubClient client{std::move(name), progress, stop};
  client.endpoint_ = hub_variable("HF_ENDPOINT");
  if (client.endpoint_.empty()) client.endpoint_ = "https://huggingface.co";
  while (client.endpoint_.ends_with('/')) client.endpoint_.pop_back();
  if (!is_web_url(client.endpoint_)) {
    return Error{Errc::invalid_config,
                 "HF_ENDPOINT is not a URL; give one that begins with https:// or http://"};
  }
  client.stall_seconds_ = hub_timeout("HF_HUB_DOWNLOAD_TIMEOUT", HttpRequest{}.stall_seconds);
  client.listing_stall_seconds_ = hub_timeout("HF_HUB_ETAG_TIMEOUT", client.stall_seconds_);
  HIPPOCRYPT_TRY(client.token_, read_hub_token());
  return client;
}

Result<HttpReply> HubClient::get(const std::string& url, std::uint64_t first_byte,
                                 const HttpSink& sink) const {
  const long stall = url.starts_with(endpoint_ + "/api/") ? listing_stall_seconds_ : stall_seconds_;
  for (int retries = 0;; ++retries) {
    // Each try begins at the endpoint, because the address of a redirect expires.
    HttpRequest request{url, "", first_byte, stall};
    HIPPOCRYPT_TRY(HttpReply reply, follow(request, sink));
    if (reply.is_success()) return reply;
    const std::string origin = origin_of_url(request.url);
    if (!is_busy_status(reply.status)) return refusal(reply, origin);
    HIPPOCRYPT_TRY_VOID(wait_to_retry(reply, origin, retries));
  }
}

Status HubClient::wait_to_retry(const HttpReply& reply, const std::string& origin,
                                int retries) const {
  const double seconds = seconds_before_retry(reply, retries);
  const bool is_limited = reply.status == 429, is_long = seconds > longest_hub_wait_seconds;
  const std::string cause = fmt::format("{} answered with HTTP status {}{}", origin, reply.status,
                                        is_limited ? " (too many requests)" : "");
  has_given_up_ = is_long || retries == max_hub_retries;
  if (has_given_up_) {
    return Error{Errc::unavailable, fmt::format("{}; run the command again {}{}", cause,
                                                is_long ? "in " + duration_text(seconds) : "later",
                                                is_limited && token_.empty()
                                                    ? ", or set HF_TOKEN for a limit of your own"
                                                    : "")};
  }
  progress_->note(
      Notice::info("waiting", fmt::format("{}; trying again in {:g} s", cause, seconds)));
  return pause(seconds);
}

Result<HttpReply> HubClient::follow(HttpRequest& request, const HttpSink& sink) const {
  const std::string own_origin = origin_of_url(endpoint_);
  for (int redirects = 0; redirects <= max_hub_redirects; ++redirects) {
    const std::string origin = origin_of_url(request.url);
    const bool loses_tls = own_origin.starts_with("https:") && !origin.starts_with("https:");
    if (!is_web_url(request.url) || loses_tls) {
      return Error{Errc::malformed,
                   own_origin + " redirects to an address that is not https; check HF_ENDPOINT"};
    }
    request.bearer_token = origin == own_origin ? token_ : "";
    HIPPOCRYPT_TRY(HttpReply reply, http_get(request, sink, *stop_));
    if (reply.redirect.empty()) return reply;
    request.url = std::move(reply.redirect);
  }
  return Error{Errc::malformed, own_origin + " redirects without end; check HF_ENDPOINT"};
}

Status HubClient::pause(double seconds) const {
  const auto end = std::chrono::steady_clock::now() + std::chrono::duration<double>{seconds};
  while (!*stop_) {
    if (std::chrono::steady_clock::now() >= end) return {};
    std::this_thread::sleep_for(std::chrono::milliseconds{20});
  }
  return Error{Errc::cancelled, "stopped by the user"};
}

Error HubClient::gated() const {
  return {Errc::not_found,
          fmt::format("{0} is gated; request access at {1}/{0}, and {2}", name_,
                      origin_of_url(endpoint_),
                      token_.empty() ? "set HF_TOKEN to an access token of that account"
                                     : "check that your token may read gated models")};
}

Error HubClient::refusal(const HttpReply& reply, const std::string& origin) const {
  if (reply.header("x-error-code") == "GatedRepo") return gated();
  const bool is_denied = reply.status == 401 || reply.status == 403 || reply.status == 404;
  if (is_denied && origin == origin_of_url(endpoint_)) {
    return {
        Errc::not_found,
        fmt::format("{} has no model {} that you may read; check the name, and {}", origin, name_,
                    token_.empty() ? "set HF_TOKEN if the model is private"
                                   : "that your token is valid and has access to it")};
  }
  return {Errc::unavailable, fmt::format("{} answered with HTTP status {}; run the command again "
                                         "later",
                                         origin, reply.status)};
}

}  // namespace hippocrypt::app
