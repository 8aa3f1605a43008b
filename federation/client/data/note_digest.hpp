#pragma once
// The hashes of a note and of its patient's ID, which are not keyed yet. Each depends on that note
// alone. A run computes them once, for everything that recognises notes and patients.

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "task/notes/note.hpp"

namespace hippocrypt::federation {

struct TextDigest {
  std::uint64_t tag = 0;  ///< is the same for texts that differ only in white space
  bool is_short = true;   ///< It has fewer than 32 bytes, without white space.
};

struct NoteDigest {
  std::uint64_t patient = 0;
  TextDigest whole = {};
  std::optional<TextDigest> input = {};  ///< is there if the note has an answer or facts too

  template <class Visit>
  void for_each_text(const Visit& visit) const {
    visit(whole);
    if (input) visit(*input);
  }
};

/// Returns the tag of an ID, however it is spelled.
std::uint64_t patient_id_tag(std::string_view id);

TextDigest digest_text(std::string_view text);
NoteDigest digest_note(const notes::Note& note);
/// Uses all cores.
std::vector<NoteDigest> digest_notes(std::span<const notes::Note> notes);

}  // namespace hippocrypt::federation
