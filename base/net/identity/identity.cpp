#include "base/net/identity/identity.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>

#include "base/percent_encoding.hpp"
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

/// A URI is ASCII, so the other bytes of a name are percent-encoded.
std::string uri_part(std::string_view name) {
  std::string part;
  for (const char c : name) {
    const auto byte = static_cast<unsigned char>(c);
    part += byte < 0x80 ? std::string{c} : fmt::format("%{:02X}", byte);
  }
  return part;
}

/// Returns the name, or an empty text unless uri_part has written `part`.
std::string name_in_uri(std::string_view part) {
  const auto name = percent_decoded(part);
  return name && uri_part(*name) == part ? *name : std::string{};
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
  return std::string{prefix} + uri_part(identity.federation) + ':' + to_string(identity.role) +
         ':' + uri_part(identity.name);
}

Result<Identity> parse_identity(std::string_view uri) {
  if (uri.substr(0, prefix.size()) != prefix) return no_identity("this one starts differently");
  uri.remove_prefix(prefix.size());
  const auto first = uri.find(':');
  const auto second = first == std::string_view::npos ? first : uri.find(':', first + 1);
  if (second == std::string_view::npos) return no_identity("this one has fewer parts");
  Identity identity;
  identity.federation = name_in_uri(uri.substr(0, first));
  identity.name = name_in_uri(uri.substr(second + 1));
  HIPPOCRYPT_TRY(identity.role, parse_role(uri.substr(first + 1, second - first - 1)));
  if (!is_plain_name(identity.federation) || !is_plain_name(identity.name)) {
    return no_identity("names consist of letters, digits, '-', '_' and '.', at most 64");
  }
  return identity;
}

}  // namespace hippocrypt::net
