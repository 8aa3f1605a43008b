#include "task/answers/exchange.hpp"

#include <algorithm>
#include <utility>

#include "base/trim.hpp"
#include "task/config/answer_form.hpp"
#include "task/example.hpp"
#include "task/notes/windows.hpp"

namespace hippocrypt::task {

std::vector<notes::Turn> turns_of(const notes::Note& note, const TaskConfig& task) {
  std::vector<notes::Turn> turns = note.turns;
  if (turns.empty()) {
    turns.push_back({notes::Role::user, std::string{document_of(note, task)}});
    if (!note.is_plain()) turns.push_back({notes::Role::assistant, completion_of(note)});
  }
  for (notes::Turn& turn : turns) {
    if (task.reading > 1) turn.text = std::string{after_byte_order_mark(turn.text)};
    turn.text = notes::with_line_feeds(without_outer_spaces(turn.text));
    if (turn.role == notes::Role::assistant && !task.answer_values->empty())
      turn.text = AnswerForm::of(task)->as_listed(turn.text);
  }
  return turns;
}

Exchange last_exchange(const notes::Note& note, const TaskConfig& task) {
  std::vector<notes::Turn> turns = turns_of(note, task);
  Exchange exchange;
  while (!exchange.has_answer && !turns.empty() && turns.back().role != notes::Role::user) {
    notes::Turn& last = turns.back();
    exchange.has_answer = last.role == notes::Role::assistant && last.is_learned &&
                          (!last.text.empty() || note.has_blank_answer);
    if (exchange.has_answer) exchange.reference = std::move(last.text);
    turns.pop_back();
  }
  const auto question = std::ranges::find_last(turns, notes::Role::user, &notes::Turn::role);
  if (question.empty() || question.front().text.empty()) return {};
  for (notes::Turn& turn : turns)
    exchange.asked.push_back({std::string{to_string(turn.role)}, std::move(turn.text)});
  return exchange;
}

std::string bare_input(std::string_view message, const TaskConfig& task) {
  const std::string_view form = without_outer_spaces(template_of(task));
  const std::size_t place = form.find(text_placeholder);
  const std::string_view before = form.substr(0, place);
  const std::string_view after = form.substr(place + text_placeholder.size());
  const std::string whole = notes::with_line_feeds(without_outer_spaces(message));
  std::string_view input = whole;
  if (input.starts_with(before)) input.remove_prefix(before.size());
  if (input.ends_with(after)) input.remove_suffix(after.size());
  return std::string{without_outer_spaces(input)};
}

}  // namespace hippocrypt::task
