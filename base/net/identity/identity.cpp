#include "base/net/identity/identity.hpp"

#include <algorithm>
#include <array>

#include "base/plain_name.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::net {
namespace {

constexpr std::string_view prefix = "urn:hippocrypt:";
constexpr std::array roles{Role::hospital, Role::server, Role::aggregator};

Error no_identity(std::string_view what) {
  return Error{Errc::malformed,
               "a certificate's identity must be urn:hippocrypt:FEDERATION:ROLE:"
               "NAME; " +
                   std::string{what}};
}

}  // namespace

const char* to_string(Role role) {
  return std::array{"hospital", "server", "aggregator"}.at(static_cast<std::size_t>(role));
}

Result<Role> parse_role(std::string_view name) {
  const auto role =
      std::find_if(roles.begin(), roles.end(), [name](Role r) { return name == to_string(r); });
  if (role != roles.end()) return *role;
  return Error{Errc::malformed, "a role must be hospital, server or aggregator"};
}

std::string to_uri(const Identity& identity) {
  HIPPOCRYPT_CHECK(is_plain_name(identity.federation) && is_plain_name(identity.name));
  return std::string{prefix} + identity.federation + ':' + to_string(identity.role) + ':' +
         identity.name;
}

Result<Identity> parse_identity(std::string_view uri) {
  if (uri.substr(0, prefix.size()) != prefix) return no_identity("this one starts differently");
  uri.remove_prefix(prefix.size());
  const auto first = uri.find(':');
  const auto second = first == std::string_view::npos ? first : uri.find(':', first + 1);
  if (second == std::string_view::npos) return no_identity("this one has fewer parts");
  Identity identity;
  identity.federation = uri.substr(0, first);
  identity.name = uri.substr(second + 1);
  HIPPOCRYPT_TRY(identity.role, parse_role(uri.substr(first + 1, second - first - 1)));
  if (!is_plain_name(identity.federation) || !is_plain_name(identity.name)) {
    return no_identity("names consist of letters, digits, '-', '_' and '.', at most 64");
  }
  return identity;
}

}  // namespace hippocrypt::net
