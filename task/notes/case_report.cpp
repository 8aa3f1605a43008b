#include "task/notes/case_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/parse.hpp"
#include "base/utf8.hpp"
#include "task/notes/case_value.hpp"
#include "task/notes/reading/fields.hpp"
#include "task/notes/reading/gathering/gathered_notes.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {

std::vector<std::string> describe_join(const NoteFileReport& report) {
  const CaseReport& cases = report.cases;
  std::vector<std::string> out;
  if (!cases.keys.empty()) {
    out.push_back(fmt::format("the label file's {} rows are joined on {}; cases: {}, uncoded: {}",
                              cases.rows, list_names(cases.keys), cases.cases, cases.uncoded));
    out.push_back(fmt::format("rows without a note: {}; notes without a row: {}",
                              cases.rows_without_note, cases.notes_without_row));
  } else if (cases.case_field != "note" && cases.cases > 0) {
    out.push_back(fmt::format("notes are grouped by {}; cases: {}, uncoded: {}",
                              shown(cases.case_field), cases.cases, cases.uncoded));
  }
  for (const auto& [finding, count] : report.findings) {
    if (has_word("reviewed heldout_reviews unused_reviews", finding.key) ||
        (!out.empty() && has_word("divided_labels undivided_labels", finding.key)))
      out.push_back(fmt::format("{}: {}", finding.words, count));
  }
  return out;
}

void doubt_labels(NoteFileReport& report, const std::string& text) {
  warn(report, Notice::warning("notes_doubt", text));
}

Status check_labels_are_settled(const NoteFileReport& report, const std::string& name) {
  for (const auto& [code, text] : report.cases.warnings) {
    if (code == "notes_doubt") return Error{Errc::invalid_config, name + ": " + text};
  }
  return {};
}

std::vector<std::uint32_t> first_notes_of_cases(std::span<const Note> notes) {
  const std::hash<std::string> hash;
  return first_equals(
      notes.size(),
      [&](std::size_t i) {
        if (notes[i].case_id.empty()) return hash(std::to_string(i));
        return hash(notes[i].patient_id) * 30 + hash(notes[i].case_id);
      },
      [&](std::size_t a, std::size_t b) {
        return !notes[b].case_id.empty() && notes[a].case_id == notes[b].case_id &&
               notes[a].patient_id == notes[b].patient_id;
      });
}

std::string FieldCounts::describe() const {
  // A value that few cases have may be a name or an ID, if the wrong column was chosen.
  constexpr std::size_t fewest_cases = 5, most_values = 5;
  std::multimap<std::size_t, std::string_view, std::greater<>> frequent;
  for (const auto& [value, cases] : values) frequent.emplace(cases, value);
  std::vector<std::string> first;
  for (const auto& [cases, value] : frequent) {
    if (cases >= fewest_cases && first.size() < most_values) first.emplace_back(value);
  }
  return fmt::format("values of {}: {}{}; cases with none: {}, with several: {}", shown(name),
                     values.size(), first.empty() ? "" : ", most often " + list_names(first), blank,
                     several);
}

void to_json(nlohmann::ordered_json& json, const FieldCounts& field) {
  json = {{"name", field.name},
          {"values", field.values.size()},
          {"blank", field.blank},
          {"several", field.several}};
}

std::vector<FieldCounts> count_fields(const NoteFile& file) {
  const CaseReport& cases = file.report.cases;
  std::vector<FieldCounts> fields;
  for (const std::string& name : cases.fields) fields.push_back({name});
  if (fields.empty() && !cases.keys.empty()) fields.push_back({file.report.fields.label});
  if (fields.empty()) return fields;
  const std::vector<std::uint32_t> firsts = first_notes_of_cases(file.notes);
  for (std::size_t i = 0; i < firsts.size(); ++i) {
    if (firsts[i] != i || file.notes[i].case_id == outside_every_case) continue;
    for (FieldCounts& field : fields) {
      const CaseValue own = value_of_field(file.notes[i], cases.fields.empty() ? "" : field.name);
      for (const std::string& value : own.values()) ++field.values[value];
      if (own.values().size() != 1) ++(own.values().empty() ? field.blank : field.several);
    }
  }
  return fields;
}

// No text begins with the byte 0xFF, because it is not UTF-8.
std::string digest_of_text(std::string_view text) {
  return '\xFF' + fmt::format("{:016x}{}", std::hash<std::string_view>{}(text), text.size());
}

std::size_t surveyed_bytes(const Note& note) {
  if (!note.text.starts_with('\xFF')) return whole_text(note).size();
  return parse_number<std::size_t>(std::string_view{note.text}.substr(17)).value_or(0);
}

}  // namespace hippocrypt::notes
