// Facts out of notes as users meet them, with the model that ships with the program.

#include "tests/cli/program_runner.hpp"

#include "tests/support/paths.hpp"

namespace hippocrypt::cli {
namespace {

const std::string extraction_model = in_source("data/extraction/model");

using ExtractionProgramTest = ProgramRunner;

TEST_F(ExtractionProgramTest, TheShippedModelFindsNearlyAllFactsOfItsOwnSpecialities) {
  succeeded(
      run("synth --task extraction --form letter --speciality urology --seed 9 --patients 30 "
          "--heldout 0.9 --out notes.jsonl"));
  const json document =
      printed_json(run("eval extraction --data notes.jsonl --json --model " + extraction_model));
  const json& base = document.at("models").at(0);
  EXPECT_EQ(base.at("model"), "base model");
  const json& strict = base.at("all").at("strict");
  EXPECT_GT(strict.at("f1").get<double>(), 0.85);
  EXPECT_LE(strict.at("f1_low").get<double>(), strict.at("f1").get<double>());
  EXPECT_GE(base.at("all").at("lenient").at("f1").get<double>(), strict.at("f1").get<double>());
  const Outcome people = run("eval extraction --data notes.jsonl --model " + extraction_model);
  EXPECT_TRUE(contains(people.out, "strict F1 (95 %)")) << people.out;
}

TEST_F(ExtractionProgramTest, ExtractWritesATableThatIsSafeInASpreadsheet) {
  write("notes.csv",
        "patient,note_id,text\n"
        "=1+1,N1,\"I saw this 50 year old man because of fever. He takes aspirin 75 mg daily.\"\n"
        "B,N1,\"Examination: Müdigkeit. He takes zinc 5 mg daily.\"\n");
  const Outcome outcome = succeeded(run("extract notes.csv --model " + extraction_model));
  EXPECT_TRUE(outcome.out.starts_with(
      "patient,note,kind,value,begin,end,in_note,confidence,assertion\n'=1+1,N1,"))
      << outcome.out;
  EXPECT_THAT(outcome.out, HasSubstr("'=1+1,N1,drug,aspirin 75 mg daily,54,73,yes,"));
  EXPECT_TRUE(contains(outcome.err, "2 notes, ")) << outcome.err;
  const Outcome lines = run("extract notes.csv --format jsonl --model " + extraction_model);
  EXPECT_EQ(json::parse(lines.out.substr(0, lines.out.find('\n'))).at("patient"), "=1+1");
}

TEST_F(ExtractionProgramTest, LongNotesAreReadInPartsAndNoneIsLost) {
  std::string text;
  for (int i = 0; i < 60; ++i) text += "He takes aspirin 75 mg daily. ";
  const std::string one_word(3000, 'x');
  write("notes.csv",
        "patient,text\nA," + text + "\nB,He denies fever.\nC," + one_word + " He denies gout.\n");
  const Outcome outcome =
      succeeded(run("extract notes.csv -o facts.csv --model " + extraction_model));
  EXPECT_TRUE(contains(outcome.err, "2 notes read in parts")) << outcome.err;
  const std::string table = read("facts.csv");
  EXPECT_TRUE(contains_all(table, {"\nA,", "\nB,"}));
  const std::string row = ",drug,aspirin 75 mg daily,";
  EXPECT_TRUE(contains(table, row)) << table;
  EXPECT_NE(table.find(row), table.rfind(row)) << "each mention has a row";
}

TEST_F(ExtractionProgramTest, GenerateWritesJsonOfASchema) {
  write("schema.json",
        R"({"type":"object","properties":{"age":{"type":"integer"}},"required":["age"]})");
  const std::string command =
      "generate --prompt 'A man of 70' --max-tokens 30 --model " + extraction_model;
  const Outcome outcome = succeeded(run(command + " --schema schema.json"));
  EXPECT_TRUE(json::parse(outcome.out).at("age").is_number());
  write("schema.json", R"({"type":"string","format":"regex"})");
  expect_failure(run(command + " --schema schema.json"), 1,
                 {"schema.json: 'format' cannot be enforced"});
}

TEST_F(ExtractionProgramTest, SaysWhatIsMissing) {
  write("texts.jsonl", R"({"patient_id":"A","split":"heldout","text":"Well."})");
  expect_failure(run("eval extraction --data texts.jsonl --model " + extraction_model), 2,
                 {"no prompts with facts as completions"});
  expect_failure(run("eval extraction"), 2, {"--run, or --model with --data"});
}

}  // namespace
}  // namespace hippocrypt::cli
