#include "clinical/deidentify/jsonl.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hippocrypt::privacy {
namespace {

using testing::HasSubstr;
using testing::Not;

class JsonlTest : public testing::Test {
 protected:
  Deidentifier deidentifier{{}};
  IdentifierCounts counts;
  TextVisitor tags = identifier_replacer(deidentifier, counts);
};

TEST_F(JsonlTest, ReplacesInTextsAndKeepsTheOtherFields) {
  const auto result =
      deidentify_line(R"({"z":[1,{"k":null}],"patient_id":"p","text":"MRN 448213 é","n":1.5})", 7,
                      tags)
          .value();
  EXPECT_EQ(result.line, R"({"z":[1,{"k":null}],"patient_id":"p","text":"MRN [MRN] é","n":1.5})");
  EXPECT_EQ(counts.categories[static_cast<std::size_t>(Category::mrn)], 1U);
  EXPECT_THAT(result.report, HasSubstr(R"("line":7)"));
  EXPECT_THAT(result.report, HasSubstr(R"("begin":4,"end":10,"category":"mrn","letter":"H")"));
  EXPECT_THAT(result.report, Not(HasSubstr("448213")));
}

TEST_F(JsonlTest, SearchesPromptsCompletionsAndMessages) {
  EXPECT_EQ(deidentify_line(R"({"prompt":"MRN 448213","completion":"MRN 448214"})", 1, tags)->line,
            R"({"prompt":"MRN [MRN]","completion":"MRN [MRN]"})");
  EXPECT_EQ(
      deidentify_line(R"({"messages":[{"role":"user","content":"MRN 448213"}]})", 1, tags)->line,
      R"({"messages":[{"role":"user","content":"MRN [MRN]"}]})");
}

TEST_F(JsonlTest, SearchesEveryPartOfAChatRecord) {
  for (const std::string line :
       {R"({"system":"MRN 448213","history":[["MRN 448213","MRN 448213"]],"text":""})",
        R"({"prompt":[{"role":"user","content":"MRN 448213"}],"completion":{"a":["MRN 448213"]}})",
        R"({"messages":[{"role":"user","content":[{"type":"text","text":"MRN 448213"}]}]})",
        R"({"prompt":"","completion":"MRN 448213","labels":["MRN 448213"]})",
        R"({"text":"","instruction":"MRN 448213","input":null,"output":"MRN 448213"})"}) {
    std::string expected = line;
    while (expected.find("448213") != std::string::npos)
      expected.replace(expected.find("448213"), 6, "[MRN]");
    EXPECT_EQ(deidentify_line(line, 1, tags, std::vector<std::string>{"system"})->line, expected);
    EXPECT_EQ(deidentify_line(line, 1, tags)->line, expected);
  }
}

TEST_F(JsonlTest, TheKeysOfAStructuredCompletionAreCuesForItsValues) {
  const auto result =
      deidentify_line(
          R"({"prompt":"","completion":{"mrn":448213,"patient_name":"Elin Qorvath","dose":7.5}})",
          1, tags)
          .value();
  EXPECT_EQ(result.line,
            R"({"prompt":"","completion":{"mrn":"[MRN]","patient_name":"[NAME]","dose":7.5}})");
  EXPECT_THAT(result.report, HasSubstr(R"("completion.mrn":{"spans":[{"begin":0,"end":6,)"));
}

TEST_F(JsonlTest, OffsetsMoveWithTheirText) {
  const std::string same = R"({"text":"Has gout.","label":[[4,8,"Diagnosis"]]})";
  EXPECT_EQ(deidentify_line(same, 1, tags)->line, same);
  const auto changed =
      deidentify_line(R"({"text":"MRN 448213, é gout","spans":[{"start":4,"end":10,)"
                      R"("text":"448213"}],"label":[[14,18,"Diagnosis"]],"labels":["urgent"]})",
                      1, tags)
          .value();
  EXPECT_EQ(changed.line, R"({"text":"MRN [MRN], é gout","spans":[{"start":4,"end":9,)"
                          R"("text":"[MRN]"}],"label":[[13,17,"Diagnosis"]],"labels":["urgent"]})");
  EXPECT_THAT(changed.removed, testing::IsEmpty());
}

TEST_F(JsonlTest, OffsetsThatCannotMoveAreRemoved) {
  for (const std::string line : {R"({"text":"MRN 448213","label":[[4,11,"Id"]]})",
                                 R"({"text":"MRN 448213 🙂","label":[[4,10,"Id"]]})"}) {
    EXPECT_THAT(deidentify_line(line, 1, tags)->removed, testing::ElementsAre("label")) << line;
  }
}

TEST_F(JsonlTest, OtherFieldsLoseNamesAndDatesButKeepCodes) {
  const std::string line =
      R"({"author":"Dr. Karen Hill","by":{"rn":["Ann Lee"]},"dob":"1950-03-04",)"
      R"("code":"44054006","label":"Dr. Bob Stone","site":"st-anna","text":""})";
  const auto plain = deidentify_line(line, 1, tags).value();
  EXPECT_EQ(plain.line, R"({"author":"Dr. [NAME]","by":{"rn":["[NAME]"]},"dob":"[DATE 1950]",)"
                        R"("code":"44054006","label":"Dr. Bob Stone","site":"st-anna","text":""})");
  EXPECT_THAT(plain.named, testing::ElementsAre("label", "site"));
  const std::vector<std::string> more{"label", "room"};
  const auto searched = deidentify_line(line, 1, tags, more).value();
  EXPECT_THAT(searched.named, testing::ElementsAre("site"));
  EXPECT_THAT(searched.searched, testing::ElementsAre("label"));
  EXPECT_THAT(searched.line, HasSubstr(R"("label":"Dr. [NAME]")"));
}

TEST_F(JsonlTest, WhatMessagesHoldBesidesTheirContentLosesItsNames) {
  const std::vector<std::string> more{"messages"};
  for (const std::string line :
       {R"({"messages":[{"role":"user","name":"Dr. Karen Hill","content":"Well."}]})",
        R"({"text":"Well.","messages":"Dr. Karen Hill"})"}) {
    deidentifier = Deidentifier{{}};
    EXPECT_THAT(deidentify_line(line, 1, tags)->line, HasSubstr("Dr. [NAME]")) << line;
    EXPECT_THAT(deidentify_line(line, 1, tags, more)->line, HasSubstr("Dr. [NAME]")) << line;
  }
}

TEST_F(JsonlTest, TellsPatientsWithNumbersApart) {
  ASSERT_TRUE(
      learn_line(R"({"patient_id":1,"text":"Patient: Elin Qorvath"})", name_learner(deidentifier)));
  EXPECT_THAT(deidentify_line(R"({"patient_id":1,"text":"qorvath"})", 1, tags)->line,
              HasSubstr("[NAME]"));
  EXPECT_THAT(deidentify_line(R"({"patient_id":2,"text":"qorvath"})", 1, tags)->line,
              HasSubstr("qorvath"));
}

TEST(DriverTest, ANameThatOnlyTheLastTextRevealsIsMaskedInTheFirstIfTextsAreReadTwice) {
  for (const bool is_read_twice : {true, false}) {
    std::vector<NoteText> texts{{"qorvath"}, {"Patient: Elin Qorvath"}};
    const TextTraversal all = [&texts](const TextVisitor& visit) -> Status {
      for (NoteText& text : texts) HIPPOCRYPT_TRY_VOID(visit("p", {&text, 1}));
      return {};
    };
    const auto found = deidentify_texts({}, is_read_twice ? all : TextTraversal{}, all).value();
    EXPECT_EQ(texts[0].text, is_read_twice ? "[NAME]" : "qorvath");
    EXPECT_EQ(found.sum(), is_read_twice ? 2U : 1U);
  }
}

TEST_F(JsonlTest, SaysWhatIsWrongWithALine) {
  const auto detail = [this](const std::string& line) {
    const auto result = deidentify_line(line, 1, tags);
    return result.has_value() ? std::string{} : to_string(result.error());
  };
  EXPECT_THAT(detail("{"), HasSubstr("malformed: not a JSON object"));
  EXPECT_THAT(detail("[1]"), HasSubstr("not a JSON object"));
  EXPECT_THAT(detail("{\"a\":1}"), HasSubstr("no text"));
  EXPECT_THAT(detail("{\"text\":1}"), HasSubstr("must be a string"));
  EXPECT_THAT(detail("{\"messages\":[{}]}"), HasSubstr("content"));
  EXPECT_THAT(detail("{\"text\":\"x\",\"a\":" + std::string(100000, '[')), HasSubstr("deep"));
  EXPECT_THAT(detail(std::string(max_deidentify_line_bytes + 1, ' ')), HasSubstr("limit_exceeded"));
}

}  // namespace
}  // namespace hippocrypt::privacy
