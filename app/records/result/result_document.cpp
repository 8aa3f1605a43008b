#include "app/records/result/result_document.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <span>

#include "app/records/result/count_views.hpp"
#include "app/records/result/usage_passages.hpp"
#include "app/settings/suggest.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "task/config/head_traits.hpp"
#include "task/config/public_text.hpp"

namespace hippocrypt::app {
namespace {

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
  const auto listed = [](const std::set<std::string>& names) {
    return names.empty() ? "none on record" : fmt::format("{}", fmt::join(names, ", "));
  };
  const std::size_t layer = result.head.shape.layer;
  std::string kind =
      layer > 0 ? fmt::format("Adapter with a head on layer {} of: ", layer) : "LoRA adapter for: ";
  if (!result.is_peft_folder || !head_traits(record.task).loads_in_peft) kind = "Base model: ";
  return {.heading = "Model",
          .items = {"Task: " + type_of(record.task).description(record.task), kind + base,
                    "Hospitals in training: " + listed(trained),
                    "Hospitals in evaluation: " + listed(evaluated)}};
}

Passage public_text_section(const std::vector<task::PublicList>& lists) {
  constexpr std::size_t most_listed = 1000;  // A list of terms may have megabytes.
  Passage section{"Text in this model",
                  {"The model holds this text as it was written, without any noise."}};
  for (const auto& [key, entry, texts] : lists) {
    const auto listed = std::span{texts}.first(std::min(texts.size(), most_listed));
    std::string item = fmt::format("task.{}: {}", key, fmt::join(listed, "; "));
    std::ranges::replace(item, '\n', ' ');
    if (listed.size() < texts.size()) {
      item += fmt::format("; and {} more, which {} lists", texts.size() - listed.size(),
                          federation::adapter_record_file);
    }
    section.items.push_back(std::move(item));
  }
  return section;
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
    for (const task::Estimate& estimate : estimates_of(result.counts_of(round))) {
      header.push_back(estimate.name);
      row.push_back(result.score_text(estimate));
    }
    if (section.table.empty()) section.table.push_back(std::move(header));
    section.table.push_back(std::move(row));
  }
  return section;
}

Passage fields_section(const task::NoisyCounts& counts) {
  Passage section{"Fields", {"Each field is scored on the cases in which it is known."}};
  section.table.push_back({"field", "score", "its part of the mean F1"});
  for (const task::NoisyCounts& field : counts_by_field(counts)) {
    std::vector<std::string>& row = section.table.emplace_back(1, field.layout.name);
    for (const task::Estimate& one : {field_score(field), estimates_of(field).front()})
      row.push_back(one.name + ' ' + estimate_text(field.layout.kind, one));
  }
  return section;
}

Passage label_counts_section(const task::TaskConfig& task, const task::NoisyCounts& counts) {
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
  const auto estimates = label_estimates(counts);
  for (std::size_t label = 0; label < estimates.size(); ++label) {
    std::vector<std::string> row{task::label_name(task, label),
                                 estimate_text(counts.layout.kind, estimates[label])};
    for (const double count : counts.sums.subspan(label * columns, columns))
      row.push_back(std::to_string(std::llround(count)));
    section.table.push_back(std::move(row));
  }
  return section;
}

}  // namespace

std::vector<Passage> result_sections(const SharedResult& result) {
  const task::TaskConfig& task = result.record.task;
  std::vector<Passage> sections{model_section(result)};
  if (result.adds_quotes) {
    sections.back().paragraphs.emplace_back(
        "The adapter has a sentence selector, with which Hippocrypt adds sentences of the input to "
        "an answer that leaves them out. Its scores include these quotes. Other software, GGUF "
        "files and merged models write only the model's own answer, which may lack most of the "
        "content; score that with `--quote-threshold 1`.");
  }
  const bool is_count = result.evaluation && result.evaluation->settings.counts_patients();
  const std::string& base =
      result.record.base_path.empty() ? result.record.base_name : result.record.base_path;
  if (!is_count && result.is_peft_folder)
    std::ranges::move(usage_passages(task, result.head, base, result.is_activated,
                                     result.has_output, result.prompt),
                      std::back_inserter(sections));
  if (!result.is_peft_folder && type_of(task).has_key("format")) {
    sections.push_back(answer_prompt_passage(task));
    sections.back().paragraphs.emplace_back(
        result.is_activated ? activated_adapter_remark
                            : "A merged model's chat template and its Modelfile add this prompt "
                              "themselves, so their chats need only the input.");
  }
  if (result.evaluation && is_count) {
    sections.insert(sections.begin(), count_passage(*result.evaluation));
  } else if (result.evaluation) {
    const federation::EvaluationResult& evaluation = *result.evaluation;
    sections.push_back(measures_section(evaluation));
    const federation::EvaluatedRound* last = evaluation.after();
    if (last != nullptr && !task.labels.empty() && task.labels.size() == evaluation.layout.labels)
      sections.push_back(label_counts_section(task, evaluation.counts_of(*last)));
    if (last != nullptr && !evaluation.layout.fields.empty())
      sections.push_back(fields_section(evaluation.counts_of(*last)));
  }
  if (const auto lists = public_lists(task); !lists.empty())
    sections.push_back(public_text_section(lists));
  sections.push_back(model_passage(result.statement, result.history));
  if (!result.history.lacks_noise())
    std::ranges::move(privacy::scope_passages(true, result.statement.has_shared_noise),
                      std::back_inserter(sections));
  return sections;
}

}  // namespace hippocrypt::app
