#include "task/notes/note_report.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/characters.hpp"
#include "hippocrypt/check.hpp"
#include "task/notes/reading/fields.hpp"

namespace hippocrypt::notes {
namespace {

struct FormatName {
  NoteFormat format;
  std::string_view key;    ///< in JSON
  std::string_view words;  ///< in a sentence
};

constexpr FormatName format_names[] = {
    {NoteFormat::json_lines, "json-lines", "JSON Lines"},
    {NoteFormat::json_list, "json-list", "a JSON list"},
    {NoteFormat::table, "table", "a table"},
    {NoteFormat::folder, "folder", "a folder of texts"},
    {NoteFormat::supplied, "supplied", "a note source"},
    {NoteFormat::workbook, "xlsx", "an Excel workbook"},
    {NoteFormat::fhir, "fhir", "FHIR resources"},
    {NoteFormat::hl7v2, "hl7v2", "HL7 v2 messages"},
    {NoteFormat::cda, "c-cda", "C-CDA documents"},
    {NoteFormat::label_studio, "label-studio", "a Label Studio export"},
    {NoteFormat::conll, "conll", "CoNLL"},
    {NoteFormat::pubtator, "pubtator", "PubTator"},
    {NoteFormat::bioc, "bioc", "BioC"},
};

const FormatName& name_of(NoteFormat format) {
  const FormatName* name = std::ranges::find(format_names, format, &FormatName::format);
  HIPPOCRYPT_CHECK(name != std::end(format_names), "a format without its name");
  return *name;
}

std::string format_words(const NoteFileReport& report) {
  const std::string_view words = name_of(report.format).words;
  if (report.format != NoteFormat::table) return std::string{words};
  if (report.separator == '\t') return fmt::format("{} separated by tabs", words);
  if (report.separator == '\0') return fmt::format("{} with one column", words);
  return fmt::format("{} separated by '{}'", words, report.separator);
}

std::string container_words(const NoteFileReport& report) {
  if (report.container.empty()) return {};
  if (report.container != "folder") return ", packed with " + report.container;
  return report.format == NoteFormat::folder ? "" : ", in a folder";
}

std::string fields_used(const FieldNames& fields) {
  std::string text;
  const auto add = [&text](const char* role, const std::string& field) {
    if (!field.empty()) text += fmt::format("{}{} from {}", text.empty() ? "" : ", ", role, field);
  };
  add("text", fields.text);
  add("patient", fields.patient);
  add("note", fields.note);
  add("line", fields.line);
  add("labels", fields.label);
  add("split", fields.split);
  return text;
}

void add_findings(const NoteFileReport& report, bool losses, std::vector<std::string>& out) {
  for (const auto& [finding, count] : report.findings) {
    if (finding.is_loss == losses) out.push_back(fmt::format("{}: {}", finding.words, count));
  }
}

constexpr Finding damaged_notes{"damaged", "notes with some replacement characters (U+FFFD)", true};
constexpr std::string_view replacement_character = "\uFFFD";

std::size_t count_occurrences(std::string_view text, std::string_view part) {
  std::size_t count = 0;
  for (auto at = text.find(part); at != text.npos; at = text.find(part, at + part.size())) ++count;
  return count;
}

/// People write single question marks too, so only runs of them count as lost characters.
bool is_garbled(std::string_view text) {
  const std::size_t lost =
      count_occurrences(text, replacement_character) + 3 * count_occurrences(text, "???");
  return lost > 0 && 10 * lost > count_characters(text);
}

bool has_text_that(const Note& note, const auto& fits) {
  return fits(note.text) || fits(note.prompt) || std::ranges::any_of(note.turns, fits, &Turn::text);
}

}  // namespace

std::string_view to_string(NoteFormat format) { return name_of(format).key; }

void NoteFileReport::count(const Finding& finding, std::size_t times) {
  if (times == 0) return;
  for (FindingCount& known : findings) {
    if (known.finding.key != finding.key) continue;
    known.count += times;
    return;
  }
  findings.push_back({finding, times});
}

std::size_t NoteFileReport::count_of(std::string_view key) const {
  for (const FindingCount& known : findings) {
    if (known.finding.key == key) return known.count;
  }
  return 0;
}

std::vector<std::string> describe_losses(const NoteFileReport& report) {
  std::vector<std::string> out;
  if (report.rounded_ids > 0) {
    out.push_back(
        fmt::format("notes whose patient's id a spreadsheet has rounded: {}; several patients may "
                    "count as one, so export the ids as text",
                    report.rounded_ids));
  }
  const auto add = [&out](const char* what, std::size_t count) {
    if (count > 0) out.push_back(fmt::format("left out, {}: {}", what, count));
  };
  add("as there is no text to learn from", report.without_text);
  add("as their patient ID is empty", report.without_patient);
  add("as duplicates", report.repeated);
  add_findings(report, true, out);
  return out;
}

bool has_counted_patients(const NoteFileReport& report) {
  // A stream does not count them.
  return report.has_patients &&
         (report.train_patients + report.heldout_patients > 0 || report.notes == 0);
}

void count_lost_characters(std::span<const Note> notes, NoteFileReport& report) {
  const auto is_damaged = [](std::string_view text) {
    return text.contains(replacement_character);
  };
  for (const Note& note : notes) {
    if (has_text_that(note, is_garbled)) {
      report.count(garbled_notes);
    } else if (has_text_that(note, is_damaged)) {
      report.count(damaged_notes);
    }
  }
}

std::string describe_patients(const NoteFileReport& report) {
  const bool has_answers =
      !report.pairs.answer.empty() ||
      std::ranges::count(report.pairs.inputs, FieldRole::messages, usual_role) > 0;
  if (report.has_input_units && has_answers && report.most_notes > 1)
    return "no field names the patient, so the rows with the same input count as one patient";
  if (!report.has_patients) {
    return "no field names the patient, so every note counts as a patient of its own";
  }
  if (!has_counted_patients(report)) return report.fields.patient + " gives the patients";
  const std::size_t patients = report.train_patients + report.heldout_patients;
  return fmt::format("{} gives {} patient{}; notes per patient: median {}, largest {}",
                     report.fields.patient, patients, patients == 1 ? "" : "s", report.median_notes,
                     report.most_notes);
}

std::vector<std::string> describe(const NoteFileReport& report, FileNames file_names) {
  const bool shows_names = file_names == FileNames::shown;
  std::vector<std::string> out{
      fmt::format("{} in {}{}", format_words(report), report.encoding, container_words(report))};
  if (report.format != NoteFormat::folder && report.format != NoteFormat::supplied) {
    if (std::string used = fields_used(report.fields); !used.empty())
      out.push_back(std::move(used));
  }
  if (!report.ignored.empty()) out.push_back("ignored: " + list_names(report.ignored));
  if (!report.ignored_files.empty()) {
    out.push_back("files without notes, left out: " +
                  (shows_names ? list_names(report.ignored_files)
                               : fmt::format("{} of the files", report.ignored_files.size())));
  }
  out.push_back(describe_patients(report));
  out.append_range(report.doubts);
  if (!report.has_split) {
    out.emplace_back("about one patient in ten is held out for evaluation, chosen by the id");
  }
  add_findings(report, false, out);
  out.append_range(report.remarks);
  out.append_range(describe_losses(report));
  if (shows_names) out.append_range(report.named_remarks);
  return out;
}

}  // namespace hippocrypt::notes
