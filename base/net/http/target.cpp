#include <algorithm>

#include <arpa/inet.h>
#include "base/net/http/exchange.hpp"
#include "base/percent_encoding.hpp"
#include "base/text.hpp"

namespace hippocrypt::net {
namespace {

/// In a query a plus sign is a space.
Result<std::string> decoded_query(std::string text) {
  std::replace(text.begin(), text.end(), '+', ' ');
  return percent_decoded(text);
}

}  // namespace

bool is_this_machine(std::string_view host) {
  for (const std::string_view local : {"localhost", "[::1]"}) {
    if (!host.starts_with(local)) continue;
    if (host.size() == local.size() || host[local.size()] == ':') return true;
  }
  const std::string name{host.substr(0, host.find(':'))};
  in_addr address{};
  return name.starts_with("127.") && ::inet_pton(AF_INET, name.c_str(), &address) == 1;
}

Result<HttpTarget> parse_target(std::string_view target) {
  HttpTarget parts;
  const std::size_t mark = target.find('?');
  HIPPOCRYPT_TRY(parts.path, percent_decoded(target.substr(0, mark)));
  if (mark == std::string_view::npos) return parts;
  std::string_view query = target.substr(mark + 1);
  while (!query.empty()) {
    std::string_view pair = cut_at(query, '&');
    HIPPOCRYPT_TRY(const std::string name, decoded_query(std::string{cut_at(pair, '=')}));
    HIPPOCRYPT_TRY(parts.query[name], decoded_query(std::string{pair}));
  }
  return parts;
}

}  // namespace hippocrypt::net
