#pragma once
// Where a peer is reached, as people write it.

#include <cstdint>
#include <string>

namespace hippocrypt::net {

struct Place {
  std::string host;
  std::uint16_t port = 0;
};

/// "HOST:PORT", with an IPv6 address in brackets.
std::string place_text(const std::string& host, std::uint16_t port);

/// Of HOST:PORT or [HOST]:PORT. Port 0 where it is neither.
Place split_place(const std::string& text);

}  // namespace hippocrypt::net
