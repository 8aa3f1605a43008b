#include "app/settings/network/environment_proxy.hpp"

#include <algorithm>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/network_v4.hpp>
#include <boost/asio/ip/network_v6.hpp>
#include <charconv>
#include <cstdlib>

#include "base/text.hpp"

namespace hippocrypt::app {
namespace {

namespace ip = boost::asio::ip;
using ErrorCode = boost::system::error_code;

/// Of the first variable that is set; names in capitals and not are both in use.
std::string variable(const char* name, const char* other) {
  for (const char* each : {name, other}) {
    const char* const value = std::getenv(each);
    if (value != nullptr && *value != '\0') return value;
  }
  return {};
}

bool is_in_network(const ip::address& address, const std::string& network) {
  ErrorCode error;
  if (address.is_v4()) {
    const auto found = ip::make_network_v4(network, error);
    return !error &&
           ip::network_v4{address.to_v4(), found.prefix_length()}.canonical() == found.canonical();
  }
  const auto found = ip::make_network_v6(network, error);
  return !error &&
         ip::network_v6{address.to_v6(), found.prefix_length()}.canonical() == found.canonical();
}

/// Cuts the port off "host:443" or "[::1]:443" and returns it. A bare IPv6 address has none.
std::string cut_port(std::string& place) {
  const std::size_t colon = place.rfind(':');
  if (colon == place.npos || (colon != place.find(':') && place[colon - 1] != ']')) return {};
  std::string port = place.substr(colon + 1);
  place.erase(colon);
  return port;
}

bool matches(const std::string& host, std::uint16_t port, std::string entry) {
  const std::string only_port = cut_port(entry);
  if (!only_port.empty() && only_port != std::to_string(port)) return false;
  std::erase_if(entry, [](char c) { return c == '[' || c == ']'; });
  if (entry.ends_with('.')) entry.pop_back();
  if (entry.empty()) return false;
  if (entry == "*") return true;
  ErrorCode is_name;
  const auto address = ip::make_address(host, is_name);
  if (!is_name) {
    if (entry.find('/') == entry.npos) entry += address.is_v4() ? "/32" : "/128";
    return is_in_network(address, entry);
  }
  while (!entry.empty() && (entry.front() == '.' || entry.front() == '*')) entry.erase(0, 1);
  return host == entry || (!entry.empty() && host.ends_with("." + entry));
}

/// Returns the proxy with curl's defaults for scheme and port, and without a path.
std::string complete_proxy(std::string proxy) {
  if (proxy.find("://") == proxy.npos) proxy.insert(0, "http://");
  const std::size_t login = proxy.find("://") + 3;
  const std::size_t at = proxy.rfind('@');
  const std::size_t begin = at == proxy.npos ? login : std::max(login, at + 1);
  std::string host = proxy.substr(begin, proxy.find('/', begin) - begin);
  const std::string port = cut_port(host);
  return lower(proxy.substr(0, login)) + proxy.substr(login, begin - login) + host + ":" +
         (port.empty() ? "1080" : port);
}

}  // namespace

bool is_this_machine(const std::string& host) {
  ErrorCode is_name;
  const auto address = ip::make_address(host, is_name);
  return is_name ? host == "localhost" || host.ends_with(".localhost") : address.is_loopback();
}

bool is_listed(const std::string& host, std::uint16_t port, std::string_view list) {
  std::string name = lower(host), entries = lower(list);
  if (name.ends_with('.')) name.pop_back();
  std::replace_if(entries.begin(), entries.end(), is_space, ',');
  for (std::string_view rest = entries; !rest.empty();) {
    if (matches(name, port, std::string{cut_at(rest, ',')})) return true;
  }
  return false;
}

bool bypasses_proxy(std::string_view origin) {
  const std::size_t scheme_end = origin.find("://");
  if (scheme_end == origin.npos) return false;
  std::string host{origin.substr(scheme_end + 3)};
  const std::string digits = cut_port(host);
  std::erase_if(host, [](char c) { return c == '[' || c == ']'; });
  std::uint16_t port = origin.starts_with("https:") ? 443 : 80;
  std::from_chars(digits.data(), digits.data() + digits.size(), port);
  return is_listed(host, port, variable("no_proxy", "NO_PROXY"));
}

std::string environment_proxy(const std::string& host, std::uint16_t port) {
  if (is_this_machine(lower(host))) return {};
  if (is_listed(host, port, variable("no_proxy", "NO_PROXY"))) return {};
  const std::string proxy = variable("https_proxy", "HTTPS_PROXY");
  return proxy.empty() ? proxy : complete_proxy(proxy);
}

}  // namespace hippocrypt::app
