#pragma once
// The text of a party's new site file.

#include <string>
#include <vector>

#include "app/planning/notes_source.hpp"
#include "base/net/link/place.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Proxies let hospitals through to this port; many to no other.
inline constexpr std::uint16_t usual_port = 443;

struct PartyFlags {
  std::string role;  ///< hospital, server or aggregator; empty: no party's file
  std::string name;  ///< as in its certificate
  std::string federation = "federation.toml";  ///< the federation's file
  std::string aggregator;                      ///< a hospital's: HOST or HOST:PORT
  std::vector<std::string> servers;            ///< likewise
  std::uint16_t port = usual_port;             ///< on which an aggregator or a server listens
};

/// Reads HOST, HOST:PORT or [ADDRESS]:PORT. Errors: invalid_config.
Result<net::Place> read_place(const std::string& text);

/// Returns "site.toml" for a hospital, and otherwise the role's name with that ending.
std::string site_file_name(const std::string& role);

/// Returns the file that will be written to `output`. Errors: those of read_place.
Result<std::string> site_text(const PartyFlags& flags, const std::string& output,
                              const NotesSource& notes, const std::string& model);

}  // namespace hippocrypt::app
