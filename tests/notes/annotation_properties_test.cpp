// Random annotated documents come back from every format, and damaged ones never crash a reader.

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "base/random.hpp"
#include "base/utf8.hpp"
#include "notes/reading/brat.hpp"
#include "notes/reading/sources.hpp"
#include "tests/notes/annotated_files.hpp"

namespace hippocrypt::notes {
namespace {

/// One document as each tool writes it, and what must be read.
struct AnnotatedSample {
  std::string text, brat, conll;
  nlohmann::json triples = nlohmann::json::array(), results = nlohmann::json::array();
  std::string clean_text;
  std::vector<std::string> marked;

  std::string doccano() const { return nlohmann::json{{"text", text}, {"label", triples}}.dump(); }
  std::string label_studio() const {
    return fmt::format(R"([{{"annotations":[{{"result":{}}}],"data":{{"text":{}}}}}])",
                       results.dump(), nlohmann::json(text).dump());
  }
};

AnnotatedSample draw_annotated_sample(SeededSequence& random) {
  struct Word {
    std::string text;
    std::size_t characters, units;
  };
  const Word words[] = {{"gout", 4, 4}, {"Übel", 4, 4}, {"😀x", 2, 3}, {"\"a\\", 3, 3},
                        {"糖尿", 2, 2}, {"O", 1, 1},    {"1;2", 3, 3}};
  AnnotatedSample sample{
      .text = {}, .brat = {}, .conll = "-DOCSTART-\tO\n\n", .clean_text = {}, .marked = {}};
  std::size_t characters = 0, units = 0;
  const std::uint64_t count = 2 + random.below(30);
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::string between = i == 0 ? "" : random.below(4) > 0 ? " " : "\r\n";
    if (between.size() == 2) sample.conll += "\n";
    sample.text += between;
    sample.clean_text += between.size() == 2 ? "\n" : between;
    characters += between.size();
    units += between.size();
    const Word& word = words[random.below(std::size(words))];
    const std::string kind = random.below(2) == 0 ? "dx" : "drug";
    const bool is_marked = i == 1 || random.below(3) == 0;
    sample.conll += word.text + (is_marked ? "\tB-" + kind : "\tO") + "\n";
    if (is_marked) {
      const std::size_t end = characters + word.characters;
      sample.marked.push_back(fmt::format("{}:{}@{}", kind, word.text, sample.clean_text.size()));
      sample.brat += fmt::format("T{}\t{} {} {}\t{}\n", i, kind, characters, end, word.text);
      sample.triples.push_back({characters, end, kind});
      sample.results.push_back(nlohmann::json::parse(
          fmt::format(R"({{"value":{{"start":{},"end":{},"text":{},"labels":["{}"]}}}})", units,
                      units + word.units, nlohmann::json(word.text).dump(), kind)));
    }
    sample.text += word.text;
    sample.clean_text += word.text;
    characters += word.characters;
    units += word.units;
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

using AnnotationProperties = AnnotatedFiles;

TEST_F(AnnotationProperties, EveryFormatGivesTheSameNoteAndOursKeepsIt) {
  SeededSequence random{1, "annotated samples"};
  std::vector<Note> notes;
  for (int i = 0; i < 100; ++i) {
    const AnnotatedSample sample = draw_annotated_sample(random);
    for (const auto& file :
         {read_brat_from_memory(sample.text, sample.brat), read_from_memory(sample.doccano()),
          read_from_memory(sample.label_studio()), read_from_memory(sample.conll)}) {
      Note note = value_of(file).notes.at(0);
      ASSERT_EQ(note.prompt, sample.clean_text + "\nFacts:");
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
  for (int i = 0; i < 200; ++i) {
    const AnnotatedSample sample = draw_annotated_sample(random);
    for (const auto& file : {read_brat_from_memory(sample.text, damaged(sample.brat)),
                             read_brat_from_memory(damaged(sample.text), sample.brat),
                             read_from_memory(damaged(sample.doccano())),
                             read_from_memory(damaged(sample.label_studio())),
                             read_from_memory(damaged(sample.conll))}) {
      if (!file || marked_in(file->notes.at(0)).empty()) continue;
      ++with_spans;
      EXPECT_TRUE(has_valid_spans(file->notes[0])) << whole_text(file->notes[0]);
    }
  }
  EXPECT_GT(with_spans, 200U);
}

}  // namespace
}  // namespace hippocrypt::notes
