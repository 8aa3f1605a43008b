#pragma once
// The words with which a message tells the user to set one of the ReadOptions.

#include <string>
#include <string_view>

namespace hippocrypt::notes {

/// Returns `--similar-ids same, or in a configuration notes = {path = "...", similar_ids = "same"}`
/// for the member `key` of ReadOptions.
std::string how_to_set(std::string_view key, std::string_view value);

}  // namespace hippocrypt::notes
