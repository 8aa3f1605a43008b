#include "app/inference/tables/table_checks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/inference/session/adapter_source.hpp"
#include "app/inference/session/trained_columns.hpp"
#include "app/inference/tables/resumable_file.hpp"
#include "app/inference/tables/table_kind.hpp"
#include "clinical/writers/suggested_spans.hpp"
#include "task/config/asked_labels.hpp"
#include "task/notes/reading/markup.hpp"

namespace hippocrypt::app {
namespace {

const char* job_conflict(const TableOptions& options, const TableFormat& format, bool is_file) {
  if (!is_file) return "--state must know that the rows were stored; name a file with --output";
  if (format.is_for_annotators()) return "--state is for tables, not for suggestions; leave it out";
  if (options.per == "case")
    return "a case's row needs unchanged notes too; leave out --state, or give --per note";
  if (options.per == "patient")
    return "a patient's row needs unchanged notes too; leave out --state or --per";
  if (lies_within(options.state, options.input) || lies_within(options.out, options.input))
    return "the next job would read its own files as notes; put --state and --output elsewhere";
  if (lies_within(options.state, options.out) ||
      lies_within(options.state, companion_path(options)))
    return "--state names an output of this command; give it a file of its own";
  return nullptr;
}

const char* table_conflict(const TableOptions& options, const TableFormat& format,
                           const task::TaskType& type, bool is_file) {
  const bool is_brat = format.layout == "brat", is_omop = format.layout == "omop";
  if (options.per != "note" && (!format.layout.empty() || options.min_uncertainty))
    return "suggestions, NOTE_NLP and --min-uncertainty are about whole notes; leave out --per";
  if (options.review.has_target() && (options.per == "patient" || options.per == "window"))
    return "thresholds hold for cases and notes; leave out --per, or give --case patient";
  if (options.review.has_target() && (format.is_for_annotators() || options.min_uncertainty))
    return "a target has its own queue; write a table, and then tasks with `hippocrypt review`";
  if (is_brat && !type.has_key("kinds"))
    return "brat has no labels for a whole note; use --format label-studio or doccano";
  if (is_brat && !is_file) return "brat reads a folder; name a new one with --output";
  if ((is_brat || is_omop) && !options.reading.kept_fields.empty())
    return "this format has no place for further columns; leave out --keep";
  if (options.first_id != 1 && !is_omop) return "--first-id numbers NOTE_NLP; add --format omop";
  std::error_code failure;
  if (std::filesystem::equivalent(companion_path(options), options.input, failure))
    return "the file that accompanies this output would overwrite the notes; choose another "
           "--output";
  return options.state.empty() ? nullptr : job_conflict(options, format, is_file);
}

/// Warns if offsets cannot count in the file's own text.
void warn_of_offsets(const notes::NoteFileReport& report, std::vector<Notice>& warnings) {
  using notes::NoteFormat;
  const std::size_t changed =
      report.count_of("rtf") + report.count_of("html") + report.count_of("joined_notes");
  const bool is_converted =
      report.format == NoteFormat::hl7v2 || report.format == NoteFormat::cda ||
      report.format == NoteFormat::fhir || report.format == NoteFormat::conll ||
      report.format == NoteFormat::pubtator || report.format == NoteFormat::bioc ||
      report.count_of("joined_tokens") > 0;
  if (changed == 0 && !is_converted) return;
  warnings.push_back(Notice::warning(
      "converted_offsets",
      fmt::format("where a text was converted from {}, begin and end count in the text that "
                  "`hippocrypt notes convert` writes, and not in the file",
                  is_converted ? "this format" : "RTF or HTML or joined from several rows")));
}

}  // namespace

std::filesystem::path companion_path(const TableOptions& options) {
  if (options.format == "label-studio") return options.out + ".xml";
  if (options.state.empty()) return {};
  std::filesystem::path path{options.out};
  return path.replace_extension(".replaced" + path.extension().string());
}

std::vector<Notice> fit_table_to_model(const ModelOptions& model, TableOptions& options) {
  // Whoever opens the model says what is wrong with it.
  const auto recorded = recorded_task(model);
  const task::TaskConfig task = recorded ? *recorded : task::TaskConfig{};
  notes::ReadOptions& reading = options.reading;
  read_for_task(task, reading);
  if (reading.asked.reads_inputs)
    take_trained_columns(model, options.input, TrainedColumns::input, reading);
  if (options.per != "auto") return {};
  options.per = "note";
  if (!task.kinds.empty()) return {};
  const bool is_joined = !task.case_field.empty() && !reading.label_file.empty();
  if (reading.case_field.empty() ? !has_joint_cases(task) && !is_joined && reading.within.empty()
                                 : reading.case_field == "note")
    return {};
  const auto format = table_format(options.format, options.out);
  if (format && format->layout.empty() && options.state.empty() && !options.min_uncertainty) {
    options.per = "case";
    return {};
  }
  return {Notice::warning(
      "answered_by_note",
      "this output answers each note alone, and not with the other notes of its case; choose the "
      "notes that state the labels with --where, and give --per note")};
}

Status check_table_options(const TableOptions& options, const task::TaskType& type, bool is_file) {
  HIPPOCRYPT_TRY(const TableFormat format, table_format(options.format, options.out));
  const char* const conflict = table_conflict(options, format, type, is_file);
  if (conflict != nullptr) return Error{Errc::invalid_config, conflict};
  return {};
}

Status check_suggestions(const TableFormat& format, const Pipeline& pipeline) {
  const char* refusal = table_kind(pipeline).layout_refusal;
  if (refusal != nullptr && !format.layout.empty()) return Error{Errc::invalid_config, refusal};
  const task::TaskConfig& task = pipeline.task();
  if (!format.is_for_annotators() || !task.kinds.empty() || !task.labels.empty()) return {};
  return Error{Errc::invalid_config,
               "this model finds no mentions to suggest; use one that does, and name this one with "
               "--assertion"};
}

std::optional<Notice> markup_warning(const TableOptions& options, const notes::Note& note) {
  if (options.format != "omop" || !options.reading.markup.empty() || note.has_facts() ||
      notes::find_markup(note.text) == notes::Markup::none)
    return {};
  return Notice::warning(
      "markup_in_note",
      "notes in RTF or HTML are read with their markup, so that offsets count in NOTE; the model "
      "may find more with --markup convert, whose offsets do not");
}

std::vector<Notice> table_warnings(const TableOptions& options, const TableFormat& format,
                                   const notes::NoteFileReport& report, std::size_t unnamed,
                                   const Pipeline& pipeline) {
  std::vector<Notice> warnings;
  if (pipeline.gives_offsets()) warn_of_offsets(report, warnings);
  std::ranges::copy(pipeline.warnings(), std::back_inserter(warnings));
  if (const std::string named = format_in_name(options.out);
      !named.empty() && named != format.syntax) {
    warnings.push_back(Notice::warning(
        "output_name", fmt::format("{} will hold {}, as --format says, although its name says {}",
                                   options.out, format.syntax, named)));
  }
  if (format.is_for_annotators() && unnamed > 0) {
    warnings.push_back(Notice::warning(
        "suggestions_without_patient",
        "some notes name no patient, which training will need; name that column with --patient"));
  }
  for (const std::string& kind : pipeline.task().kinds) {
    if (format.layout != "brat" || brat_name(kind) == kind) continue;
    warnings.push_back(
        Notice::warning("renamed_kind", fmt::format("brat does not allow the name '{0}'; read the "
                                                    "folder back with --kind '{1}={0}' --kind '*'",
                                                    kind, brat_name(kind))));
  }
  return warnings;
}

}  // namespace hippocrypt::app
