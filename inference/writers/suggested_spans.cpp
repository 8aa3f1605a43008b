#include "inference/writers/suggested_spans.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "base/text.hpp"
#include "inference/writers/character_index.hpp"
#include "notes/suggestions.hpp"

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
std::vector<NoteMention> spans_to_review(const NoteResult& note, const CharacterIndex& text) {
  std::vector<NoteMention> spans{{std::string{notes::unreviewed_mark}, "", 0, text.size()}};
  std::vector<bool> is_free(text.size());
  for (std::size_t i = 0; i < text.size(); ++i)
    is_free[i] = text.at(i) != " " && !breaks_brat_line(text.at(i));
  for (const NoteMention& mention : note.mentions) {
    if (mention.begin == mention.end || mention.end > text.size()) continue;
    spans.push_back(mention);
    for (std::size_t i = mention.begin; i < mention.end; ++i) is_free[i] = false;
  }
  const auto word = std::find(is_free.begin(), is_free.end(), true);
  if (word == is_free.end()) return spans;
  spans.front().begin = static_cast<std::size_t>(word - is_free.begin());
  spans.front().end =
      static_cast<std::size_t>(std::find(word, is_free.end(), false) - is_free.begin());
  return spans;
}

}  // namespace

nlohmann::ordered_json doccano_labels(const NoteResult& note, std::string_view text,
                                      bool has_spans) {
  auto labels = nlohmann::ordered_json::array();
  if (!has_spans) {
    labels.push_back(notes::unreviewed_mark);  // A project with single labels keeps the first.
    for (const NoteLabel& label : note.labels) labels.push_back(label.name);
    return labels;
  }
  const CharacterIndex characters{text};
  std::vector<std::size_t> units(characters.size() + 1);
  for (std::size_t i = 0; i < characters.size(); ++i)
    units[i + 1] = units[i] + (characters.at(i).size() == 4 ? 2 : 1);
  for (const NoteMention& span : spans_to_review(note, characters))
    labels.push_back({units[span.begin], units[span.end], span.kind});
  return labels;
}

std::string brat_annotations(const NoteResult& note, std::string_view text) {
  const CharacterIndex characters{text};
  std::string lines;
  std::size_t number = 0, attributes = 0;
  for (const NoteMention& span : spans_to_review(note, characters)) {
    std::vector<std::string> places;
    std::vector<std::string_view> pieces;
    for (std::size_t begin = span.begin, end = begin; end <= span.end; ++end) {
      if (end < span.end && !breaks_brat_line(characters.at(end))) continue;
      if (!after_spaces(characters.part(begin, end)).empty()) {
        places.push_back(fmt::format("{} {}", begin, end));
        pieces.push_back(characters.part(begin, end));
      }
      begin = end + 1;
    }
    if (places.empty()) continue;
    lines += fmt::format("T{}\t{} {}\t{}\n", ++number, brat_name(span.kind), fmt::join(places, ";"),
                         fmt::join(pieces, " "));
    for (const std::string& name : span.attributes)
      lines += fmt::format("A{}\t{} T{}\n", ++attributes, name, number);
    if (span.code)
      lines += fmt::format("#{0}\tAnnotatorNotes T{0}\t{1}\n", number, brat_line(span.code->code));
  }
  return lines;
}

std::string brat_name(std::string name) {
  std::ranges::replace_if(
      name, [](char c) { return !is_letter(c) && !is_digit(c) && c != '-'; }, '_');
  return name;
}

}  // namespace hippocrypt::app
