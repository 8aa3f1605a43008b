// Facts out of notes as users meet them, with the model that ships with the program.

#include <nlohmann/json.hpp>

#include "tests/cli/program_runner.hpp"

namespace hippocrypt::cli {
namespace {

using nlohmann::json;

const std::string model = std::string{HIPPOCRYPT_SOURCE_DIR} + "/data/extraction/model";

class ExtractionProgramTest : public ProgramRunner {
 protected:
  void write(const std::string& name, const std::string& text) const {
    std::ofstream{folder() / name} << text;
  }
};

TEST_F(ExtractionProgramTest, TheShippedModelFindsNearlyAllFactsOfItsOwnSpecialities) {
  ASSERT_EQ(run("synth --task extraction --form letter --speciality urology --seed 9 --patients 30 "
                "--heldout 0.9 --out notes.jsonl")
                .exit_code,
            0);
  const Outcome outcome = run("eval extraction --data notes.jsonl --json --model " + model);
  ASSERT_EQ(outcome.exit_code, 0) << outcome.err;
  const json base = json::parse(outcome.out).at("models").at(0);
  EXPECT_EQ(base.at("model"), "base model");
  const json& strict = base.at("all").at("strict");
  EXPECT_GT(strict.at("f1").get<double>(), 0.85);
  EXPECT_LE(strict.at("f1_low").get<double>(), strict.at("f1").get<double>());
  EXPECT_GE(base.at("all").at("lenient").at("f1").get<double>(), strict.at("f1").get<double>());
  const Outcome people = run("eval extraction --data notes.jsonl --model " + model);
  EXPECT_TRUE(contains(people.out, "strict F1 (95 %)")) << people.out;
}

TEST_F(ExtractionProgramTest, ExtractWritesATableThatIsSafeInASpreadsheet) {
  write("notes.csv",
        "patient,note_id,text\n"
        "=1+1,N1,\"I saw this 50 year old man because of fever. He takes aspirin 75 mg daily.\"\n"
        "B,N1,\"Examination: Müdigkeit. He takes zinc 5 mg daily.\"\n");
  const Outcome outcome = run("extract notes.csv --model " + model);
  ASSERT_EQ(outcome.exit_code, 0) << outcome.err;
  EXPECT_TRUE(outcome.out.starts_with("patient,note,kind,value,begin,end,in_note\n'=1+1,N1,"))
      << outcome.out;
  EXPECT_TRUE(contains(outcome.out, "'=1+1,N1,drug,aspirin 75 mg daily,54,73,yes\n"))
      << outcome.out;
  EXPECT_TRUE(contains(outcome.err, "2 notes, ")) << outcome.err;
  const Outcome lines = run("extract notes.csv --format jsonl --model " + model);
  EXPECT_EQ(json::parse(lines.out.substr(0, lines.out.find('\n'))).at("patient"), "=1+1");
}

TEST_F(ExtractionProgramTest, LongNotesAreReadInPartsAndNoneIsLost) {
  std::string text;
  for (int i = 0; i < 60; ++i) text += "He takes aspirin 75 mg daily. ";
  const std::string one_word(3000, 'x');
  write("notes.csv",
        "patient,text\nA," + text + "\nB,He denies fever.\nC," + one_word + " He denies gout.\n");
  const Outcome outcome = run("extract notes.csv -o facts.csv --model " + model);
  ASSERT_EQ(outcome.exit_code, 0) << outcome.err;
  EXPECT_TRUE(contains(outcome.err, "2 notes read in parts")) << outcome.err;
  const std::string table = read("facts.csv");
  EXPECT_TRUE(contains(table, "\nA,")) << table;
  EXPECT_TRUE(contains(table, "\nB,")) << table;
  const std::string row = ",drug,aspirin 75 mg daily,";
  EXPECT_TRUE(contains(table, row)) << table;
  EXPECT_EQ(table.find(row), table.rfind(row)) << "a fact of many parts stands there once";
}

TEST_F(ExtractionProgramTest, GenerateWritesJsonOfASchema) {
  write("schema.json",
        R"({"type":"object","properties":{"age":{"type":"integer"}},"required":["age"]})");
  const std::string command = "generate --prompt 'A man of 70' --max-tokens 30 --model " + model;
  const Outcome outcome = run(command + " --schema schema.json");
  ASSERT_EQ(outcome.exit_code, 0) << outcome.err;
  EXPECT_TRUE(json::parse(outcome.out).at("age").is_number());
  write("schema.json", R"({"type":"string","format":"date"})");
  const Outcome refused = run(command + " --schema schema.json");
  EXPECT_EQ(refused.exit_code, 1);
  EXPECT_TRUE(contains(refused.err, "schema.json: 'format' cannot be kept")) << refused.err;
}

TEST_F(ExtractionProgramTest, SaysWhatIsMissing) {
  write("texts.jsonl", R"({"patient_id":"A","split":"heldout","text":"Well."})");
  const Outcome texts = run("eval extraction --data texts.jsonl --model " + model);
  EXPECT_EQ(texts.exit_code, 2);
  EXPECT_TRUE(contains(texts.err, "no prompts with facts as completions")) << texts.err;
  const Outcome nothing = run("eval extraction");
  EXPECT_EQ(nothing.exit_code, 2);
  EXPECT_TRUE(contains(nothing.err, "--run, or --model with --data")) << nothing.err;
}

}  // namespace
}  // namespace hippocrypt::cli
