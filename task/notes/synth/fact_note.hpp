#pragma once
// Notes whose facts are known: the text and, apart from it, what it says.

#include <string>
#include <string_view>
#include <vector>

#include "base/random.hpp"
#include "task/notes/facts.hpp"
#include "task/notes/note.hpp"
#include "task/notes/synth/fact_grammar.hpp"
#include "task/notes/synth/patient_case.hpp"

namespace hippocrypt::notes {

struct FactNote {
  std::string text;
  std::vector<Mention> facts;  ///< in the order of the text
};

/// A note of the patient in one form, with the terms of the speciality or with invented ones.
FactNote write_fact_note(SeededSequence& random, const PatientCase& patient, std::size_t note_index,
                         const FactForm& form, Split split, bool invented);

/// "came with <finding:chest pain>." as text and facts. A template of ours that is wrong ends the
/// process.
FactNote read_marks(std::string_view marked);

}  // namespace hippocrypt::notes
