#pragma once
// One HTTP request through libcurl, which takes proxies from the environment. Redirects are
// reported and not followed, so that the caller decides who gets its credentials.

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct HttpReply {
  long status = 0;
  std::map<std::string, std::string> headers;  ///< The names are in lower case.
  std::string redirect;                        ///< The absolute URL that a redirect names.

  bool is_success() const { return status == 200 || status == 206; }
  /// Returns an empty text for a header that is absent.
  std::string header(const std::string& name) const;
};

/// Takes the next piece of a successful reply's body. An error ends the request.
using HttpSink = std::function<Status(const HttpReply& reply, std::string_view piece)>;

struct HttpRequest {
  std::string url;
  std::string bearer_token;  ///< An empty token is not sent.
  std::uint64_t first_byte = 0;
  long stall_seconds = 60;  ///< The request fails after so long without a byte.
  std::string json = {};    ///< is sent with POST, unless it is empty
};

/// Errors: unavailable (the connection), unsupported (libcurl is missing, or a certificate is not
/// trusted), cancelled (by `stop`), and those of `sink`. No error contains the URL or the token.
Result<HttpReply> http_get(const HttpRequest& request, const HttpSink& sink,
                           const std::atomic<bool>& stop);

/// Returns "scheme://host:port" as the URL spells it, without a user name and password.
std::string origin_of_url(std::string_view url);

}  // namespace hippocrypt::app
