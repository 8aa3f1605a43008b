// Labels belong to cases, which a label file or the notes' own columns give.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "task/notes/case_lines.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/note_stream.hpp"
#include "task/notes/report_warnings.hpp"
#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::HasSubstr;

class Cases : public NoteFiles {
 protected:
  /// Returns "case:labels" of every note, with "?" for uncoded ones, and then the warnings' codes.
  static std::string summary(const NoteFile& file) {
    std::vector<std::string> parts;
    parts.reserve(file.notes.size());
    for (const Note& note : file.notes) {
      parts.push_back(fmt::format("{}:{}{}", note.case_id, fmt::join(note.known().labels, "+"),
                                  note.is_uncoded ? "?" : ""));
    }
    for (const Notice& warning : reading_warnings(file.report, "")) {
      if (warning.code != "notes_left_out") parts.push_back(warning.code);
    }
    return fmt::to_string(fmt::join(parts, " "));
  }

  /// Returns the summary or the error. An empty `table` is no label file.
  std::string cases(const std::string& notes, const std::string& table, ReadOptions options = {}) {
    write("table", table);
    if (!table.empty()) options.label_file = (folder() / "table").string();
    const auto file = read(notes, options);
    if (file) last = *file;
    return file ? summary(last) : file.error().detail;
  }

  NoteFile last;
  const std::string stays =
      "ROW_ID,SUBJECT_ID,HADM_ID,provider_id,TYPE,TEXT\n"
      "1,1,11,7,path,A.\n2,1,11.0,7,rad,B.\n3,1,12,7,Path,C.\n4,2,11,7,nurse,D.\n5,2,,7,rad,E.\n";
  const std::string billing =
      "ROW_ID,SUBJECT_ID,HADM_ID,SEQ_NUM,ICD\n5,1,11,1,a\n4,1,11,2,b\n3,1,12,1,c\n2,3,31,1,d\n";
  const std::string three = "mrn,text\n1,A.\n2,B.\n3,C.\n";
};

TEST_F(Cases, TablesJoinOnTheIdsOfCasesOnly) {
  EXPECT_EQ(cases(stays, billing), "11:a+b 11:a+b 12:c 11:? :? uncoded_cases");
  EXPECT_EQ(last.notes[0].annotations, last.notes[1].annotations);
  EXPECT_EQ(last.report.cases.case_field, "HADM_ID");
  EXPECT_THAT(describe_join(last.report),
              ::testing::ElementsAre(HasSubstr("SUBJECT_ID, HADM_ID; cases: 4, uncoded: 2"),
                                     "rows without a note: 1; notes without a row: 2"));
  EXPECT_EQ(cases(stays, "mrn,Encounter No,provider_id,y\n1,12,8,c\n", {.label = "y"}),
            "11:? 11:? 12:c 11:? :?");
  EXPECT_EQ(cases(stays, "ref,y\n12,c\n", {.case_field = "hadm_id=ref"}), "11:? 11:? 12:c 11:? :?");
  EXPECT_EQ(cases(stays, billing, {.case_field = "patient", .uncoded = "none"}),
            "1:a+b+c 1:a+b+c 1:a+b+c 2: 2:");
  EXPECT_EQ(cases(stays, billing, {.case_field = "note", .uncoded = "none"}), ":a+b :a+b :c : :");
  EXPECT_EQ(cases("mrn,accession,text\n1,S1,A.\n1,S1,B.\n", "accession_no,y\nS1,a\n"), "S1:a S1:a");
  EXPECT_THAT(cases(stays, billing, {.case_field = "ward"}), HasSubstr("no such column"));
}

TEST_F(Cases, PatientsAreJoinedByTheKindOfTheirId) {
  const std::string registry = "patient_id,medical_record_number,y\n2,1,a\n3,2,b\n4,3,c\n";
  EXPECT_EQ(cases(three, registry, {.label = "y"}), "1:a 2:b 3:c");
  const std::string numbered = "subject_id,text\n1,A.\n2,B.\n3,C.\n";
  EXPECT_THAT(cases(numbered, registry, {.label = "y"}),
              HasSubstr("--patient subject_id=medical_record_number"));
  EXPECT_EQ(
      cases(numbered, registry, {.patient = "subject_id=medical_record_number", .label = "y"}),
      "1:a 2:b 3:c");
  EXPECT_EQ(cases(numbered, registry, {.patient = "subject_id=patient_id", .label = "y"}),
            "1:? 2:a 3:b");
  EXPECT_THAT(cases(numbered, registry, {.patient = "subject_id=serial", .label = "y"}),
              HasSubstr("no column serial"));
  for (const char* row : {"1,9001,a\n", "1,1,a\n"})
    EXPECT_EQ(cases(numbered, std::string{"patient_id,mrn,y\n"} + row, {.label = "y"}),
              "1:a 2:? 3:?");
  EXPECT_THAT(cases(three, "nhs_number,y\n1,a\n"), HasSubstr("different kinds of ID"));
}

TEST_F(Cases, ARegistrysAccessionNumberNamesNoCase) {
  const std::string reports = "mrn,accession,date,text\n1,S1,2023-03-10,A.\n1,S2,2023-09-10,B.\n";
  const std::string registry =
      "mrn,Accession Number,Sequence "
      "Number,dx_date,y\n1,202301,01,20230308,a\n1,202301,02,20230908,b\n";
  EXPECT_EQ(cases(reports, registry, {.label = "y", .within = "30"}), "01:a 02:b");
  EXPECT_EQ(cases(reports, registry, {.label = "y"}), "1:a+b 1:a+b doubtful_join");
}

TEST_F(Cases, APartialDateIsAnInterval) {
  const std::string reports = "mrn,date,text\n1,2023-03-10,A.\n1,2023-05-16,B.\n";
  const auto with_date = [&](const std::string& notes, const std::string& date) {
    return cases(notes, "mrn,tumor_id,dx_date,y\n1,1,20230308,a\n1,2," + date + ",b\n",
                 {.label = "y", .within = "90"});
  };
  for (const char* may : {"202305", "2023-05", "20230599", "2023-05-00", "05/2023", "5/99/2023",
                          "May 2023", "202305.0", "2023-05-UN"})
    EXPECT_EQ(with_date(reports, may), "1:a 2:b") << may;
  for (const char* year : {"2023", "20239999", "99/99/2023"})
    EXPECT_EQ(with_date(reports + "1,2023-12-01,C.\n", year), "(no case):? (no case):? 2:b")
        << year;
  EXPECT_EQ(last.report.count_of("notes_of_partial_dates"), 2);
  for (const char* unread : {"Mai 2023", "before 2023"}) {
    EXPECT_EQ(with_date(reports, unread), with_date(reports, "")) << unread;
    EXPECT_NE(with_date(reports, unread), with_date(reports, "2023")) << unread;
  }
  EXPECT_EQ(with_date("mrn,date,text\n1,2023-02,A.\n1,2023,B.\n", "20231020"), "1:a (no case):?");
}

TEST_F(Cases, NaaccrXmlGivesARowForEachTumour) {
  const auto item = [](const char* id, const char* value) {
    return fmt::format("<n:Item naaccrId=\"{}\">{}</n:Item>", id, value);
  };
  const auto tumour = [&](const char* date, const char* site) {
    return "<n:Tumor>" + item("medicalRecordNumber", "1") + item("dateOfDiagnosis", date) +
           item("primarySite", site) + "<x:More>" + item("primarySite", "of an extension") +
           "</x:More></n:Tumor>";
  };
  const std::string xml =
      "\n<?xml version=\"1.0\"?>\n<n:NaaccrData xmlns:n=\"n\" xmlns:x=\"x\"><n:Patient>" +
      item("patientIdNumber", "2") + tumour("20230308", "C509") +
      tumour("202305", "<![CDATA[C34]]>1") + "</n:Patient><n:Patient>" +
      item("patientIdNumber", "3") + "</n:Patient></n:NaaccrData>";
  const std::string reports = "mrn,date,text\n1,2023-03-10,A.\n1,2023-05-16,B.\n2,2023-03-10,C.\n";
  EXPECT_EQ(cases(reports, xml, {.label = "primarySite", .within = "30"}), "01:C509 02:C341 2:?");
  EXPECT_EQ(last.report.cases.rows, 2);
  EXPECT_THAT(cases(reports, xml.substr(0, xml.size() - 20), {.label = "primarySite"}),
              HasSubstr("is the file complete?"));
  EXPECT_THAT(cases(xml, ""), HasSubstr("--label-file"));
}

TEST_F(Cases, CodesOfTwoIcdVersionsAreDoubted) {
  EXPECT_EQ(cases(three, "mrn,icd_code,icd_version\n1,E872,9\n2,E872,10\n3,I10,10\n",
                  {.label = "icd_code"}),
            "1:E872 2:E872 3:I10 notes_doubt");
  EXPECT_THAT(check_labels_are_settled(last.report, "notes").error().detail,
              HasSubstr("ICD versions 10 and 9"));
}

TEST_F(Cases, ARowIdJoinsOnlyOnceItIsConfirmed) {
  const std::string notes = "ROW_ID,mrn,text\n1,1,A.\n2,1,B.\n", table = "ROW_ID,mrn,y\n1,1,a\n";
  EXPECT_EQ(cases(notes, table, {.label = "y"}), ":a :? notes_doubt");
  EXPECT_EQ(cases(notes, table, {.note = "ROW_ID", .label = "y"}), ":a :?");
  EXPECT_EQ(cases(notes, table, {.label = "y", .case_field = "patient"}), "1:a 1:a");
  EXPECT_TRUE(check_labels_are_settled(last.report, "notes"));
}

TEST_F(Cases, AFieldThatIsAlwaysBlankIsDoubted) {
  std::string notes = "mrn,text,a,b\n";
  for (int i = 1; i <= 10; ++i) notes += fmt::format("{0},Day {0}.,x,\n", i);
  EXPECT_THAT(cases(notes, "", {.asked = {.fields = {"a", "b"}}}),
              ::testing::EndsWith("a=x+b= notes_doubt"));
  EXPECT_THAT(cases(notes, "", {.not_recorded = {"b="}, .asked = {.fields = {"a", "b"}}}),
              ::testing::EndsWith(":a=x"));
}

TEST_F(Cases, AValueMapReplacesSpellings) {
  const std::string table = "mrn,t,n\n1,PT2,2\n2,2,0\n3,TX,0\n", map = (folder() / "map").string();
  write("map", "Field;Spelling;Value\nt;pT2;T2\nt;2.0;T2\nt;TX;\n;0;N0\n");
  EXPECT_EQ(cases(three, table, {.label = "t,n", .value_map = map}),
            "1:t=T2+n=2 2:t=T2+n=N0 3:n=N0");
  EXPECT_EQ(cases(three, table, {.label = "t", .value_map = map}), "1:T2 2:T2 3:?");
  write("map", "spelling,value\na,b\nA,c\n");
  EXPECT_THAT(cases(three, table, {.label = "t", .value_map = map}), HasSubstr("another value"));
}

TEST_F(Cases, MergedRowsAreDoubtedUnlessConfirmed) {
  for (const std::string column : {"tumour_id", "dx_date"}) {
    const std::string table = "mrn," + column + ",y\n1,1,a\n1,2,b\n";
    EXPECT_EQ(cases("mrn,text\n1,A.\n", table), "1:a+b doubtful_join");
    EXPECT_EQ(cases("mrn,text\n1,A.\n", table, {.case_field = "patient"}), "1:a+b");
  }
}

TEST_F(Cases, OneRecordsFurtherIdDoesNotChangeTheJoin) {
  const std::string first =
      R"([{"mrn":1,"stay_id":5,"text":"A."},{"mrn":2,"stay_id":6,"text":"B.")";
  const std::string table = "mrn,stay_id,accession,y\n1,5,S1,a\n2,6,S2,b\n";
  EXPECT_EQ(cases(first + "}]", table), "5:a 6:b");
  for (const std::string more : {R"(,"accession":"S2"}])", R"(,"hadm_id":7}])"}) {
    EXPECT_THAT(cases(first + more, table), HasSubstr("only some records of the notes"));
    EXPECT_EQ(cases(first + more, table, {.case_field = "stay_id"}), "5:a 6:b");
  }
  EXPECT_THAT(cases(first + R"(,"hadm_id":7}])", "", {.asked = {.case_field = "hadm_id"}}),
              HasSubstr("only some records"));
  EXPECT_THAT(cases(stays, R"([{"mrn":1,"y":"a"},{"mrn":2,"hadm_id":11,"y":"b"}])"),
              HasSubstr("only some records of the label file"));
}

TEST_F(Cases, OtherCasesThanTheTasksAreDoubted) {
  for (const std::string asked : {"note", "patient", "encounter_id"}) {
    EXPECT_EQ(cases(stays, billing, {.asked = {.case_field = asked}}).ends_with("doubtful_join"),
              asked != "encounter_id");
  }
}

TEST_F(Cases, ATaskWithoutCasesKeepsItsJoin) {
  EXPECT_EQ(cases(stays, "mrn,hadm_id,y\n1,11,\"x, z\"\n1,12,b\n",
                  {.label = "y", .asked = {.is_by_note = true}}),
            ":x+z+b :x+z+b :x+z+b : : notes_doubt uncoded_cases");
}

TEST_F(Cases, SeveralColumnsAreFields) {
  const std::string table = "mrn,site,\"T, path\",dx1,dx2\n1,C18,T3,a,b\n2,C50,NA,a,\n3,,,,\n";
  const std::string fields = "site,t=T, path";
  EXPECT_EQ(cases(three, table, {.label = fields}), "1:site=C18+t=T3 2:site=C50+t= 3:?");
  EXPECT_EQ(count_fields(last).at(1).blank, 2U);
  EXPECT_EQ(cases(three, table, {.label = fields, .not_recorded = {"t=", "site=c18"}}),
            "1:t=T3 2:site=C50 3:?");
  EXPECT_EQ(cases(three, "mrn,a,b\n1,x,\n2,y,\n", {.asked = {.fields = {"a", "b"}}}),
            "1:a=x+b= 2:a=y+b= 3:?");
  EXPECT_EQ(cases(three, table, {.label = fields, .uncoded = "none"}),
            "1:site=C18+t=T3 2:site=C50+t= 3:site=+t=");
  EXPECT_EQ(cases(three, table, {.label = "dx=dx1,dx=dx2", .uncoded = "unknown"}), "1:a+b 2:a 3:?");
  EXPECT_EQ(cases(three, table, {.asked = {.fields = {"Site", "n"}}}),
            "1:Site=C18 2:Site=C50 3:? field_missing");
  EXPECT_EQ(cases(three, "mrn,a,b\n1,2.0,428.0\n2,x\u00A0y,\u00A0\n", {.label = "a,b"}),
            "1:a=2+b=428.0 2:a=x y 3:?");
  EXPECT_THAT(cases(three, table, {.label = "site,n"}), HasSubstr("there is no column n"));
  EXPECT_EQ(cases(three, "mrn,a,b\n1,1,0\n2,0,0\n3,,\n", {.label_names = {"a,b"}}), "1:a 2: 3:?");
}

TEST_F(Cases, TheNotesOwnColumnsGiveFieldsAndCases) {
  for (const std::string notes :
       {"mrn,visit_id,s,t,text\n1,5,a,,A.\n1,5,,b,B.\n1,6,,,A.\n",
        R"([{"mrn":1,"visit_id":5,"s":"a","text":"A."},{"mrn":1,"t":"b","visit_id":5,"text":"B."},)"
        R"({"mrn":1,"visit_id":6,"s":null,"text":"A."}])"}) {
    EXPECT_EQ(cases(notes, "", {.label = "s,t", .case_field = "visit_id"}),
              "5:s=a+t=b 5:s=a+t=b 6:?");
    EXPECT_EQ(cases(notes, "", {.asked = {.fields = {"t"}, .case_field = "hadm_id"}}),
              "5:t=b 5:t=b 6:?");
    EXPECT_EQ(cases(notes, "", {.label = "s", .case_field = "visit_id"}), "5:a 5:a 6:");
    EXPECT_EQ(cases(notes, "", {.label = "s", .case_field = "visit_id", .uncoded = "unknown"}),
              "5:a 5:a 6:?");
    EXPECT_EQ(cases(notes, "", {.asked = {.case_field = "tumor_id"}}), ": : : case_missing");
  }
}

TEST_F(Cases, ANoteGoesToTheNearestDate) {
  const std::string notes =
      "mrn,note_date,text\n1,2020-03-01,A.\n1,2020-03-20 10:00,B.\n1,2021-01-01,C.\n2,,D.\n";
  for (const std::string date : {"2020-03-25", "20200325", "3/25/20", "25.03.2020",
                                 "25MAR2020:00:00", "\"March 25, 2020\"", "43915"}) {
    EXPECT_EQ(cases(notes, "mrn,birth_date,dx_date,y\n1,," + date + ",b\n1,,2020-03-05,a\n",
                    {.label = "y", .within = "20", .uncoded = "none"}),
              "2020-03-05:a 2020-03-25:b (no case):? 2:")
        << date;
    EXPECT_EQ(last.report.count_of("notes_in_two_windows"), 1U);
  }
  const std::string table = "mrn,tumor_id,dx_date\n1,T1,05/03/2020\n";
  EXPECT_THAT(cases(notes, table, {.within = "9", .is_verbatim = true}),
              HasSubstr("day or the month comes first, as in line 2"));
  EXPECT_EQ(cases(notes, table, {.date = "dx_date:dmy", .within = "3,15", .is_verbatim = true}),
            "(no case):? T1:? (no case):? 2:?");
}

TEST_F(Cases, ChosenNotesAreTheSameInBatches) {
  const ReadOptions options{.case_field = "hadm_id",
                            .where = {"type=PATH", "type=nurse", "hadm_id=11"},
                            .is_verbatim = true};
  EXPECT_EQ(cases(stays, "", options), "11: 11:");
  EXPECT_EQ(last.notes.at(1).text, "D.");
  const std::atomic<bool> stop{false};
  const NoteStream stream = value_of(NoteStream::open(path(), options, stop, 1));
  ASSERT_FALSE(stream.holds_all());
  NoteFile streamed;
  ASSERT_TRUE(stream.for_each_batch([&](std::span<const Note> batch) {
    streamed.notes.insert(streamed.notes.end(), batch.begin(), batch.end());
    return Status{};
  }));
  EXPECT_EQ(summary(streamed), "11: 11:");
  EXPECT_THAT(cases(stays, "", {.where = {"type=x"}}), HasSubstr("no note has the values"));
  EXPECT_THAT(cases(stays, "", {.where = {"kind=x"}}), HasSubstr("columns are ROW_ID"));
}

TEST_F(Cases, WithATaskNoPatientDecidesAboutAnothersCommas) {
  const std::string table = "mrn,y\n1,\"Lung, apex\"\n2,\"I10, E11.9\"\n";
  EXPECT_EQ(cases(three, table + "3,Lung\n"), "1:Lung, apex 2:I10+E11.9 3:Lung");
  EXPECT_EQ(cases(three, table + "3,apex\n"), "1:Lung+apex 2:I10+E11.9 3:apex");
  for (const std::string other : {"3,Lung\n", "3,apex\n"}) {
    EXPECT_THAT(cases(three, table + other, {.asked = {.labels = {"apex", "Lung, apex"}}}),
                HasSubstr("1:Lung, apex "));
    EXPECT_THAT(cases(three, table + other, {.asked = {.labels = {"apex"}}}),
                HasSubstr("1:Lung+apex "));
  }
}

TEST_F(Cases, LabelsBeyondTheLimitAreCounted) {
  std::string table = "mrn,y\n";
  for (int i = 0; i < 2100; ++i) table += fmt::format("1,c{}\n", i);
  for (const bool is_by_note : {false, true}) {
    cases(three, table, {.asked = {.is_by_note = is_by_note}});
    EXPECT_EQ(last.notes.at(0).known().labels.size(), is_by_note ? 64U : 2000U);
    EXPECT_EQ(last.report.count_of("labels_cut"), 1U);
  }
}

TEST_F(Cases, RepeatedHeadersAndIdsWithoutDigitsAreRead) {
  EXPECT_EQ(cases("mrn,text\nR-A1,A.\n\xEF\xBB\xBF\"MRN\",text\nR-BC,B.\nR-A2,C.\n",
                  "mrn,y\nR-A1,a\nmrn,y\nR-BC,b\nR-A2,c\n"),
            "R-A1:a R-BC:b R-A2:c");
  EXPECT_EQ(last.report.count_of("repeated_headers"), 2U);
  EXPECT_THAT(cases(three + "text,mrn\nD.,4\n", ""), HasSubstr("another order"));
}

TEST_F(Cases, WrittenNotesKeepTheirCasesButNotTheirIds) {
  cases(stays, billing, {.label = "dx=ICD,n=SEQ_NUM"});
  ASSERT_TRUE(write_note_file(path(), last));
  const NoteFile again = value_of(read_notes(path()));
  EXPECT_EQ(again.report.cases.fields, last.report.cases.fields);
  EXPECT_EQ(again.report.cases.case_field, "HADM_ID");
  ASSERT_TRUE(write_notes(path(), again.notes));
  EXPECT_EQ(
      summary(value_of(read_notes(
          path(), {.asked = {.labels = {"dx=a"}, .fields = {"dx"}, .case_field = "HADM_ID"}}))),
      "note 1:dx=a+dx=b note 1:dx=a+dx=b note 3:dx=c note 4:? :?");
}

TEST_F(Cases, ASurveyReportsTheSameWithoutTheTexts) {
  cases(stays + "5,2,,7,rad,E.\n", billing);
  const NoteFile survey =
      value_of(survey_notes(path(), {.label_file = (folder() / "table").string()}));
  EXPECT_EQ(describe(survey.report, FileNames::shown), describe(last.report, FileNames::shown));
  EXPECT_NE(survey.notes[0].text, "A.");
  EXPECT_EQ(surveyed_bytes(survey.notes[0]), 2U);
}

}  // namespace
}  // namespace hippocrypt::notes
