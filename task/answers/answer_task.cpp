#include "task/answers/answer_task.hpp"

#include "task/answers/answer_content.hpp"
#include "task/answers/answer_variety.hpp"
#include "task/answers/exchange.hpp"
#include "task/answers/new_numbers.hpp"
#include "task/answers/rouge.hpp"

namespace hippocrypt::task {

bool AnswerTask::has_answer(const notes::Note& note, const TaskConfig& config) const {
  return !last_exchange(note, config).reference.empty();
}

void AnswerTask::count(const Request& request, const Document& document,
                       const Prediction& prediction, std::span<double> counts) const {
  const Exchange exchange = last_exchange(*document.note, request.task);
  const double score = rouge_l(rouge_words(exchange.reference), rouge_words(prediction.answer));
  counts[0] += score;
  counts[1] += 1 - score;
  if (counts.size() > 2) count_copied_phrases(exchange, prediction.answer, counts.subspan(2));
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
  constexpr double least_similar_score = 0.5;
  Exchange exchange = last_exchange(*document.note, request.task);
  const std::string& reference = exchange.reference;
  std::vector<Mistake> found;
  const auto add = [&](const char* error) {
    found.push_back({.error = error, .expected = reference, .predicted = prediction.answer});
  };
  if (rouge_l(rouge_words(reference), rouge_words(prediction.answer)) < least_similar_score)
    add("different answer");
  if (prediction.is_cut_short || prediction.is_loop_cut) add("cut answer");
  exchange.asked.push_back({"assistant", reference});  // A number of the reference is no error.
  if (!new_numbers(prediction.answer, exchange.asked).empty()) add("new number");
  return found;
}

}  // namespace hippocrypt::task
