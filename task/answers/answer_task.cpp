#include "task/answers/answer_task.hpp"

#include "task/answers/answer_content.hpp"
#include "task/answers/answer_items.hpp"
#include "task/answers/answer_score.hpp"
#include "task/answers/answer_variety.hpp"
#include "task/answers/exchange.hpp"
#include "task/answers/new_numbers.hpp"

namespace hippocrypt::task {
namespace {

AnswerKind kind_to_score(const Request& request, std::string_view reference) {
  return request.answer_kind ? *request.answer_kind : kind_of_reference(reference);
}

bool is_different_answer(AnswerKind kind, std::string_view reference, std::string_view answer) {
  constexpr double least_similar_score = 0.5;
  const double score = answer_score(kind, reference, answer);
  if (kind == AnswerKind::prose) return score < least_similar_score;
  // Repeats count here, so that "yes; no; no" differs from "yes; yes; no".
  return score < 1 || answer_items(reference) != answer_items(answer);
}

}  // namespace

bool AnswerTask::has_answer(const notes::Note& note, const TaskConfig& config) const {
  return last_exchange(note, config).has_answer;
}

Result<ScoredModel> AnswerTask::question(const TaskModel& model, const TaskConfig& own,
                                         std::span<const notes::Note> notes,
                                         const Request& request) const {
  HIPPOCRYPT_TRY(ScoredModel asked, Task::question(model, own, notes, request));
  asked.request.answer_kind = answer_kind_of(asked);
  return asked;
}

void AnswerTask::count(const Request& request, const Document& document,
                       const Prediction& prediction, std::span<double> counts) const {
  const Exchange exchange = last_exchange(*document.note, request.task);
  const AnswerKind kind = kind_to_score(request, exchange.reference);
  const double score = answer_score(kind, exchange.reference, prediction.answer);
  counts[0] += score;
  counts[1] += 1 - score;
  // Phrases ignore signs and digits, so they would flatter a wrong value.
  if (counts.size() > 2 && kind == AnswerKind::prose)
    count_copied_phrases(exchange, prediction.answer, counts.subspan(2));
}

std::vector<ScoredModel> AnswerTask::baselines(const ScoredModel& scored) const {
  ScoredModel copying{scored.request, scored.documents, {}, "copying the input"};
  for (const Document& document : scored.documents)
    copying.predictions.push_back({.answer = bare_input(document.text, scored.request.task)});
  ScoredModel commonest{scored.request, scored.documents, {}, "the commonest answer"};
  for (std::string& answer : commonest_answers(scored))
    commonest.predictions.push_back({.answer = std::move(answer)});
  return {std::move(copying), std::move(commonest)};
}

std::optional<Notice> AnswerTask::measure_warning(const ScoredModel& answered) const {
  return variety_of(answered).warning();
}

std::optional<AnswerContent> AnswerTask::content(const ScoredModel& answered) const {
  return content_of(*this, answered);
}

std::vector<Mistake> AnswerTask::mistakes(const Request& request, const Document& document,
                                          const Prediction& prediction) const {
  Exchange exchange = last_exchange(*document.note, request.task);
  const std::string& reference = exchange.reference;
  std::vector<Mistake> found;
  const auto add = [&](const char* error) {
    found.push_back({.error = error, .expected = reference, .predicted = prediction.answer});
  };
  if (is_different_answer(kind_to_score(request, reference), reference, prediction.answer))
    add("different answer");
  if (prediction.is_cut_short || prediction.is_loop_cut) add("cut answer");
  exchange.asked.push_back({"assistant", reference});  // A number of the reference is no error.
  if (!new_numbers(prediction.answer, exchange.asked).empty()) add("new number");
  return found;
}

}  // namespace hippocrypt::task
