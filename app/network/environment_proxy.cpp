#include "app/network/environment_proxy.hpp"

#include <algorithm>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/network_v4.hpp>
#include <boost/asio/ip/network_v6.hpp>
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

bool matches(const std::string& host, std::string entry) {
  entry.erase(std::remove(entry.begin(), entry.end(), ' '), entry.end());
  if (entry.empty()) return false;
  if (entry == "*") return true;
  ErrorCode is_name;
  const auto address = ip::make_address(host, is_name);
  if (!is_name) return entry == host || is_in_network(address, entry);
  while (!entry.empty() && (entry.front() == '.' || entry.front() == '*')) entry.erase(0, 1);
  return host == entry || (!entry.empty() && host.ends_with("." + entry));
}

bool is_this_machine(const std::string& host) {
  ErrorCode is_name;
  const auto address = ip::make_address(host, is_name);
  return is_name ? host == "localhost" || host.ends_with(".localhost") : address.is_loopback();
}

}  // namespace

bool is_listed(const std::string& host, std::string_view list) {
  const std::string name = lower(host);
  while (!list.empty()) {
    if (matches(name, lower(cut_at(list, ',')))) return true;
  }
  return false;
}

std::string environment_proxy(const std::string& host) {
  if (is_this_machine(lower(host))) return {};
  std::string proxy = variable("HTTPS_PROXY", "https_proxy");
  if (proxy.empty() || is_listed(host, variable("NO_PROXY", "no_proxy"))) return {};
  return proxy.find("://") == std::string::npos ? "http://" + proxy : proxy;
}

}  // namespace hippocrypt::app
