// Writes what `eval generation` says: the scores beside the baselines, and faults of the answers.

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>

#include "base/text_table.hpp"
#include "base/trim.hpp"
#include "clinical/terms/answer_findings.hpp"
#include "task/answers/answer_content.hpp"
#include "task/answers/answer_items.hpp"
#include "task/answers/answer_score.hpp"
#include "task/answers/answer_task.hpp"
#include "task/answers/answer_variety.hpp"
#include "task/answers/field_scores.hpp"
#include "task/answers/new_numbers.hpp"
#include "task/notes/windows.hpp"
#include "task/scoring/judgement.hpp"

namespace hippocrypt::task {
namespace {

using PairScore = std::function<double(std::string_view reference, std::string_view answer)>;

TaskMeasure mean_pair_score(const Task& task, const ScoredModel& model, const PairScore& score_of) {
  return measure_of(task, model, [&](std::size_t i, std::span<double> counts) {
    const Exchange exchange = last_exchange(*model.documents[i].note, model.request.task);
    const double score = score_of(exchange.reference, model.predictions[i].answer);
    counts[0] += score;
    counts[1] += 1 - score;
  });
}

double ngram_score(std::size_t n, std::string_view reference, std::string_view answer) {
  if (is_exact_match(reference, answer)) return 1;
  return rouge_n(rouge_words(reference), rouge_words(answer), n);
}

/// Adds the estimate to a model's entry in JSON, and returns its cell in a table.
std::string add_answer_estimate(const char* key, const Estimate& score,
                                nlohmann::ordered_json& entry) {
  entry[key] = {{"value", score.value}, {"low", score.low}, {"high", score.high}};
  return estimate_text(CountKind::rouge, score);
}

/// Makes the tables of scores. JSON has ROUGE for all answers, but the text only for prose.
class AnswerTables {
 public:
  AnswerTables(const Task& task, const ReportInput& input, const ScoredModel& detailed)
      : task_{task},
        input_{input},
        is_prose_{answer_kind_of(detailed) == AnswerKind::prose},
        fields_{task, detailed} {}

  const FieldScores& fields() const { return fields_; }

  /// Adds a model's rows, and the same figures to a list in JSON. Returns the model's measure.
  TaskMeasure add(const ScoredModel& model, nlohmann::ordered_json& list) {
    TaskMeasure measure = measure_of(task_, model);
    nlohmann::ordered_json entry{{"model", model.name}};
    const AnswerContent& content = measure.content.emplace(content_of(task_, model));
    const std::string exact_matches = std::to_string(content.exact_matches);
    if (!is_prose_)
      items_.add_row({model.name, add_answer_estimate("item_f1", measure, entry), exact_matches});
    const auto add_rouge = [&](const char* key, const PairScore& score_of) {
      return add_answer_estimate(key, mean_pair_score(task_, model, score_of), entry);
    };
    rouge_.add_row({model.name, add_rouge("rouge1", std::bind_front(ngram_score, 1U)),
                    add_rouge("rouge2", std::bind_front(ngram_score, 2U)),
                    add_rouge("rougeL", std::bind_front(answer_score, AnswerKind::prose))});
    content_.add_row({model.name, add_answer_estimate("content", content.score, entry),
                      fmt::format("{:.1f} %", 100 * content.against_others), exact_matches});
    entry["content_against_other_patients"] = content.against_others;
    entry["exact_matches"] = content.exact_matches;
    if (content.valid_json) entry["valid_json"] = *content.valid_json;
    if (input_.findings) add_findings(model.name, count_findings(*input_.findings, model), entry);
    fields_.add(model, entry);
    list.push_back(std::move(entry));
    return measure;
  }

  std::string text(const std::string& scope) const {
    std::string text = fmt::format("{} on {}, with 95 % intervals\n\n",
                                   is_prose_ ? "ROUGE" : "Codes, lists or JSON", scope);
    if (is_prose_) {
      text += rouge_.str() + "\nContent: the F1 of words, in which rare ones count most\n\n" +
              content_.str();
    } else {
      text += items_.str();
    }
    text += fields_.text();
    if (input_.findings) text += "\nFindings of the list\n\n" + findings_.str();
    return text + '\n';
  }

  const char* explanation() const {
    if (!is_prose_) return "An item counts only if all of it is right, but in any order.\n";
    return "These scores count the words that two texts share. They do not measure whether an "
           "answer is true.\n";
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
  bool is_prose_;
  FieldScores fields_;
  TextTable items_{
      {{"answers of"}, {"F1 of items", Align::right}, {"exact matches", Align::right}}};
  TextTable rouge_{{{"answers of"},
                    {"ROUGE-1", Align::right},
                    {"ROUGE-2", Align::right},
                    {"ROUGE-L", Align::right}}};
  TextTable content_{{{"answers of"},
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
  model.request.answer_kind = answer_kind_of(model);
  const AnswerForm form{input.request.task};
  for (const Document& one : model.documents) {
    const std::string answer = notes::with_line_feeds(without_outer_spaces(answers[one.note]));
    model.predictions.push_back({.answer = form.as_listed(answer)});
  }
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
    if (one.answer.empty() && !model.documents[i].note->has_blank_answer) ++empty;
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
  const AnswerKind kind = answer_kind_of(detailed);
  Report out{{{"version", report_version}, {"measure", answer_measure_name(kind)}}};
  AnswerTables tables{*this, input, detailed};
  std::vector<TaskMeasure> others;
  for (const ScoredModel& baseline : baselines(detailed))
    others.push_back(tables.add(baseline, out.json["baselines"]));
  for (const ScoredModel& model : models)
    out.measures.push_back(tables.add(model, out.json["models"]));
  TaskMeasure& own = out.measures[input.detailed];
  own.baselines = std::move(others);
  out.json["notes"] = own.notes;
  out.json["patients"] = own.patients;
  if (own.content) out.json["blank_references"] = own.content->blank_references;
  // A table is joined to all notes, so reading has kept those without an answer.
  const std::size_t unknown =
      input.table ? input.scored.notes.size() - own.cases : input.scored.unknown_answers;
  out.json["unknown_answers"] = unknown;
  out.text = tables.text(input.scope(own.notes, own.patients));
  // A caller that scores the base model adds the verdict itself, because it knows the run's start.
  if (input.detailed == 0) {
    const std::string sentence =
        judge({type().name},
              {.model = own, .are_heldout = input.scored.are_heldout, .unknown_answers = unknown})
            .sentence();
    out.json["verdict"] = sentence;
    out.text += sentence + '\n';
  }
  out.text += tables.explanation();
  add_answer_details(detailed, input, out);
  if (const std::size_t unlisted = tables.fields().unlisted_references(); unlisted > 0) {
    out.json["unlisted_references"] = unlisted;
    out.text += fmt::format("References with a value that the lists lack: {}\n", unlisted);
  }
  return out;
}

}  // namespace hippocrypt::task
