#include "task/scoring/measure.hpp"

#include <cmath>

#include "task/notes/bootstrap.hpp"

namespace hippocrypt::task {

double measure_by_chance(const Task& task, const ScoredModel& answered) {
  constexpr std::size_t most_pairs = 10'000;
  const std::size_t size = answered.documents.size();
  std::vector<double> counts(task.type().counts(answered.request.task).size());
  for (std::size_t pair = 0; pair < std::min(size * size, most_pairs); ++pair) {
    task.count(answered.request, answered.documents[pair % size],
               answered.predictions[(pair + 1 + pair / size) % size], counts);
  }
  return task.measure(answered.request.task, counts);
}

std::map<std::string, GroupScore> measure_by_group(const Task& task, const ScoredModel& answered,
                                                   const PatientGroups& groups) {
  std::map<std::string, std::vector<std::size_t>> members;
  for (std::size_t i = 0; i < answered.documents.size(); ++i) {
    const auto group = groups.find(answered.documents[i].note->patient_id);
    if (group != groups.end()) members[group->second].push_back(i);
  }
  const CountLayout layout = task.type().counts(answered.request.task);
  std::map<std::string, GroupScore> scores;
  for (const auto& [name, documents] : members) {
    std::vector<double> counts(layout.size());
    for (const std::size_t i : documents)
      task.count(answered.request, answered.documents[i], answered.predictions[i], counts);
    const double value = exact_measure(layout, counts);
    if (std::isfinite(value)) scores[name] = {value, documents.size()};
  }
  return scores;
}

notes::ScoreInterval gain_interval(const TaskMeasure& model, const TaskMeasure& other) {
  std::vector<double> gains = model.draws;
  for (std::size_t i = 0; i < gains.size(); ++i) gains[i] -= other.draws.at(i);
  return notes::interval_around(model.value - other.value, std::move(gains));
}

TaskMeasure measure_of(const Task& task, const ScoredModel& answered) {
  return measure_of(task, answered, [&](std::size_t i, std::span<double> counts) {
    task.count(answered.request, answered.documents[i], answered.predictions[i], counts);
  });
}

TaskMeasure measure_of(
    const Task& task, const ScoredModel& answered,
    const std::function<void(std::size_t document, std::span<double>)>& add_counts) {
  const TaskConfig& config = answered.request.task;
  const CountLayout layout = task.type().counts(config);
  std::map<std::string_view, std::vector<double>> patients;
  for (std::size_t i = 0; i < answered.documents.size(); ++i) {
    const Document& document = answered.documents[i];
    auto& counts = patients.try_emplace(document.note->patient_id, layout.size()).first->second;
    add_counts(i, counts);
  }
  // With many labels, nearly all of a patient's counts are zero.
  std::vector<std::vector<std::pair<std::size_t, double>>> nonzero;
  for (const auto& [patient, counts] : patients) {
    nonzero.emplace_back();
    for (std::size_t i = 0; i < counts.size(); ++i) {
      if (counts[i] != 0) nonzero.back().emplace_back(i, counts[i]);
    }
  }
  const auto weighted = [&](const std::vector<double>& weights) {
    std::vector<double> all(layout.size());
    auto weight = weights.begin();
    for (const auto& counts : nonzero) {
      for (const auto& [place, count] : counts) all[place] += *weight * count;
      ++weight;
    }
    return all;
  };
  std::vector<double> draws;
  notes::for_each_draw(patients.size(), [&](const std::vector<std::size_t>& drawn) {
    std::vector<double> weights(drawn.size());
    for (const std::size_t patient : drawn) ++weights[patient];
    draws.push_back(exact_measure(layout, weighted(weights)));
  });
  const std::vector<double> sums = weighted(std::vector<double>(patients.size(), 1));
  const double value = exact_measure(layout, sums);
  const auto count = static_cast<double>(patients.size());
  const bool are_alike =
      !config.labels.empty() && std::ranges::count(draws, value) == std::ssize(draws);
  const auto [low, high] =
      are_alike ? notes::wilson_interval(value, count) : notes::share_interval(value, draws, count);
  TaskMeasure measure{{measure_name(layout.kind), value, low, high},
                      0,
                      patients.size(),
                      0,
                      std::move(draws),
                      answered.documents.size()};
  if (const auto kind = answered.request.answer_kind) measure.name = answer_measure_name(*kind);
  measure.model = answered.name;
  for (const Document& one : answered.documents) measure.notes += 1 + one.other_notes.size();
  for (const NoisyCounts& field : counts_by_field({layout, sums})) {
    const Estimate score = field_score(field);
    if (std::ranges::max(field.sums) > 0)
      measure.fields.push_back({field.layout.name, score.name, score.value});
  }
  return measure;
}

}  // namespace hippocrypt::task
