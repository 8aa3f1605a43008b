#include "clinical/extraction/known_facts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "base/characters.hpp"
#include "base/text.hpp"
#include "task/config/assertions.hpp"
#include "task/notes/verbatim.hpp"

namespace hippocrypt::task {
namespace {

Result<notes::Mention> fact_in_row(const PredictionTable& table, const PredictionRow& row,
                                   const CharacterIndex& document) {
  const auto characters = static_cast<double>(document.size());
  HIPPOCRYPT_TRY(const auto begin, table.number(row, "begin", characters));
  HIPPOCRYPT_TRY(const auto end, table.number(row, "end", characters));
  HIPPOCRYPT_TRY(const auto confidence, table.number(row, "confidence", 1));
  notes::Mention found{std::string{table.cell(row, "kind")}, std::string{table.cell(row, "value")},
                       std::nullopt, confidence.value_or(1)};
  if (found.kind.empty() || after_spaces(found.value).empty()) {
    return table.error_at(row, "a fact needs the cells kind and value");
  }
  if (!begin && !end) return found;
  if (!begin || !end || *begin >= *end) return table.error_at(row, "begin must be less than end");
  found.place = {document.byte_of(static_cast<std::size_t>(*begin)),
                 document.byte_of(static_cast<std::size_t>(*end))};
  return found;
}

void add_threshold_counts(const std::vector<notes::Mention>& there,
                          const std::vector<notes::Mention>& found, FactOutcome& outcome) {
  using Key = std::pair<std::string, std::string>;
  std::set<Key> known;
  for (const notes::Mention& fact : there)
    known.emplace(fact.kind, notes::same_value_key(fact.value));
  std::map<Key, double> confidences;
  for (const notes::Mention& one : found) {
    double& best = confidences[{one.kind, notes::same_value_key(one.value)}];
    best = std::max(best, one.confidence);
  }
  for (notes::FactCounts& counts : outcome.by_threshold) counts.there += known.size();
  for (const auto& [key, confidence] : confidences) {
    const std::size_t is_right = known.count(key);
    for (std::size_t i = 0; i < outcome.by_threshold.size() && confidence >= fact_thresholds[i];
         ++i) {
      ++outcome.by_threshold[i].found;
      outcome.by_threshold[i].strict += is_right;
    }
  }
}

void add_mention_counts(const KnownNote& note, const std::vector<notes::Mention>& found,
                        FactOutcome& outcome) {
  const CharacterIndex characters{note.document};
  const auto in_characters = [&characters](std::vector<notes::Mention> mentions) {
    for (notes::Mention& one : mentions) one.place = characters_at(characters, one.span());
    std::ranges::sort(mentions, {}, [](const notes::Mention& one) {
      return std::tuple{one.span().begin, one.span().end, std::string_view{one.kind}};
    });
    return mentions;
  };
  const auto there = in_characters(note.reference.spans), predicted = in_characters(found);
  auto& counts = outcome.mentions[note.patient];
  for (std::size_t i = 0; i < counts.size(); ++i) {
    counts[i] += notes::compare_mentions(there, predicted, static_cast<notes::MentionScheme>(i));
  }
  ++outcome.mention_notes;
}

}  // namespace

Result<KnownFacts> known_facts(std::span<const notes::Note> notes, const TaskConfig& task) {
  KnownFacts known;
  known.source = notes;
  known.scores_any_prefix = !task.assertions.empty();
  known.scored_kinds.insert(task.kinds.begin(), task.kinds.end());
  for (std::size_t i = 0; i < notes.size(); ++i) {
    auto reference = facts_of(notes[i], task);
    if (!reference) continue;
    known.outside += reference->outside;
    for (const notes::Mention& fact : reference->facts) known.kinds.insert(fact.kind);
    // The offsets in a table count in one field of a prompt that was joined from several.
    const bool is_joined = notes[i].kept && reference->spans.empty();
    const std::string_view document =
        is_joined ? notes::own_text_of(notes[i], 0) : document_of(notes[i], task);
    known.notes.push_back({i, 0, document, std::move(*reference)});
  }
  known.unusable = notes.size() - known.notes.size();
  known.patients = number_patients(known.notes, notes);
  if (known.notes.empty()) {
    return Error{Errc::invalid_config,
                 "the notes have no annotations, and no prompts with facts as completions; "
                 "`hippocrypt synth --task extraction` writes such notes"};
  }
  if (!known.kinds.empty() || known.outside == 0) return known;
  return Error{Errc::invalid_config,
               fmt::format("none of the {} facts of the notes has a kind of the task ({}); rename "
                           "their kinds with --kind OLD=NEW",
                           known.outside, fmt::join(task.kinds, ", "))};
}

Result<Predictions> facts_in_table(const PredictionTable& table, const KnownFacts& known,
                                   ProgressListener& progress) {
  std::map<std::size_t, std::vector<const PredictionRow*>> rows;
  for (const PredictionRow& row : table.rows) {
    if (row.notes.size() > 1) {
      return table.error_at(row, "the patient has several notes; give the table the column note");
    }
    // A row that is empty but for its IDs stands for a note without facts.
    const bool is_empty = table.places.contains("kind") && table.cell(row, "kind").empty() &&
                          table.cell(row, "value").empty();
    if (!is_empty) rows[row.notes.front()].push_back(&row);
  }
  Predictions answers;
  std::size_t misplaced = 0;
  for (const KnownNote& note : known.notes) {
    const CharacterIndex characters{note.document};
    Prediction& answer = answers.emplace_back(Prediction{{}, 1, false});
    for (const PredictionRow* row : rows[note.note]) {
      HIPPOCRYPT_TRY(notes::Mention found, fact_in_row(table, *row, characters));
      const std::string marked = notes::same_value_key(text_at(note.document, found.span()));
      if (found.place && marked != notes::same_value_key(found.value)) ++misplaced;
      answer.mentions.push_back(std::move(found));
    }
  }
  if (misplaced > 0) {
    progress.note(
        Notice::warning("misplaced_predictions",
                        fmt::format("begin and end of {} predicted facts do not mark their "
                                    "value; they must count characters of the note from 0",
                                    misplaced)));
  }
  return answers;
}

FactOutcome score_facts(const KnownFacts& known, const Predictions& answers, double threshold) {
  FactOutcome outcome;
  outcome.patients.resize(known.patients);
  const auto has_spans = [](const KnownNote& note) { return !note.reference.spans.empty(); };
  if (std::ranges::any_of(known.notes, has_spans)) outcome.mentions.resize(known.patients);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const KnownNote& note = known.notes[i];
    if (answers[i].windows == 0 && !after_spaces(note.document).empty()) ++outcome.unanswered;
    if (answers[i].is_cut_short) ++outcome.cut_short;
    std::vector<notes::Mention> found = answers[i].mentions;
    outcome.outside += std::erase_if(found, [&known](const notes::Mention& one) {
      if (known.scores_any_prefix && known.scored_kinds.contains(asserted_kind(one.kind, 0)))
        return false;
      return !known.scored_kinds.empty() && !known.scored_kinds.contains(one.kind);
    });
    keep_annotated(known.source[note.note], found);
    add_threshold_counts(note.reference.facts, found, outcome);
    std::erase_if(found,
                  [threshold](const notes::Mention& one) { return one.confidence < threshold; });
    if (!outcome.mentions.empty() && (has_spans(note) || note.reference.facts.empty())) {
      add_mention_counts(note, found, outcome);
    }
    for (const auto& [kind, count] :
         notes::compare_facts(note.document, note.reference.facts, found)) {
      outcome.patients[note.patient][kind] += count;
    }
  }
  return outcome;
}

}  // namespace hippocrypt::task
