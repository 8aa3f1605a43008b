// What is masked in one text of a note stays in none of the others.

#include <gtest/gtest.h>

#include "clinical/deidentify/jsonl.hpp"

namespace hippocrypt::privacy {
namespace {

std::string masked_answer(const std::string& prompt, const std::string& answer) {
  std::vector<NoteText> texts{{prompt}, {answer}};
  EXPECT_TRUE(Deidentifier{{}}.replace_note("p", texts));
  return texts[1].text;
}

TEST(QuotationsTest, AnAnswerLosesWhatItsPromptLoses) {
  const std::array<const char*, 3> rows[] = {
      {"He is 96 years old.", R"({"a":["96"]})", R"({"a":["[AGE 90+]"]})"},
      {"A 96yo man.", R"({"a":96,"b":"\"96"})", R"({"a":"[AGE 90+]","b":"\"[AGE 90+]"})"},
      {"Mr. Young is a 93-year-old man.", "93 in all", "[AGE 90+] in all"},
      {"MRN 44-82-13", "448213", "[MRN]"},
      {"MRN 448213", R"(["a\n448213"])", R"(["a\n[MRN]"])"},
      {"Call (555) 010-4477.", "It ends in 4477.", "It ends in [PHONE]."},
      {"Patient: Hope Baker", R"({"a":["Hope"],"b":["hope"]})",
       R"({"a":["[NAME]"],"b":["[NAME]"]})"},
      {"Mrs Müller has gout.", R"(["M\u00fcller"])", R"(["[NAME]"])"},
      {"Born 03/04/1925, seen 05/06/2021.", "03/04/1925, so 1925", "[DATE], so [DATE]"}};
  for (const auto& [prompt, answer, masked] : rows)
    EXPECT_EQ(masked_answer(prompt, answer), masked);
}

TEST(QuotationsTest, OtherUsesOfAWordOrANumberStay) {
  for (const char* answer : {"96 mg, 96 %, 120/96, 96.5, 196", R"({"pulse":["96"]})", "we hope so",
                             R"({"hope":1})", "in 2021", "34"}) {
    EXPECT_EQ(masked_answer("Patient: Hope Baker, 96 years old, seen on 3/4/2021.", answer),
              answer);
  }
}

TEST(QuotationsTest, EveryFieldButTheIdsLosesItAndNoOtherNoteDoes) {
  Deidentifier deidentifier{{}};
  IdentifierCounts counts;
  const auto masked = [&](std::string_view line) {
    const auto is_id = [](std::string_view name) { return name == "key"; };
    return deidentify_line(line, 1, identifier_replacer(deidentifier, counts), {}, {}, is_id)->line;
  };
  EXPECT_EQ(
      masked(R"({"patient_id":448213,"key":448213,"text":"MRN 448213","a":{"b":[448213,7]}})"),
      R"({"patient_id":448213,"key":448213,"text":"MRN [MRN]","a":{"b":["[MRN]",7]}})");
  EXPECT_EQ(
      masked(R"({"messages":[{"content":"96","call":"96"},{"content":"Aged 96."}]})"),
      R"({"messages":[{"content":"[AGE 90+]","call":"[AGE 90+]"},{"content":"Aged [AGE 90+]."}]})");
  EXPECT_EQ(masked(R"({"prompt":"Score?","completion":"96"})"),
            R"({"prompt":"Score?","completion":"96"})");
}

}  // namespace
}  // namespace hippocrypt::privacy
