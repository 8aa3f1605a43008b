#pragma once
// Finds passages of a few public texts in many notes. It compares words, so that case, punctuation
// and line breaks do not hide a copy.

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "task/answers/rouge.hpp"

namespace hippocrypt::app {

/// So many words in a row are rarely equal by chance.
inline constexpr std::size_t passage_words = 10;

class PassageFinder {
 public:
  struct Passage {
    std::set<std::size_t> texts = {};       ///< that have it
    std::set<std::uint64_t> patients = {};  ///< the first three whose notes have it
    std::string first_place = {};
  };

  /// Adds every run of passage_words words in the text with this number.
  void add_passages(std::size_t text, const task::RougeWords& words);
  /// Adds all the words as one passage, however short.
  void add_whole(std::size_t text, const task::RougeWords& words);
  bool empty() const { return passages_.empty(); }

  /// Looks for all passages in a note, which `place` names in messages.
  void search(const task::RougeWords& note, std::uint64_t patient, const std::string& place);
  /// Returns the passages that some note has.
  std::vector<Passage> found() const;

 private:
  struct WordOrder {
    using is_transparent = void;
    bool operator()(std::span<const std::string> a, std::span<const std::string> b) const;
  };

  std::map<task::RougeWords, Passage, WordOrder> passages_;
  std::set<std::size_t> lengths_;                ///< of the passages, in entries
  std::unordered_set<std::string> first_words_;  ///< of the passages
};

}  // namespace hippocrypt::app
