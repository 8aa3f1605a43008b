// hippocrypt deidentify as its users meet it.

#include "tests/cli/program_runner.hpp"

namespace hippocrypt::cli {
namespace {

class DeidentifyProgramTest : public ProgramRunner {
 protected:
  Outcome run(const std::string& arguments) const {
    return ProgramRunner::run("deidentify " + arguments);
  }

  const std::string notes_ =
      R"({"patient_id":"p","note_id":"1","own":true,"text":"qorvath walks since 3/4/2021"})"
      "\n\n"
      R"({"patient_id":"p","note_id":"2","text":"Patient: Elin Qorvath, MRN 448213"})"
      "\n";
};

TEST_F(DeidentifyProgramTest, MasksAFileInTwoPasses) {
  write("notes.jsonl", notes_);
  succeeded(run("notes.jsonl --out clean.jsonl --report report.jsonl"));
  EXPECT_EQ(read("clean.jsonl"),
            R"({"patient_id":"p","note_id":"1","own":true,"text":"[NAME] walks since [DATE 2021]"})"
            "\n"
            R"({"patient_id":"p","note_id":"2","text":"Patient: [NAME], MRN [MRN]"})"
            "\n");
  EXPECT_THAT(read("err.txt"), HasSubstr("2 notes: 4 identifiers replaced"));
  EXPECT_THAT(read("report.jsonl"), Not(HasSubstr("orvath")));
  EXPECT_EQ(nlohmann::json::parse(read("report.jsonl").substr(0, read("report.jsonl").find('\n')))
                .at("line"),
            1);
}

TEST_F(DeidentifyProgramTest, ReadsOtherFormatsAsNotes) {
  write("notes.csv", "SUBJECT_ID,DOCTOR,TEXT\n7,Qorvath,\"Seen, 3/4/2021\"\n");
  succeeded(run("notes.csv --out clean.jsonl"));
  const auto note = nlohmann::json::parse(read("clean.jsonl"));
  EXPECT_EQ(note.at("patient_id"), "7");
  EXPECT_EQ(note.at("text"), "Seen, [DATE 2021]");
  EXPECT_THAT(read("clean.jsonl"), Not(HasSubstr("Qorvath")));
  EXPECT_THAT(read("err.txt"), HasSubstr("ignored: DOCTOR"));
  write("letter.txt", "Mr. Elin Qorvath was seen.\n");
  expect_failure(run("letter.txt"), 1, {"single texts belong into a folder"});
}

TEST_F(DeidentifyProgramTest, MasksStandardInputLikeAFile) {
  write("notes.jsonl", notes_);
  succeeded(run("- < notes.jsonl"));
  EXPECT_THAT(read("out.txt"), HasSubstr("[NAME] walks"));  // the name comes later
  EXPECT_THAT(read("out.txt"), HasSubstr("Patient: [NAME], MRN [MRN]"));
}

TEST_F(DeidentifyProgramTest, ReadsTablesFromPipes) {
  write("notes.csv", "SUBJECT_ID,TEXT\n7,\"Seen, 3/4/2021\"\n");
  EXPECT_THAT(succeeded(run("- < notes.csv")).out, HasSubstr("Seen, [DATE 2021]"));
  EXPECT_THAT(succeeded(run("/dev/stdin < notes.csv")).out, HasSubstr("Seen, [DATE 2021]"));
}

TEST_F(DeidentifyProgramTest, ConvertsMarkupBeforeMaskingOnEveryPath) {
  write("notes.jsonl", R"({"own":1,"text":"{\\rtf1 Mrs M\\'fc{\\b ller} has gout.}"})"
                       "\n"
                       R"({"own":2,"text":"<p>Mrs M&uuml;<b>ller</b> has gout.</p>"})"
                       "\n");
  write("notes.csv",
        "TEXT\n{\\rtf1 Mrs M\\'fc{\\b ller} has gout.}\n<p>Mr M&uuml;ller has gout.</p>\n");
  for (const std::string input : {"notes.jsonl", "- < notes.jsonl", "notes.csv", "- < notes.csv"}) {
    const Outcome masked = succeeded(run(input));
    EXPECT_THAT(masked.out, HasSubstr(R"("text":"Mrs [NAME] has gout.")")) << input;
    EXPECT_THAT(masked.out, Not(HasSubstr("ller"))) << input;
    EXPECT_THAT(masked.err, HasSubstr("1 from RTF, 1 from HTML")) << input;
  }
  EXPECT_EQ(printed_json(run("notes.jsonl -o clean.jsonl --json")).at("converted").at("rtf"), 1);
  EXPECT_THAT(read("clean.jsonl"), HasSubstr(R"({"own":2,"text":"Mrs [NAME] has gout."})"));
  expect_failure(run("notes.csv --markup keep"), 2, {"would hide parts of names"});
}

TEST_F(DeidentifyProgramTest, TakesTheReadingFlags) {
  write("notes.jsonl", R"({"who":"7","text":"final","finding":"Seen 3/4/2021"})"
                       "\n");
  for (const std::string input : {"notes.jsonl", "- < notes.jsonl"}) {
    const auto note =
        nlohmann::json::parse(succeeded(run("--text finding --patient who " + input)).out);
    EXPECT_EQ(note.at("patient_id"), "7");
    EXPECT_EQ(note.at("text"), "Seen [DATE 2021]");
  }
}

TEST_F(DeidentifyProgramTest, MovesOffsetsOrSaysThatTheyAreRemoved) {
  write("notes.jsonl", R"({"text":"MRN 448213 has gout.","label":[[15,19,"Diagnosis"]]})"
                       "\n"
                       R"({"text":"MRN 448213 has gout.","label":[[15,99,"Diagnosis"]]})"
                       "\n");
  const Outcome masked = succeeded(run("notes.jsonl"));
  EXPECT_THAT(masked.out, HasSubstr("[[14,18,"));
  EXPECT_THAT(masked.out, Not(HasSubstr("15")));
  EXPECT_THAT(masked.err, HasSubstr("warning: 1 notes lost the field"));
}

TEST_F(DeidentifyProgramTest, MasksNamesInOtherFieldsAndRefusesThemInIds) {
  write("named.jsonl", R"({"patient_id":"Elin Qorvath","text":"Well."})");
  expect_failure(run("named.jsonl"), 2, {"named.jsonl:1: patient_id holds a name"});
  write("coded.jsonl", R"({"patient_id":"st-anna-17","text":"Well."})");
  EXPECT_THAT(succeeded(run("coded.jsonl")).err, HasSubstr("warning: patient_id holds names"));
  write("notes.jsonl", R"({"note_id":"Dr. Ann Lee","author":"Dr. Karen Hill","text":"Well."})");
  expect_failure(run("notes.jsonl"), 2, {"--fields note_id"});
  succeeded(run("notes.jsonl --fields note_id"));
  EXPECT_THAT(read("out.txt"), HasSubstr(R"("note_id":"Dr. [NAME]","author":"Dr. [NAME]")"));
  expect_failure(run("coded.jsonl --fields autor"), 2, {"--fields autor: no note has this field"});
  EXPECT_EQ(run("notes.jsonl --fields patient_id").exit_code, 2);
}

TEST_F(DeidentifyProgramTest, SurrogatesNeedAKeyAndStayTheSame) {
  write("notes.jsonl", notes_);
  expect_failure(run("notes.jsonl --mode surrogate"), 2, {"--key"});
  succeeded(run("notes.jsonl --mode surrogate --key secret --out a.jsonl"));
  succeeded(run("notes.jsonl --mode surrogate --key secret --out b.jsonl"));
  EXPECT_EQ(read("a.jsonl"), read("b.jsonl"));
  EXPECT_THAT(read("a.jsonl"), Not(HasSubstr("orvath")));
  succeeded(run("notes.jsonl --mode surrogate --key other --out c.jsonl"));
  EXPECT_NE(read("a.jsonl"), read("c.jsonl"));
}

TEST_F(DeidentifyProgramTest, NamesTheLineThatIsWrongAndLeavesNoHalfFile) {
  write("notes.jsonl", notes_ + "{\"a\":1}\n");
  expect_failure(run("notes.jsonl --out clean.jsonl"), 1, {"error: notes.jsonl:4: no text"});
  EXPECT_FALSE(std::filesystem::exists(folder() / "clean.jsonl"));
  expect_failure(run("missing.jsonl"), 1, {"error: missing.jsonl: cannot be opened"});
  write("long.jsonl", "{\"text\":\"" + std::string(5U << 20, 'a') + "\"}\n");
  expect_failure(run("long.jsonl"), 1, {"long.jsonl:1: the line is longer than 4194304 bytes"});
}

TEST_F(DeidentifyProgramTest, RefusesFlagsThatDoNotFit) {
  EXPECT_EQ(run("").exit_code, 2);
  EXPECT_EQ(run("notes.jsonl --json").exit_code, 2);
  EXPECT_EQ(run("notes.jsonl --mode rhyme").exit_code, 2);
  EXPECT_EQ(run("notes.jsonl --key k").exit_code, 2);
  expect_failure(run("--evaluate --misses"), 2, {"held-out"});
}

TEST_F(DeidentifyProgramTest, MeasuresItselfAndSaysWhatItDoesNotPromise) {
  const auto json = printed_json(run("--evaluate --notes 60 --json"));
  EXPECT_EQ(json.at("notes"), 60);
  EXPECT_EQ(json.at("categories").size(), 19U);
  EXPECT_THAT(json.at("limits").get<std::string>(), HasSubstr("does not make text compliant"));
  succeeded(run("--evaluate --notes 60"));
  EXPECT_TRUE(contains_all(read("out.txt"), {"health_plan", "20 points or more"}));
  EXPECT_THAT(succeeded(run("--help")).out, HasSubstr("does not make text compliant"));
}

TEST_F(DeidentifyProgramTest, MeasuresOnI2b2Files) {
  std::filesystem::create_directories(folder() / "xml");
  write("xml/1.xml",
        "<deIdi2b2><TEXT><![CDATA[Patient: Ada Zorn]]></TEXT><TAGS><NAME start=\"9\" end=\"17\" "
        "TYPE=\"PATIENT\"/></TAGS></deIdi2b2>");
  const auto json = printed_json(run("--i2b2 xml --json"));
  EXPECT_EQ(json.at("categories").at("name").at("recall").at("count"), 1);
  write("xml/2.xml", "<deIdi2b2>");
  expect_failure(run("--i2b2 xml"), 1, {"2.xml: not valid XML"});
}

}  // namespace
}  // namespace hippocrypt::cli
