// Spans and labels of doccano, Prodigy, Label Studio, CoNLL and our own files.

#include "task/notes/note_line.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "tests/notes/annotated_files.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using SpanFormatsTest = AnnotatedFiles;

TEST_F(SpanFormatsTest, ToolsWriteTheSameSpanInManyWays) {
  const char* const json_min = R"([{"id":1,"annotator":1,"annotation_id":4,"text":"Ü gout",)"
                               R"("ner":[{"start":2,"end":6,"text":"gout","labels":["Dx"]}]}])";
  for (const std::string bytes :
       {R"({"text":"Ü gout","label":[[2,6,"Dx"]]})", R"({"data":"Ü gout","labels":[[1,6," Dx "]]})",
        R"({"text":"Ü gout","entities":[{"start_offset":2,"end_offset":6,"label":"Dx"}]})",
        R"({"text":"Ü gout","spans":[{"start":2,"end":6,"label":"DX","is_negated":false}]})",
        json_min, "text,label\nÜ gout,\"[(2, 6, 'Dx')]\"\n", "Ü O\ngout B-Dx\n"}) {
    const Note note = notes_of(bytes).notes.at(0);
    EXPECT_EQ(whole_text(note), "Ü gout\nFacts:{\"dx\":[\"gout\"]}") << bytes;
    EXPECT_THAT(marked_in(note), ElementsAre("dx:gout@3")) << bytes;
  }
}

TEST_F(SpanFormatsTest, ToolsWriteTheSameLinkInManyWays) {
  const std::string task = R"([{"data":{"text":"ASA 5 mg"},"annotations":[{"result":[
      {"type":"relation","from_id":"a","to_id":"b","direction":"left","labels":["Dose of"]},
      {"id":"a","value":{"start":0,"end":3,"labels":["Drug"]}},
      {"id":"b","value":{"start":4,"end":8,"labels":["Dose"]}}]}]}])";
  const std::string doccano =
      R"({"text":"ASA 5 mg",)"
      R"("relations":[{"from_id":8,"to_id":7,"type":"dose of"},{"from_id":8,"to_id":9}],)"
      R"("entities":[{"id":7,"start_offset":0,"end_offset":3,"label":"Drug"},)"
      R"({"id":8,"start_offset":4,"end_offset":8,"label":"Dose"}]})";
  for (const std::string& bytes :
       {task, doccano, print_note_line(notes_of(doccano).notes.at(0)).value()}) {
    const std::vector<Mention> mentions = notes_of(bytes).notes.at(0).known().mentions;
    EXPECT_THAT(mentions.at(0).links, IsEmpty()) << bytes;
    EXPECT_THAT(mentions.at(1).links, ElementsAre(Link{"dose_of", mentions.at(0).anchor})) << bytes;
  }
}

TEST_F(SpanFormatsTest, BlanksInclusiveEndsAndRejectedLabelsAreUnderstood) {
  for (const char* bytes :
       {"mrn, text, start, end, kind\n1, Has gout., 4, 8, dx\n",
        R"({"text":"Has gout.",)"
        R"("entities":[{"start_idx":4,"end_idx":7,"type":"dx","entity":"gout"}]})"})
    EXPECT_THAT(marked_in(notes_of(bytes).notes.at(0)), ElementsAre("dx:gout@4")) << bytes;
  const std::string rejected =
      R"({"text":"a","label":"X","_view_id":"classification","answer":"reject"})";
  EXPECT_THAT(notes_of(rejected).notes.at(0).known().labels, ElementsAre("not X"));
  EXPECT_THAT(notes_of(rejected + "\n"
                                  R"({"text":"b","label":"Y","answer":"accept"})")
                  .notes.at(0)
                  .known()
                  .labels,
              IsEmpty());
}

TEST_F(SpanFormatsTest, OnlyFinishedTextsWithoutSpansHaveNoFacts) {
  const std::string bytes = R"({"mrn":1,"text":"a","spans":[]}
{"mrn":2,"text":"b","spans":[{"start":0,"end":1,"label":"X","attributes":{"negated":true}}]}
{"mrn":3,"text":"c","answer":"accept"}
{"mrn":4,"text":"d","spans":[],"answer":"ignore"})";
  const std::string b = "2: b\nFacts:{\"absent_x\":[\"b\"]}";
  EXPECT_THAT(texts(bytes), ElementsAre(b, "3: c\nFacts:{}"));
  EXPECT_THAT(texts(bytes, {.empty_annotations = "keep"}),
              ElementsAre("1: a\nFacts:{}", b, "3: c\nFacts:{}"));
  EXPECT_THAT(texts(bytes, {.label = "none"}), ElementsAre("1: a", "2: b", "3: c", "4: d"));
}

TEST_F(SpanFormatsTest, SpansThatCannotBeRightAreRefused) {
  expect_error(R"({"text":"gout","label":[[0,9,"Dx"]]})", Errc::malformed, "from 0 to 9");
  expect_error(R"({"text":"gout","label":[[0,4,"Dx"],[0,4]]})", Errc::malformed, "span 2 lacks");
  std::string spans = R"([0,2000,"X"])";
  for (int i = 0; i < 6; ++i) spans += "," + spans;
  expect_error(R"({"text":")" + std::string(2000, 'a') + R"(","label":[)" + spans + "]}",
               Errc::limit_exceeded, "more than 32 times");
}

TEST_F(SpanFormatsTest, LabelsLeaveTheNoteAPlainText) {
  const std::pair<std::string, std::vector<std::string>> cases[] = {
      {R"("label":"benign")", {"benign"}},     {R"("label":2.0)", {"2"}},
      {R"("label":"250.0")", {"250.0"}},       {R"("label":true)", {"true"}},
      {R"("labels":["a",3])", {"a", "3"}},     {R"("cats":{"a":1.0,"b":0.0})", {"a"}},
      {R"("label":{"choices":["a"]})", {"a"}}, {R"("labels":[])", {}},
      {R"("label":{"font":{"size":3}})", {}},  {R"("entities":["aspirin"])", {}},
      {R"("label":"a","answer":"reject")", {}}};
  for (const auto& [field, labels] : cases) {
    const Note note = notes_of(R"({"text":"gout",)" + field + "}").notes.at(0);
    EXPECT_EQ(whole_text(note), "gout") << field;
    EXPECT_EQ(labels_in(note), labels) << field;
  }
  EXPECT_THAT(labels_in(notes_of("text,stage\ngout,T2\n", {.label = "stage"}).notes.at(0)),
              ElementsAre("T2"));
}

TEST_F(SpanFormatsTest, ThePatientMayStandAmongTheMetadata) {
  EXPECT_THAT(texts(R"({"text":"a","meta":{"patient_id":7.0}})"), ElementsAre("7: a"));
  EXPECT_THAT(texts(R"({"text":"a","mrn":1,"meta":{"patient_id":7}})"), ElementsAre("1: a"));
  EXPECT_THAT(texts(R"({"text":"a","who":1,"metadata":{"who":7}})", {.patient = "metadata.who"}),
              ElementsAre("7: a"));
}

TEST_F(SpanFormatsTest, ReadsLabelStudiosTasks) {
  const std::string fever = R"({"id":"r","from_name":"ner",)"
                            R"("value":{"start":6,"end":11,"text":"fever","labels":["Sign"]}})";
  const auto task = [](int patient, const std::string& rest) {
    return R"({"id":9,"data":{"text":"😀 No fever","label":"old","mrn":)" + std::to_string(patient) +
           "}," + rest + "}";
  };
  const std::string bytes =
      "[" +
      task(1,
           R"("annotations":[{"result":[]},{"ground_truth":true,"result":[)" + fever +
               R"(,{"id":"r","from_name":"s","value":{"start":6,"end":11,"choices":["Absent"]}},)"
               R"({"from_name":"urgency","value":{"choices":["low"]}}]}])") +
      "," + task(2, R"("annotations":[{"result":[]}])") + "," +
      task(3, R"("annotations":[{"was_cancelled":true,"result":[)" + fever + "]}]") + "," +
      task(4, R"("annotations":[],"predictions":[{"result":[)" + fever + "]}]") + "]";
  const auto file = notes_of(bytes);
  EXPECT_EQ(file.report.format, NoteFormat::label_studio);
  ASSERT_EQ(file.notes.size(), 2U);
  EXPECT_THAT(marked_in(file.notes[0]), ElementsAre("absent_sign:fever@8"));
  EXPECT_THAT(labels_in(file.notes[0]), ElementsAre("low"));
  EXPECT_EQ(file.notes[1].patient_id + facts_json(file.notes[1]), "2{}");
  for (const char* key :
       {"further_annotators", "skipped_by_annotator", "predictions", "unreviewed"}) {
    EXPECT_EQ(file.report.count_of(key), 1U) << key;
  }
  const Note classified = notes_of(bytes, {.label = "urgency"}).notes.at(0);
  EXPECT_EQ(whole_text(classified), "😀 No fever");
  EXPECT_THAT(labels_in(classified), ElementsAre("low"));
}

TEST_F(SpanFormatsTest, JsonMinGivesOneAnnotatorAndNoChoicesOfRegions) {
  const auto row = [](int annotation, const std::string& rest) {
    return R"({"id":1,"mrn":5,"annotator":1,"annotation_id":)" + std::to_string(annotation) +
           R"(,"text":"a","label":[{"start":0,"end":1,"text":"a","labels":["X"]}])" + rest + "}\n";
  };
  EXPECT_THAT(texts(row(1, "") + row(2, "")), ElementsAre("5: a\nFacts:{\"x\":[\"a\"]}"));
  expect_error(row(1, R"(,"flags":"Negated")"), Errc::unsupported, "export the tasks as JSON");
  EXPECT_EQ(
      notes_of(row(1, R"(,"flags":"Negated")"), {.attributes = {"flags=ignore"}}).notes.size(), 1U);
}

TEST_F(SpanFormatsTest, ReadsConllInEverySchemeAndLayout) {
  for (const std::string bytes :
       {"a B-X\nb I-X\nc B-X\n# O\nd B-Y\n", "a\tI-X\r\nb\tI-X\r\nc\tB-X\r\n#\tO\r\nd\tI-Y",
        "# text = a\na N B-NP B-X\nb N I-NP L-X\nc N O U-X\n# N O O\nd N O S-Y\n\n",
        "1\ta\tB-X\tO\n2\tb\tE-X\tO\n3\tc\tS-X\tO\n4\t#\tO\tO\n5\td\tS-Y\tO\n"}) {
    const Note note = notes_of(bytes).notes.at(0);
    EXPECT_EQ(note.text, "a b c # d") << bytes;
    EXPECT_THAT(marked_in(note), ElementsAre("x:a b@0", "x:c@4", "y:d@8")) << bytes;
  }
}

TEST_F(SpanFormatsTest, ConllDocumentsKeepTheirSentencesAndPatients) {
  EXPECT_THAT(texts("-DOCSTART- O\n# patient_id = 1\n\na I-X\n\nb I-X\n\n"
                    "# patient_id = 2\n-DOCSTART- O\nc O\n"),
              ElementsAre("1: a\nb\nFacts:{\"x\":[\"a\",\"b\"]}", "2: c\nFacts:{}"));
  EXPECT_EQ(notes_of("a B-X\n\nb O\n").notes.size(), 2U);
  EXPECT_EQ(notes_of("-DOCSTART- -X- O\na -X- _ B-X\n\nb -X- _ O\n").notes.size(), 2U);
  std::string long_file;
  for (int i = 0; i < 60; ++i) long_file += "a B-X\n";
  expect_error(long_file + "b Drug\n", Errc::malformed, ":61: a token of this CoNLL file");
  for (const char* other : {"text\tgroup\nWell.\tO\nIll.\tO\n", "Hepatitis B\nGroup O\n",
                            "No fever today.\tB-Ward\nHome soon.\tO\n"}) {
    EXPECT_FALSE(begins_conll(other)) << other;
  }
}

TEST_F(SpanFormatsTest, OurSpansAreDroppedWhenTheTextHasChanged) {
  const auto line = [](const std::string& text) {
    return R"({"prompt":")" + text +
           R"(\nFacts:","completion":"{\"past_dx\":[\"gout\"]}",)"
           R"("spans":[{"start":2,"end":6,"kind":"past_dx"}],"labels":["a"]})";
  };
  EXPECT_THAT(marked_in(notes_of(line("Ü gout")).notes.at(0)), ElementsAre("past_dx:gout@3"));
  const Note renamed = notes_of(line("Ü gout"), {.kinds = {"dx=disease"}}).notes.at(0);
  EXPECT_EQ(facts_json(renamed), R"({"past_disease":["gout"]})");
  EXPECT_THAT(marked_in(renamed), ElementsAre("past_disease:gout@3"));
  for (const std::string text : {"[NAME] gout", ""}) {
    const auto file = notes_of(line(text));
    EXPECT_THAT(marked_in(file.notes.at(0)), IsEmpty());
    EXPECT_THAT(labels_in(file.notes[0]), ElementsAre("a"));
    EXPECT_EQ(file.report.count_of("stale_spans"), 1U);
  }
  Note masked = renamed;
  masked.text.insert(0, "[NAME]");
  ASSERT_TRUE(write_notes(path(), std::vector{masked}));
  const auto again = value_of(read_notes(path()));
  EXPECT_THAT(marked_in(again.notes.at(0)), IsEmpty());
  EXPECT_EQ(again.report.count_of("stale_spans"), 0U);
}

}  // namespace
}  // namespace hippocrypt::notes
