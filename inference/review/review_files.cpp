#include "inference/review/review_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/file.hpp"
#include "base/json_nesting.hpp"
#include "base/text_table.hpp"
#include "notes/fact_place.hpp"
#include "notes/origin_marks.hpp"
#include "notes/reading/cases/reviewed_labels.hpp"
#include "records/page/svg_text.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* case_key_field = "hippocrypt_case";

/// A blank is unknown, and "[]" says that no value applies.
std::string decision_cell(const ReviewField& field, const ReviewCase& one) {
  const auto found = one.decisions.find(field.name);
  if (found == one.decisions.end() || found->second.empty()) return {};
  const std::string& first = found->second.front();
  if (first == value_not_stated) return {};
  if (first == value_not_listed) return field.multi_label ? "[]" : "";
  return field.multi_label || first.starts_with('[') ? nlohmann::json(found->second).dump() : first;
}

std::string suggestion_line(const ReviewCase& one, const AskedField& field) {
  std::string line = field.name;
  for (const LikelyValue& likely : field.likeliest) {
    line += fmt::format("\n  {} ({:.0f} %)", likely.value, 100 * likely.probability);
    if (likely.begin == likely.end || likely.note >= one.notes.size()) continue;
    line.append(": ").append(
        CharacterIndex{one.notes[likely.note].text}.part(likely.begin, likely.end));
  }
  return line + '\n';
}

nlohmann::json review_task(const ReviewCase& one, const ReviewedModel& model) {
  std::string text, asked;
  for (const QueuedNote& note : one.notes)
    text += fmt::format("{}Note {}\n{}", text.empty() ? "" : "\n\n", note.note, note.text);
  auto results = nlohmann::json::array();
  for (const AskedField& field : one.fields) {
    if (one.decisions.contains(field.name)) continue;
    asked += suggestion_line(one, field);
    if (field.chosen.empty()) continue;
    const auto place = std::ranges::find(model.fields, field.name, &ReviewField::name);
    results.push_back({{"from_name", fmt::format("field{}", place - model.fields.begin())},
                       {"to_name", "text"},
                       {"type", "choices"},
                       {"value", {{"choices", field.chosen}}}});
  }
  nlohmann::json task{{"data",
                       {{"patient_id", one.patient},
                        {"text", text},
                        {"asked", asked},
                        {case_key_field, one.key},
                        {notes::origin_field, model.marks}}}};
  if (!results.empty())
    task["predictions"].push_back({{"model_version", "Hippocrypt review"}, {"result", results}});
  return task;
}

/// Throws nlohmann's exceptions if the task has another shape.
Status import_review_task(const nlohmann::json& task, ReviewQueue& queue, ImportedDecisions& all) {
  const std::vector<ReviewField>& fields = queue.model().fields;
  for (const nlohmann::json& annotation : task.at("annotations")) {
    if (annotation.value("was_cancelled", false)) continue;
    for (const nlohmann::json& result : annotation.at("result")) {
      for (std::size_t i = 0; i < fields.size(); ++i) {
        if (result.value("from_name", "") != fmt::format("field{}", i)) continue;
        const Status stored = queue.decide(task.at("data").at(case_key_field), fields[i].name,
                                           result.at("value").at("choices"));
        if (!stored && stored.error().code == Errc::io) return stored;
        if (stored) ++all.stored;
        if (!stored) {
          all.refusals.push_back(
              fmt::format("task {}: {}", task.value("id", 0), stored.error().detail));
        }
      }
    }
  }
  return {};
}

}  // namespace

Result<std::string> review_table(ReviewQueue& queue) {
  std::string table = fmt::format("{},patient,case,note", notes::review_column);
  for (const ReviewField& field : queue.model().fields) table += ',' + csv_text_cell(field.name);
  table += fmt::format(",{},{}\n", notes::reviewed_notes_column, notes::origin_field);
  HIPPOCRYPT_TRY_VOID(queue.for_each(ReviewQueue::Part::decided, [&](const ReviewCase& one) {
    std::vector<std::string> cells{one.is_check ? "check" : "doubtful", one.patient, one.case_id,
                                   ""};
    std::string digests;
    for (const QueuedNote& note : one.notes) {
      cells.back() += (digests.empty() ? "" : "; ") + note.note;
      digests += (digests.empty() ? "" : " ") + note.digest;
    }
    for (const ReviewField& field : queue.model().fields)
      cells.push_back(decision_cell(field, one));
    cells.insert(cells.end(), {digests, queue.model().marks});
    for (const std::string& cell : cells) table += csv_text_cell(cell) + ',';
    table.back() = '\n';
  }));
  return table;
}

Result<std::string> review_tasks(ReviewQueue& queue) {
  std::string tasks;
  HIPPOCRYPT_TRY_VOID(queue.for_each(ReviewQueue::Part::waiting, [&](const ReviewCase& one) {
    tasks +=
        (tasks.empty() ? "" : ",") + review_task(one.for_reviewer(), queue.model()).dump() + '\n';
  }));
  return "[\n" + tasks + "]\n";
}

std::string review_interface(const ReviewedModel& model) {
  std::string xml =
      "<View>\n  <Header value=\"Fields to decide\"/>\n  <Text name=\"asked\" value=\"$asked\"/>\n";
  for (std::size_t i = 0; const ReviewField& field : model.fields) {
    xml += fmt::format(
        "  <Header value=\"{}\"/>\n"
        "  <Choices name=\"field{}\" toName=\"text\" choice=\"{}\" layout=\"select\">\n",
        markup_text(field.name), i++, field.multi_label ? "multiple" : "single");
    std::vector<std::string> values = field.values;
    values.insert(values.end(), {value_not_stated, value_not_listed});
    for (const std::string& value : values)
      xml += fmt::format("    <Choice value=\"{}\"/>\n", markup_text(value));
    xml += "  </Choices>\n";
  }
  return xml + "  <Text name=\"text\" value=\"$text\"/>\n</View>\n";
}

Result<ImportedDecisions> import_review_tasks(const std::string& file, ReviewQueue& queue) {
  HIPPOCRYPT_TRY(const std::string text, read_text_file(file, std::size_t{1} << 29));
  const Error other{Errc::malformed,
                    file +
                        " is no export of a review queue's tasks; export the project from Label "
                        "Studio as JSON, not as JSON-MIN"};
  if (is_nested_deeper(text, 32)) return other;
  ImportedDecisions all;
  try {
    for (const nlohmann::json& task : nlohmann::json::parse(text))
      HIPPOCRYPT_TRY_VOID(import_review_task(task, queue, all));
  } catch (const nlohmann::json::exception&) {
    return other;
  }
  return all;
}

}  // namespace hippocrypt::app
