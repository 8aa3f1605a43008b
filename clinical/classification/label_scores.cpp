#include "clinical/classification/label_scores.hpp"

#include <algorithm>
#include <limits>
#include <numeric>
#include <utility>

#include "clinical/classification/label_task.hpp"
#include "task/config/annotated.hpp"

namespace hippocrypt::task {
namespace {

bool has_label(const std::vector<std::size_t>& labels, std::size_t label) {
  return std::binary_search(labels.begin(), labels.end(), label);
}

double share_or_zero(double part, double whole) { return whole > 0 ? part / whole : 0; }

/// Returns the share of the five likeliest labels that are true. Of equals, the first counts.
double precision_at_5(const LabelCase& one) {
  std::vector<std::pair<double, std::size_t>> ranked;
  for (std::size_t label = 0; label < one.probabilities.size(); ++label) {
    if (!has_label(one.unannotated, label)) ranked.emplace_back(-one.probabilities[label], label);
  }
  const auto end = ranked.begin() + std::min<std::ptrdiff_t>(5, std::ssize(ranked));
  std::ranges::partial_sort(ranked, end);
  const auto is_true = [&one](const auto& entry) { return has_label(one.truth, entry.second); };
  return static_cast<double>(std::count_if(ranked.begin(), end, is_true)) / 5;
}

/// Computes the figures of cases whose patients each count a given number of times.
class LabelTally {
 public:
  LabelTally(const std::vector<LabelCase>& cases, const TaskConfig& task)
      : cases_{cases}, labels_{task.labels.size()}, is_multi_{task.multi_label} {
    for (const LabelCase& one : cases) patients_ = std::max(patients_, one.patient + 1);
    if (cases.front().probabilities.empty()) return;
    losses_.resize(patients_);
    // The AUROC of thousands of codes would take minutes, and most have no case.
    if (!has_many_codes(task, label_fields(task).front())) ranked_.resize(labels_);
    for (const LabelCase& one : cases) add_probabilities(one);
    for (auto& ranked : ranked_) std::ranges::sort(ranked, {}, &Forecast::probability);
  }

  std::size_t patients() const { return patients_; }

  LabelFigures figures(const std::vector<double>& weights) const {
    LabelFigures out{.labels = std::vector<OneLabelFigures>(labels_)};
    double total = 0, decisions = 0;
    for (const LabelCase& one : cases_) {
      const double weight = weights[one.patient];
      total += weight;
      decisions += weight * static_cast<double>(labels_ - one.unannotated.size());
      if (one.truth == one.chosen) out.accuracy += weight;
      for (const std::size_t label : one.truth) out.labels[label].support += weight;
      for (const std::size_t label : one.chosen) {
        out.labels[label].predicted += weight;
        if (has_label(one.truth, label)) out.labels[label].correct += weight;
      }
    }
    out.accuracy /= total;
    add_f1(decisions, out);
    if (losses_.empty()) return out;
    add_auroc(weights, out);
    add_calibration(weights, total, out);
    return out;
  }

 private:
  struct Forecast {
    double probability = 0;
    std::size_t patient = 0;
    bool is_true = false;
  };
  /// Holds the sums over one patient's cases.
  struct Losses {
    double brier = 0, log_loss = 0, precision_at_5 = 0;
    decltype(LabelFigures::bins) bins = {};

    void add_to_bin(double confidence, bool is_correct) {
      std::size_t bin = 0;
      while (bin + 1 < bins.size() && confidence > 0.1 * static_cast<double>(bin + 1)) ++bin;
      bins[bin].count += 1;
      bins[bin].confidence += confidence;
      bins[bin].correct += is_correct ? 1 : 0;
    }
  };

  void add_probabilities(const LabelCase& one) {
    constexpr double least = std::numeric_limits<double>::epsilon();
    Losses& losses = losses_[one.patient];
    if (is_multi_) losses.precision_at_5 += precision_at_5(one);
    const auto annotated = static_cast<double>(labels_ - one.unannotated.size());
    const double share = is_multi_ || labels_ == 2 ? 1 / annotated : 1;
    for (std::size_t label = 0; label < labels_; ++label) {
      if (has_label(one.unannotated, label)) continue;
      const double p = one.probabilities[label];
      const bool is_true = has_label(one.truth, label);
      const double of_truth = is_true ? p : 1 - p;
      const double surprise = -std::log(std::clamp(of_truth, least, 1 - least));
      if (!ranked_.empty()) ranked_[label].push_back({p, one.patient, is_true});
      losses.brier += share * (1 - of_truth) * (1 - of_truth);
      if (is_multi_ || is_true) losses.log_loss += is_multi_ ? share * surprise : surprise;
      if (is_multi_ || has_label(one.chosen, label)) losses.add_to_bin(p, is_true);
    }
  }

  /// `decisions` counts the labels that each case is annotated for.
  void add_f1(double decisions, LabelFigures& out) const {
    double averaged = 0, correct = 0, named = 0;
    for (OneLabelFigures& label : out.labels) {
      label.precision = share_or_zero(label.correct, label.predicted);
      label.recall = share_or_zero(label.correct, label.support);
      label.f1 = share_or_zero(2 * label.correct, label.predicted + label.support);
      out.macro_f1 += label.f1;
      if (is_multi_ || label.predicted + label.support > 0) ++averaged;
      correct += label.correct;
      named += label.predicted + label.support;
    }
    out.macro_f1 /= averaged;
    out.micro_f1 = share_or_zero(2 * correct, named);
    out.hamming_loss = share_or_zero(named - 2 * correct, decisions);
  }

  /// Returns the share of pairs of a true and a false case that are in order; a tie counts half.
  static double area_of(const std::vector<Forecast>& ranked, const std::vector<double>& weights) {
    double positives = 0, negatives = 0, pairs = 0;
    for (std::size_t i = 0; i < ranked.size();) {
      double tied_positives = 0, tied_negatives = 0;
      for (const double p = ranked[i].probability;
           i < ranked.size() && !(ranked[i].probability > p); ++i) {
        (ranked[i].is_true ? tied_positives : tied_negatives) += weights[ranked[i].patient];
      }
      pairs += tied_positives * (negatives + tied_negatives / 2);
      positives += tied_positives;
      negatives += tied_negatives;
    }
    return positives * negatives > 0 ? pairs / (positives * negatives) : undefined_figure;
  }

  void add_auroc(const std::vector<double>& weights, LabelFigures& out) const {
    double sum = 0, defined = 0;
    for (std::size_t label = 0; label < ranked_.size(); ++label) {
      const double area = out.labels[label].auroc = area_of(ranked_[label], weights);
      if (std::isnan(area)) continue;
      sum += area;
      ++defined;
    }
    if (defined > 0) out.auroc = sum / defined;
  }

  void add_calibration(const std::vector<double>& weights, double total, LabelFigures& out) const {
    out.brier = out.log_loss = out.precision_at_5 = 0;
    for (std::size_t patient = 0; patient < patients_; ++patient) {
      const Losses& losses = losses_[patient];
      const double weight = weights[patient];
      out.precision_at_5 += weight * losses.precision_at_5 / total;
      out.brier += weight * losses.brier / total;
      out.log_loss += weight * losses.log_loss / total;
      for (std::size_t bin = 0; bin < out.bins.size(); ++bin) {
        out.bins[bin].count += weight * losses.bins[bin].count;
        out.bins[bin].confidence += weight * losses.bins[bin].confidence;
        out.bins[bin].correct += weight * losses.bins[bin].correct;
      }
    }
    double gaps = 0, count = 0;
    for (const CalibrationBin& bin : out.bins) {
      gaps += std::abs(bin.confidence - bin.correct);
      count += bin.count;
    }
    out.calibration_error = gaps / count;
  }

  const std::vector<LabelCase>& cases_;
  std::size_t labels_, patients_ = 0;
  bool is_multi_;
  std::vector<Losses> losses_;                 // by patient
  std::vector<std::vector<Forecast>> ranked_;  // by label, ascending
};

}  // namespace

void LabelCase::predict(std::span<const double> predicted, bool multi_label, double threshold) {
  probabilities.assign(predicted.begin(), predicted.end());
  chosen = chosen_labels(probabilities, multi_label, threshold);
  leave_out_unannotated(multi_label);
}

void LabelCase::leave_out_unannotated(bool multi_label) {
  std::erase_if(chosen,
                [&](std::size_t label) { return multi_label && has_label(unannotated, label); });
  if (unannotated.empty() || probabilities.empty() || multi_label) return;
  for (double& one : probabilities) one = std::max(one, std::numeric_limits<double>::min());
  for (const std::size_t label : unannotated) probabilities[label] = 0;
  const double sum = std::reduce(probabilities.begin(), probabilities.end());
  for (double& one : probabilities) one /= sum;
  chosen = chosen_labels(probabilities, false);
}

std::vector<std::size_t> unannotated_labels(const notes::Note& note, const TaskConfig& task,
                                            const LabelField& field) {
  std::vector<std::size_t> labels;
  for (std::size_t label = 0; label < field.size && !note.annotated().empty(); ++label) {
    if (!is_annotated(note.annotated(), task, task.labels[field.first + label]))
      labels.push_back(label);
  }
  return labels;
}

std::vector<double> LabelScores::drawn(
    const std::function<double(const LabelFigures&)>& figure) const {
  std::vector<double> figures;
  figures.reserve(draws.size());
  for (const LabelFigures& draw : draws) figures.push_back(figure(draw));
  return figures;
}

LabelScores score_labels(const std::vector<LabelCase>& cases, const TaskConfig& task) {
  const LabelTally scorer{cases, task};
  LabelScores scores{
      scorer.figures(std::vector<double>(scorer.patients(), 1)), {}, scorer.patients()};
  const bool has_codes = has_many_codes(task, label_fields(task).front());
  notes::for_each_draw(scorer.patients(), [&](const std::vector<std::size_t>& drawn) {
    std::vector<double> weights(drawn.size());
    for (const std::size_t patient : drawn) ++weights[patient];
    scores.draws.push_back(scorer.figures(weights));
    if (has_codes) scores.draws.back().labels = std::vector<OneLabelFigures>{};
  });
  return scores;
}

std::vector<LabelCase> majority_cases(std::vector<LabelCase> cases, const TaskConfig& task) {
  std::vector<double> shares(task.labels.size());
  for (const LabelCase& one : cases) {
    for (const std::size_t label : one.truth) ++shares[label];
  }
  for (double& share : shares) share /= static_cast<double>(cases.size());
  for (LabelCase& one : cases) one.predict(shares, task.multi_label);
  return cases;
}

}  // namespace hippocrypt::task
