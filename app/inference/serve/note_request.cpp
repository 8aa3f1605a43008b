#include "app/inference/serve/note_request.hpp"

#include <fmt/format.h>

#include <span>
#include <utility>

#include "app/inference/session/trained_columns.hpp"
#include "base/characters.hpp"
#include "clinical/review/triage.hpp"
#include "task/notes/reading/gathering/null_markers.hpp"
#include "task/notes/reading/markup.hpp"

namespace hippocrypt::app {
namespace {

bool is_served_id(const nlohmann::json& id) {
  if (id.is_number_unsigned()) return std::in_range<std::int64_t>(id.get<std::uint64_t>());
  if (!id.is_string()) return id.is_number_integer();
  return count_characters(id.get_ref<const std::string&>()) <= most_served_id_characters;
}

/// Returns whether the note has the fields of a record, and not just an input that is ready.
bool is_served_record(const nlohmann::json& note, const task::TaskConfig& task) {
  return std::ranges::any_of(request_fields(task),
                             [&note](const std::string& field) { return note.contains(field); });
}

Status add_served_record(const nlohmann::json& note, const task::TaskConfig& task,
                         bool keeps_markup, NoteRequest& request) {
  auto record = nlohmann::json::object();
  for (const std::string& field : request_fields(task)) {
    if (note.contains(field)) record[field] = note[field];
  }
  // A prompt may have a system message and a history, which the text of a note has not.
  if (note.contains("text"))
    record[task.input.empty() && !note.contains("prompt") ? "prompt" : "text"] = note["text"];
  HIPPOCRYPT_TRY(notes::Note read,
                 read_asked_record(record.dump(), fmt::format("note {}", request.input.size() + 1),
                                   task, {.markup = keeps_markup ? "keep" : ""}));
  HIPPOCRYPT_TRY_VOID(request.add(whole_text(read)));  // This checks the limits.
  request.input.back() = std::move(read);
  return {};
}

/// Returns the cells with which each row of the note begins.
Result<nlohmann::ordered_json> served_note_ids(const nlohmann::json& note, std::size_t number,
                                               const task::TaskConfig& task) {
  const bool has_cases = !task.labels.empty();
  const std::vector<std::string> fields = request_fields(task);
  const auto mistake = [number](const std::string& words) {
    return Error{Errc::malformed, fmt::format("note {} {}", number, words)};
  };
  if (!request_field(note, "text").is_string() && !is_served_record(note, task))
    return mistake(R"(has no text; send {"text": "..."} or {"notes": [{"text": "..."}]})");
  nlohmann::ordered_json ids{{"patient", ""}, {"note", std::to_string(number)}};
  for (const auto& [name, value] : note.items()) {
    if (name == "text" || std::ranges::count(fields, name) > 0) continue;
    if (name != "patient_id" && name != "note_id" && !(has_cases && name == "case_id")) {
      std::string listed;
      for (const std::string& field : fields) listed += field + ", ";
      return mistake(fmt::format("has an unknown field; send only text, {}patient_id{} and note_id",
                                 listed, has_cases ? ", case_id" : ""));
    }
    if (value.is_null()) continue;
    if (!is_served_id(value)) {
      return mistake(fmt::format("has an invalid {}; send a 64-bit integer or up to {} characters",
                                 name, most_served_id_characters));
    }
    ids[name.substr(0, name.find('_'))] = value;
  }
  return ids;
}

/// A case is the notes with one case_id, or else what the task says.
void name_served_note(const nlohmann::ordered_json& ids, const task::TaskConfig& task,
                      notes::Note& note) {
  note.patient_id = cell_text(ids["patient"]);
  note.note_id = cell_text(ids["note"]);
  if (task.case_field == "patient") note.case_id = note.patient_id;
  if (ids.contains("case")) note.case_id = cell_text(ids["case"]);
}

Result<nlohmann::ordered_json> served_rows(const ResultRows& table,
                                           std::span<const nlohmann::ordered_json> ids,
                                           std::span<const std::vector<std::uint32_t>> cases,
                                           const std::vector<NoteResult>& answers,
                                           bool has_note_ids) {
  std::vector<NoteResult> ordered;
  std::vector<std::size_t> sizes;
  for (const auto& positions : cases) {
    for (const std::uint32_t at : positions) ordered.push_back(answers[at]);
    sizes.push_back(positions.size());
  }
  const bool by_case = !answers.empty() && !answers.front().note->case_id.empty();
  HIPPOCRYPT_TRY(const auto results, answer_cases(table.task(), table.triage(), ordered, sizes,
                                                  {by_case, has_note_ids}));
  auto rows = nlohmann::ordered_json::array();
  for (std::size_t i = 0; i < cases.size(); ++i) {
    nlohmann::ordered_json first = ids[cases[i].front()];
    for (const std::uint32_t at : cases[i]) {
      if (cases[i].size() > 1) first["notes"].push_back(ids[at]["note"]);
    }
    for (const auto& row : table.objects(results[i])) rows.emplace_back(first).update(row);
  }
  return rows;
}

}  // namespace

Status NoteRequest::add(const std::string& text) {
  if (input.size() == most_served_notes) {
    return Error{Errc::out_of_range,
                 fmt::format("a request may have {} notes; send fewer at once", most_served_notes)};
  }
  if (count_characters(text) > most_served_note_characters) {
    return Error{Errc::limit_exceeded,
                 fmt::format("note {} has more than {} characters; send it in parts",
                             input.size() + 1, most_served_note_characters)};
  }
  input.emplace_back().text = text;
  return {};
}

const nlohmann::json& request_field(const nlohmann::json& object, const std::string& name) {
  static const nlohmann::json missing;
  const auto found = object.find(name);
  return found == object.end() ? missing : *found;
}

Result<NoteRequest> read_table_request(const nlohmann::json& body, const ResultRows& table,
                                       bool keeps_markup) {
  std::span<const nlohmann::json> given{&body, 1};
  if (body.contains("notes")) {
    if (body.size() > 1 || !body["notes"].is_array())
      return Error{Errc::malformed, R"("notes" must be a list, and the request's only field)"};
    given = body["notes"].get_ref<const nlohmann::json::array_t&>();
  }
  NoteRequest request;
  std::vector<nlohmann::ordered_json> found;
  auto plain = nlohmann::ordered_json::array();
  bool has_note_ids = true;
  for (const nlohmann::json& note : given) {
    has_note_ids &= !request_field(note, "note_id").is_null();
    HIPPOCRYPT_TRY(auto own, served_note_ids(note, found.size() + 1, table.task()));
    if (is_served_record(note, table.task())) {
      HIPPOCRYPT_TRY_VOID(add_served_record(note, table.task(), keeps_markup, request));
      name_served_note(own, table.task(), request.input.back());
      found.push_back(std::move(own));
      continue;
    }
    auto text = note["text"].get<std::string>();
    if (notes::NoteFileReport report; !keeps_markup && !notes::convert_markup(text, report)) {
      return Error{Errc::malformed,
                   fmt::format("the RTF or HTML of note {} cannot be converted; send plain text",
                               found.size() + 1)};
    }
    if (text != note["text"].get_ref<const std::string&>())
      plain.push_back({{"note", own["note"]}, {"text", text}});
    if (notes::is_null_marker(text, notes::ValueKind::text)) text.clear();
    HIPPOCRYPT_TRY_VOID(request.add(text));
    name_served_note(own, table.task(), request.input.back());
    found.push_back(std::move(own));
  }
  request.reply = [&table, has_note_ids, ids = std::move(found),
                   cases = notes::positions_by_case(request.input), converted = std::move(plain)](
                      const std::vector<NoteResult>& answers) -> Result<nlohmann::ordered_json> {
    HIPPOCRYPT_TRY(auto rows, served_rows(table, ids, cases, answers, has_note_ids));
    auto incomplete = nlohmann::ordered_json::array();
    for (std::size_t i = 0; i < answers.size(); ++i) {
      if (answers[i].is_incomplete()) incomplete.push_back(ids[i]["note"]);
    }
    return nlohmann::ordered_json{
        {"rows", std::move(rows)}, {"incomplete", std::move(incomplete)}, {"converted", converted}};
  };
  return request;
}

}  // namespace hippocrypt::app
