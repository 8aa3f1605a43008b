// Shows the first rows of a source of notes, and what a choice of columns gives.

#include <fmt/format.h>

#include <algorithm>
#include "app/records/report/chart.hpp"
#include "base/characters.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "cli/console/worker/works.hpp"
#include "federation/client/state/known_notes.hpp"
#include "task/config/verdict_rule.hpp"
#include "task/example.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/note_file.hpp"
#include "task/notes/reading/pair_notices.hpp"
#include "task/survey.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::size_t preview_rows = 5, preview_cell_bytes = 160, most_tallied = 24;

/// Reads every column as it stands. Any of them will do as the text.
Result<notes::NoteFile> read_all_columns(const std::string& path, notes::ReadOptions options,
                                         const std::vector<std::string>& columns) {
  options.kept_fields = columns;
  options.patient = options.note = options.split = options.line = options.label = "none";
  auto file = notes::read_notes(path, options);
  for (std::size_t i = 0; !file && i < std::min<std::size_t>(columns.size(), 3); ++i) {
    options.text = columns[i];
    file = notes::read_notes(path, options);
  }
  return file;
}

Json first_rows(const notes::NoteFile& file, std::size_t columns) {
  Json rows = Json::array();
  for (const notes::Note& note :
       std::span{file.notes}.first(std::min(preview_rows, file.notes.size()))) {
    std::vector<std::string> cells{note.patient_id, note.note_id,
                                   std::string{task::document_of(note, {})}};
    if (note.kept && columns > 0) {
      cells = *note.kept;
      cells.resize(columns);
    }
    for (std::string& cell : cells) {
      std::ranges::replace_if(cell, is_space, ' ');
      cell = shown(cell, preview_cell_bytes);
    }
    rows.push_back(cells);
  }
  return rows;
}

/// Returns {text, facts[{kind, begin, end}]} of the beginning of the first note that has mentions.
Json first_annotated(const notes::NoteFile& file) {
  constexpr std::size_t most_bytes = 600;
  for (const notes::Note& note : file.notes) {
    std::string_view text = task::document_of(note, {}).substr(0, most_bytes);
    text.remove_suffix(unfinished_utf8_suffix(text));
    Json facts = Json::array();
    const auto known = task::facts_of(note, {}).value_or(task::NoteFacts{});
    for (const notes::Mention& one : known.spans.empty() ? known.facts : known.spans) {
      const auto place = one.place ? one.place : notes::find_value(text, one.value);
      if (!place || place->end > text.size()) continue;
      facts.push_back({{"kind", one.kind},
                       {"begin", count_characters(text.substr(0, place->begin))},
                       {"end", count_characters(text.substr(0, place->end))}});
    }
    if (!facts.empty()) return {{"text", text}, {"facts", facts}};
  }
  return {};
}

/// Returns {step, counts[], median, longest} in characters. The last bin also holds the outliers.
Json length_histogram(const notes::NoteFile& file) {
  std::vector<std::size_t> lengths;
  lengths.reserve(file.notes.size());
  for (const notes::Note& note : file.notes)
    lengths.push_back(count_characters(task::document_of(note, {})));
  std::sort(lengths.begin(), lengths.end());
  const std::size_t usual = lengths[(lengths.size() - 1) * 99 / 100];
  const auto step = static_cast<std::size_t>(
      std::max(1.0, app::axis_range(0, static_cast<double>(usual), 20).step));
  std::vector<std::size_t> counts(usual / step + 1);
  for (const std::size_t length : lengths) ++counts[std::min(length / step, counts.size() - 1)];
  return {{"step", step},
          {"counts", counts},
          {"median", lengths[lengths.size() / 2]},
          {"longest", lengths.back()}};
}

/// Returns {distinct, top[{name, count}]}, the most frequent first.
Json tally_json(const std::map<std::string, std::size_t>& tally) {
  std::vector<std::pair<std::string, std::size_t>> sorted{tally.begin(), tally.end()};
  std::stable_sort(sorted.begin(), sorted.end(),
                   [](const auto& a, const auto& b) { return a.second > b.second; });
  sorted.resize(std::min(sorted.size(), most_tallied));
  Json top = Json::array();
  for (const auto& [name, count] : sorted) top.push_back({{"name", shown(name)}, {"count", count}});
  return {{"distinct", tally.size()}, {"top", std::move(top)}};
}

Json annotation_summary(const notes::NoteFile& file, const notes::ReadOptions& options) {
  std::map<std::string, std::size_t> labels, kinds;
  const std::vector<std::uint32_t> firsts = notes::first_notes_of_cases(file.notes);
  for (std::size_t i = 0; i < firsts.size(); ++i) {
    const notes::Note& note = file.notes[i];
    if (const auto found = task::facts_of(note, {})) {
      for (const notes::Mention& fact : found->facts) ++kinds[fact.kind];
    }
    if (!note.annotations || firsts[i] != i) continue;
    for (const std::string& label : note.annotations->labels) ++labels[label];
  }
  task::TaskSurvey survey;
  survey.add(file);
  const auto proposal =
      survey.propose({}, !options.label.empty() || !options.label_file.empty(), true);
  return {{"labels", tally_json(labels)},
          {"kinds", tally_json(kinds)},
          {"has_pairs", survey.has_pairs()},
          {"task", type_of(proposal ? proposal->task : task::TaskConfig{}).name}};
}

Json case_summary(const notes::NoteFile& file) {
  Json warnings = Json::array();
  for (const auto& [code, text] : file.report.cases.warnings)
    warnings.push_back({{"code", code}, {"text", text}});
  return {{"join", describe_join(file.report)},
          {"fields", count_fields(file)},
          {"uncoded", file.report.cases.uncoded},
          {"warnings", warnings}};
}

std::size_t count_blank_answers(const notes::NoteFileReport& report) {
  return report.count_of(notes::unsettled_answers.key) +
         report.count_of(notes::unknown_answers.key) + report.count_of(notes::blank_answers.key);
}

/// Returns what a run would say about the notes only once it has begun, or has ended.
std::vector<std::string> training_warnings(const notes::NoteFileReport& report) {
  std::vector<std::string> warnings = report.doubts;
  for (const Notice& notice : report.pairs.notices) {
    if (notice.is_warning) warnings.push_back(notice.text);
  }
  const std::size_t heldout = report.heldout_patients;
  if (report.train_patients == 0) {
    warnings.emplace_back(
        "all notes are held out, so there is nothing to train on; add notes of the split train");
  } else if (heldout < task::least_judged_patients) {
    warnings.push_back(fmt::format(
        "{} patient{} held out, but it takes {} to tell whether training has helped; {}", heldout,
        heldout == 1 ? " is" : "s are", task::least_judged_patients,
        report.has_split ? "hold out more" : "add notes of more patients"));
  }
  return warnings;
}

/// Returns the name of the privacy account that the notes belong to, or an empty text.
std::string account_of(const std::string& path, const notes::NoteFile& file) {
  auto marker = privacy::NotesMarker::read(path);
  if (!marker || !*marker) marker = federation::account_of_notes(file.notes);
  return marker ? marker->value_or(privacy::NotesMarker{}).hospital : std::string{};
}

/// Adds {losses, warnings, account}. A run that writes answers leaves out rows without an input,
/// so it reads the notes in another way than the summary.
void add_training_summary(const std::string& path, const notes::NoteFile& file,
                          notes::ReadOptions options, Json& summary) {
  notes::NoteFileReport report = file.report;
  if (text_in(summary, "task") == task::generation_type().name) {
    options.asked.reads_inputs = true;
    if (const auto pairs = notes::read_notes(path, options)) report = pairs->report;
  }
  summary["losses"] = describe_losses(report);
  summary["warnings"] = training_warnings(report);
  summary["account"] = account_of(path, file);
}

}  // namespace

Result<Json> preview_work(const Json& request) {
  const std::string path = text_in(request, "path");
  const notes::ReadOptions layout{.text = text_in(request, "text"),
                                  .encoding = text_in(request, "encoding"),
                                  .quotes = text_in(request, "quotes"),
                                  .sheet = text_in(request, "sheet"),
                                  .needs_patients = false,
                                  .is_verbatim = true};
  const auto [columns, needs_text] = notes::columns_of_notes(path, layout);
  Json preview{
      {"columns", columns}, {"needs_text", needs_text}, {"header", columns}, {"rows", nullptr}};
  if (!is_set(request, "with_rows")) return preview;
  notes::ReadOptions chosen = as_in_new_run(reading_in(request));
  chosen.needs_patients = false;
  const auto file = notes::read_notes(path, chosen);  // The summary says why this fails.
  if (file) preview["annotated"] = first_annotated(*file);
  if (!columns.empty()) {
    if (const auto verbatim = read_all_columns(path, layout, columns)) {
      preview["rows"] = first_rows(*verbatim, columns.size());
      return preview;
    }
  }
  preview["header"] = {"patient", "note", "text"};
  preview["rows"] = file ? first_rows(*file, 0) : Json::array();
  return preview;
}

Result<Json> summary_work(const Json& request) {
  notes::ReadOptions options = as_in_new_run(reading_in(request));
  options.is_verbatim = is_set(request, "inference");
  options.needs_patients = !options.is_verbatim;
  const auto file = notes::read_notes(text_in(request, "path"), options, notes::FileNames::shown);
  if (!file && file.error().code == Errc::not_found) return file.error();
  std::vector<std::string> columns;
  if (!options.label_file.empty())
    columns = notes::columns_of_label_file(text_in(request, "path"), options);
  std::erase(columns, "");
  if (!file) return Json{{"question", file.error().detail}, {"label_columns", columns}};
  if (file->notes.empty()) return Json{{"question", "No note has the chosen values."}};
  const notes::NoteFileReport& report = file->report;
  Json summary{{"format", to_string(report.format)},
               {"fields",
                {{"text", report.fields.text},
                 {"patient", report.fields.patient},
                 {"label", report.fields.label}}},
               {"names_patients", report.has_patients},
               {"notes", report.notes},
               {"patients", report.train_patients + report.heldout_patients},
               {"heldout_patients", report.heldout_patients},
               {"median_notes", report.median_notes},
               {"most_notes", report.most_notes},
               {"lengths", length_histogram(*file)},
               {"label_columns", columns},
               {"cases", case_summary(*file)},
               {"blank_answers", count_blank_answers(report)},
               {"losses", describe_losses(report)},
               {"remarks", describe(report, notes::FileNames::shown)}};
  if (!report.pairs.answer.empty()) {
    summary["fields"]["text"] = fmt::to_string(fmt::join(report.pairs.inputs, ", "));
    summary["fields"]["answer"] = report.pairs.answer;
  }
  summary.update(annotation_summary(*file, options));
  if (!is_set(request, "inference"))
    add_training_summary(text_in(request, "path"), *file, options, summary);
  return summary;
}

}  // namespace hippocrypt::cli
