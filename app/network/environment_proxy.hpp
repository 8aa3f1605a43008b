#pragma once
// The proxy that the environment names, as other programs take it.

#include <string>
#include <string_view>

namespace hippocrypt::app {

/// HTTPS_PROXY or https_proxy, for a host that NO_PROXY or no_proxy does not list; empty: none.
/// This machine itself is always reached without one.
std::string environment_proxy(const std::string& host);

/// Whether a list like NO_PROXY's names the host: "*", a name with all that ends in it, an address,
/// or a network such as 10.0.0.0/8.
bool is_listed(const std::string& host, std::string_view list);

}  // namespace hippocrypt::app
