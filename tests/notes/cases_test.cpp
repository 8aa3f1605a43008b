// Labels belong to cases, which a label file or the notes' own columns give.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "notes/case_lines.hpp"
#include "notes/case_report.hpp"
#include "notes/note_stream.hpp"
#include "notes/report_warnings.hpp"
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
            ":x+z+b :x+z+b :x+z+b : : doubtful_join uncoded_cases");
}

TEST_F(Cases, SeveralColumnsAreFields) {
  const std::string table = "mrn,site,\"T, path\",dx1,dx2\n1,C18,T3,a,b\n2,C50,NA,a,\n3,,,,\n";
  const std::string fields = "site,t=T, path";
  EXPECT_EQ(cases(three, table, {.label = fields}), "1:site=C18+t=T3 2:site=C50+t= 3:?");
  EXPECT_EQ(count_fields(last).at(1).blank, 2U);
  EXPECT_EQ(cases(three, table, {.label = fields, .not_recorded = {"t=", "site=c18"}}),
            "1:t=T3 2:site=C50 3:?");
  EXPECT_EQ(cases(three, "mrn,a,b\n1,x,\n2,y,\n", {.asked = {.fields = {"a", "b"}}}),
            "1:a=x+b= 2:a=y+b= 3:? field_missing");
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
