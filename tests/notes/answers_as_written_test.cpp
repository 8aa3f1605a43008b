// An answer is read as it was written, and a blank one as the user says.

#include "task/notes/reading/pair_notices.hpp"
#include "task/notes/supplied_notes.hpp"
#include "task/notes/verbatim.hpp"
#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

using AnswersAsWrittenTest = NoteFiles;

ReadOptions reading_answers(std::string uncoded = {}, std::string answer = {}) {
  return {.uncoded = std::move(uncoded),
          .answer = std::move(answer),
          .asked = {.reads_inputs = true},
          .pairs = {.has_second_rules = true}};
}

std::string last_answer(const Note& note) {
  return note.turns.empty() ? note.text : note.turns.back().text;
}

TEST_F(AnswersAsWrittenTest, MarkupIsConvertedOnlyInInputs) {
  const std::pair<const char*, const char*> files[] = {
      {"input,answer\n<p>a &amp; b</p>,<b>a</b> &amp; b\n", ""},
      {"input,first,second\n<p>a &amp; b</p>,<b>a</b>,&amp; b\n", "{first} {second}"},
      {R"({"prompt":"<p>a &amp; b</p>","completion":"<b>a</b> &amp; b"})", ""},
      {R"({"messages":[{"role":"user","content":"<p>a &amp; b</p>"},)"
       R"({"role":"assistant","content":"<b>a</b> &amp; b"}]})",
       ""}};
  for (const auto& [bytes, answer] : files) {
    SCOPED_TRACE(bytes);
    ReadOptions options = reading_answers("", answer);
    const NoteFile file = notes_of(bytes, options);
    const Note& note = file.notes.at(0);
    EXPECT_EQ(note.turns.empty() ? note.prompt : note.turns.front().text, "a & b");
    EXPECT_EQ(last_answer(note), "<b>a</b> &amp; b");
    EXPECT_EQ(file.report.count_of(answer_markup.key), 1U);
    EXPECT_EQ(last_answer(notes_of(bytes, verbatim_reading(options)).notes.at(0)),
              last_answer(note));
    options.is_of_earlier_run = true;
    EXPECT_EQ(last_answer(notes_of(bytes, options).notes.at(0)), "a & b");
  }
}

TEST_F(AnswersAsWrittenTest, OnlyFactsToExtractAreConvertedWithTheirDocument) {
  const std::string bytes = R"({"prompt":"M&uuml;ller","completion":{"name":"M&uuml;ller"}})";
  EXPECT_EQ(notes_of(bytes).notes.at(0).text, R"({"name":"Müller"})");
  EXPECT_EQ(notes_of(bytes, reading_answers()).notes.at(0).text, R"({"name":"M&uuml;ller"})");
}

TEST_F(AnswersAsWrittenTest, CodesAndWordsForNothingStay) {
  for (const std::string answer :
       {"250.00", "1e3", "-0.50", "true", "007", "None", "NA", "N/A", "-"}) {
    EXPECT_EQ(notes_of("input,answer\na," + answer + '\n', reading_answers()).notes.at(0).text,
              answer);
  }
  for (const std::string answer : {"250.00", "1e3", "-0.50", "true", "[]"}) {
    const std::string bytes = R"({"input":"a","answer":)" + answer + '}';
    EXPECT_EQ(notes_of(bytes, reading_answers()).notes.at(0).text, answer);
  }
}

TEST_F(AnswersAsWrittenTest, ABlankAnswerIsNoneOrUnknown) {
  const std::string answered = R"({"input":"a","output":"b"})"
                               "\n";
  for (const std::string& bytes : std::vector<std::string>{
           "input,output\na,b\nc,\n", "input,output\na,b\nc, \n", "input,output\na,b\nc,NULL\n",
           "system,input,output\ns,a,b\ns,c,\n", answered + R"({"input":"c","output":""})",
           answered + R"({"input":"c","output":null})", answered + R"({"input":"c","output":NaN})",
           answered + R"({"input":"c"})",
           R"({"prompt":"c"})"
           "\n" +
               answered,
           answered + R"({"prompt":[{"role":"user","content":"c"}]})",
           answered + R"({"history":[["d","e"]],"input":"c","output":""})",
           answered + R"({"messages":[{"role":"user","content":"c"},)"
                      R"({"role":"assistant","content":""}]})"}) {
    SCOPED_TRACE(bytes);
    for (const auto& [uncoded, finding] :
         {std::pair{"", unsettled_answers}, {"unknown", unknown_answers}}) {
      const NoteFile file = notes_of(bytes, reading_answers(uncoded));
      EXPECT_EQ(file.notes.size(), 1U);
      EXPECT_EQ(file.report.count_of(finding.key), 1U);
      EXPECT_EQ(file.report.without_text, 0U);
    }
    ReadOptions options = reading_answers("none");
    const NoteFile file = notes_of(bytes, options);
    const auto blank = std::ranges::find(file.notes, true, &Note::has_blank_answer);
    ASSERT_NE(blank, file.notes.end());
    EXPECT_EQ(last_answer(*blank), "");
    EXPECT_EQ(blank->turns.empty() ? blank->prompt : blank->turns.end()[-2].text, "c");
    ASSERT_TRUE(write_notes(folder() / "converted", file.notes));
    EXPECT_EQ(
        value_of(read_notes(folder() / "converted", options)).report.count_of(blank_answers.key),
        1U);
  }
}

TEST_F(AnswersAsWrittenTest, NoneMakesNoPairOfABlankInputOrAMissingField) {
  ReadOptions options = reading_answers("none");
  const std::string table = "input,output\na,b\n,c\n ,NULL\nd,\n";
  EXPECT_EQ(notes_of(table, options).notes.size(), 2U);
  EXPECT_EQ(notes_of(table, options).report.without_text, 2U);
  options.is_of_earlier_run = true;
  EXPECT_EQ(notes_of(table, options).notes.size(), 1U);
  expect_error(R"({"input":"a","reply":"b"})", Errc::malformed, "'repyl'",
               reading_answers("none", "repyl"));
}

TEST_F(AnswersAsWrittenTest, SuppliedNotesFollowTheSameRules) {
  const NoteFile file =
      value_of(read_supplied_notes({{.patient_id = "a", .text = "<b>c</b>", .prompt = "c"},
                                    {.patient_id = "b", .text = "", .prompt = "d"}},
                                   "source", {.uncoded = "none"}));
  EXPECT_EQ(file.notes.at(0).text, "<b>c</b>");
  EXPECT_TRUE(file.notes.at(1).has_blank_answer);
}

}  // namespace
}  // namespace hippocrypt::notes
