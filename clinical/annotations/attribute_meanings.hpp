#pragma once
// What the attributes of a mention say about its fact: absent, past, a relative's, and so on.

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "hippocrypt/result.hpp"
#include "task/notes/reading/marks.hpp"

namespace hippocrypt::notes {

struct AttributeMeaning {
  std::uint32_t prefixes = 0;  ///< one bit for each prefix of a kind; 0: the fact holds
  bool is_neutral = false;     ///< the attribute does not bear on whether the fact holds
  bool drops = false;          ///< the mention is no fact at all
};

/// Returns the prefix that releases up to 522d9b0 gave a mention with these attributes.
std::string_view released_prefix(std::span<const MentionAttribute> attributes);

/// Returns whether the attribute gives the status of the event whose argument has it, as in SHAC.
bool is_status_of_event(std::string_view name);

class AttributeMeanings {
 public:
  explicit AttributeMeanings(bool has_first_rules) : has_first_rules_{has_first_rules} {}
  bool has_first_rules() const { return has_first_rules_; }

  /// Adds an entry of ReadOptions::attributes. Errors: invalid_config.
  Status add(std::string_view mapping);

  /// Returns nothing for an attribute or a value that is not understood.
  std::optional<AttributeMeaning> of(const MentionAttribute& attribute) const;
  /// Returns whether a field of this name, beside a mention's offsets, is one of its attributes.
  bool is_attribute(std::string_view name) const;
  /// Returns whether a word by itself, such as "Negated", gives a prefix under the second rules.
  bool qualifies(const std::string& word) const;
  /// Errors: unsupported (a relation, its cue, a group or Prodigy's choice may negate a mention).
  Status refuse_cues(const Marks& marks) const;
  /// Turns mentions of such a kind into attributes of the others at exactly their place, if there
  /// are any. Returns their number.
  std::size_t attach_qualifiers(std::vector<Mark>& mentions) const;

  /// Returns the words that tell the user how to map `attribute`.
  static std::string how_to_map(std::string_view attribute);

 private:
  bool has_first_rules_;
  // By name and value; an empty value stands for all.
  std::map<std::pair<std::string, std::string>, AttributeMeaning> mapped_;
};

}  // namespace hippocrypt::notes
