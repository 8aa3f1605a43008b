// Only notes with one patient, text and split merge, so no patient changes another's notes.

#include <algorithm>
#include <array>
#include <tuple>

#include "clinical/annotations/converter.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding merged_rows{"merged_rows", "rows merged into a note with the same text", false,
                              true};
constexpr Finding joined_rows{
    "joined_annotations",
    "texts whose rows have different annotations, which were joined (--repeats join confirms that; "
    "if annotators disagree, use --repeats first)",
    true, true};
constexpr Finding differing_copies{"differing_copies",
                                   "texts annotated differently under several patients or note IDs "
                                   "(if folders are annotators, use --patient file --note none)"};

/// Returns the text to which annotations may belong, or nothing.
std::string_view annotated_text(const Note& note) {
  const Annotations& known = note.known();
  const bool is_marked = !known.mentions.empty() || (known.facts.empty() && known.wording.empty());
  return note.prompt.empty() && is_marked ? note.text : std::string_view{};
}

/// Holds what one annotator has said about a text, in any number of rows.
struct AnnotatorAnswer {
  std::map<std::pair<std::size_t, std::size_t>, std::vector<Mention>> spans;  // by their place
  std::vector<std::string> labels;

  bool operator==(const AnnotatorAnswer& other) const {
    return spans == other.spans && std::ranges::is_permutation(labels, other.labels);
  }

  explicit AnnotatorAnswer(const Note& note) : labels{note.known().labels} {
    for (const Mention& one : note.known().mentions)
      spans[{one.span().begin, one.span().end}].push_back(one);
  }

  /// Returns false if the row gives a place other kinds, which are not added.
  bool join(AnnotatorAnswer row) {
    for (const std::string& label : row.labels) {
      if (labels.size() <= max_case_labels && std::ranges::count(labels, label) == 0)
        labels.push_back(label);
    }
    spans.merge(row.spans);
    return std::ranges::all_of(row.spans,
                               [this](const auto& e) { return spans[e.first] == e.second; });
  }

  void write_to(Note& note) const {
    Annotations all{.labels = labels, .has_facts = note.has_facts()};
    for (const auto& place : spans)
      std::ranges::copy(place.second, std::back_inserter(all.mentions));
    if (!spans.empty()) all.set_facts(all.mentions);
    note.annotations = std::make_shared<const Annotations>(std::move(all));
  }
};

/// Returns the one of `rows` that stays, or nothing if they are plain notes, which all stay.
std::optional<std::uint32_t> merge_rows(std::vector<std::uint32_t> rows, GatheredNotes& gathered,
                                        const std::string& repeats, bool has_spans,
                                        NoteFileReport& report) {
  const std::uint32_t earliest = rows.front();
  std::erase_if(rows, [&](std::uint32_t i) {
    const Note& note = gathered.notes[i];
    return note.is_plain() &&
           (!note.annotations || (has_spans && gathered.origins[i].has_side_labels));
  });
  if (rows.empty()) return has_spans ? std::optional{earliest} : std::nullopt;
  if (rows.size() == 1 && !gathered.origins[rows[0]].has_side_labels) return rows[0];
  Note& kept = gathered.notes[rows.front()];
  const NoteOrigin& origin = gathered.origins[rows.front()];
  // Equal texts without any ID may be different people's, so their labels do not add up.
  const bool are_parts = repeats.empty() && (has_spans || origin.annotator != 0 ||
                                             !kept.patient_id.empty() || !kept.note_id.empty());
  const auto author = [&](std::uint32_t i) {
    if (are_parts) return std::pair{gathered.origins[i].file, gathered.origins[i].annotator};
    return std::pair{repeats == "join" ? 0 : i, 0U};
  };
  std::map<std::pair<std::uint32_t, std::uint32_t>, AnnotatorAnswer> answers;
  bool agrees = true, is_joined = false;
  for (const std::uint32_t i : rows) {
    const AnnotatorAnswer row{gathered.notes[i]};
    AnnotatorAnswer& answer = answers.try_emplace(author(i), row).first->second;
    is_joined |= author(i) == author(rows.front()) && answer != row;
    agrees &= answer.join(row);
  }
  const AnnotatorAnswer& used = answers.at(author(rows.front()));
  for (const auto& other : answers) agrees &= other.second == used;
  if (agrees && !is_joined && origin.has_side_labels) return {};
  if (is_joined) used.write_to(kept);
  if (is_joined && repeats.empty()) report.count(joined_rows);
  if (!agrees) report.count(disagreements);
  if (are_parts) report.count(further_annotators, answers.size() - 1);
  return rows.front();
}

}  // namespace

void drop_rejections(std::span<Note> notes) {
  const auto is_rejection = [](const std::string& label) {
    return label.starts_with(rejection_start);
  };
  for (Note& note : notes) {
    Annotations known = note.known();
    if (std::erase_if(known.labels, is_rejection) > 0) note.annotate(std::move(known));
  }
}

void merge_repeated_texts(GatheredNotes& gathered, const ReadOptions& options, bool has_spans,
                          NoteFileReport& report) {
  const std::vector<Note>& notes = gathered.notes;
  if (std::ranges::all_of(notes, [](const Note& n) { return !n.annotations; }) && !has_spans)
    return;
  const auto key = [&](std::size_t i) {
    return std::tuple{annotated_text(notes[i]), gathered.origins[i].split};
  };
  std::vector<std::size_t> hashes(notes.size());
  std::ranges::transform(notes, hashes.begin(), std::hash<std::string_view>{}, annotated_text);
  const std::vector<std::uint32_t> firsts = first_equals(
      notes.size(), [&](std::size_t i) { return hashes[i]; },
      [&](std::size_t a, std::size_t b) { return hashes[a] == hashes[b] && key(a) == key(b); });
  using NoteKey = std::array<std::string_view, 3>;  // the patient, the case and the note
  std::map<std::uint32_t, std::map<NoteKey, std::vector<std::uint32_t>>> texts;
  for (std::uint32_t i = 0; i < notes.size(); ++i) {
    if (firsts[i] == i || annotated_text(notes[i]).empty()) continue;
    auto& by_id = texts[firsts[i]];
    // Beside an annotator, an ID may be that of the answer.
    const auto add = [&](std::uint32_t row) {
      const bool has_id = gathered.origins[row].annotator == 0;
      by_id[{notes[row].patient_id, notes[row].case_id,
             has_id ? notes[row].note_id : std::string_view{}}]
          .push_back(row);
    };
    if (by_id.empty()) add(firsts[i]);
    add(i);
  }
  std::vector<bool> is_merged(notes.size());
  for (const auto& [first, by_id] : texts) {
    std::optional<AnnotatorAnswer> before;
    bool differs = false;
    for (const auto& [id, rows] : by_id) {
      const auto kept = merge_rows(rows, gathered, options.repeats, has_spans, report);
      if (!kept) continue;
      for (const std::uint32_t row : rows) is_merged[row] = row != *kept;
      differs |= before && before != AnnotatorAnswer{notes[*kept]};
      before.emplace(notes[*kept]);
    }
    if (differs) report.count(differing_copies);
  }
  report.count(merged_rows, gathered.filter([&](std::size_t i) { return !is_merged[i]; }));
}

}  // namespace hippocrypt::notes
