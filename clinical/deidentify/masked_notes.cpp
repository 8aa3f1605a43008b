// Masks the notes of a training run, for task/notes/masking.hpp.

#include <algorithm>

#include "clinical/deidentify/driver.hpp"
#include "task/notes/masking.hpp"
#include "task/notes/prompt_pair.hpp"

namespace hippocrypt::notes {
namespace {

/// Moves the note's spans to where they are in its masked prompt. One that begins or ends inside an
/// identifier takes its whole tag, such as [NAME].
void move_spans(Note& note, std::string_view prompt, const privacy::NoteText& masked) {
  if (note.known().mentions.empty() || masked.finding.spans.empty()) return;
  Annotations known = note.known();
  for (Mention& mention : known.mentions) {
    const bool is_quotation = mention.quotes(prompt);
    mention.place = TextPlace{masked.moved(mention.span().begin, &privacy::Span::begin),
                              masked.moved(mention.span().end, &privacy::Span::end)};
    if (is_quotation) mention.value = text_at(masked.text, mention.span());
  }
  note.annotate(std::move(known));
}

/// Shows `visit` the texts of the note that become tokens, together or each by itself.
Status visit_note(Note& note, bool are_apart, const privacy::TextVisitor& visit) {
  const PromptPair given = prompt_pair(note);
  PromptPair pair = given;
  std::vector<std::string*> places{&pair.prompt, &pair.completion};
  for (Turn& turn : note.turns) places.push_back(&turn.text);
  std::erase_if(places, [](const std::string* text) { return text->empty(); });
  std::vector<privacy::NoteText> texts(places.size());
  for (std::size_t i = 0; i < texts.size(); ++i) texts[i].text = std::move(*places[i]);
  const std::size_t size = are_apart ? 1 : texts.size();
  for (std::size_t i = 0; i < texts.size(); i += size) {
    HIPPOCRYPT_TRY_VOID(visit(note.patient_id, std::span{texts}.subspan(i, size)));
  }
  if (are_apart && !places.empty() && places.front() == &pair.prompt)
    move_spans(note, given.prompt, texts.front());
  for (std::size_t i = 0; i < texts.size(); ++i) *places[i] = std::move(texts[i].text);
  if (pair != given) set_prompt_pair(note, std::move(pair));
  return {};
}

}  // namespace

Result<MaskingReport> mask_identifiers(std::span<Note> notes,
                                       std::span<const std::vector<std::uint32_t>> units,
                                       bool are_apart) {
  MaskingReport report;
  privacy::LanguageCounts languages;
  for (const auto& own : units) {
    const privacy::TextTraversal texts = [&](const privacy::TextVisitor& visit) -> Status {
      for (const std::uint32_t at : own)
        HIPPOCRYPT_TRY_VOID(visit_note(notes[at], are_apart, visit));
      return {};
    };
    HIPPOCRYPT_TRY(const auto counts, privacy::deidentify_texts({}, texts, texts));
    report.identifiers += static_cast<std::size_t>(counts.sum());
    languages.judged += counts.languages.judged;
    languages.foreign += counts.languages.foreign;
  }
  report.other_languages = languages.warning();
  return report;
}

bool is_in_other_language(const Note& note) {
  return privacy::shows_other_language(note.text) || privacy::shows_other_language(note.prompt) ||
         std::ranges::any_of(note.turns, privacy::shows_other_language, &Turn::text);
}

}  // namespace hippocrypt::notes
