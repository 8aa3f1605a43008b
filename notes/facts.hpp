#pragma once
// Facts of a note, as extraction tasks want them: a drug with its dose, a diagnosis, a symptom that
// the patient does not have.

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

struct Fact {
  std::string kind;   ///< "drug", "absent_finding", ...
  std::string value;  ///< as the note has it: "aspirin 75 mg once daily"

  bool operator==(const Fact&) const = default;
};

/// The kinds that `hippocrypt synth --task extraction` writes, in alphabetical order.
inline constexpr std::array<std::string_view, 7> fact_kinds{
    "absent_diagnosis", "absent_finding", "diagnosis", "drug",
    "finding",          "past_diagnosis", "procedure"};

/// What stands between a note and its facts in prompts.
inline constexpr std::string_view facts_question = "\nFacts:";

/// {"diagnosis":["stable angina"],"drug":["aspirin 75 mg once daily"]}: the kinds in alphabetical
/// order, their values in the order of the list, each once; "{}" without any. All text must be
/// UTF-8.
std::string print_facts(const std::vector<Fact>& facts);

/// Returns the same facts in the same order as "\ndiagnosis: stable angina\ndrug: aspirin\n". A
/// value follows a space as it does in its note, so it has the same tokens and is easier to copy.
std::string print_fact_lines(const std::vector<Fact>& facts);

/// The facts of a JSON object; a value may also stand alone instead of in a list. Errors:
/// malformed (no object, or values that are no texts).
Result<std::vector<Fact>> parse_facts(std::string_view json);

}  // namespace hippocrypt::notes
