#pragma once
// What a user wants to know about each mention besides its kind and place.

#include <optional>
#include <string>
#include <vector>

namespace hippocrypt::app {

struct MentionOptions {
  std::string assertion = {};  ///< a run, adapter or merged model that decides assertions
  std::string codes = {};      ///< the path of a terminology
  /// Each is "KIND=NAME,NAME" with domains or vocabularies, "KIND=none", or names for other kinds.
  std::vector<std::string> code_limits = {};
  std::optional<double> code_threshold = {};
};

}  // namespace hippocrypt::app
