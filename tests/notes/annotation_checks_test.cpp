// The checks that the annotations of every format pass, and the forms of published corpora.

#include "tests/notes/annotated_files.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

class AnnotationChecks : public AnnotatedFiles {
 protected:
  /// Returns the spans and labels of all notes, with ';' after each note, or else the error.
  std::string marks(const std::string& bytes, const ReadOptions& options = {}) const {
    const auto file = read_from_memory(bytes, options);
    if (!file) return file.error().detail;
    std::string all;
    for (const Note& note : file->notes) {
      for (const std::string& span : marked_in(note)) all += span.substr(0, span.rfind('@')) + ' ';
      for (const std::string& label : labels_in(note)) all += label + ' ';
      all += ';';
    }
    return all;
  }
  static std::string row(const std::string& fields, int patient = 1) {
    return R"({"mrn":)" + std::to_string(patient) + R"(,"text":"Denies gout and fever.",)" +
           fields + "}\n";
  }
  static std::string gout(const std::string& fields) {
    return row(R"("spans":[{"start":7,"end":11,"label":"Dx",)" + fields + "}]");
  }
};

TEST_F(AnnotationChecks, FieldsBesideASpanAreUnderstoodAtAnyDepth) {
  for (const char* field :
       {R"("negex":true)", R"("status_code":"negated")", R"("tags":["negated"])",
        R"("_":{"a":{"is_negated":1}})",
        R"("meta_anns":{"Status":{"value":"Negated","confidence":1,"name":"Status"}})",
        R"("meta_anns":[{"name":"Presence","value":"False","acc":1.0,"validated":true}])",
        R"("Traits":[{"Name":"NEGATION","Score":0.9}])", R"("concept":{"polarity":-1,"x":"y"})",
        R"("modifiers":[{"category":"NEGATED_EXISTENCE"}])", R"("attributes":[{"name":"negated"}])",
        R"("attributes":[{"type":"Negation","value":true}])"}) {
    EXPECT_EQ(marks(gout(field)), "absent_dx:gout ;") << field;
  }
  for (const char* field : {R"("answer":"reject")", R"("correct":false)", R"("killed":true)"}) {
    EXPECT_EQ(marks(gout(field)), ";") << field;
    EXPECT_EQ(marks(gout(field), {.rules = "1"}), "dx:gout ;") << field;
  }
  for (const char* field : {R"("token_start":1,"_input_hash":-1,"source":"en_core")",
                            R"("form_seen":"gout")", R"("pretty_name":"Family","kb":"C0018099")",
                            R"("attributes":[{"type":"Negation","value":false}])",
                            R"("last_modified":"2024-01-01 10:00","seen":"2024-01-01 10:00")"}) {
    EXPECT_EQ(marks(gout(field)), "dx:gout ;") << field;
  }
  EXPECT_EQ(marks(row(R"("ents":[[7,11,"Dx"]],)"
                      R"("underscore_span":{"negex":[{"start":7,"end":11,"value":true}]})")),
            "absent_dx:gout ;");
}

TEST_F(AnnotationChecks, OtherFieldsStopTheReadingWithTheirName) {
  const std::string bytes = gout(R"("a":[{"verneint":true}])");
  EXPECT_THAT(marks(bytes), HasSubstr("verneint"));
  EXPECT_EQ(marks(bytes, {.attributes = {"verneint=absent"}}), "absent_dx:gout ;");
  EXPECT_THAT(marks(gout(R"("negation_score":0.9)")), HasSubstr("negation_score"));
  EXPECT_THAT(marks(gout(R"("cue":{"name":"Denies gout","value":"left"})")),
              AllOf(HasSubstr("not understood"), Not(HasSubstr("Denies"))));
  EXPECT_THAT(marks(gout(R"("cue":"Denies")")), AllOf(HasSubstr("cue"), Not(HasSubstr("Denies"))));
  EXPECT_THAT(marks(row(R"("label":[[7,11,"Dx"]],"assertions":["absent"])")),
              HasSubstr("assertions"));
}

TEST_F(AnnotationChecks, EachDocumentAloneShowsHowItsSpansCount) {
  EXPECT_EQ(marks(row(R"("label":[[16,20,"Dx"]])") + row(R"("label":[[16,21,"Dx"]])", 2)),
            "dx:fever ;dx:fever ;");
  EXPECT_EQ(
      marks(row(R"("spans":[{"start":1,"end":1,"type":"Dx","entity":"gout","chunk":"gout"}])")),
      "dx:gout ;");
  const std::string tokens = row(R"("label":[[1,2,"A"],[2,3,"B"],[1,3,"C"]])");
  EXPECT_THAT(marks(tokens), HasSubstr("--offsets"));
  EXPECT_EQ(marks(tokens, {.offsets = "tokens"}), "a:gout c:gout and b:and ;");
  EXPECT_EQ(marks(tokens, {.offsets = "exact"}), "a:e c:en b:n ;");
  EXPECT_EQ(notes_of(row(R"("label":[[7,9,"Dx"]])")).report.count_of("cut_words"), 1U);
  EXPECT_EQ(notes_of(R"({"text":"患者肺炎“é”5mg","label":[[2,3,"A"],[5,6,"A"],[7,8,"A"]]})")
                .report.count_of("cut_words"),
            0U);
}

TEST_F(AnnotationChecks, ABrokenSpanNeverMeansThatThereAreNoFacts) {
  for (const char* field :
       {R"("spans":[[6,7,"Dx"]])", R"("spans":["gout"])", R"("label":[[null,null,"Dx"]])",
        R"("label":"[(7, 11, 'D")", R"("spans":[{"start":7,"end":11,"labels":[]}])",
        R"("start":null,"end":11,"label":"Dx")", R"("start":70,"end":74,"label":"Dx")"}) {
    EXPECT_EQ(marks(gout(R"("id":1)") + row(field, 2), {.empty_annotations = "keep"}), "dx:gout ;")
        << field;
  }
  EXPECT_THAT(marks(row(R"("spans":[[null,11,"Dx"]])")), HasSubstr("span 1 lacks"));
}

TEST_F(AnnotationChecks, RowsAddUpButAnnotatorsAndPatientsDoNot) {
  const std::string a = R"("label":[[7,11,"Dx"]])", b = R"("label":[[16,21,"Dx"]])";
  EXPECT_EQ(marks(row(a) + row(b, 2) + row(b)), "dx:gout dx:fever ;dx:fever ;");
  EXPECT_EQ(marks(row(a) + row(b), {.repeats = "first"}), "dx:gout ;");
  EXPECT_EQ(marks(row(a) + row(b), {.rules = "1"}), "dx:gout ;dx:fever ;");
  const std::string two =
      row(R"("label":[])") + row(a + R"(,"annotator":1)") + row(b + R"(,"annotator":2)");
  EXPECT_EQ(marks(two, {.empty_annotations = "keep"}), "dx:gout ;");
  EXPECT_EQ(marks(two, {.repeats = "join"}), "dx:gout dx:fever ;");
  EXPECT_EQ(notes_of(two).report.count_of("disagreements"), 1U);
  EXPECT_EQ(marks(row(a) + row(R"("label":[[7,11,"Sign"]])")), "dx:gout ;");
  EXPECT_EQ(marks("mrn,text,label\n1,x,a\n1,x,b\n"), "a b ;");
  EXPECT_EQ(marks("mrn,text,label,rater\n1,x,a,A\n1,x,b,B\n"), "a ;");
  EXPECT_EQ(marks("text,label\nx,a\nx,b\n"), "a ;");
  EXPECT_EQ(marks("mrn,text,category\n1,x,a\n1,x,a\n"), "a ;a ;");
}

TEST_F(AnnotationChecks, AnswersToDifferentQuestionsAreNotMixed) {
  const std::string bytes = row(R"("cats":{"a":1})") + row(R"("label":"b")", 2);
  EXPECT_THAT(marks(bytes), HasSubstr("different questions: cats, label"));
  EXPECT_EQ(marks(bytes, {.label = "cats"}), "a ;;");
}

TEST_F(AnnotationChecks, MultiHotLabelsNameTheirClasses) {
  EXPECT_EQ(marks(row(R"("labels":[1,0,1])")), "0 2 ;");
  EXPECT_EQ(marks("text,labels\nx,[0. 1. 1.]\n", {.label_names = {"a,b,c"}}), "b c ;");
  EXPECT_EQ(marks("text,a,b\nx,0,1\n", {.label_names = {"a", "b"}}), "b ;");
  const std::string pairs = row(R"("labels":[0,1])") + row(R"("labels":[1,0])", 2);
  EXPECT_THAT(marks(pairs), HasSubstr("multi-hot"));
  EXPECT_EQ(marks(pairs, {.label_names = {"a,b"}}), "b ;a ;");
  EXPECT_EQ(marks(row(R"("labels":["B-ALL","B-cell"])")), "B-ALL B-cell ;");
}

TEST_F(AnnotationChecks, TagsComeInManyShapes) {
  const char* numbered =
      "Sentence #,Word,POS,Tag\nSentence: 1,patient,N,O\n,gout,N,B-Dx\n"
      "Sentence: 2,note,N,O\n,text,N,O\n";
  for (const char* bytes : {numbered, "token\tlabel\npatient\tO\ngout\tDx\n\nok\tO\n",
                            "text,token,tag\na gout,a,O\na gout,gout,B-Dx\nok,ok,O\n",
                            "text,labels\nhas gout,O B-Dx\nis well,\"O,O\"\n",
                            "text,ner_tags\nhas gout,O B-Dx\nis well,O O\n",
                            "tokens,ner_tags\n['has' 'gout'],['O' 'B-Dx']\n['ok'],['O']\n"}) {
    EXPECT_EQ(marks(bytes), "dx:gout ;;") << bytes;
  }
  EXPECT_EQ(marks("text,token,label\na gout,x1,B\nno gout,x2,A\n"), "B ;A ;");
  EXPECT_EQ(marks("text,token,label\na gout,a,O\na gout,gout,B-Dx\n"), "dx:gout ;");
  EXPECT_EQ(marks("mrn,word,tag\n1,a,B-X\n2,b,I-X\n"), "x:a ;x:b ;");
  EXPECT_THAT(marks("mrn,word,tag\n1,a,O\n,b,B-X\n"), HasSubstr("no patient"));
  EXPECT_EQ(marks("id,word,tag\n1,a,O\n1,b,B-X\n2,c,O\n"), "x:b ;;");
  EXPECT_THAT(marks("befund,words\nIs well.,2\n"), HasSubstr("--text"));
  EXPECT_EQ(marks("no O O\ngout B-Dx B-Negated\n"), "absent_dx:gout ;");
  EXPECT_EQ(marks("word,tag,negated\nno,O,0\ngout,B-Dx,1\n"), "absent_dx:gout ;");
  EXPECT_EQ(marks("a B-X O\nb O B-Y\n", {.label = "2"}), "x:a ;");
  EXPECT_EQ(marks("做 O\nC B-X\nT M-X\n片 E-X\n"), "x:CT片 ;");
  EXPECT_THAT(marks(R"({"tokens":["a"],"ner_tags":[1]})"), HasSubstr("--label-name"));
  EXPECT_THAT(marks(R"({"tokens":["a","b"],"ner_tags":["O"]})"), HasSubstr("tags and tokens"));
  EXPECT_EQ(marks("text,tokens,tags,start\nIs well.,2,a b,2024-01-01\n"), ";");
}

TEST_F(AnnotationChecks, ANegationAtThePlaceOfASpanQualifiesIt) {
  const std::string both = row(R"("label":[[0,6,"Negation"],[7,11,"Negated"],[7,11,"Dx"]])");
  EXPECT_EQ(marks(both), "negation:Denies absent_dx:gout ;");
  EXPECT_EQ(marks(both, {.rules = "1"}), "negation:Denies dx:gout negated:gout ;");
  EXPECT_EQ(marks(both, {.attributes = {"Negated=ignore"}}), marks(both, {.rules = "1"}));
  EXPECT_EQ(marks("no O negated\ngout B-Dx negated\n"), "absent_dx:gout ;");
  EXPECT_EQ(marks("no O _\ngout B-Dx negated\n", {.rules = "1"}), "dx:gout ;");
  EXPECT_EQ(marks("1|t|No gout\n1\t3\t7\tgout\tDx\tD1\tnegated\n"), "absent_dx:gout ;");
  EXPECT_THAT(marks(gout(R"("valid":false)")), HasSubstr("valid:false"));
}

TEST_F(AnnotationChecks, LabelStudioHasTaxonomiesSecondControlsAndReviews) {
  const auto task = [](const std::string& results, const std::string& before = "{") {
    return R"({"data":{"text":"No gout"},"annotations":[)" + before + R"("result":[)" + results +
           "]}]}";
  };
  const std::string dx = R"({"from_name":"a","value":{"start":3,"end":7,"labels":["Dx"]}})";
  const std::string two =
      task(dx + R"(,{"id":"x","value":{"start":3,"end":7,"labels":["Absent"]}})");
  EXPECT_EQ(marks(two), "absent_dx:gout ;");
  EXPECT_EQ(marks(two, {.label = "a"}), "absent_dx:gout ;");
  EXPECT_EQ(marks(task(R"({"value":{"start":3,"end":7,"taxonomy":[["A","B"]]}})")), "a/b:gout ;");
  EXPECT_EQ(marks(task(dx, R"({"result":[],"last_action":"rejected"},{)")), "dx:gout ;");
  EXPECT_EQ(marks(task(dx, R"({"result":[]},{"honeypot":true,)")), "dx:gout ;");
  EXPECT_EQ(marks("has -X- _ O\ngout -X- _ B-Joint pain\n"), "joint pain:gout ;");
}

TEST_F(AnnotationChecks, TablesSayWhatTheirJsonWould) {
  for (const std::string name : {"label", "entities"}) {
    const std::string bytes = "text," + name + "\n    Has gout and ,\"[[8,12,'Dx']]\"\n";
    EXPECT_EQ(marks(bytes), "dx:gout ;");
    EXPECT_EQ(prompt_pair(notes_of(bytes).notes.at(0)).prompt, "Has gout and\nFacts:");
  }
  EXPECT_EQ(marks("id,text,label,Comments\n1,x,a#b#C#,\n"), "a b C# ;");
  EXPECT_EQ(marks("id,text,label\n1,x,a#b\n"), "a#b ;");
  EXPECT_EQ(marks("text,label,_task_hash,answer\nx,a,1,accept\ny,a,2,reject\n"), "a ;;");
  EXPECT_EQ(marks("token,tag\na,O\n\"\n\",O\ngout,B-Dx\n"), "dx:gout ;");
}

TEST_F(AnnotationChecks, SpacyAndDatasetsKeepTheirMeaning) {
  EXPECT_EQ(notes_of(R"({"text":"x","_":{"patient_id":"7"}})").notes.at(0).patient_id, "7");
  EXPECT_THAT(marks(row(R"("ents":[[7,11,"Dx"]],"underscore_token":{"negex":[{"start":7}]})")),
              HasSubstr("negex"));
  EXPECT_THAT(marks(R"({"tokens":["a","b"],"ner_tags":["O","-"]})"), HasSubstr("left out"));
  EXPECT_EQ(marks(R"({"words":["a","b"],"tags":["DT","NN"],"entities":["O","U-X"]})"), "x:b ;");
  EXPECT_EQ(marks(row(R"("spans":{"start":[7],"end":[11],"label":[1]})"), {.label_names = {"A,B"}}),
            "b:gout ;");
}

TEST_F(AnnotationChecks, ANegationApartFromItsSpanIsUsedOrNamed) {
  const std::string dx = R"("ents":[[7,11,"Dx"]],)";
  const std::string related = row(dx + R"("relations":[{"type":"negates"}])");
  EXPECT_THAT(marks(related), HasSubstr("negates=ignore"));
  EXPECT_EQ(marks(related, {.attributes = {"negates=ignore"}}), "dx:gout ;");
  EXPECT_EQ(marks(related, {.rules = "1"}), "dx:gout ;");
  EXPECT_EQ(marks(row(dx + R"("relations":[{"type":"Negative_Correlation"}])")), "dx:gout ;");
  EXPECT_THAT(marks(row(dx + R"("spans":[[0,6,"NEG"]],"relations":[{}])")), HasSubstr("'NEG'"));
  EXPECT_THAT(marks(row(dx + R"("accept":["NEGATED"])")), HasSubstr("'NEGATED'"));
  EXPECT_THAT(marks(row(dx + R"("spans":{"past":[[7,11,"Dx"]]})")), HasSubstr("'past'"));
  EXPECT_THAT(marks(row(R"("spans":{"neg_ents":[[7,11,"Dx"]]})")), HasSubstr("neg_ents"));
  EXPECT_THAT(marks(row(dx + R"("modifications":[{}])")), HasSubstr("modifications"));
  EXPECT_EQ(marks(row(dx + R"("spans":[[7,11,"Generic"]])")), "dx:gout generic:gout ;");
}

TEST_F(AnnotationChecks, SpansMayNestTheirOffsetsAndNameTheirUser) {
  EXPECT_EQ(marks(row(R"("denotations":[{"span":{"end":11,"begin":7},"obj":"Dx"}])")), "dx:gout ;");
  EXPECT_EQ(marks(row(R"("entities":[{"offsets":[7,11],"type":"Dx"}])")), "dx:gout ;");
  const std::string two = gout(R"("user":2},{"start":16,"end":21,"label":"Dx","user":1)");
  EXPECT_THAT(marks(two), HasSubstr("further_user"));
  EXPECT_EQ(marks(two, {.attributes = {"further_user=drop"}}), "dx:gout ;");
}

TEST_F(AnnotationChecks, LabelledTablesKeepTheirLabels) {
  const std::string scale = "text,label\na,-1\nb,0\nc,1\n";
  EXPECT_EQ(notes_of(scale).report.count_of("minus_one_labels"), 0U);
  EXPECT_EQ(notes_of(scale + "d,2\n").report.count_of("minus_one_labels"), 1U);
  EXPECT_EQ(marks("id,text,label,Comments\n1,x,#NOF,\n2,y,#N/A,\n"), "#NOF ;;");
  const std::string turns = "text,start,end,label\nHow are you,0,3,A\nFine today,3,9,B\n";
  EXPECT_EQ(marks(turns), "A ;B ;");
  EXPECT_EQ(marks(turns, {.offsets = "exact"}), "a:How ;b:e toda ;");
}

TEST_F(AnnotationChecks, TimesAndKeywordsAreNoAnnotations) {
  const std::string turns = "text,start,end,type\nHow are you,0,3,ask\nFine,3,9,reply\n";
  EXPECT_EQ(marks(turns), ";;");
  EXPECT_EQ(notes_of(turns).report.count_of("doubtful_row_spans"), 1U);
  EXPECT_EQ(marks(turns, {.offsets = "exact"}), "ask:How ;");
  EXPECT_EQ(marks(row(R"("words":["gout","fever"],"tags":[3,4])")), ";");
  EXPECT_EQ(marks(row(R"("words":["denies"],"tags":["urgent"])")), ";");
}

TEST_F(AnnotationChecks, BiocMayHaveClassesAndIndexTerms) {
  const std::string bytes = R"({"passages":[{"offset":0,"text":"gout","annotations":[
{"infons":{"class":"Dx"},"locations":[{"offset":0,"length":4}]},{"infons":{"type":"Index"}}]}]})";
  EXPECT_EQ(marks(bytes), "dx:gout ;");
  EXPECT_EQ(notes_of(bytes).report.count_of("cut_words"), 0U);
}

TEST_F(AnnotationChecks, OtherFormatsAreRefusedWithoutAQuote) {
  const std::pair<const char*, const char*> files[] = {
      {"#FORMAT=WebAnno TSV 3.3\n1-1\t0-4\tgout\t_\n", "INCEpTION"},
      {R"(<?xml version="1.0"?><xmi:XMI a="gout">)", "UIMA"},
      {"1\tgout\tgout\tNOUN\t_\t_\t0\troot\t_\t_\n", "CoNLL-U"},
      {R"(c="gout" 1:0 1:0||t="problem")", "i2b2"},
      {R"({"projects":[{"documents":[{"text":"gout"}]}]})", "MedCATtrainer"},
      {R"([["gout",{"entities":[]}]])", "spaCy"},
      {R"([{"fields":{"text":"gout"},"responses":{}}])", "Argilla"},
      {"__label__a gout, pain\n", "fastText"},
      {"tokens,ner_tags\n['gout' ... 'b'],['O' ... 'O']\n", "to_json()"},
      {"text,labels\ngout,[0 0 ... 0 0]\n", "to_json()"},
      {R"({"data":{"text":"/data/upload/1/gout.txt"},"annotations":[]})", "only a link"},
      {"gout,O\nnow,O\n", "'token' and 'tag'"},
      {"gout\tDx\nnow\tO\n", "'token' and 'tag'"},
      {"text,label\ngout,B-Dx\nnow,O\n", "'token' and 'tag'"},
      {"patient,note,kind,value,in_note\n1,2,dx,gout,yes\n", "table of results"}};
  for (const auto& [bytes, advice] : files) {
    EXPECT_THAT(marks(bytes), AllOf(HasSubstr(advice), Not(HasSubstr("gout"))));
  }
}

TEST_F(AnnotationChecks, BiocPassagesKeepTheirPatientAndAttributes) {
  EXPECT_THAT(texts(R"(<!DOCTYPE collection SYSTEM "BioC.dtd"><collection><document><id>1</id>
<infon key="patient_id">7</infon><passage><offset>0</offset><text>gout</text></passage>
<passage><offset>900</offset><sentence><offset>900</offset><text>No gout</text><annotation>
<infon key="type">Dx</infon><infon key="negation">True</infon><infon key="MESH">-1</infon>
<location offset="903" length="4"/><text>gout</text></annotation></sentence></passage>
</document></collection>)"),
              ElementsAre("7: gout\nNo gout\nFacts:{\"absent_dx\":[\"gout\"]}"));
}

}  // namespace
}  // namespace hippocrypt::notes
