#pragma once
// Counts which terms of a list have matched, and which mentions only a head has found.

#include <map>
#include <set>

#include "task/notes/note.hpp"

namespace hippocrypt::app {

class TermTally {
 public:
  void add(const notes::Note& note, std::span<const notes::Mention> mentions);

  bool has_matches() const { return !listed_.empty(); }
  /// Returns whole lines about the most frequent matches.
  std::string summary() const;
  /// Returns a CSV table of the head's mentions, the most frequent first, which --terms reads.
  std::string new_terms(const std::string& origin) const;

 private:
  struct Count {
    std::string kind, spelling;
    std::size_t mentions = 0;
    std::set<std::size_t> patients = {};  ///< the hashes of their IDs
  };
  using Counts = std::map<std::pair<std::string, std::string>, Count>;
  static std::vector<const Count*> by_frequency(const Counts& counts);

  Counts listed_, new_;
  std::size_t notes_ = 0;
};

}  // namespace hippocrypt::app
