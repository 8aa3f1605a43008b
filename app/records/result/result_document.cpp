#include "app/records/result/result_document.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <span>

#include "app/records/result/count_views.hpp"
#include "app/records/result/public_text_section.hpp"
#include "app/records/result/usage_passages.hpp"
#include "app/settings/suggest.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "task/config/head_traits.hpp"
#include "task/config/public_text.hpp"

namespace hippocrypt::app {
namespace {

std::string few_hospitals(const std::set<std::string>& names) {
  constexpr std::size_t most_named = 12;
  if (names.empty()) return "none on record";
  if (names.size() > most_named) return std::to_string(names.size());
  return fmt::format("{}", fmt::join(names, ", "));
}

/// A description can name every label, kind or field, which a later section lists.
std::string task_words(const task::TaskConfig& task) {
  constexpr std::size_t most_bytes = 160;
  const std::string description = type_of(task).description(task);
  return description.size() <= most_bytes ? description : task.type;
}

Passage measures_section(const federation::EvaluationResult& result) {
  const bool scores_all = result.settings.split == federation::ScoredSplit::all;
  Passage section{
      "Evaluation",
      {fmt::format("The hospitals scored the adapter on {} {}s, limited what each one contributes, "
                   "and added noise. The brackets hold 95 % intervals for that noise. They do not "
                   "cover how the result would vary on other patients.",
                   scores_all ? "all their" : "their held-out", result.unit)}};
  for (const federation::EvaluatedRound& round : result.history.rounds) {
    std::vector<std::string> header{"score", "hospitals"};
    std::vector<std::string> row{result.time_of(round), std::to_string(round.scored_by)};
    if (result.history.rounds.size() > 2 && &round == result.after()) row.front() += " (kept)";
    for (const federation::PublishedScore& score : result.scores_of(round)) {
      header.push_back(score.name);
      row.push_back(result.score_text(score));
    }
    if (section.table.empty()) section.table.push_back(std::move(header));
    section.table.push_back(std::move(row));
  }
  return section;
}

Passage fields_section(const federation::EvaluationResult& result,
                       const federation::EvaluatedRound& last) {
  Passage section{"Fields", {"Each field is scored on the cases in which it is known."}};
  const auto cell = [&result](const federation::PublishedScore& score) {
    return score.estimate ? score.name + ' ' + result.score_text(score) : result.score_text(score);
  };
  section.table.push_back({"field", "score", "its part of the mean F1"});
  for (const auto& [name, own, part] : result.fields_of(last))
    section.table.push_back({name, cell(own), cell(part)});
  return section;
}

Passage label_counts_section(const task::TaskConfig& task, std::span<const std::string> labels,
                             const federation::EvaluationResult& result,
                             const federation::EvaluatedRound& last) {
  const task::NoisyCounts counts = result.counts_of(last);
  const bool is_matrix = counts.layout.kind == task::CountKind::confusion;
  Passage section{
      is_matrix ? "Confusion matrix" : "Labels",
      {fmt::format("{}Each count has noise with a standard deviation of {:.1f}, so it can be "
                   "negative.",
                   is_matrix ? "Rows are true labels, and columns are predicted ones. " : "",
                   counts.deviation)}};
  std::vector<std::string> header{"true", "false", "missed"};
  if (is_matrix) header = task.label_names.empty() ? task.labels : task.label_names;
  const std::size_t columns = header.size();
  header.insert(header.begin(), {"label", "F1"});
  section.table.push_back(std::move(header));
  const auto scores = result.label_scores_of(last);
  for (std::size_t label = 0; label < scores.size(); ++label) {
    std::vector<std::string> row{labels[label], result.score_text(scores[label])};
    for (const double count : counts.sums.subspan(label * columns, columns))
      row.push_back(std::to_string(std::llround(count)));
    section.table.push_back(std::move(row));
  }
  return section;
}

Passage runs_section(const privacy::ModelHistory& history) {
  Passage section{"Runs"};
  for (const privacy::StatedRun* run : history.charged()) {
    std::vector<std::string> names;
    for (const auto& hospital : run->hospitals) names.push_back(hospital.name);
    const bool only_scores = run->bound && run->bound->training.empty();
    section.items.push_back(
        only_scores
            ? fmt::format("{} scored or counted at {}.", run->run, fmt::join(names, ", "))
            : fmt::format("{} trained at {}, with sampling rate {:g} and noise multiplier {:g}.",
                          run->run, fmt::join(names, ", "), run->sampling_rate,
                          run->noise_multiplier));
  }
  return section;
}

bool is_count(const SharedResult& result) {
  return result.evaluation && result.evaluation->settings.counts_patients();
}

}  // namespace

std::string result_sentences(const SharedResult& result) {
  if (result.evaluation) return result.evaluation->verdict();
  if (result.statement.progress != privacy::RunProgress::finished)
    return progress_sentence(result.statement.progress);
  return "This run had no evaluation with noise, so it has no score to publish.";
}

Passage model_section(const SharedResult& result) {
  const federation::AdapterRecord& record = result.record;
  const std::string base = record.base_name.empty()
                               ? std::filesystem::path{record.base_path}.filename().string()
                               : record.base_name;
  std::set<std::string> trained, evaluated;
  for (const federation::StatedRun& run : result.history.runs) {
    for (const auto& hospital : run.hospitals) trained.insert(hospital.name);
  }
  if (result.evaluation) {
    for (const federation::EvaluatedRound& round : result.evaluation->history.rounds)
      evaluated.insert(round.hospitals.begin(), round.hospitals.end());
  }
  const std::size_t layer = result.head.shape.layer;
  std::string kind =
      layer > 0 ? fmt::format("Adapter with a head on layer {} of: ", layer) : "LoRA adapter for: ";
  if (!result.is_peft_folder || !head_traits(record.task).loads_in_peft) kind = "Base model: ";
  Passage section{.heading = "Model",
                  .items = {"Task: " + task_words(record.task), kind + base,
                            "Hospitals in training: " + few_hospitals(trained),
                            "Hospitals in evaluation: " + few_hospitals(evaluated)}};
  if (result.adds_quotes) {
    section.paragraphs.emplace_back(
        "The adapter has a sentence selector, with which Hippocrypt adds sentences of the input to "
        "an answer that leaves them out. Its scores include these quotes. Other software, GGUF "
        "files and merged models write only the model's own answer, which may lack most of the "
        "content; score that with `--quote-threshold 1`.");
  }
  return section;
}

std::vector<Passage> detail_sections(const SharedResult& result) {
  const task::TaskConfig& task = result.record.task;
  std::vector<Passage> sections;
  const NamedLabels named = named_labels(task);
  bool has_label_table = false;
  if (result.evaluation && is_count(result)) {
    sections.push_back(count_passage(*result.evaluation));
  } else if (result.evaluation) {
    const federation::EvaluationResult& evaluation = *result.evaluation;
    sections.push_back(measures_section(evaluation));
    const federation::EvaluatedRound* last = evaluation.after();
    has_label_table =
        last != nullptr && !task.labels.empty() && task.labels.size() == evaluation.layout.labels;
    if (has_label_table)
      sections.push_back(label_counts_section(task, named.labels, evaluation, *last));
    if (last != nullptr && !evaluation.layout.fields.empty())
      sections.push_back(fields_section(evaluation, *last));
  }
  if (!public_lists(task).empty())
    sections.push_back(public_text_section(task, named, has_label_table));
  return sections;
}

std::vector<Passage> usage_sections(const SharedResult& result) {
  const task::TaskConfig& task = result.record.task;
  const std::string& base =
      result.record.base_path.empty() ? result.record.base_name : result.record.base_path;
  if (!is_count(result) && result.is_peft_folder) {
    return usage_passages(task, result.head, base, result.is_activated, result.has_output,
                          result.prompt);
  }
  if (result.is_peft_folder || !type_of(task).has_key("format")) return {};
  Passage prompt = answer_prompt_passage(task);
  prompt.paragraphs.emplace_back(
      result.is_activated ? activated_adapter_remark
                          : "A merged model's chat template and its Modelfile add this prompt "
                            "themselves, so their chats need only the input.");
  if (!task.answer_values->empty())
    prompt.paragraphs.emplace_back("Other software also needs the grammar in answer.gbnf.");
  return {std::move(prompt)};
}

std::vector<Passage> privacy_sections(const SharedResult& result) {
  std::vector<Passage> sections{model_passage(result.statement, result.history)};
  if (!result.history.charged().empty()) sections.push_back(runs_section(result.history));
  if (!result.history.lacks_noise())
    std::ranges::move(privacy::scope_passages(true, result.statement.has_shared_noise),
                      std::back_inserter(sections));
  return sections;
}

}  // namespace hippocrypt::app
