#pragma once
// Turns a note into training sequences, whole or window by window.

#include <functional>
#include <map>
#include "task/notes/note.hpp"
#include "task/sequences/text_codec.hpp"
#include "task/sequences/token_sequence.hpp"

namespace hippocrypt::task {

/// Counts what the notes gave, and what they lost.
struct SequenceReport {
  std::size_t notes = 0;
  std::size_t tokens = 0;             ///< of all notes, before any was cut
  std::size_t lost_tokens = 0;        ///< cut off
  std::size_t truncated_notes = 0;    ///< longer than max_note_tokens
  std::size_t truncated_answers = 0;  ///< those of them that are no plain text
  std::size_t longest_note = 0;       ///< in tokens, before it was cut
  std::size_t empty_notes = 0;  ///< nothing to predict, as where a prompt fills max_note_tokens
  std::size_t windows = 0;
  std::size_t unannotated_notes = 0;  ///< without facts in JSON, or without a usable label
  std::size_t outside_values = 0;     ///< kinds, labels or answers that the task does not list
  std::size_t unplaced_facts = 0;     ///< that lie in no window of their note
  std::size_t unfit_windows = 0;      ///< too long with their answer, however they were cut
  std::size_t marked_facts = 0;       ///< mentions that a head learns
  std::size_t nested_facts = 0;       ///< mentions that overlap a longer one of their kind
  std::size_t widened_facts = 0;      ///< mentions that begin or end inside a word
  /// Holds, by kind, the facts that a head cannot learn, because they are no quotations.
  std::map<std::string, std::size_t> unquoted_facts = {};
  /// Holds, by name, the links that are out of reach or join other kinds than the task says.
  std::map<std::string, std::size_t> unlearned_links = {};
  /// Counts the pairs and conversations to which task.template is not applied.
  std::size_t without_template = 0;
  // The task generation counts these.
  std::size_t answers = 0;
  std::size_t cut_inputs = 0;    ///< answers whose input was shortened
  std::size_t cut_answers = 0;   ///< too long for a sequence, even with a shortened input
  std::size_t long_answers = 0;  ///< longer than task.max_answer_tokens
};

class NameMatcher;
class TermList;
using Sequences = std::vector<TokenSequence>;

/// Returns a hash that tells a sequence from all others. `place` is where it begins in its note.
Hash256 sequence_identity(const notes::Note& note, std::optional<std::size_t> place,
                          const TokenIds& tokens);

struct SequenceBuilder {
  /// Appends the answer for a window to the sequence that holds its prompt.
  using WriteAnswer = std::function<Status(notes::TextPlace window, TokenSequence& sequence)>;
  struct PromptFrame {
    TokenIds prefix;     ///< is what prompt_prefix() returns
    std::size_t tokens;  ///< of the whole prompt for an empty input
  };

  const TextCodec& codec;
  bool learns_prompts = false;
  std::size_t max_tokens = 0;
  SequenceReport& report;
  std::size_t max_adapted_tokens = SIZE_MAX;
  // The first note that needs one of these makes it.
  mutable std::shared_ptr<const NameMatcher> matcher = {};
  mutable std::shared_ptr<const TermList> terms = {};
  mutable std::optional<PromptFrame> frame = {};

  /// Returns the note as one sequence, cut to max_tokens. Errors: the tokenizer's, those of
  /// render_chat, unsupported (a conversation without a chat format).
  Result<TokenSequence> whole(const notes::Note& note) const;

  /// Returns a sequence for each window of the note's document. A window that does not fit with its
  /// answer is cut again, at half the limit. Errors: the tokenizer's, and those of `answer`.
  Result<Sequences> windows(const notes::Note& note, const WriteAnswer& answer) const;

  bool fits(const TokenSequence& sequence) const {
    return sequence.size() <= max_tokens && sequence.adapted_tokens() <= max_adapted_tokens;
  }

  /// Counts a note that lacks the task's annotations, and returns no sequence.
  Sequences unannotated() const;

  Status add_text(TokenSequence& sequence, std::string_view text, bool is_learned) const;
  /// Appends the end-of-text token, if the model has one.
  void add_end(TokenSequence& sequence) const;
};

}  // namespace hippocrypt::task
