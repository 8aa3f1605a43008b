#include "clinical/deidentify/files/marked_identifiers.hpp"

#include <fmt/format.h>

#include "app/inference/scoring/scored_notes.hpp"
#include "clinical/extraction/marked_mentions.hpp"

namespace hippocrypt::app {
namespace {

/// Returns each marked place once, in order.
std::vector<notes::Mention> identifier_mentions(const task::NoteFacts& known, std::string_view text,
                                                std::size_t& unplaced) {
  std::map<std::string, std::size_t> unquoted;
  std::vector<notes::Mention> mentions = task::mentions_of(known, text, unquoted);
  for (const auto& [kind, count] : unquoted) unplaced += count;
  if (!known.spans.empty()) return mentions;
  std::ranges::stable_sort(mentions, {}, [](const auto& one) {
    return std::pair{one.span().begin, one.span().end};
  });
  const auto is_same = [](const auto& one, const auto& other) { return one.place == other.place; };
  mentions.erase(std::unique(mentions.begin(), mentions.end(), is_same), mentions.end());
  return mentions;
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
