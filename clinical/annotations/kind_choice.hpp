#pragma once
// The kinds of facts that the user keeps, renames and merges.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

class KindChoice {
 public:
  /// Adds an entry of ReadOptions::kinds. Errors: invalid_config.
  Status add(std::string_view entry);
  bool keeps_all() const { return rules_.empty(); }

  /// Returns the kind of a fact whose mention has these prefixes and this kind, or nothing if it is
  /// not chosen. An entry that names the prefixes too replaces them; others keep them.
  std::optional<std::string> choose(std::string_view prefixes, std::string_view kind);
  /// Returns the kinds that are named and that `choose` has never met.
  std::vector<std::string> missing() const;

 private:
  struct Rule {
    std::string from, to;  // an empty `to` keeps the name
    bool is_met = false;
  };
  Rule* rule_for(std::string_view from);

  std::vector<Rule> rules_;
};

/// Returns a kind in lower case. In Unicode's composed form (NFC), kinds that look alike are equal.
std::string kind_name(std::string_view text, bool composes = true);

}  // namespace hippocrypt::notes
