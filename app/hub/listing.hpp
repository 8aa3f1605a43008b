#pragma once
// What the Hub says that a model consists of.

#include <cstdint>
#include <map>
#include <string>

#include "app/hub/hub_client.hpp"

namespace hippocrypt::app {

struct HubFile {
  std::string name;
  std::uint64_t bytes = 0;
  /// The SHA-256 of a large file, or Git's SHA-1 of a small one. check_hub_file validates it.
  std::string hash;
};

struct HubListing {
  std::string commit;                    ///< The head of the main branch, in 40 hexadecimal digits.
  std::map<std::string, HubFile> files;  ///< The files at the top level, by their untrusted names.
};

/// Errors: malformed, limit_exceeded, and those of HubClient::get.
Result<HubListing> fetch_hub_listing(const HubClient& client);

/// Checks that a file's name and hash are safe in a path and a URL. Errors: malformed, not_found
/// (the Hub hides the hashes of a gated model).
Status check_hub_file(const HubClient& client, const HubFile& file);

}  // namespace hippocrypt::app
