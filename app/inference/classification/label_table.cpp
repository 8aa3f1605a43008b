#include "app/inference/classification/label_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "app/common/text_table.hpp"
#include "notes/task_example.hpp"

namespace hippocrypt::app {
namespace {

/// Holds the positions of each patient's notes, in the order of the patients' first notes.
using NotesOfPatients = std::vector<std::vector<std::size_t>>;

NotesOfPatients notes_of_named_patients(const notes::NoteFile& file) {
  NotesOfPatients patients;
  std::unordered_map<std::string_view, std::size_t> places;
  for (std::size_t i = 0; i < file.notes.size(); ++i) {
    if (file.notes[i].patient_id.empty()) continue;
    const auto [place, is_new] = places.emplace(file.notes[i].patient_id, patients.size());
    if (is_new) patients.emplace_back();
    patients[place->second].push_back(i);
  }
  return patients;
}

/// Passes on the tokens of notes, where the steps of the stage are patients.
class TokensOnly final : public ProgressListener {
 public:
  explicit TokensOnly(ProgressListener& stage) : stage_{stage} {}
  void advance_tokens(std::uint64_t /*count*/, std::uint64_t tokens) override {
    stage_.advance_tokens(0, tokens);
  }

 private:
  ProgressListener& stage_;
};

struct LabelRows {
  const notes::NoteFile& file;
  Classifier& classifier;
  ProgressListener& progress;
  const std::atomic<bool>& stop;

  std::string_view document(std::size_t note) const {
    return notes::document_of(file.notes[note], classifier.task());
  }

  /// Appends the label and the probabilities to `cells`; without probabilities, they are null.
  TableRow row(std::size_t note, std::vector<nlohmann::ordered_json> cells,
               const std::vector<double>& probabilities, TableCounts& counts) const {
    const notes::Task& task = classifier.task();
    if (probabilities.empty()) {
      ++counts["empty"];
      cells.resize(cells.size() + 1 + task.labels.size());
      return {&file.notes[note], std::move(cells)};
    }
    auto chosen = nlohmann::ordered_json::array();
    for (const std::size_t label : chosen_labels(probabilities, task.multi_label)) {
      chosen.push_back(task.labels[label]);
    }
    if (chosen.empty()) ++counts["unlabelled"];
    cells.push_back(task.multi_label ? chosen : chosen.front());
    cells.insert(cells.end(), probabilities.begin(), probabilities.end());
    return {&file.notes[note], std::move(cells)};
  }

  void add_windows(std::size_t note, const DocumentLabels& labels, std::vector<TableRow>& rows,
                   TableCounts& counts) const {
    std::size_t bytes = 0, characters = 0;
    const auto characters_before = [&](std::size_t at) {
      characters += display_width(document(note).substr(bytes, at - bytes));
      bytes = at;
      return characters;
    };
    for (const WindowLabels& window : labels.windows) {
      const std::size_t begin = characters_before(window.place.begin);
      const std::size_t end = characters_before(window.place.end);
      rows.push_back(row(note, {begin, end, window.tokens}, window.probabilities, counts));
    }
    if (labels.windows.empty()) rows.push_back(row(note, {nullptr, nullptr, 0}, {}, counts));
  }

  Result<std::vector<TableRow>> of_notes(std::size_t begin, std::size_t end, bool per_window,
                                         TableCounts& counts) const {
    std::vector<std::string_view> documents;
    for (std::size_t note = begin; note < end; ++note) documents.push_back(document(note));
    HIPPOCRYPT_TRY(const auto results, classifier.classify(documents, progress, stop));
    std::vector<TableRow> rows;
    for (std::size_t note = begin; note < end; ++note) {
      const DocumentLabels& labels = results[note - begin];
      counts["windows"] += labels.windows.size();
      if (per_window) {
        add_windows(note, labels, rows, counts);
      } else {
        rows.push_back(row(note, {}, labels.probabilities, counts));
      }
    }
    return rows;
  }

  Result<std::vector<TableRow>> of_patients(std::span<const std::vector<std::size_t>> patients,
                                            TableCounts& counts) const {
    std::vector<std::string_view> documents;
    for (const std::vector<std::size_t>& own : patients) {
      for (const std::size_t note : own) documents.push_back(document(note));
    }
    TokensOnly tokens{progress};
    HIPPOCRYPT_TRY(const auto results, classifier.classify(documents, tokens, stop));
    progress.advance_tokens(patients.size(), 0);
    std::vector<TableRow> rows;
    auto result = results.begin();
    for (const std::vector<std::size_t>& own : patients) {
      std::vector<WindowLabels> windows;
      for (std::size_t i = 0; i < own.size(); ++i, ++result) {
        windows.insert(windows.end(), result->windows.begin(), result->windows.end());
      }
      counts["windows"] += windows.size();
      rows.push_back(row(own.front(), {}, combine(windows, classifier.task().multi_label), counts));
    }
    return rows;
  }
};

std::string label_summary(TableCounts counts, const std::string& per) {
  const std::string items = per == "patient" ? "patients" : "notes";
  std::string text = fmt::format("{} {}, {} windows", counts["items"], items, counts["windows"]);
  if (counts["empty"] > 0) text += fmt::format("; {} {} without text", counts["empty"], items);
  if (counts["unlabelled"] > 0) {
    text += fmt::format("; {} {}s with none of the labels", counts["unlabelled"], per);
  }
  return text + (per == "patient" ? "" : table_summary(counts)) + '\n';
}

}  // namespace

Result<std::string> write_label_table(const LabelTable& table, const notes::NoteFile& file,
                                      ModelSession& session, ProgressListener& progress,
                                      const std::atomic<bool>& stop) {
  const notes::Task& task = table.classifier.task;
  const std::string& per = table.per;
  const bool per_patient = per == "patient", per_window = per == "window";
  const NotesOfPatients patients = per_patient ? notes_of_named_patients(file) : NotesOfPatients{};
  if (per_patient && patients.empty()) {
    return Error{Errc::invalid_config,
                 "no note names its patient; name that column with --patient, or use --per note"};
  }
  HIPPOCRYPT_TRY(const auto classifier, Classifier::create(session, table.classifier));
  const LabelRows rows{file, *classifier, progress, stop};
  TableWork work;
  work.title = "classify";
  if (per_window) work.columns = {"begin", "end", "tokens"};
  work.columns.emplace_back("label");
  for (const std::string& label : task.labels) work.columns.push_back("p_" + label);
  work.has_note_column = !per_patient;
  work.items = per_patient ? patients.size() : file.notes.size();
  work.task = task;
  work.settings = "--per " + per;
  work.rows = [&](std::size_t begin, std::size_t end, TableCounts& counts) {
    return per_patient ? rows.of_patients(std::span{patients}.subspan(begin, end - begin), counts)
                       : rows.of_notes(begin, end, per_window, counts);
  };
  HIPPOCRYPT_TRY(TableCounts counts, table.write(work));
  if (counts.empty()) return std::string{};
  std::string summary = label_summary(std::move(counts), per);
  std::size_t unnamed = per_patient ? file.notes.size() : 0;
  for (const std::vector<std::size_t>& own : patients) unnamed -= own.size();
  if (unnamed == 0) return summary;
  return fmt::format(
      "{}warning: notes without a patient are in no row ({}); fill in their patient, or use --per "
      "note\n",
      summary, unnamed);
}

}  // namespace hippocrypt::app
