#include "clinical/writers/suggested_spans.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "base/characters.hpp"
#include "base/text.hpp"
#include "clinical/extraction/assertion.hpp"
#include "clinical/writers/link_columns.hpp"
#include "task/notes/suggestions.hpp"

namespace hippocrypt::app {
namespace {

bool breaks_brat_line(std::string_view character) {
  return static_cast<unsigned char>(character.front()) < ' ' || character == "\xC2\x85" ||
         character == "\u2028" || character == "\u2029";
}

std::string brat_line(std::string_view text) {
  const CharacterIndex characters{text};
  std::string line;
  for (std::size_t i = 0; i < characters.size(); ++i)
    line += breaks_brat_line(characters.at(i)) ? " " : characters.at(i);
  return line;
}

/// Returns the mark and the mentions that have a place. Of overlapping spans, doccano may import
/// only the first, so the mark lies on the first word outside all mentions, or else on the whole
/// text.
std::vector<notes::Mention> spans_to_review(const NoteResult& note, const CharacterIndex& text) {
  std::vector<notes::Mention> spans{
      {.kind = std::string{notes::unreviewed_mark}, .value = {}, .characters = {0, text.size()}}};
  std::vector<bool> is_free(text.size());
  for (std::size_t i = 0; i < text.size(); ++i)
    is_free[i] = text.at(i) != " " && !breaks_brat_line(text.at(i));
  for (const notes::Mention& mention : note.mentions) {
    const auto [begin, end] = mention.characters;
    if (begin == end || end > text.size()) continue;
    spans.push_back(mention);
    for (std::size_t i = begin; i < end; ++i) is_free[i] = false;
  }
  const auto word = std::find(is_free.begin(), is_free.end(), true);
  if (word == is_free.end()) return spans;
  spans.front().characters = {
      static_cast<std::size_t>(word - is_free.begin()),
      static_cast<std::size_t>(std::find(word, is_free.end(), false) - is_free.begin())};
  return spans;
}

}  // namespace

task::TaskConfig task_for_annotators(task::TaskConfig task) {
  if (task.assertions.empty()) return task;
  task.assertions = task::names_of_assertions(task::assertions_taught_by(task));
  for (const std::string& kind : std::exchange(task.kinds, {})) {
    const std::string_view bare = task::bare_kind(kind);
    if (std::ranges::count(task.kinds, bare) == 0) task.kinds.emplace_back(bare);
  }
  return task;
}

nlohmann::ordered_json doccano_labels(const NoteResult& note, bool has_spans) {
  auto labels = nlohmann::ordered_json::array();
  if (!has_spans) {
    labels.push_back(notes::unreviewed_mark);  // A project with single labels keeps the first.
    for (const LabelProbability& label : note.labels) labels.push_back(label.label);
    return labels;
  }
  const CharacterIndex characters{note.text};
  std::vector<std::size_t> units(characters.size() + 1);
  for (std::size_t i = 0; i < characters.size(); ++i)
    units[i + 1] = units[i] + (characters.at(i).size() == 4 ? 2 : 1);
  for (const notes::Mention& span : spans_to_review(note, characters))
    labels.push_back({units[span.characters.begin], units[span.characters.end], span.kind});
  return labels;
}

nlohmann::ordered_json doccano_relations(const NoteResult& note) {
  auto entities = nlohmann::ordered_json::array(), relations = entities;
  for (const auto& span : doccano_labels(note, true)) {
    entities.push_back({{"id", entities.size()},
                        {"label", span[2]},
                        {"start_offset", span[0]},
                        {"end_offset", span[1]}});
  }
  const std::vector<notes::Mention> spans = spans_to_review(note, CharacterIndex{note.text});
  for (const auto& [name, from, to] : numbered_links(spans))
    relations.push_back(
        {{"id", relations.size()}, {"from_id", from}, {"to_id", to}, {"type", name}});
  return {{"entities", std::move(entities)}, {"relations", std::move(relations)}};
}

std::string brat_annotations(const NoteResult& note, bool has_attributes) {
  const CharacterIndex characters{note.text};
  std::string lines;
  std::size_t number = 0, attributes = 0;
  const std::vector<notes::Mention> spans = spans_to_review(note, characters);
  std::vector<std::size_t> numbers;  // of each span; 0: it was left out
  for (const notes::Mention& span : spans) {
    numbers.push_back(0);
    std::vector<std::string> places;
    std::vector<std::string_view> pieces;
    for (std::size_t begin = span.characters.begin, end = begin; end <= span.characters.end;
         ++end) {
      if (end < span.characters.end && !breaks_brat_line(characters.at(end))) continue;
      if (!after_spaces(characters.part(begin, end)).empty()) {
        places.push_back(fmt::format("{} {}", begin, end));
        pieces.push_back(characters.part(begin, end));
      }
      begin = end + 1;
    }
    if (places.empty()) continue;
    const std::string kind{has_attributes ? task::bare_kind(span.kind) : span.kind};
    const task::AssertionSet prefixes = has_attributes ? task::assertions_of_kind(span.kind) : 0;
    lines += fmt::format("T{}\t{} {}\t{}\n", ++number, brat_name(kind), fmt::join(places, ";"),
                         fmt::join(pieces, " "));
    numbers.back() = number;
    for (const std::string& name : task::names_of_assertions(prefixes))
      lines += fmt::format("A{}\t{} T{}\n", ++attributes, name, number);
    if (span.code)
      lines += fmt::format("#{0}\tAnnotatorNotes T{0}\t{1}\n", number, brat_line(span.code->code));
  }
  for (std::size_t relations = 0; const auto& [name, from, to] : numbered_links(spans)) {
    if (numbers[from] == 0 || numbers[to] == 0) continue;
    lines += fmt::format("R{}\t{} Arg1:T{} Arg2:T{}\n", ++relations, brat_name(std::string{name}),
                         numbers[from], numbers[to]);
  }
  return lines;
}

std::string brat_name(std::string name) {
  std::ranges::replace_if(
      name, [](char c) { return !is_letter(c) && !is_digit(c) && c != '-'; }, '_');
  return name;
}

}  // namespace hippocrypt::app
