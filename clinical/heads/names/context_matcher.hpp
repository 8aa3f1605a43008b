#pragma once
// Finds where a text states a value word for word, and describes what stands around it.
// python/adapter/labels.py repeats these rules.

#include <unordered_map>

#include "task/config/note_words.hpp"
#include "task/names/name_matches.hpp"

namespace hippocrypt::task {

/// Any number of threads may use it.
class ContextMatcher {
 public:
  explicit ContextMatcher(const TaskConfig& task);

  /// Each result adds to its label's features of the context, each of which ends at 1.
  std::vector<SentenceFeatures> match(const NoteWords& text) const;

 private:
  static constexpr std::size_t field_itself = SIZE_MAX;
  struct Name {
    std::size_t field = 0, label = field_itself;
    bool needs_field = false;  ///< A number, sign or stop word must follow its field's name.
    bool is_code = false;
    bool operator==(const Name&) const = default;
  };
  class Pass;

  void add(std::span<const WordHash> words, Name name);
  void add_value(std::string_view text, Name name);

  std::size_t fields_;
  /// Has the hash of every beginning of a name, with the names that end there.
  std::unordered_map<WordHash, std::vector<Name>> names_;
  std::vector<bool> first_buckets_ = std::vector<bool>(word_buckets);
};

/// Returns whether a case leaves a chosen label in doubt: it names it only in a negation or in
/// passing, or states another value of a field that takes one.
bool is_in_doubt(const TaskConfig& task, const LabelField& field, std::size_t chosen,
                 const NameMatches& matches);

}  // namespace hippocrypt::task
