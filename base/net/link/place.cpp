#include "base/net/link/place.hpp"

#include "base/parse.hpp"

namespace hippocrypt::net {

std::string place_text(const std::string& host, std::uint16_t port) {
  const bool is_v6 = host.find(':') != std::string::npos;
  return (is_v6 ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

Place split_place(const std::string& text) {
  const auto colon = text.rfind(':');
  if (colon == std::string::npos) return {};
  Place place{text.substr(0, colon)};
  std::string& host = place.host;
  if (host.size() > 2 && host.front() == '[' && host.back() == ']') {
    host = host.substr(1, host.size() - 2);
  }
  place.port = parse_number<std::uint16_t>(text.substr(colon + 1)).value_or(0);
  return place;
}

}  // namespace hippocrypt::net
