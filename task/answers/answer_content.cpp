#include "task/answers/answer_content.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "task/answers/answer_items.hpp"
#include "task/answers/answer_score.hpp"
#include "task/answers/stems.hpp"
#include "task/scoring/measure.hpp"

namespace hippocrypt::task {
namespace {

/// An answer and its reference count fully if they have copied so many phrases together.
constexpr double phrases_of_full_answer = 8;

class StemWeights {
 public:
  explicit StemWeights(const std::vector<Stems>& references) {
    const auto weight_at = [&references](double frequency) {
      return std::pow(std::log((static_cast<double>(references.size()) + 1) / frequency), 2);
    };
    std::map<std::string, double> frequencies;
    for (const Stems& reference : references) {
      for (const std::string& stem : reference) ++frequencies[stem];
    }
    for (const auto& [stem, frequency] : frequencies) weights_.emplace(stem, weight_at(frequency));
    of_unknown_stem_ = weight_at(1);
  }

  double of_stem(const std::string& stem) const {
    const auto found = weights_.find(stem);
    return found == weights_.end() ? of_unknown_stem_ : found->second;
  }

  double of_text(const Stems& stems) const {
    double sum = 0;
    for (const std::string& stem : stems) sum += of_stem(stem);
    return sum;
  }

 private:
  std::map<std::string, double> weights_;
  double of_unknown_stem_ = 0;
};

struct ScoredStems {
  std::vector<Stems> answers, references;
};

/// Holds sums over every pair of an answer and a reference among some documents.
struct PairSums {
  double common = 0, of_both = 0;
};

PairSums sums_of_all_pairs(const ScoredStems& stems, const StemWeights& weights,
                           std::span<const std::size_t> documents) {
  std::map<std::string, double> in_references;
  for (const std::size_t i : documents) {
    for (const std::string& stem : stems.references[i]) ++in_references[stem];
  }
  PairSums sums;
  for (const std::size_t i : documents) {
    for (const std::string& stem : stems.answers[i])
      sums.common += weights.of_stem(stem) * in_references[stem];
    sums.of_both += static_cast<double>(documents.size()) *
                    (weights.of_text(stems.answers[i]) + weights.of_text(stems.references[i]));
  }
  return sums;
}

/// Pairs every answer with every reference, and takes out the pairs within a patient.
double content_against_others(const Documents& documents, const ScoredStems& stems,
                              const StemWeights& weights) {
  std::vector<std::size_t> all;
  std::map<std::string_view, std::vector<std::size_t>> patients;
  for (std::size_t i = 0; i < documents.size(); ++i) {
    all.push_back(i);
    patients[documents[i].note->patient_id].push_back(i);
  }
  PairSums sums = sums_of_all_pairs(stems, weights, all);
  for (const auto& [patient, own] : patients) {
    const PairSums within = sums_of_all_pairs(stems, weights, own);
    sums.common -= within.common;
    sums.of_both -= within.of_both;
  }
  return sums.common > 0 && sums.of_both > 0 ? 2 * sums.common / sums.of_both : 0;
}

Stems scored_stems_of(AnswerKind kind, std::string_view text) {
  Stems stems;
  for (const std::string& unit : compared_units(kind, text))
    stems.insert(kind == AnswerKind::values || has_digit_in(unit) ? unit : stem_of(unit));
  return stems;
}

/// Returns each long word with the next one.
Stems phrases_of(std::string_view text) {
  Stems phrases;
  std::string before;
  for (const std::string& word : rouge_words(text)) {
    if (!is_long_word(word)) continue;
    const std::string stem = stem_of(word);
    if (!before.empty()) phrases.insert(before.append(" ").append(stem));
    before = stem;
  }
  return phrases;
}

}  // namespace

AnswerContent content_of(const Task& task, const ScoredModel& answered) {
  AnswerContent content{.kind = answer_kind_of(answered)};
  ScoredStems stems;
  const std::size_t answers = answered.documents.size();
  std::size_t json_references = 0, valid_json = 0;
  for (std::size_t i = 0; i < answers; ++i) {
    const std::string reference =
        last_exchange(*answered.documents[i].note, answered.request.task).reference;
    const std::string& answer = answered.predictions[i].answer;
    const bool is_exact = is_exact_match(reference, answer);
    stems.answers.push_back(scored_stems_of(content.kind, is_exact ? reference : answer));
    stems.references.push_back(scored_stems_of(content.kind, reference));
    content.rouge += answer_score(AnswerKind::prose, reference, answer);
    if (is_exact) ++content.exact_matches;
    if (reference.empty()) ++content.blank_references;
    if (is_json_document(reference)) ++json_references;
    if (is_json_document(answer) || (is_exact && reference.empty())) ++valid_json;
  }
  content.rouge /= static_cast<double>(answers);
  if (json_references > 0 && json_references + content.blank_references == answers)
    content.valid_json = valid_json;
  const StemWeights weights{stems.references};
  const TaskMeasure score =
      measure_of(task, answered, [&](std::size_t i, std::span<double> counts) {
        const Stems &answer = stems.answers[i], &reference = stems.references[i];
        const double right = 2 * weights.of_text(common_stems(answer, reference));
        counts[0] += right;
        counts[1] += weights.of_text(answer) + weights.of_text(reference) - right;
      });
  content.score = {"content", score.value, score.low, score.high};
  content.against_others = content_against_others(answered.documents, stems, weights);
  return content;
}

void count_copied_phrases(const Exchange& exchange, std::string_view answer,
                          std::span<double> counts) {
  Stems of_input;
  for (const model::ChatMessage& message : exchange.asked)
    of_input.merge(phrases_of(message.content));
  const Stems written = common_stems(phrases_of(answer), of_input);
  const Stems wanted = common_stems(phrases_of(exchange.reference), of_input);
  const auto right = static_cast<double>(2 * common_stems(written, wanted).size());
  const auto of_both = static_cast<double>(written.size() + wanted.size());
  const double whole = std::max(of_both, phrases_of_full_answer);
  counts[0] += right / whole;
  counts[1] += (of_both - right) / whole;
}

}  // namespace hippocrypt::task
