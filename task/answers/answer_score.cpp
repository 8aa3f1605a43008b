#include "task/answers/answer_score.hpp"

#include <algorithm>
#include <functional>

#include "task/answers/answer_items.hpp"
#include "task/answers/exchange.hpp"
#include "task/notes/pattern_places.hpp"

namespace hippocrypt::task {
namespace {

/// The commas of "knives, other" do not divide it if the other text lists it as one item.
void keep_whole_if_listed(std::string_view text, const RougeWords& of_other, RougeWords& own) {
  if (text.ends_with('.')) text.remove_suffix(1);
  if (std::ranges::contains(of_other, text)) own = {std::string{text}};
}

}  // namespace

AnswerKind kind_of_reference(std::string_view reference) {
  constexpr double most_item_words = 6, least_sentence_words = 2;
  static const RE2 sentence_end{R"([.?!。？！؟।]["'”»)]?$)"};
  const std::size_t items = answer_items(reference).size();
  if (items == 0 || is_json_document(reference)) return AnswerKind::values;
  RougeWords words = rouge_words(reference);
  std::erase_if(words, has_digit_in);
  const double length = std::ranges::fold_left(lengths_in_words(words), 0.0, std::plus{}) /
                        static_cast<double>(items);
  const bool is_sentence =
      length >= least_sentence_words && notes::has_match(reference, sentence_end);
  return is_sentence || length > most_item_words ? AnswerKind::prose : AnswerKind::values;
}

void KindVote::add(std::string_view reference) {
  all_bytes_ += reference.size();
  if (kind_of_reference(reference) == AnswerKind::prose) prose_bytes_ += reference.size();
}

AnswerKind answer_kind_of(const ScoredModel& scored) {
  if (scored.request.answer_kind) return *scored.request.answer_kind;
  KindVote vote;
  for (const Document& document : scored.documents)
    vote.add(last_exchange(*document.note, scored.request.task).reference);
  return vote.kind();
}

RougeWords compared_units(AnswerKind kind, std::string_view text) {
  RougeWords units;
  if (kind == AnswerKind::prose) {
    units = rouge_words(text);
  } else {
    units = answer_items(text);
    units.erase(std::ranges::unique(units).begin(), units.end());
  }
  if (units.empty()) units.emplace_back(text);
  return units;
}

double answer_score(AnswerKind kind, std::string_view reference, std::string_view answer) {
  if (is_exact_match(reference, answer)) return 1;
  RougeWords wanted = compared_units(kind, reference), given = compared_units(kind, answer);
  if (kind == AnswerKind::values) {
    keep_whole_if_listed(answer, wanted, given);
    keep_whole_if_listed(reference, given, wanted);
  }
  return rouge_l(wanted, given);
}

}  // namespace hippocrypt::task
