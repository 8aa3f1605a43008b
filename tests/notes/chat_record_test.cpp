// Chat records: system and history fields, lists of messages, and JSON as a text.

#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

using ChatRecordTest = NoteFiles;

TEST_F(ChatRecordTest, ASystemTextStandsBeforeAPrompt) {
  const auto file = notes_of(R"({"system":"Be brief.","instruction":"Ask.","input":"X","output":"Y"}
{"system":"Be brief.","history":"Gout.","prompt":"Ask:","completion":"Y"})");
  EXPECT_EQ(file.notes.at(0).prompt, "Be brief.\n\nAsk.\n\nX\n\n");
  EXPECT_EQ(file.notes.at(1).prompt, "Be brief.\n\nGout.\n\nAsk:");
  EXPECT_EQ(file.report.count_of("system_field"), 2U);
}

TEST_F(ChatRecordTest, EmptyOrUnrelatedFieldsChangeNothing) {
  const auto file =
      notes_of(R"({"system":"","history":[],"instruction":"Ask.","input":{},"output":"Y"}
{"system":"heart","history":[1],"text":"Well.","prompt":{"a":1},"messages":[7]})");
  EXPECT_EQ(file.notes.at(0).prompt, "Ask.\n\n");
  EXPECT_EQ(whole_text(file.notes.at(1)), "Well.");
  EXPECT_TRUE(file.report.findings.empty());
  EXPECT_EQ(whole_text(notes_of("system,history,text\nheart,gout,Well.\n").notes.at(0)), "Well.");
}

TEST_F(ChatRecordTest, EveryFormGivesTheSameConversation) {
  const std::vector<Turn> turns{{Role::system, "S"},
                                {Role::user, "a"},
                                {Role::assistant, "b"},
                                {Role::user, "c"},
                                {Role::assistant, "d"}};
  const std::string s = R"({"role":"system","content":"S"},)",
                    ab = R"({"from":"human","value":"a"},{"from":"gpt","value":"b"})",
                    c = R"({"role":"user","content":[{"type":"text","text":"c"}]})",
                    d = R"({"role":"assistant","content":"d"})";
  const std::vector<std::string> lines{
      R"({"system":"S","history":[["a","b"]],"instruction":"c","output":"d"})",
      R"({"history":[)" + s + ab + R"(],"prompt":"c","completion":"d"})",
      R"({"system":"S","conversations":[)" + ab + "," + c + "," + d + "]}",
      R"({"system":"S","history":["a","b"],"messages":[)" + s + c + "," + d + "]}",
      R"({"prompt":[)" + s + ab + "," + c + R"(],"completion":[)" + d + "]}",
      R"({"completion":"d","prompt":[)" + s + ab + "," + c + "]}",
      "system,history,instruction,output\nS,\"[[\"\"a\"\",\"\"b\"\"]]\",c,d\n"};
  for (const std::string& line : lines) {
    const Note note = notes_of(line).notes.at(0);
    EXPECT_EQ(note.turns, turns) << line;
    EXPECT_EQ(note.prompt + note.text, "") << line;
  }
}

TEST_F(ChatRecordTest, JsonKeepsItsKeysAndNumbersAsWritten) {
  const std::string json = R"({ "z": [1.50, 1E3, -0, 123456789012345678901], "a": {"ü\"": null} })";
  const std::string compact = R"({"z":[1.50,1E3,-0,123456789012345678901],"a":{"ü\"":null}})";
  const auto first = [this](const std::string& line) { return notes_of(line).notes.at(0); };
  EXPECT_EQ(first(R"({"prompt":"a","completion":)" + json + "}").text, compact);
  EXPECT_EQ(whole_text(first(R"({"instruction":"a","output":["b"],"input":)" + json + "}")),
            "a\n\n" + compact + "\n\n[\"b\"]");
  EXPECT_EQ(whole_text(first(R"({"messages":[{"role":"assistant","content":)" + json + "}]}")),
            compact);
  // A string stays a string, whatever it looks like.
  EXPECT_EQ(
      first(R"({"prompt":"a","completion":"[{\"role\":\"user\",\"content\":\"b\"}]"})").prompt,
      "a");
}

TEST_F(ChatRecordTest, WhatCannotBeLearnedIsNamed) {
  expect_error(R"({"history":[["a"]],"prompt":"c","completion":"d"})", Errc::malformed,
               "the history must be a list of pairs");
  expect_error(R"({"messages":[{"role":"user","content":[{"type":"image_url"}]}]})",
               Errc::malformed, "a part of the type 'image_url'");
}

}  // namespace
}  // namespace hippocrypt::notes
