// The patient is right, or the reader asks.

#include <fmt/format.h>

#include <functional>

#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/gathering/gathered_notes.hpp"
#include "task/notes/supplied_notes.hpp"
#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class PatientChoiceTest : public NoteFiles {
 protected:
  /// Returns a table with `columns` and a text, whose row `i` begins with `cells(i)`.
  static std::string table(const std::string& columns, int rows,
                           const std::function<std::string(int)>& cells) {
    std::string out = columns + ",text\n";
    for (int i = 0; i < rows; ++i) out += fmt::format("{},Note {}.\n", cells(i), i);
    return out;
  }
  static std::size_t patients(const NoteFile& file) {
    return file.report.train_patients + file.report.heldout_patients;
  }
  /// Expects a doubt that is an error, a remark without needs_patients, and settled by `settled`.
  void expect_doubt(const std::string& bytes, const std::string& what, const ReadOptions& settled,
                    std::size_t patient_count) const {
    expect_error(bytes, Errc::invalid_config, what);
    EXPECT_THAT(notes_of(bytes, {.needs_patients = false}).report.doubts,
                Contains(HasSubstr(what)));
    const NoteFile file = notes_of(bytes, settled);
    EXPECT_THAT(file.report.doubts, IsEmpty());
    EXPECT_EQ(patients(file), patient_count);
  }
};

TEST(PatientNames, AreRecognisedByTheirParts) {
  for (const char* name :
       {"PatientExternalId", "pat_mrn", "EMPI", "patient_uid", "NHS number", "PatientDurableKey",
        "PATIENTGUID", "MRN#", "Patient #", "deid_person_id", "hno.PAT_ID", "subject.reference",
        "USUBJID", "legacy_mrn", "PATNR", "person_source_value"}) {
    EXPECT_TRUE(rank_id_name(name).names_patient()) << name;
  }
  for (const char* name :
       {"patient_name", "patient_age", "PatientSex", "pat_enc_csn_id", "hadm_id", "encounter_id",
        "patient_visit_id", "patientunitstayid", "patient_room_number", "path_id", "mother_mrn",
        "patient_filename", "no_patients", "num_patients", "number_patients", "inpatient_id"}) {
    EXPECT_FALSE(rank_id_name(name).names_patient()) << name;
  }
}

TEST_F(PatientChoiceTest, ASubjectLineRanksBelowAnId) {
  const auto file = notes_of(table("Subject,PatientExternalId", 12, [](int i) {
    return fmt::format("{},E{}", i % 2 == 0 ? "Refill" : "Side effect", i % 3);
  }));
  EXPECT_EQ(describe_patients(file.report),
            "PatientExternalId gives 3 patients; notes per patient: median 4, largest 4");
  EXPECT_EQ(file.report.count_of("patient_by_pattern"), 12U);
}

TEST_F(PatientChoiceTest, ProseIsNoPatient) {
  for (const std::string& line : {std::string{"Refill"}, std::string{"RE: labs of 3/4"},
                                  std::string{"URGENT"}, std::string(200, 'a')}) {
    const std::string bytes =
        table("Subject,member_no", 6, [&](int i) { return fmt::format("{},{}", line, i / 2 + 1); });
    const auto file = notes_of(bytes);
    EXPECT_FALSE(file.report.has_patients) << line;
    EXPECT_EQ(file.notes.size(), 6U);
    EXPECT_EQ(file.report.fields.patient, "");
    EXPECT_THAT(describe(file.report), Contains(HasSubstr("'Subject' holds prose")));
    EXPECT_THAT(describe(file.report), Contains(HasSubstr("--patient member_no")));
  }
  EXPECT_FALSE(notes_of("patient,text\nI have had a cough for weeks,a\n").report.has_patients);
}

TEST_F(PatientChoiceTest, WeakNamesWithIdsOrNamesAreReadAsBefore) {
  EXPECT_THAT(texts("subject,text\nS001,a\nSubject 2,b\nAB,c\n"),
              ElementsAre("S001: a", "Subject 2: b", "AB: c"));
  EXPECT_THAT(texts("patient,text\nAda Lovelace,a\nMaria de la Cruz,b\nann smith,c\n"),
              ElementsAre("Ada Lovelace: a", "Maria de la Cruz: b", "ann smith: c"));
  EXPECT_THAT(texts("subject,text\nRefill,a\n", {.patient = "subject"}), ElementsAre("Refill: a"));
  expect_error("subject,text\nS1,a\nS2,b\n" + std::string(200, '7') + ",c\n", Errc::malformed,
               ":4: the patient's id must have at most");
}

TEST_F(PatientChoiceTest, NoneSwitchesAFieldOff) {
  const auto file = notes_of("mrn,note_id,split,text\n1,7,fold,a\n1,7,fold,b\n",
                             {.patient = "none", .note = "none", .split = "none"});
  EXPECT_FALSE(file.report.has_patients);
  EXPECT_FALSE(file.report.has_split);
  EXPECT_THAT(file.report.ignored, ElementsAre("mrn", "note_id", "split"));
  EXPECT_THAT(texts("mrn,none,text\n1,2,a\n", {.patient = "none"}), ElementsAre("2: a"));
}

TEST_F(PatientChoiceTest, DoubtsATextAmongTheIds) {
  expect_doubt(R"([{"mrn":"1","text":"a"},{"mrn":"and then sent home","text":"b"},)"
               R"({"mrn":"2","text":"c"}])",
               "1 of the 3 values of 'mrn' look like prose", {.patient = "mrn"}, 3);
  expect_doubt("subject,text\nRx,a\nMRI,b\nRefill,c\n", "values of 'subject' look like prose",
               {.patient = "none"}, 3);
}

TEST_F(PatientChoiceTest, DoubtsOnePatientWithHalfOfAllNotes) {
  const auto half = [](int i) { return std::to_string(i % 2 == 0 ? 500 : i); };
  expect_doubt(table("mrn", 12, half), "one ID in 'mrn' has 6 of the 12 notes", {.patient = "mrn"},
               7);
  expect_doubt(table("mrn", 20, [](int) { return "7"; }), "has 20 of the 20", {.patient = "mrn"},
               1);
  EXPECT_EQ(patients(notes_of(table("mrn", 8, half))), 5U);
  EXPECT_EQ(patients(notes_of(table("mrn", 40, [](int i) { return i % 2 ? "1" : "2"; }))), 2U);
  // What was settled for `notes convert` stays settled.
  const auto settled = notes_of(table("mrn", 12, half), {.patient = "mrn"});
  ASSERT_TRUE(write_notes(path(), settled.notes).has_value());
  EXPECT_EQ(value_of(read_notes(path())).notes, settled.notes);
}

TEST_F(PatientChoiceTest, DoubtsPlaceholdersButNotAPatientNumberedZero) {
  for (const std::string id : {"0", "-1", "999999"}) {
    expect_doubt(table("mrn", 30, [&](int i) { return i < 6 ? id : std::to_string(i); }),
                 "6 notes share an ID in 'mrn' that looks like a placeholder", {.patient = "mrn"},
                 25);
  }
  EXPECT_EQ(patients(notes_of(table("mrn", 30, [](int i) { return std::to_string(i / 6); }))), 5U);
}

TEST_F(PatientChoiceTest, DoubtsAsManyPatientsAsNotesBesideAnIdThatRepeats) {
  const auto cells = [](int i) { return fmt::format("{},C{}", i + 1, i / 3); };
  expect_doubt(table("pid,chart_no", 12, cells),
               "'pid' gives as many patients as notes, but 'chart_no' repeats",
               {.patient = "chart_no"}, 4);
  for (const std::string other : {"ward", "note_date", "AuthorID", "encounter_id", "hadm_id",
                                  "note_type_concept_id", "provider_id", "DEPARTMENT_ID"}) {
    EXPECT_EQ(patients(notes_of(table("pid," + other, 12, cells))), 12U) << other;
  }
  std::string json;
  for (int i = 0; i < 12; ++i) {
    json += fmt::format("{{\"patient_id\":{},\"study_id\":{},\"text\":\"a\"}}\n", i, i / 3 + 1);
  }
  expect_doubt(json, "'study_id' repeats", {.patient = "study_id"}, 4);
}

TEST_F(PatientChoiceTest, DoubtsTwoFieldsThatGroupDifferently) {
  expect_doubt("pat_id,EMPI,text\nZ1,7,a\nZ2,8,b\nZ3,7,c\n",
               "one ID in 'EMPI' has several in 'pat_id', as in lines 2 and 4", {.patient = "EMPI"},
               2);
  // A patient may have two record numbers, and patients may lack one or share a name.
  EXPECT_EQ(patients(notes_of("pat_id,mrn,patient,text\nZ1,7,Ann Smith,a\nZ1,8,Ann Smith,b\n"
                              "Z2,NULL,Ann Smith,c\nZ3,NULL,Ann Smith,d\n")),
            3U);
}

TEST_F(PatientChoiceTest, DoubtsRecordsWithDifferentFields) {
  expect_doubt("{\"mrn\":\"1\",\"text\":\"a\"}\n{\"pat_id\":\"Z\",\"text\":\"b\"}\n",
               "from 'mrn' and others from 'pat_id'", {.patient = "mrn"}, 1);
}

TEST_F(PatientChoiceTest, SimilarIdsNeedADecision) {
  for (const std::string other : {"p0004711", "P4711", "P 0004711"}) {
    const std::string bytes = "mrn,text\nP0004711,a\n5,b\n" + other + ",c\n";
    expect_doubt(bytes, "as in lines 2 and 4", {.similar_ids = "different"}, 3);
    expect_error(bytes, Errc::invalid_config, "--similar-ids same", {.patient = "mrn"});
    EXPECT_THAT(texts(bytes, {.similar_ids = "same"}), ElementsAre("P4711: a", "5: b", "P4711: c"));
    EXPECT_THAT(texts(bytes).front(), ::testing::Not(HasSubstr("P0004711")));
  }
  // An ID is respelled whether or not another resembles it.
  EXPECT_THAT(texts("mrn,text\n007,a\n", {.similar_ids = "same"}), ElementsAre("7: a"));
  EXPECT_EQ(patients(notes_of("mrn,text\nerXuFYUfucBZaryV3,a\nerXuFYUfucBZaryv3,b\n"
                              "0a1b,c\na01b,d\n10,e\n100,f\n")),
            6U);
  expect_error("text\na\n", Errc::invalid_config, "'same' or 'different'", {.similar_ids = "yes"});
}

TEST_F(PatientChoiceTest, NullMarkersAreEmptyValues) {
  for (const std::string marker :
       {"NULL", "\\N", "NA", "N/A", "None", "nan", "#N/A", "(null)", "<NA>"}) {
    const auto file = notes_of(fmt::format(
        "mrn,note_id,split,text\n{0},1,train,a\n7,2,train,{0}\n8,{0},{0},b\n8,{0},test,c\n",
        marker));
    ASSERT_EQ(file.notes.size(), 2U) << marker;
    EXPECT_EQ(file.notes[1].note_id, "#2");
    EXPECT_EQ(file.report.without_patient, 1U);
    EXPECT_EQ(file.report.without_text, 1U);
    EXPECT_EQ(file.report.count_of("null_markers"), 5U);
    EXPECT_THAT(describe(file.report), Contains("the null markers are " + marker));
  }
  EXPECT_THAT(texts("mrn,text\nUNKNOWN,a\n1,Unknown\n"), ElementsAre("1: Unknown"));
  EXPECT_THAT(texts("mrn,prompt,completion\n1,Allergies?,None\n2,Drugs?,\\N\n"),
              ElementsAre("1: Allergies?None"));
}

TEST_F(PatientChoiceTest, APatientFieldWithoutAnyIdIsADoubt) {
  for (const std::string bytes :
       {"mrn,text\nNULL,a\n,b\n", "{\"mrn\":null,\"text\":\"a\"}\n{\"mrn\":null,\"text\":\"b\"}"}) {
    expect_doubt(bytes, "'mrn' is empty or a null marker in every note", {.patient = "none"}, 2);
  }
}

TEST_F(PatientChoiceTest, APatternTakesAPartOfTheField) {
  const std::string bytes = "patient_filename,text\nAB-01.x1,a\nAB-01.x2,b\nAB-02.x3,c\n";
  const auto unnamed = describe(notes_of(bytes).report);
  EXPECT_THAT(unnamed, Contains(HasSubstr("--patient patient_filename")));
  EXPECT_THAT(unnamed, Contains(HasSubstr("--patient-pattern '^[^.]+'")));
  const auto with = [](const char* pattern) {
    return ReadOptions{.patient = "patient_filename", .patient_pattern = pattern};
  };
  EXPECT_THAT(texts(bytes, with("^.{5}")), ElementsAre("AB-01: a", "AB-01: b", "AB-02: c"));
  EXPECT_THAT(texts(bytes, with("-(\\d+)")), ElementsAre("01: a", "01: b", "02: c"));
  expect_error(bytes, Errc::invalid_config, ":4: the setting 'patient_pattern' finds no ID",
               with("AB-01"));
  expect_error(bytes, Errc::invalid_config, "no regular expression", with("("));
  expect_error(bytes, Errc::invalid_config, "needs the patient's field", {.patient_pattern = "."});
}

TEST_F(PatientChoiceTest, NoNotesSaysWhy) {
  expect_error("\n", Errc::malformed, "no notes; the file is empty");
  expect_error("mrn,text\n", Errc::malformed, "no notes; there is a header, but no row");
  expect_error("mrn,text\n1,NULL\n", Errc::malformed,
               "no text to learn from: 1; the null markers are NULL");
}

TEST_F(PatientChoiceTest, SuppliedNotesNeedRealAndDistinctIds) {
  const auto error_of = [](const char* id) {
    std::vector<hippocrypt::Note> notes(2);
    notes[0].patient_id = "7";
    notes[1].patient_id = id;
    notes[0].text = notes[1].text = "a";
    const auto file = read_supplied_notes(std::move(notes), "source");
    return file ? std::string{} : file.error().detail;
  };
  EXPECT_EQ(error_of("8"), "");
  EXPECT_THAT(error_of("nan"), HasSubstr("note 2: patient_id is a null marker"));
  EXPECT_THAT(error_of("007"), HasSubstr("supply one spelling for each patient"));
}

TEST(GatheredNotesTest, KeepsTheOrderOfSeveralBlocks) {
  constexpr std::size_t count = 330'000;
  GatheredNotes gathered;
  for (std::size_t i = 0; i < count; ++i) {
    Note note;
    note.line = i;
    gathered.add(std::move(note), {});
  }
  gathered.close();
  ASSERT_EQ(gathered.notes.size(), count);
  EXPECT_EQ(gathered.filter([&](std::size_t i) { return gathered.notes[i].line == i; }), 0U);
}

}  // namespace
}  // namespace hippocrypt::notes
