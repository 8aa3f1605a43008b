// Inputs with their answers: their columns, their messages and their privacy units.

#include "task/notes/same_input.hpp"
#include "task/notes/verbatim.hpp"
#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

using PairReadingTest = NoteFiles;

ReadOptions for_generation(std::string input = {}, std::vector<std::string> trained = {}) {
  return {.asked = {.reads_inputs = true}, .pairs = {true, std::move(input), std::move(trained)}};
}

bool has_pair_notice(const NoteFile& file, const std::string& code) {
  return std::ranges::count(file.report.pairs.notices, code, &Notice::code) > 0;
}

TEST_F(PairReadingTest, TheAnswerDoesNotChangeWhatIsAsked) {
  const std::pair<std::string, std::string> records[] = {
      {R"({"history":[["a","b"]],"instruction":"c")", R"(,"output":"d"})"},
      {R"({"system":"S","input":"c")", R"(,"output":"d"})"},
      {R"({"context":"a","instruction":"c")", R"(,"output":"d"})"},
      {R"({"prompt":[{"role":"user","content":"c"}])", R"(,"completion":"d"})"}};
  for (const auto& [question, answer] : records) {
    Note trained = notes_of(question + answer, for_generation()).notes.at(0);
    if (!trained.turns.empty()) trained.turns.pop_back();
    const Note asked = notes_of(question + "}", verbatim_reading(for_generation())).notes.at(0);
    EXPECT_EQ(asked.turns, trained.turns) << question;
    EXPECT_EQ(asked.prompt, trained.prompt) << question;
  }
}

TEST_F(PairReadingTest, OnlyTheSecondRulesMakeASystemMessage) {
  const std::string table = "system,input,output\nS,a,b\n";
  EXPECT_EQ(notes_of(table, for_generation()).notes.at(0).turns.at(0), (Turn{Role::system, "S"}));
  EXPECT_EQ(notes_of(table, {.asked = {.reads_inputs = true}}).notes.at(0).prompt, "S\n\na");
}

TEST_F(PairReadingTest, ATemplateComposesColumns) {
  const ReadOptions options = for_generation(R"({Age}/{history}/{text} {"a": 1})");
  for (const char* bytes : {"age,history,report,answer\n7,NULL, {Age} ,b\n",
                            R"({"age":7,"history":null,"report":"{Age}","answer":"b"})"}) {
    const NoteFile file = notes_of(bytes, options);
    EXPECT_EQ(file.notes.at(0).prompt, R"(7//{Age} {"a": 1})");
    EXPECT_EQ(file.notes.at(0).text, "b");
    EXPECT_THAT(file.report.pairs.inputs, ::testing::ElementsAre("age", "history", "report"));
  }
  expect_error("age,report,answer\n7,a,b\n", Errc::malformed, "'history'", options);
  expect_error("age,history,report\n7,a,b\n", Errc::malformed, "--answer", options);
}

TEST_F(PairReadingTest, TrainedColumnsComeBeforeUsualNames) {
  for (const std::string name : {"input", "question", "prompt", "report", "complaint", "output",
                                 "history", "conversation"}) {
    const ReadOptions options = verbatim_reading(for_generation("", {name}));
    for (const std::string& bytes :
         {"notes,context,system," + name + "\nx,y,z,a\n", R"({"notes":"x",")" + name + R"(":"a"})"})
      EXPECT_EQ(id_of_input(notes_of(bytes, options).notes.at(0)),
                id_of_input(notes_of("text\na\n").notes.at(0)))
          << bytes;
    EXPECT_TRUE(has_pair_notice(notes_of("notes\nx\n", options), "other_columns"));
  }
}

TEST_F(PairReadingTest, IgnoredInputsAreNamedAndRowNumbersAreNoInputs) {
  ReadOptions options = for_generation();
  options.answer = "answer";
  EXPECT_TRUE(
      has_pair_notice(notes_of("note,question,answer\na,b,c\n", options), "column_ignored"));
  for (const char* bytes : {"note,answer,input_cut,input\n1,b,no,a\n",
                            R"({"note":"1","answer":"b","input_cut":false,"input":"a"})"})
    EXPECT_EQ(notes_of(bytes, options).notes.at(0).prompt, "a");
}

TEST_F(PairReadingTest, AFieldOfFewRecordsIsNotRecorded) {
  const NoteFile file = notes_of(R"({"system":"S","input":"a","output":"b"}
{"input":"c","output":"d"}
{"input":"e","output":"f"})",
                                 for_generation());
  EXPECT_THAT(file.report.pairs.usual_inputs, ::testing::ElementsAre("input"));
}

TEST_F(PairReadingTest, RowsWithOneInputAreOneUnit) {
  const std::string table = "note_id,input,answer\n1,a b,x\n1,a  b,y\n2,c,x\n";
  const NoteFile file = notes_of(table, for_generation()), earlier = notes_of(table);
  EXPECT_EQ(file.notes.at(0).patient_id, file.notes.at(1).patient_id);
  EXPECT_NE(file.notes.at(0).patient_id, file.notes.at(2).patient_id);
  EXPECT_NE(earlier.notes.at(0).patient_id, earlier.notes.at(1).patient_id);
  EXPECT_FALSE(trained_inputs_warning(file.notes));
  EXPECT_TRUE(trained_inputs_warning(
      notes_of("split,input,answer\ntrain,a,x\ntest,a,y\n", for_generation()).notes));
}

TEST_F(PairReadingTest, RejectedAndEarlierAnswersAreNotLearned) {
  const std::string lines = R"({"prompt":"a","completion":"b","label":false}
{"prompt":[{"role":"assistant","content":"a"}],"completion":"b","label":true})";
  const NoteFile file = notes_of(lines, for_generation());
  ASSERT_EQ(file.notes.size(), 1U);
  EXPECT_FALSE(file.notes[0].turns.at(0).is_learned);
  const NoteFile earlier = notes_of(lines);
  EXPECT_TRUE(earlier.notes.at(1).turns.at(0).is_learned);
  EXPECT_TRUE(has_pair_notice(earlier, "doubtful_answers"));
}

TEST_F(PairReadingTest, TextPartsLoseTheirWrapper) {
  for (const std::string content :
       {R"([{"type":"text","value":"a"}])", R"([{"text":"a"}])", R"({"type":"text","text":"a"})",
        R"([{"type":"thinking","thinking":"x"},{"type":"text","text":{"value":"a"}}])"}) {
    const std::string line = R"({"messages":[{"role":"assistant","content":)" + content + "}]}";
    EXPECT_EQ(whole_text(notes_of(line, for_generation()).notes.at(0)), "a");
    EXPECT_EQ(whole_text(notes_of(line).notes.at(0)), content);
  }
}

}  // namespace
}  // namespace hippocrypt::notes
