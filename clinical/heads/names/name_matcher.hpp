#pragma once
// Compares a text with all names of a task's labels, in one pass over its words.

#include "clinical/heads/names/context_matcher.hpp"
#include "task/config/name_list.hpp"
#include "task/config/note_words.hpp"
#include "task/names/name_matches.hpp"
#include "task/names/phrase_matcher.hpp"

namespace hippocrypt::task {

/// Holds the best weighted share of a label's names that one sentence has.
struct SentenceMatch {
  std::size_t sentence = 0, label = 0;
  double share = 0, affirmed_share = 0;
  bool has_pattern = false;

  bool is_whole() const { return share > 0.999; }
};

struct MatchedText {
  NameMatches matches = {};
  NoteWords words = {};
  std::vector<SentenceMatch> sentences = {};  ///< in the order of the sentences
  /// These are the values in their context, and the phrases, each in the same order.
  std::vector<SentenceFeatures> values = {}, phrases = {};
};

/// Any number of threads may use it. What it finds in a text depends on no other text.
class NameMatcher {
 public:
  explicit NameMatcher(const TaskConfig& task);

  MatchedText match(std::string_view text) const;

 private:
  struct Posting {
    std::uint32_t name = 0;
    double share = 0;  ///< of the name's weight that the word has
  };
  struct KnownWord {
    WordHash word = 0;
    bool is_stop_word = false, negates = false;
    std::vector<Posting> postings = {};
  };
  class Pass;

  /// Returns the cell of `table_` that has the word, or else is empty.
  std::size_t cell_of(WordHash word) const;
  KnownWord& insert(WordHash word);
  void add_field(const LabelField& field, std::span<const std::vector<WordHash>> words);

  std::size_t labels_;
  bool finds_neighbours_;
  std::optional<ContextMatcher> context_;
  std::optional<PhraseMatcher> phrases_;
  std::vector<std::uint32_t> label_of_name_;
  std::vector<std::pair<std::size_t, std::shared_ptr<const re2::RE2>>> patterns_;
  std::vector<KnownWord> known_{1};   ///< The first stands for all other words.
  std::vector<std::uint32_t> table_;  ///< It finds places in `known_` by open addressing.
};

}  // namespace hippocrypt::task
