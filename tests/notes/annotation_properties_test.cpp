// Random annotated documents come back from every format, and damaged ones never crash a reader.

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "base/random.hpp"
#include "base/replace_all.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/sources.hpp"
#include "tests/notes/annotated_files.hpp"

namespace hippocrypt::notes {
namespace {

using SampleJson = nlohmann::json;

struct SampleSpan {
  std::size_t begin = 0, end = 0, begin16 = 0, end16 = 0, first_token = 0, last_token = 0;
  std::string kind = {}, quote = {};
};

std::string sample_cell(const std::string& text) {
  return '"' + replace_all(text, "\"", "\"\"") + '"';
}

/// One document of two lines, and what must be read.
struct AnnotatedSample {
  std::string text = {};
  std::vector<std::string> tokens = {}, tags = {}, marked = {};
  std::vector<SampleSpan> spans = {};

  /// Prints each span by a pattern.
  std::string each(const std::string& pattern, const char* between = ",") const {
    using fmt::arg;
    std::string all;
    for (const SampleSpan& s : spans) {
      all += (all.empty() ? "" : between) +
             fmt::format(fmt::runtime(pattern), arg("b", s.begin), arg("e", s.end),
                         arg("last", s.end - 1), arg("n", s.end - s.begin), arg("b16", s.begin16),
                         arg("e16", s.end16), arg("t", s.first_token), arg("u", s.last_token),
                         arg("k", s.kind), arg("q", s.quote), arg("j", SampleJson(s.quote).dump()),
                         arg("cell", sample_cell(text)));
    }
    return all;
  }
  std::string brat() const { return each("T{t}\t{k} {b} {e}\t{q}\n", ""); }
  std::vector<std::string> with_offsets() const;
  std::vector<std::string> with_tags() const;
};

std::vector<std::string> AnnotatedSample::with_offsets() const {
  const std::string head = R"({"text":)" + SampleJson(text).dump();
  const std::string region = R"({{"start":{b16},"end":{e16},"text":{j},"labels":["{k}"]}})";
  return {head + R"(,"label":[)" + each(R"([{b},{e},"{k}"])") + "]}",
          head + R"(,"spans":{"sc":[)" + each(R"({{"start":{b},"end":{e},"label":"{k}"}})") + "]}}",
          head + R"(,"ents":[)" +
              each(R"({{"begin":{b},"end":{last},"entity":"{k}","chunk":{j}}})") + "]}",
          head + R"(,"entities":{"start":[)" + each("{b}") + R"(],"end":[)" + each("{e}") +
              R"(],"type":[)" + each(R"("{k}")") + "]}}",
          head + R"(,"tokens":)" + SampleJson(tokens).dump() + R"(,"spans":[)" +
              each(R"({{"token_start":{t},"token_end":{u},"label":"{k}"}})") + "]}",
          R"([{"data":)" + head + R"(},"annotations":[{"result":[)" +
              each(R"({{"value":)" + region + "}}") + "]}]}]",
          head + R"(,"annotator":1,"annotation_id":1,"ner":[)" + each(region) + "]}",
          "text,entities\n" + sample_cell(text) + ",\"[" + each("({b}, {e}, '{k}')") + "]\"\n",
          "text,start,end,label\n" + each("{cell},{b},{e},{k}\n", ""),
          "1|t|" + replace_all(text, "\n", "\n1|a|") + each("\n1\t{b}\t{e}\t{q}\t{k}\tD1", ""),
          R"({"documents":[{"passages":[)" + head + R"(,"offset":0,"annotations":[)" +
              each(R"({{"infons":{{"type":"{k}"}},"text":{j},)"
                   R"("locations":[{{"offset":{b},"length":{n}}}]}})") +
              "]}]}]}",
          "<collection><document><passage><offset>0</offset><text>" + text + "</text>" +
              each("<annotation><infon key='type'>{k}</infon><location offset='{b}' "
                   "length='{n}'/><text>{q}</text></annotation>",
                   "") +
              "</passage></document></collection>"};
}

std::vector<std::string> AnnotatedSample::with_tags() const {
  const std::vector<std::string> names{"O", "B-dx", "I-dx", "B-drug", "I-drug"};
  std::string conll = "-DOCSTART-\tO\n\n", columns = conll, rows = "note_id,word,tag\n";
  SampleJson numbers;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const bool is_break = tokens[i] == "\n";
    const std::string two = tags[i].ends_with("dx") ? tags[i] + "\tO" : "O\t" + tags[i];
    conll += is_break ? "\n" : fmt::format("{}\t{}\n", tokens[i], tags[i]);
    columns += is_break ? "\n" : fmt::format("{}\t{}\n", tokens[i], two);
    rows += is_break ? "\n" : fmt::format("1,{},{}\n", sample_cell(tokens[i]), tags[i]);
    numbers.push_back(std::ranges::find(names, tags[i]) - names.begin());
  }
  return {conll,
          columns,
          rows,
          SampleJson{{"tokens", tokens}, {"ner_tags", numbers}}.dump(),
          SampleJson{{"text", text}, {"tokens", tokens}, {"labels", tags}}.dump(),
          "tokens,tags\n" + sample_cell(SampleJson(tokens).dump()) + ',' +
              sample_cell(SampleJson(tags).dump())};
}

AnnotatedSample draw_annotated_sample(SeededSequence& random) {
  struct Word {
    std::string text;
    std::size_t characters, units;
  };
  const std::vector<Word> latin{{"gout", 4, 4}, {"Übel", 4, 4}, {"😀x", 2, 3},  {"\"a\\", 3, 3},
                                {"note", 4, 4}, {"O", 1, 1},    {"1;2", 3, 3}, {"NA", 2, 2}};
  // Without spaces, a repeated character could fit offsets in both characters and UTF-16 units.
  const std::vector<Word> unspaced{{"糖尿", 2, 2}, {"の", 1, 1}, {"ไข้", 3, 3}};
  const bool has_spaces = random.below(4) > 0;
  const std::vector<Word>& words = has_spaces ? latin : unspaced;
  AnnotatedSample sample;
  std::size_t characters = 0, units = 0;
  const auto append = [&](const Word& word, const std::string& tag) {
    sample.text += word.text;
    characters += word.characters;
    units += word.units;
    if (word.text == " ") return;
    sample.tokens.push_back(word.text);
    sample.tags.push_back(tag);
  };
  const std::uint64_t phrases = 2 + random.below(12), second_line = 1 + random.below(phrases - 1);
  for (std::uint64_t i = 0; i < phrases; ++i) {
    if (i == second_line || (i > 0 && has_spaces))
      append({i == second_line ? "\n" : " ", 1, 1}, "O");
    const std::size_t byte = sample.text.size(), begin = characters, begin16 = units,
                      token = sample.tokens.size();
    const std::string kind = random.below(2) == 0 ? "dx" : "drug";
    const bool is_marked = i == 1 || random.below(3) == 0;
    for (std::uint64_t w = 0, size = 1 + random.below(3); w < size; ++w) {
      if (w > 0 && has_spaces) append({" ", 1, 1}, "O");
      append(words[random.below(words.size())], !is_marked ? "O" : (w == 0 ? "B-" : "I-") + kind);
    }
    if (!is_marked) continue;
    sample.spans.push_back({begin, characters, begin16, units, token, sample.tokens.size() - 1,
                            kind, sample.text.substr(byte)});
    sample.marked.push_back(fmt::format("{}:{}@{}", kind, sample.text.substr(byte), byte));
  }
  return sample;
}

Result<NoteFile> read_brat_from_memory(const std::string& text, const std::string& annotations) {
  NoteSource source{"memory", {}};
  Note note;
  note.text = text;
  HIPPOCRYPT_TRY_VOID(take_brat_document({std::move(note), annotations}, source));
  return source.finish();
}

/// Reads the sample from every format, whose bytes pass through `change`.
template <class Change>
std::vector<Result<NoteFile>> read_in_all_formats(const AnnotatedSample& sample,
                                                  const Change& change) {
  std::vector files{
      read_brat_from_memory(sample.text, change(sample.brat())),
      read_brat_from_memory(change(replace_all(sample.text, "\n", "\r\n")), sample.brat())};
  for (const std::string& bytes : sample.with_offsets())
    files.push_back(read_from_memory(change(bytes), {.quotes = "doubled"}));
  for (const std::string& bytes : sample.with_tags()) {
    files.push_back(read_from_memory(
        change(bytes), {.quotes = "doubled", .label_names = {"O,B-dx,I-dx,B-drug,I-drug"}}));
  }
  return files;
}

using AnnotationProperties = AnnotatedFiles;

TEST_F(AnnotationProperties, EveryFormatGivesTheSameNoteAndOursKeepsIt) {
  SeededSequence random{1, "annotated samples"};
  std::vector<Note> notes;
  for (int i = 0; i < 25; ++i) {
    const AnnotatedSample sample = draw_annotated_sample(random);
    int format = 0;
    for (const auto& file : read_in_all_formats(sample, std::identity{})) {
      SCOPED_TRACE(fmt::format("sample {}, format {}", i, format++));
      ASSERT_TRUE(file) << file.error().detail;
      ASSERT_EQ(file->notes.size(), 1U);
      Note note = value_of(file).notes.at(0);
      ASSERT_EQ(note.text, sample.text);
      ASSERT_EQ(marked_in(note), sample.marked) << sample.text;
      note.patient_id = "P" + std::to_string(notes.size());
      notes.push_back(std::move(note));
    }
  }
  ASSERT_TRUE(write_notes(path(), notes));
  const auto again = value_of(read_notes(path()));
  ASSERT_EQ(again.notes, notes);
  for (std::size_t i = 0; i < notes.size(); ++i) {
    EXPECT_EQ(marked_in(again.notes[i]), marked_in(notes[i]));
  }
}

TEST_F(AnnotationProperties, DamagedInputGivesAnErrorOrValidSpans) {
  SeededSequence random{2, "damaged annotations"};
  const auto damaged = [&random](std::string bytes) {
    constexpr std::string_view marks = "0179 \t\n;:\"[]{},-TEAB";
    if (random.below(4) == 0) bytes.resize(1 + random.below(bytes.size()));
    bytes[random.below(bytes.size())] = marks[random.below(marks.size())];
    return replace_invalid_utf8(bytes).text;
  };
  std::size_t with_spans = 0;
  for (int i = 0; i < 35; ++i) {
    const AnnotatedSample sample = draw_annotated_sample(random);
    for (const auto& file : read_in_all_formats(sample, damaged)) {
      if (!file || marked_in(file->notes.at(0)).empty()) continue;
      ++with_spans;
      EXPECT_TRUE(has_valid_spans(file->notes[0])) << whole_text(file->notes[0]);
    }
  }
  EXPECT_GT(with_spans, 200U);
}

}  // namespace
}  // namespace hippocrypt::notes
