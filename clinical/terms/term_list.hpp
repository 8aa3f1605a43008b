// Finds the terms of a list in a note. What it finds depends only on the list and on that note, and
// the privacy guarantee of a run that learns from a list relies on that.
#pragma once

#include "clinical/terms/head_trust.hpp"
#include "clinical/terms/index_builder.hpp"
#include "clinical/terms/term_rules.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::task {

// These are the values of Mention::found_by.
inline constexpr const char *found_by_list = "list", *found_by_model = "model";

// Once it is finished, any number of threads may use it.
class TermList {
 public:
  explicit TermList(const TermRules& rules = newest_term_rules()) : rules_{&rules} {}
  // Begins with the terms that a head has learned from, and with that head's rules.
  explicit TermList(const TaskConfig& task);
  // Returns the finished list of task.terms, or null if that is empty.
  static std::shared_ptr<const TermList> of(const TaskConfig& task);

  void add(std::string_view kind, std::string_view term, bool keeps_case = false);
  void finish();
  // Removes the terms of a finished list that match all of `text`, and returns whether it had any.
  bool remove(std::string_view text);

  // Returns the task of extracting its kinds.
  const TaskConfig& task() const { return task_; }
  std::size_t size() const;
  // Returns the value of task.terms, sorted.
  std::vector<std::string> entries() const;
  std::string digest() const;

  // Returns the longest matches from left to right, with the abbreviations that the text defines
  // for them. It fills in empty `sentences` if a match may cross a line break.
  // A head's mentions are added where the list is silent. One of at least the confidence `least`
  // also replaces the matches that are a part of it, and may define an abbreviation. Its
  // HeadTrust may lower that confidence first, and forbid such a replacement.
  std::vector<notes::Mention> find(std::string_view text, std::vector<notes::Sentence>& sentences,
                                   std::vector<notes::Mention> of_head = {},
                                   double least = 1) const;

 private:
  class Search;
  struct Term {
    std::uint16_t kind = 0;
    std::uint8_t capitals = 0;  // An abbreviation has so many letters; 0: its case does not count.
  };
  // There is one for each term, and one with no_term for each of its beginnings.
  struct Entry {
    std::uint64_t key = 0;
    std::uint32_t term = 0;
  };
  static constexpr std::uint32_t no_term = UINT32_MAX;

  std::span<const Entry> entries_with(std::uint64_t key) const;
  bool fits_case(std::uint32_t term, std::string_view written) const;

  const TermRules* rules_;
  std::map<std::string, HeadTrust, std::less<>> trust_;  // for each kind that a head has learned
  TaskConfig task_{.type = "extraction", .tagging = Tagging::mentions};
  GrowingLists<char> texts_;
  std::vector<Term> terms_;
  std::vector<Entry> entries_;         // in the order of their keys
  std::vector<std::uint32_t> starts_;  // the first entry for each value of a key's highest bits
  int shift_ = 63;
  bool has_lower_case_ = false;
};

}  // namespace hippocrypt::task
