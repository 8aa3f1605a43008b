#include "app/hub/hub_client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <thread>

#include "base/file.hpp"
#include "base/text.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::app {
namespace {

constexpr int max_hub_redirects = 10;
constexpr std::size_t max_token_bytes = 8192;

std::string hub_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

bool is_hub_switch_on(const char* name) {
  const std::string value = lower(hub_variable(name));
  return value == "1" || value == "on" || value == "yes" || value == "true";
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

Result<HubClient> HubClient::create(std::string name, const std::atomic<bool>& stop) {
  if (!model::is_hub_name(name)) {
    return Error{Errc::invalid_config, "'" + model::shortened(name) +
                                           "' is not a name on Hugging Face; give ORG/NAME, such "
                                           "as HuggingFaceTB/SmolLM2-135M"};
  }
  if (is_hub_switch_on("HF_HUB_OFFLINE")) {
    return Error{Errc::invalid_config, "HF_HUB_OFFLINE forbids downloads; unset it"};
  }
  HubClient client{std::move(name), stop};
  client.endpoint_ = hub_variable("HF_ENDPOINT");
  if (client.endpoint_.empty()) client.endpoint_ = "https://huggingface.co";
  while (client.endpoint_.ends_with('/')) client.endpoint_.pop_back();
  if (!is_web_url(client.endpoint_)) {
    return Error{Errc::invalid_config,
                 "HF_ENDPOINT is not a URL; give one that begins with https:// or http://"};
  }
  const long timeout = std::strtol(hub_variable("HF_HUB_DOWNLOAD_TIMEOUT").c_str(), nullptr, 10);
  if (timeout > 0) client.stall_seconds_ = std::min(timeout, 3600L);
  HIPPOCRYPT_TRY(client.token_, read_hub_token());
  return client;
}

Result<HttpReply> HubClient::get(std::string url, std::uint64_t first_byte,
                                 const HttpSink& sink) const {
  const std::string own_origin = origin_of_url(endpoint_);
  for (int redirects = 0; redirects <= max_hub_redirects; ++redirects) {
    const std::string origin = origin_of_url(url);
    const bool loses_tls = own_origin.starts_with("https:") && !origin.starts_with("https:");
    if (!is_web_url(url) || loses_tls) {
      return Error{Errc::malformed,
                   own_origin + " redirects to an address that is not https; check HF_ENDPOINT"};
    }
    const HttpRequest request{url, origin == own_origin ? token_ : "", first_byte, stall_seconds_};
    HIPPOCRYPT_TRY(HttpReply reply, http_get(request, sink, *stop_));
    if (reply.is_success()) return reply;
    if (reply.redirect.empty()) return refusal(reply, origin);
    url = std::move(reply.redirect);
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
