// Writes what `eval generation` says: ROUGE and content beside the baselines, and faults of the
// answers.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "base/text_table.hpp"
#include "clinical/terms/answer_findings.hpp"
#include "task/answers/answer_content.hpp"
#include "task/answers/answer_task.hpp"
#include "task/answers/answer_variety.hpp"
#include "task/answers/new_numbers.hpp"
#include "task/answers/rouge.hpp"
#include "task/scoring/judgement.hpp"

namespace hippocrypt::task {
namespace {

TaskMeasure measure_ngrams(const Task& task, const ScoredModel& model, std::size_t n) {
  return measure_of(task, model, [&](std::size_t i, std::span<double> counts) {
    const std::string reference =
        last_exchange(*model.documents[i].note, model.request.task).reference;
    const double score =
        rouge_n(rouge_words(reference), rouge_words(model.predictions[i].answer), n);
    counts[0] += score;
    counts[1] += 1 - score;
  });
}

/// Adds the model's three scores to the table and the list, and returns its ROUGE-L.
TaskMeasure add_rouge_row(const Task& task, const ScoredModel& model, TextTable& table,
                          nlohmann::ordered_json& list) {
  constexpr std::array keys{"rouge1", "rouge2", "rougeL"};
  const std::array scores{measure_ngrams(task, model, 1), measure_ngrams(task, model, 2),
                          measure_of(task, model)};
  std::vector<std::string> cells{model.name};
  nlohmann::ordered_json entry{{"model", model.name}};
  for (std::size_t i = 0; i < keys.size(); ++i) {
    cells.push_back(estimate_text(CountKind::rouge, scores[i]));
    entry[keys[i]] = {{"value", scores[i].value}, {"low", scores[i].low}, {"high", scores[i].high}};
  }
  table.add_row(std::move(cells));
  list.push_back(std::move(entry));
  return scores.back();
}

/// Makes the tables that say whether the answers have the references' content.
class ContentTables {
 public:
  ContentTables(const Task& task, const ReportInput& input) : task_{task}, input_{input} {}

  /// Adds a model's rows, and the same figures to its entry in JSON.
  AnswerContent add(const ScoredModel& model, nlohmann::ordered_json& entry) {
    AnswerContent content = content_of(task_, model);
    const Estimate& score = content.score;
    entry["content"] = {{"value", score.value}, {"low", score.low}, {"high", score.high}};
    entry["content_against_other_patients"] = content.against_others;
    entry["exact_matches"] = content.exact_matches;
    if (content.valid_json) entry["valid_json"] = *content.valid_json;
    scores_.add_row({model.name, estimate_text(CountKind::rouge, score),
                     fmt::format("{:.1f} %", 100 * content.against_others),
                     std::to_string(content.exact_matches)});
    if (input_.findings) add_findings(model.name, count_findings(*input_.findings, model), entry);
    return content;
  }

  std::string text() const {
    std::string text =
        "Content: the F1 of words, in which rare ones count most\n\n" + scores_.str();
    if (input_.findings) text += "\nFindings of the list\n\n" + findings_.str();
    return text;
  }

 private:
  void add_findings(const std::string& name, const FindingCounts& counts,
                    nlohmann::ordered_json& entry) {
    std::vector<std::string> cells{name, fmt::format("{:.1f} %", 100 * counts.f1())};
    entry["findings"]["f1"] = counts.f1();
    for (const auto& [key, count] : {std::pair{"right", counts.right},
                                     {"missed", counts.missed},
                                     {"negated", counts.negated},
                                     {"extra", counts.extra},
                                     {"invented", counts.invented}}) {
      cells.push_back(std::to_string(count));
      entry["findings"][key] = count;
    }
    findings_.add_row(std::move(cells));
  }

  const Task& task_;
  const ReportInput& input_;
  TextTable scores_{{{"answers of"},
                     {"content", Align::right},
                     {"against other patients", Align::right},
                     {"exact matches", Align::right}}};
  TextTable findings_{{{"answers of"},
                       {"F1", Align::right},
                       {"right", Align::right},
                       {"missed", Align::right},
                       {"negated", Align::right},
                       {"extra", Align::right},
                       {"invented", Align::right}}};
};

/// Returns the table's answers as a model. A note without a row has an empty answer.
Result<ScoredModel> answers_in_table(const Task& task, const ReportInput& input,
                                     const PredictionTable& table) {
  if (!table.places.contains("answer"))
    return Error{
        Errc::malformed,
        table.path + " has no column 'answer'; give a table as `hippocrypt generate` writes it"};
  std::map<const notes::Note*, std::string_view> answers;
  for (const PredictionRow& row : table.rows) {
    for (const std::size_t note : row.notes) {
      if (!answers.emplace(&input.scored.notes[note], table.cell(row, "answer")).second)
        return table.error_at(row, "this note already has an answer; keep one row for each note");
    }
  }
  HIPPOCRYPT_TRY(Documents documents, task.known_documents(input.scored.notes, input.request.task));
  ScoredModel model{input.request, std::move(documents), {}, "predictions"};
  for (const Document& one : model.documents)
    model.predictions.push_back({.answer = std::string{answers[one.note]}});
  return model;
}

void add_answer_details(const ScoredModel& model, const ReportInput& input, Report& out) {
  std::size_t cut_inputs = 0, cut_answers = 0, loops = 0, quoting = 0, empty = 0, with_numbers = 0;
  for (std::size_t i = 0; i < model.documents.size(); ++i) {
    const Prediction& one = model.predictions[i];
    if (one.is_input_cut) ++cut_inputs;
    if (one.is_cut_short) ++cut_answers;
    if (one.is_loop_cut) ++loops;
    if (one.before_quotes) ++quoting;
    if (one.answer.empty()) ++empty;
    if (!new_numbers(one.answer, last_exchange(*model.documents[i].note, model.request.task).asked)
             .empty())
      ++with_numbers;
  }
  const auto add = [&out](const char* key, std::size_t count, const char* words) {
    out.json[key] = count;
    if (count > 0) out.text += fmt::format("{}: {}\n", words, count);
  };
  add("cut_inputs", cut_inputs, "Inputs that were shortened");
  add("cut_answers", cut_answers, "Answers that were cut at the token limit");
  add("loop_cut_answers", loops, "Answers that were ended where they began to repeat themselves");
  add("answers_with_quotes", quoting, "Answers that have quotes from the sentence selector");
  add("empty_answers", empty, "Answers that are empty or missing, and score 0");
  add("answers_with_new_numbers", with_numbers, "Answers with a number that is not in their input");
  add("notes_without_answer", input.scored.notes.size() - model.documents.size(),
      "Notes that are left out, as they lack an input or a final answer");
  const AnswerVariety variety = variety_of(model);
  const std::optional<Notice> warning = variety.warning();
  if (warning) input.progress.note(*warning);
  out.measures[input.detailed].warning = warning;
  out.json["variety"] = {{"same_answer", warning.has_value()},
                         {"alike_answers", variety.alike_answers},
                         {"alike_references", variety.alike_references},
                         {"rougeL_against_other_patients", variety.other_score}};
}

}  // namespace

Result<Report> AnswerTask::report(const ReportInput& input) const {
  std::vector<ScoredModel> of_table;
  if (input.table) {
    HIPPOCRYPT_TRY(of_table.emplace_back(), answers_in_table(*this, input, *input.table));
  }
  const std::vector<ScoredModel>& models = input.table ? of_table : input.models;
  const ScoredModel& detailed = models.at(input.detailed);
  Report out{{{"version", report_version}}};
  TextTable table{{{"answers of"},
                   {"ROUGE-1", Align::right},
                   {"ROUGE-2", Align::right},
                   {"ROUGE-L", Align::right}}};
  std::vector<TaskMeasure> others;
  ContentTables contents{*this, input};
  const auto add_rows = [&](const ScoredModel& model, nlohmann::ordered_json& list) {
    TaskMeasure measure = add_rouge_row(*this, model, table, list);
    measure.content = contents.add(model, list.back());
    return measure;
  };
  for (const ScoredModel& baseline : baselines(detailed))
    others.push_back(add_rows(baseline, out.json["baselines"]));
  for (const ScoredModel& model : models)
    out.measures.push_back(add_rows(model, out.json["models"]));
  TaskMeasure& own = out.measures[input.detailed];
  own.baselines = std::move(others);
  out.json["notes"] = own.notes;
  out.json["patients"] = own.patients;
  out.text = fmt::format("ROUGE on {}, with 95 % intervals\n\n{}\n{}\n",
                         input.scope(own.notes, own.patients), table.str(), contents.text());
  // A caller that scores the base model adds the verdict itself, because it knows the run's start.
  if (input.detailed == 0) {
    const std::string sentence =
        judge({type().name}, {.model = own, .are_heldout = input.scored.are_heldout}).sentence();
    out.json["verdict"] = sentence;
    out.text += sentence + '\n';
  }
  out.text +=
      "These scores count the words that two texts share. They do not measure whether an answer "
      "is true.\n";
  add_answer_details(detailed, input, out);
  return out;
}

}  // namespace hippocrypt::task
