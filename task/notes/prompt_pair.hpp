#pragma once
// A note as a prompt and its completion, which is how JSON Lines store it and a decoder reads it.

#include <string>
#include <string_view>

#include "task/notes/note.hpp"

namespace hippocrypt::notes {

/// What stands between a document and its facts.
inline constexpr std::string_view facts_question = "\nFacts:";

struct PromptPair {
  std::string prompt, completion;

  bool operator==(const PromptPair&) const = default;
};

/// Returns a document with facts_question and its facts as JSON, or else Note::prompt and
/// Note::text. Stored fingerprints and digests depend on these bytes.
PromptPair prompt_pair(const Note& note);

/// Does the reverse: facts_question and a JSON object of facts make a document with annotations,
/// and anything else a free prompt. The note keeps its labels and marked mentions.
void set_prompt_pair(Note& note, PromptPair pair);

}  // namespace hippocrypt::notes
