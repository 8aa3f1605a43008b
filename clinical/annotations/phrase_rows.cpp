#include "clinical/annotations/phrase_rows.hpp"

#include <re2/re2.h>

#include "base/characters.hpp"
#include "base/parse.hpp"
#include "clinical/annotations/converter.hpp"
#include "clinical/annotations/label_fields.hpp"
#include "task/notes/fact_place.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/patient_id.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding missing_phrases{"missing_phrases", "rows whose phrase is not in their text",
                                  true};
constexpr Finding repeated_phrases{
    "repeated_phrases",
    "phrases marked at the first of several places (columns 'start' and 'end' choose another)"};

std::optional<std::size_t> place_of_name(std::span<const std::string> names,
                                         std::string_view wanted) {
  while (!wanted.empty()) {
    const auto found = std::ranges::find(names, cut_at(wanted, ' '), simplified);
    if (found != names.end()) return static_cast<std::size_t>(found - names.begin());
  }
  return {};
}

// Of several places, one that is spelled exactly as the phrase is preferred.
std::optional<Stretch> locate_phrase(std::string_view text, std::string_view phrase,
                                     NoteFileReport& report) {
  std::vector<TextPlace> places = ValueFinder{text}.places_of(phrase);
  if (places.empty()) return {};
  const auto differs = [&](const TextPlace& place) {
    return text.substr(place.begin, place.end - place.begin) != phrase;
  };
  if (!std::ranges::all_of(places, differs)) std::erase_if(places, differs);
  if (places.size() > 1) report.count(repeated_phrases);
  return Stretch{count_characters(text.substr(0, places[0].begin)),
                 count_characters(text.substr(0, places[0].end))};
}

bool holds_assertion(const JsonField& field, const NoteSource& source) {
  const FieldRole role = source.catalogue.finder().role_of(field.name);
  return role == FieldRole::label ||
         (role == FieldRole::other &&
          source.clinical->annotations().meanings().is_attribute(field.name));
}

std::optional<Mark> marked_phrase(const std::vector<JsonField>& fields, PhraseFields found,
                                  Marks& marks, NoteSource& source) {
  const auto value = [&](std::string_view names) {
    const JsonField* field = first_field(fields, names);
    return field == nullptr ? std::string{} : field->value;
  };
  const std::string& phrase = fields[found.phrase].value;
  Mark mention{.kind = value("kind entitytype")};
  if (mention.kind.empty()) mention.kind = "phrase";
  const auto start = parse_number<std::size_t>(plain_id(value("start begin startchar")));
  const auto end = parse_number<std::size_t>(plain_id(value("end endchar")));
  if (start && end) {
    mention.pieces = {{*start, *end}};
    mention.quote = phrase;
  } else {
    const auto place = locate_phrase(fields[found.text].value, phrase, source.report);
    if (!place) return {};
    mention.pieces = {*place};
    marks.offsets = "exact";
  }
  for (const JsonField& field : fields) {
    if (field.type != JsonType::null && !field.value.empty() && holds_assertion(field, source))
      mention.attributes.push_back({field.name, plain_id(field.value)});
  }
  return mention;
}

}  // namespace

std::optional<PhraseFields> find_phrase_fields(std::span<const std::string> names,
                                               const NoteSource& source) {
  const bool has_assertion = place_of_name(names, "assertion negation negated").has_value();
  auto phrase = place_of_name(names, "phrase mention concept entity");
  if (!phrase && has_assertion) phrase = place_of_name(names, "target term condition");
  if (!phrase || source.options().has_first_rules()) return {};
  if (place_of_name(names, "token tokens word words spans entities")) return {};
  const auto choice = source.catalogue.finder().choose(names);
  if (!choice) {
    const auto sentence = place_of_name(names, "sentence");
    if (!sentence || !source.options().text.empty()) return {};
    return PhraseFields{*sentence, *phrase};
  }
  // The export of a keyword search has a phrase too, and its notes must stay plain for training.
  if (!has_assertion && !source.options().is_verbatim) return {};
  // Beside a known text, other names and a label describe the whole note.
  const auto text = (*choice)[FieldRole::text];
  if (!text || choice->uses(*phrase) || simplified(names[*phrase]) != "phrase" ||
      (*choice)[FieldRole::label] || !source.options().label.empty() ||
      !source.options().label_file.empty() || !source.options().label_names.empty()) {
    return {};
  }
  return PhraseFields{*text, *phrase};
}

bool read_marked_phrase(std::vector<JsonField>& fields, Marks& marks, NoteSource& source) {
  if (!marks.mentions.empty() || !marks.tags.empty()) return true;
  if (first_field(fields, "phrase sentence") == nullptr) return true;
  std::vector<std::string> names(fields.size());
  std::ranges::transform(fields, names.begin(), &JsonField::name);
  const auto found = find_phrase_fields(names, source);
  if (!found) return true;
  marks.is_broken = false;  // Offsets without a kind were no span.
  JsonField& text = fields[found->text];
  const FieldFinder& finder = source.catalogue.finder();
  if (finder.role_of(text.name) != FieldRole::text)
    source.name_fields({.text = std::exchange(text.name, "text")});
  if (source.options().label == "none") return true;

  std::optional<Mark> mention = marked_phrase(fields, *found, marks, source);
  if (mention) marks.mentions.push_back(*std::move(mention));
  source.report.count(missing_phrases, marks.mentions.empty() ? 1 : 0);
  const std::string& label = source.options().label;
  source.name_fields({.label = label.empty() ? "the phrase in each row" : label});
  std::erase_if(fields, [&](const JsonField& field) {
    return field.name == names[found->phrase] || holds_assertion(field, source);
  });
  return !marks.mentions.empty() || source.options().is_verbatim;
}

std::vector<std::string> negex_columns(const std::string& start_of_file) {
  static const RE2 row{R"((?i)^\d+\t[^\t\n]+\t[^\t\n]+\t(affirmed|negated|possible) *(\r|\n|$))"};
  if (!RE2::PartialMatch(start_of_file, row)) return {};
  return {"note_id", "phrase", "sentence", "assertion"};
}

}  // namespace hippocrypt::notes
