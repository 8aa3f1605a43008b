#include "task/notes/synth/fact_note.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "task/notes/fact_place.hpp"
#include "task/notes/synth/synthesize.hpp"
#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

TEST(FactNote, MarksBecomeFacts) {
  const FactNote note = read_marks("Has <finding:a  mild  rash> and <drug: zinc >.");
  EXPECT_EQ(note.text, "Has a mild rash and zinc.");
  EXPECT_EQ(note.facts, (std::vector<Mention>{{"finding", "a mild rash"}, {"drug", "zinc"}}));
}

TEST(FactNote, EveryFactStandsInItsNote) {
  const auto notes = value_of(synthesize({.seed = 5,
                                          .patients = 400,
                                          .specialities = speciality_names(),
                                          .has_facts = true,
                                          .invented_share = 0.3}));
  std::set<std::string> kinds;
  for (const Note& note : notes) {
    ASSERT_TRUE(note.has_facts());
    for (const Mention& fact : note.known().facts) {
      kinds.insert(fact.kind);
      EXPECT_TRUE(find_value(note.text, fact.value)) << note.text << '\n' << fact.value;
    }
  }
  EXPECT_TRUE(std::equal(kinds.begin(), kinds.end(), fact_kinds.begin(), fact_kinds.end()));
}

TEST(FactNote, WordingsOfHeldOutPatientsAreNotThoseOfTraining) {
  for (const FactForm& form : fact_forms()) {
    for (const FactPart& part : form.parts) {
      const bool has_fact = part.training.front().find('<') != std::string::npos;
      if (!has_fact) continue;
      const auto training = part.wordings(Split::train), heldout = part.wordings(Split::heldout);
      EXPECT_FALSE(heldout.empty());
      for (const std::string& wording : heldout) {
        EXPECT_EQ(std::count(training.begin(), training.end(), wording), 0)
            << form.name << ": " << wording;
      }
    }
  }
}

}  // namespace
}  // namespace hippocrypt::notes
