// hippocrypt notes as its users meet it.

#include "task/notes/note_file.hpp"
#include "tests/cli/program_runner.hpp"

namespace hippocrypt::cli {
namespace {

class NotesProgramTest : public ProgramRunner {
 protected:
  const std::string table_ =
      "SUBJECT_ID;WARD;TEXT\n1;B2;\"Chest clear; home.\"\n1.0;B2;\n2;B2;Well.\n";
};

TEST_F(NotesProgramTest, CheckSaysHowAFileIsRead) {
  write("export.csv", table_);
  const Outcome outcome = succeeded(run("notes check export.csv"));
  EXPECT_TRUE(contains_all(outcome.out,
                           {"export.csv: 2 notes of 2 patients, 1 of them held out",
                            "separated by ';' in UTF-8", "text from TEXT, patient from SUBJECT_ID",
                            "ignored: WARD", "left out, as there is no text to learn from: 1"}));
  EXPECT_THAT(outcome.out, Not(HasSubstr("Chest")));
}

TEST_F(NotesProgramTest, JsonHoldsNoText) {
  write("export.csv", table_);
  const Outcome outcome = succeeded(run("notes check export.csv --json"));
  const auto json = nlohmann::json::parse(outcome.out);
  EXPECT_EQ(json.at("format"), "table");
  EXPECT_EQ(json.at("fields").at("patient"), "SUBJECT_ID");
  EXPECT_TRUE(json.at("fields").at("note").is_null());
  EXPECT_EQ(json.at("without_text"), 1);
  EXPECT_THAT(outcome.out, Not(HasSubstr("Chest")));
}

TEST_F(NotesProgramTest, ExamplesAreForTerminals) {
  write("export.csv", table_);
  for (const char* const arguments :
       {"notes check export.csv --examples", "notes check export.csv --examples --json"}) {
    const Outcome outcome = run(arguments);
    expect_failure(outcome, 2, {"only on a terminal"});
    EXPECT_THAT(outcome.out, Not(HasSubstr("Chest")));
  }
}

TEST_F(NotesProgramTest, ConvertsWithNamedColumns) {
  write("export.csv", "FALL,BEFUND,REPORT\nA,Gut.,x\nB,Besser.,y\n");
  succeeded(run("notes convert export.csv --text BEFUND --patient FALL -o notes.jsonl"));
  const auto notes = notes::read_notes(folder() / "notes.jsonl").value().notes;
  ASSERT_EQ(notes.size(), 2U);
  EXPECT_EQ(notes[0].patient_id, "A");
  EXPECT_EQ(notes[1].text, "Besser.");
}

TEST_F(NotesProgramTest, ConvertNeitherInventsPatientsNorOverwritesItsInput) {
  write("texts.csv", "text\nGood.\nBetter.\n");
  ASSERT_EQ(run("notes convert texts.csv -o notes.jsonl").exit_code, 0) << read("err.txt");
  EXPECT_THAT(read("notes.jsonl"), Not(HasSubstr("patient_id")));
  EXPECT_EQ(run("notes convert texts.csv -o ./texts.csv").exit_code, 2);
  EXPECT_EQ(read("texts.csv"), "text\nGood.\nBetter.\n");
}

}  // namespace
}  // namespace hippocrypt::cli
