#include "app/notes/marked_identifiers.hpp"

#include <fmt/format.h>

#include "app/inference/scoring/scored_notes.hpp"
#include "task/example.hpp"

namespace hippocrypt::app {
namespace {

/// Facts without offsets are marked wherever their value stands.
std::vector<notes::Mention> identifier_mentions(const task::NoteFacts& known, std::string_view text,
                                                std::size_t& unplaced) {
  if (!known.spans.empty()) return known.spans;
  const notes::ValueFinder finder{text};
  std::vector<notes::Mention> spans;
  std::set<std::string> seen;
  for (const notes::Mention& fact : known.facts) {
    if (!seen.insert(notes::same_value_key(fact.value)).second) continue;
    const auto places = finder.places_of(fact.value);
    unplaced += places.empty() ? 1U : 0U;
    for (const notes::TextPlace place : places) spans.push_back({fact.kind, fact.value, place});
  }
  std::ranges::sort(spans, {}, [](const notes::Mention& one) { return one.span().begin; });
  return spans;
}

}  // namespace

Result<MarkedIdentifiers> read_marked_identifiers(const std::string& path,
                                                  notes::ReadOptions reading,
                                                  const privacy::KindCategories& categories,
                                                  ProgressListener& progress) {
  reading.needs_patients = false;
  HIPPOCRYPT_TRY(auto scored, read_scored_notes({{path, reading}}, ScoredPart::heldout_or_all));
  for (const Notice& warning : scored.warnings) progress.note(warning);
  if (scored.remarks.ends_with('\n')) scored.remarks.pop_back();
  if (!scored.remarks.empty()) progress.note(Notice::info("notes_read", scored.remarks));
  MarkedIdentifiers marked{.kinds = scored.kinds_passed_over};
  std::size_t identifiers = 0, unplaced = 0;
  for (const notes::Note& note : scored.notes) {
    const auto known = task::facts_of(note, {});
    if (!known) continue;
    privacy::GoldNote& own = marked.notes.emplace_back();
    own.text = task::document_of(note, {});
    for (const notes::Mention& mention : identifier_mentions(*known, own.text, unplaced)) {
      marked.kinds.insert(mention.kind);
      if (const auto category = categories.category(mention.kind))
        own.gold.push_back({mention.span().begin, mention.span().end, *category, 1, "gold"});
    }
    identifiers += own.gold.size();
  }
  if (identifiers == 0) {
    return Error{Errc::invalid_config, path +
                                           ": no identifier is annotated in the scored notes; name "
                                           "annotated notes, or none for the synthetic corpus"};
  }
  if (const std::size_t plain = scored.notes.size() - marked.notes.size(); plain + unplaced > 0) {
    progress.note(Notice::warning(
        "notes_left_out",
        fmt::format(
            "{} notes without annotations and {} values that are not in their note are not scored",
            plain, unplaced)));
  }
  return marked;
}

}  // namespace hippocrypt::app
