#pragma once
// A tunnel through an HTTP proxy, as hospitals have them at their one way out.

#include <filesystem>
#include <functional>
#include <string>

#include "base/net/link/place.hpp"
#include "base/net/link/tls_stream.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::net {

struct ProxyAddress : Place {
  std::string user = {}, password = {};  ///< empty: it wants no login, or only a user
};

/// Of "http://HOST:PORT", also with "USER@" or "USER:PASSWORD@" before the host and a '/' at the
/// end. Errors: out_of_range, without the password.
Result<ProxyAddress> parse_proxy(const std::string& text);

/// "HOST:PORT", for people.
std::string name_of(const ProxyAddress& proxy);

/// "USER:PASSWORD" or nothing, with the password in the file where there is one. Errors: those of
/// read_file; tampered (others may read the file), invalid_config (a password without a user).
Result<std::string> login_for(const ProxyAddress& proxy, const std::filesystem::path& password);

struct TunnelRequest {
  std::string host;
  std::uint16_t port = 0;
  std::string login = {};
};

/// Asks the proxy behind `socket` for a tunnel; `socket` must stay until `done`. Errors in `done`
/// go on from the proxy's name: unavailable (it refuses, with its own words), malformed (it is no
/// proxy).
void ask_for_tunnel(Socket& socket, const TunnelRequest& request, std::function<void(Status)> done);

}  // namespace hippocrypt::net
