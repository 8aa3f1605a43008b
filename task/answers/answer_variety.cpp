#include "task/answers/answer_variety.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "task/answers/answer_score.hpp"
#include "task/answers/exchange.hpp"
#include "task/scoring/measure.hpp"

namespace hippocrypt::task {
namespace {

/// Texts are compared in pairs, so their number is limited.
constexpr std::size_t most_compared_texts = 200;
/// Two texts with this score are variants of each other.
constexpr double variant_score = 0.6;

using ComparedTexts = std::vector<RougeWords>;

/// Returns the first document of each patient, or of patients who are spread evenly among them.
std::vector<std::size_t> compared_documents(const Documents& documents) {
  std::set<std::string_view> patients;
  std::vector<std::size_t> firsts;
  for (std::size_t i = 0; i < documents.size(); ++i) {
    if (patients.insert(documents[i].note->patient_id).second) firsts.push_back(i);
  }
  std::vector<std::size_t> chosen(std::min(firsts.size(), most_compared_texts));
  for (std::size_t i = 0; i < chosen.size(); ++i)
    chosen[i] = firsts[i * firsts.size() / chosen.size()];
  return chosen;
}

ComparedTexts compared_references(AnswerKind kind, const ScoredModel& scored) {
  ComparedTexts references;
  for (const std::size_t i : compared_documents(scored.documents))
    references.push_back(compared_units(
        kind, last_exchange(*scored.documents[i].note, scored.request.task).reference));
  return references;
}

double largest_alike_share(const ComparedTexts& texts) {
  std::ptrdiff_t most = 0;
  for (const RougeWords& centre : texts) {
    const auto is_variant = [&](const RougeWords& text) {
      return rouge_l(centre, text) >= variant_score;
    };
    most = std::max(most, std::ranges::count_if(texts, is_variant));
  }
  return static_cast<double>(most) / static_cast<double>(texts.size());
}

double score_against_others(const ComparedTexts& references, const ComparedTexts& answers) {
  double sum = 0, pairs = 0;
  for (std::size_t a = 0; a < answers.size(); ++a) {
    for (std::size_t r = 0; r < references.size(); ++r) {
      if (r == a) continue;
      sum += rouge_l(references[r], answers[a]);
      ++pairs;
    }
  }
  return sum / std::max(pairs, 1.0);
}

struct DistinctReference {
  std::string text;
  RougeWords units;
  std::set<std::string_view> patients = {};
  double summed_score = 0;  ///< against the other references
};

/// Returns the references that the most patients have, in the order of the documents.
std::vector<DistinctReference> most_frequent_references(AnswerKind kind,
                                                        const ScoredModel& scored) {
  std::map<RougeWords, std::size_t> places;
  std::vector<DistinctReference> distinct;
  std::size_t most = 0;
  for (const Document& document : scored.documents) {
    std::string text = last_exchange(*document.note, scored.request.task).reference;
    const auto [place, is_new] = places.emplace(compared_units(kind, text), distinct.size());
    if (is_new) distinct.push_back({std::move(text), place->first});
    std::set<std::string_view>& patients = distinct[place->second].patients;
    patients.insert(document.note->patient_id);
    most = std::max(most, patients.size());
  }
  std::erase_if(distinct,
                [most](const DistinctReference& one) { return one.patients.size() < most; });
  distinct.resize(std::min(distinct.size(), most_compared_texts));
  return distinct;
}

}  // namespace

std::vector<std::string> commonest_answers(const ScoredModel& scored) {
  const AnswerKind kind = answer_kind_of(scored);
  std::vector<DistinctReference> candidates = most_frequent_references(kind, scored);
  ComparedTexts references = compared_references(kind, scored);
  // A run and `eval` order the same notes differently, which must not decide a tie.
  std::ranges::sort(references);
  std::ranges::sort(candidates, {}, &DistinctReference::units);
  for (DistinctReference& candidate : candidates) {
    for (const RougeWords& other : references) {
      if (other != candidate.units) candidate.summed_score += rouge_l(other, candidate.units);
    }
  }
  std::ranges::stable_sort(candidates, std::greater{}, &DistinctReference::summed_score);
  std::vector<std::string> answers;
  answers.reserve(scored.documents.size());
  for (const Document& document : scored.documents) {
    const auto best = std::ranges::find_if(candidates, [&](const DistinctReference& one) {
      return one.patients.size() > 1 || !one.patients.contains(document.note->patient_id);
    });
    answers.push_back(best == candidates.end() ? "" : best->text);
  }
  return answers;
}

AnswerVariety variety_of(const ScoredModel& answered) {
  const AnswerKind kind = answer_kind_of(answered);
  const ComparedTexts references = compared_references(kind, answered);
  if (references.empty()) return {};
  ComparedTexts answers;
  bool has_quotes = false;
  for (const std::size_t i : compared_documents(answered.documents)) {
    const Prediction& one = answered.predictions[i];
    answers.push_back(compared_units(kind, one.before_quotes.value_or(one.answer)));
    has_quotes |= one.before_quotes.has_value();
  }
  double sum = 0;
  for (std::size_t i = 0; i < answers.size(); ++i) sum += rouge_l(references[i], answers[i]);
  return {.patients = answers.size(),
          .alike_answers = largest_alike_share(answers),
          .alike_references = largest_alike_share(references),
          .own_score = sum / static_cast<double>(answers.size()),
          .other_score = score_against_others(references, answers),
          .reference_score = score_against_others(references, references),
          .has_quotes = has_quotes,
          .kind = kind};
}

std::optional<Notice> AnswerVariety::warning() const {
  if (patients < least_judged_patients) return {};
  // Answers may share a fixed wording and still differ in what matters. They then gain from their
  // own inputs, as perfect answers would.
  const double gain = own_score - other_score, perfect_gain = 1 - reference_score;
  const std::string scope = has_quotes ? "apart from quotes of the input, " : "";
  if (alike_answers >= 0.75 && alike_answers > alike_references && gain < perfect_gain / 2) {
    return Notice::warning(
        "same_answer",
        scope + fmt::format("the model gives {:.0f} % of {} patients the same answer or a "
                            "variant of it, against {:.0f} % in the references, so its "
                            "score is misleading; read its answers before you use it",
                            100 * alike_answers, patients, 100 * alike_references));
  }
  // Variants that share no words, such as two ways to say "normal", show only in this gain.
  if (gain + 1e-9 >= std::min(own_score, perfect_gain) / 4) return {};
  return Notice::warning(
      "same_answer",
      scope + fmt::format(
                  "the answers hardly depend on the input, and may be variants of the same answer: "
                  "their {} is {:.1f} % against their own references and {:.1f} % against "
                  "other patients'; read them before you use the model",
                  answer_measure_name(kind), 100 * own_score, 100 * other_score));
}

}  // namespace hippocrypt::task
