// Derives a document's probabilities from those of its windows, and its labels from these.

#include <algorithm>
#include <cmath>
#include <limits>

#include "clinical/classification/label_task.hpp"
#include "task/config/label_fields.hpp"

namespace hippocrypt::task {

std::vector<double> combine(std::span<const WindowLabels> windows, bool multi_label) {
  if (windows.empty()) return {};
  std::vector<double> combined(windows.front().probabilities.size(), 0.0);
  double tokens = 0.0, sum = 0.0;
  for (const WindowLabels& window : windows) {
    const auto weight = static_cast<double>(window.tokens);
    tokens += weight;
    for (std::size_t i = 0; i < combined.size(); ++i) {
      const double own = std::max(window.probabilities[i], std::numeric_limits<double>::min());
      combined[i] = multi_label ? std::max(combined[i], own) : combined[i] + weight * std::log(own);
    }
  }
  if (multi_label) return combined;
  for (double& value : combined) {
    value = std::exp(value / tokens);
    sum += value;
  }
  for (double& value : combined) value /= sum;
  return combined;
}

void combine_windows(const TaskConfig& task, std::span<const Document> documents,
                     Predictions& results) {
  const std::size_t labels = task.labels.size();
  for (std::size_t d = 0; d < documents.size(); ++d) {
    Prediction& result = results[d];
    result.windows = result.by_window.size();
    result.probabilities = combine(result.by_window, task.multi_label);
    if (documents[d].needs_answer)
      result.probabilities.resize(labels, 1 / static_cast<double>(labels));
  }
}

std::vector<std::size_t> chosen_labels(std::span<const double> probabilities, bool multi_label,
                                       double threshold) {
  if (!multi_label && !probabilities.empty()) {
    // max_element would load the best value anew for each label, which takes several times as long.
    std::size_t likeliest = 0;
    double largest = probabilities.front();
    for (std::size_t i = 1; i < probabilities.size(); ++i) {
      if (probabilities[i] > largest) [[unlikely]] {
        likeliest = i;
        largest = probabilities[i];
      }
    }
    return {likeliest};
  }
  std::vector<std::size_t> chosen;
  for (std::size_t i = 0; i < probabilities.size(); ++i) {
    if (probabilities[i] > threshold) chosen.push_back(i);
  }
  return chosen;
}

std::vector<std::size_t> chosen_labels(const Prediction& answer, const LabelField& field) {
  return chosen_labels(field.of(answer.probabilities), field.multi_label, answer.label_threshold);
}

std::vector<std::size_t> chosen_labels(std::span<const double> probabilities,
                                       const TaskConfig& task, double threshold) {
  std::vector<std::size_t> chosen;
  for (const LabelField& field : label_fields(task)) {
    for (const std::size_t place :
         chosen_labels(field.of(probabilities), field.multi_label, threshold))
      chosen.push_back(field.first + place);
  }
  return chosen;
}

}  // namespace hippocrypt::task
