// Runs and ledgers of earlier releases recognise annotated notes by these values.

#include <gtest/gtest.h>

#include <sstream>

#include "base/bytes.hpp"
#include "federation/client/data/note_tagging.hpp"
#include "task/example.hpp"
#include "task/notes/note_line.hpp"

namespace hippocrypt::federation {
namespace {

/// The first note's tool lists the longer of two mentions first, and the second note words its
/// facts in its own way.
std::vector<notes::Note> annotated_notes() {
  std::istringstream lines{
      R"({"patient_id":"a","split":"train","text":"Chest pain, no fever.",)"
      R"("label":[[0,10,"Sign"],[0,5,"Sign"],[15,20,"absent_sign"]]})"
      "\n"
      R"({"patient_id":"b","split":"train","prompt":"Takes zinc.\nFacts:",)"
      R"("completion":"{\"drug\": \"zinc\"}"})"
      "\n"
      R"({"patient_id":"c","split":"train","prompt":"Well.\nFacts:","completion":"{}"})"
      "\n"
      R"({"patient_id":"d","split":"heldout","prompt":"Ill.\nFacts:","completion":"unsure"})"};
  return notes::read_notes(lines, "memory", {}).value().notes;
}

TEST(AnnotatedIdentity, DocumentsStayApartFromTheirFacts) {
  const auto all = annotated_notes();
  ASSERT_EQ(all.size(), 4U);
  EXPECT_EQ(all[0].prompt + all[0].text, "Chest pain, no fever.");
  EXPECT_EQ(all[0].known().mentions.at(0), (notes::Mention{"sign", "Chest", {{0, 5}}}));
  EXPECT_EQ(all[1].prompt + all[1].text, "Takes zinc.");
  EXPECT_EQ(all[1].known().facts, (std::vector<notes::Mention>{{"drug", "zinc"}}));
  EXPECT_TRUE(all[2].has_facts());
  EXPECT_FALSE(all[3].has_facts());
  EXPECT_EQ(all[3].text, "unsure");
}

TEST(AnnotatedIdentity, TheFingerprintAndTheTagsStay) {
  const auto all = annotated_notes();
  EXPECT_EQ(to_hex(notes::dataset_fingerprint(all)),
            "d5b818621a7e32833228b05d76100ab723d150dfe15349ee2b0ff980180325ea");
  using Tags = std::vector<std::uint64_t>;
  EXPECT_EQ(tags_of(all).likely,
            (Tags{0x3601EDA417A72FA6U, 0x4F8DDD754BF4B988U, 0xCA3E2BE6DA13AE8EU}));
  EXPECT_EQ(tags_of(all).certain, (Tags{0xDDD3D7B836B5C5C0U}));
}

TEST(AnnotatedIdentity, ARecordIsWrittenAsItWasWorded) {
  const std::string line = notes::print_note_line(annotated_notes().at(1)).value();
  const std::string_view pair =
      R"("prompt":"Takes zinc.\nFacts:","completion":"{\"drug\": \"zinc\"}"})";
  EXPECT_TRUE(line.ends_with(pair)) << line;
}

TEST(AnnotatedIdentity, ATemplateIsTakenOffTheDocument) {
  const notes::Note note = annotated_notes().at(0);
  const task::TaskConfig asked{.type = "extraction", .prompt_template = "Chest {text}.\nFacts:"};
  EXPECT_EQ(task::document_of(note, asked), "pain, no fever");
  EXPECT_EQ(task::facts_of(note, asked).value_or(task::NoteFacts{}).spans,
            (std::vector<notes::Mention>{{"absent_sign", "fever", {{9, 14}}}}));
}

}  // namespace
}  // namespace hippocrypt::federation
