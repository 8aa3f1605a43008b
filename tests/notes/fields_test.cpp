// Which fields a note is made of.

#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::ElementsAre;

class FieldsTest : public NoteFiles {};

TEST_F(FieldsTest, FindsTheNamesThatPeopleUse) {
  for (const std::string text : {"text", "TEXT", "Note", "note_text", "Report", "CONTENT"}) {
    for (const std::string patient : {"patient_id", "SUBJECT_ID", "Pat-ID", "person id", "MRN"}) {
      EXPECT_THAT(texts("{\"" + patient + "\":\"7\",\"" + text + "\":\"Well.\",\"ward\":\"B\"}"),
                  ElementsAre("7: Well."))
          << text << ' ' << patient;
    }
  }
}

TEST_F(FieldsTest, NeverGuessesBetweenTwoTexts) {
  const std::string table = "mrn,Report,TEXT\n1,a,b\n";
  expect_error(table, Errc::malformed,
               ":1: 'Report' and 'TEXT' could both be the text; name the field to use with "
               "--text Report");
  expect_error("{\"text\":\"a\"}\n{\"text\":\"a\",\"note\":\"b\"}\n", Errc::malformed,
               ":2: 'text' and 'note' could both be the text");
  EXPECT_THAT(texts(table, {.text = "TEXT"}), ElementsAre("1: b"));
  EXPECT_THAT(texts(table, {.text = "report"}), ElementsAre("1: a"));
}

TEST_F(FieldsTest, TakesWhatTheCallerNames) {
  const auto file = notes_of("fall,befund,text,nr,teil\nA,Gut.,x,5,test\nB,Besser.,y,6,train\n",
                             {.text = "befund", .patient = "fall", .note = "nr", .split = "teil"});
  EXPECT_EQ(file.notes[0], (Note{.patient_id = "A",
                                 .note_id = "5",
                                 .speciality = "any",
                                 .text = "Gut.",
                                 .split = Split::heldout}));
  EXPECT_THAT(file.report.ignored, ElementsAre("text"));
  // To the letter, where the case alone differs.
  EXPECT_THAT(texts("mrn,TEXT,text\n1,a,b\n", {.text = "text"}), ElementsAre("1: b"));
}

TEST_F(FieldsTest, ANamedFieldMustBeThere) {
  expect_error("mrn,text\n1,a\n", Errc::malformed,
               "there is no field 'befund'; the fields are mrn, text", {.text = "befund"});
  expect_error("mrn,text\n1,a\n", Errc::malformed, "there is no field 'fall'", {.patient = "fall"});
  expect_error("{\"text\":\"a\"}", Errc::malformed, "there is no field 'fall'",
               {.patient = "fall"});
}

TEST_F(FieldsTest, AnObjectWithoutATextIsToldItsFields) {
  expect_error(R"({"text":null,"befund":"a"})"
               "\n"
               R"({"patient_id":1,"befund":"a"})",
               Errc::malformed,
               ":2: no field is known to hold the text; the fields are befund, patient_id");
  expect_error(R"({"data":[{"text":"a"}]})", Errc::malformed, "the fields are data");
  expect_error(
      R"({"notes":[{"text":"a"}]})", Errc::malformed,
      "field 'notes' is an array; it must be a string, and a list of notes the whole file");
}

TEST_F(FieldsTest, ReadsAlpaca) {
  const auto file =
      notes_of(R"({"instruction":"Summarise.","input":"Pain since May.","output":"Pain."})"
               "\n"
               R"({"instruction":"Say hello.","input":"","output":"Hello.","prompt":"all of it"})");
  EXPECT_EQ(file.notes[0].prompt, "Summarise.\n\nPain since May.\n\n");
  EXPECT_EQ(file.notes[0].text, "Pain.");
  EXPECT_EQ(file.notes[1].prompt, "Say hello.\n\n");
}

TEST_F(FieldsTest, ReadsConversationsOfBothKinds) {
  const std::vector<Turn> turns{
      {Role::system, "Be brief."}, {Role::user, "BP?"}, {Role::assistant, "120/80"}};
  for (const std::string line :
       {R"({"conversations":[{"from":"system","value":"Be brief."},{"from":"human","value":"BP?"},)"
        R"({"from":"gpt","value":"120/80","weight":1}]})",
        R"({"messages":[{"role":"system","content":"Be brief."},{"role":"user","content":"BP?"},)"
        R"({"role":"assistant","content":"120/80","meta":{"content":[1]}}]})"}) {
    const auto file = notes_of(line);
    EXPECT_EQ(file.notes[0].turns, turns);
  }
}

TEST_F(FieldsTest, NamingTheTextDecidesBetweenForms) {
  const std::string line = R"({"instruction":"Ask.","output":"Answer.","text":"Whole."})";
  expect_error(line, Errc::malformed, "'text' and 'output' could both be the text");
  const auto whole = notes_of(line, {.text = "text"});
  EXPECT_EQ(whole.notes[0].text, "Whole.");
  const auto pair = notes_of(line, {.text = "output"});
  EXPECT_EQ(whole_text(pair.notes[0]), "Ask.\n\nAnswer.");
}

TEST_F(FieldsTest, JsonNumbersAreIds) {
  EXPECT_THAT(
      texts("{\"patient_id\":1,\"text\":\"a\"}\n{\"patient_id\":\"1\",\"text\":\"b\"}\n"
            "{\"patient_id\":1.0,\"text\":\"c\"}\n{\"patient_id\":\"1.0\",\"text\":\"d\"}\n"
            "{\"patient_id\":1e5,\"text\":\"e\"}\n"
            "{\"patient_id\":123456789012345678901234,\"text\":\"f\"}\n"),
      ElementsAre("1: a", "1: b", "1: c", "1: d", "100000: e", "123456789012345678901234: f"));
  // Where all are strings, they are what they are.
  EXPECT_THAT(
      texts("{\"patient_id\":\"1.0\",\"text\":\"a\"}\n{\"patient_id\":\"1\",\"text\":\"b\"}"),
      ElementsAre("1.0: a", "1: b"));
}

TEST_F(FieldsTest, ANoteMayHaveARowForEachLabel) {
  const auto file = notes_of("mrn,note_id,label,text\n1,9,gout,a\n1,9,None,a\n1,9,gout,a\n");
  ASSERT_EQ(file.notes.size(), 1U);
  ASSERT_NE(file.notes[0].annotations, nullptr);
  EXPECT_THAT(file.notes[0].annotations->labels, ElementsAre("gout", "None"));
}

}  // namespace
}  // namespace hippocrypt::notes
