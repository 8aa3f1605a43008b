#pragma once
// Facts of a note, as extraction tasks want them: a drug with its dose, a diagnosis, a symptom that
// the patient does not have.

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/notes/mention.hpp"

namespace hippocrypt::notes {

/// The kinds that `hippocrypt synth --task extraction` writes, in alphabetical order.
inline constexpr std::array<std::string_view, 7> fact_kinds{
    "absent_diagnosis", "absent_finding", "diagnosis", "drug",
    "finding",          "past_diagnosis", "procedure"};

/// Returns the kinds and values in the order of print_facts, each once and without its place.
std::vector<Mention> distinct_facts(const std::vector<Mention>& mentions);

/// {"diagnosis":["stable angina"],"drug":["aspirin 75 mg once daily"]}: the kinds in alphabetical
/// order, their values in the order of the list, each once; "{}" without any. All text must be
/// UTF-8.
std::string print_facts(const std::vector<Mention>& facts);

/// Returns the same facts in the same order as "\ndiagnosis: stable angina\ndrug: aspirin\n". A
/// value follows a space as it does in its note, so it has the same tokens and is easier to copy.
std::string print_fact_lines(const std::vector<Mention>& facts);

/// The facts of a JSON object; a value may also stand alone instead of in a list. Errors:
/// malformed (no object, or values that are no texts).
Result<std::vector<Mention>> parse_facts(std::string_view json);

}  // namespace hippocrypt::notes
