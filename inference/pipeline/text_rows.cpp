#include "inference/pipeline/text_rows.hpp"

#include <fmt/format.h>

#include <utility>

#include "base/utf8.hpp"
#include "task/task.hpp"

namespace hippocrypt::app {

Result<std::unique_ptr<TextRows>> TextRows::create(ModelSession& session, task::Request request,
                                                   const MentionDetails& details,
                                                   const std::atomic<bool>& stop) {
  request.flags.type = implied_type(request.flags);
  if (!request.flags.is_declared()) request.flags.type = implied_type(session.task());
  // Plain texts have no marked mentions to judge, which task_for explains.
  if (request.flags.type == "assertion") request.flags.type = task::extraction_type().name;
  if (!type_of(request.flags).has_answers) {
    return Error{Errc::invalid_config,
                 "this model was trained for neither extraction nor classification; use a run of "
                 "one of these tasks, or name the kinds of fact or the labels"};
  }
  HIPPOCRYPT_TRY(const task::Task* answering, task::task_for(session, request.flags));
  std::unique_ptr<TextRows> made{new TextRows};
  task::TableInput input{made->file_, made->silent_, stop};
  input.has_adapter = session.adapter() != nullptr;
  HIPPOCRYPT_TRY(made->work_, details.table(*answering, session, request, input));
  return made;
}

Result<std::vector<nlohmann::ordered_json>> TextRows::rows(std::vector<std::string> texts,
                                                           task::TableCounts& counts) {
  std::vector<notes::Note> asked(texts.size());
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (valid_utf8_prefix(texts[i]) != texts[i].size())
      return Error{Errc::malformed, fmt::format("text {} is not UTF-8; convert it first", i + 1)};
    asked[i].text = std::move(texts[i]);
  }
  std::vector<nlohmann::ordered_json> answers(texts.size(), nlohmann::ordered_json::array());
  if (answers.empty()) return answers;
  file_.notes = std::move(asked);
  auto found = work_.rows(0, answers.size(), counts);
  const std::vector<notes::Note> answered = std::exchange(file_.notes, {});
  if (!found) return found.error();
  for (task::TableRow& row : *found) {
    auto& object = answers[static_cast<std::size_t>(row.note - answered.data())].emplace_back();
    for (std::size_t i = 0; i < work_.columns.size(); ++i) {
      nlohmann::ordered_json& cell = row.cells[i];
      if (cell.is_number_float()) cell = task::as_in_table(cell.get<double>());
      object[work_.columns[i]] = std::move(cell);
    }
  }
  return answers;
}

NoteResult TextRows::result(const std::vector<nlohmann::ordered_json>& objects) const {
  std::vector<task::TableRow> table(objects.size());
  for (std::size_t i = 0; i < table.size(); ++i)
    table[i].cells.assign(objects[i].begin(), objects[i].end());
  return note_result(work_, table);
}

}  // namespace hippocrypt::app
