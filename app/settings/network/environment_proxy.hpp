#pragma once
// The proxy that the environment names, as other programs take it.

#include <cstdint>
#include <string>
#include <string_view>

namespace hippocrypt::app {

/// Returns https_proxy, or else HTTPS_PROXY, with its scheme and port; empty: none. There is none
/// for this machine itself, and for a host that no_proxy, or else NO_PROXY, lists.
std::string environment_proxy(const std::string& host, std::uint16_t port);

/// Returns whether no_proxy, or else NO_PROXY, lists an origin such as "https://example.org:8443".
bool bypasses_proxy(std::string_view origin);

/// Returns whether a host name in lower case, or an address, means the loopback interface.
bool is_this_machine(const std::string& host);

/// Whether a list like NO_PROXY's names the host: "*", a name with all that ends in it, an address,
/// or a network such as 10.0.0.0/8. An entry that ends in ":PORT" counts for that port only.
bool is_listed(const std::string& host, std::uint16_t port, std::string_view list);

}  // namespace hippocrypt::app
