#include "app/inference/scoring/error_list.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "app/inference/scoring/seen_patients.hpp"
#include "app/inference/tables/table_lines.hpp"
#include "app/records/runs/run_withdrawals.hpp"
#include "base/characters.hpp"
#include "clinical/classification/label_task.hpp"
#include "task/answers/exchange.hpp"
#include "task/config/assertions.hpp"

namespace hippocrypt::app {
namespace {

void quote_passage(std::string_view text, notes::TextPlace place, ModelError& error) {
  constexpr std::size_t context = 80, most_marked = 400;
  const std::size_t first = character_start(text, place.begin - std::min(place.begin, context));
  const std::size_t end = character_start(text, std::min(place.end, place.begin + most_marked));
  const std::size_t last = character_start(text, std::max(end + context, 2 * context));
  error.before = (first > 0 ? "…" : "") + std::string{notes::text_at(text, {first, place.begin})};
  error.marked = notes::text_at(text, {place.begin, end});
  error.after = std::string{notes::text_at(text, {end, last})} + (last < text.size() ? "…" : "");
  error.begin = count_characters(text.substr(0, place.begin));
  error.end = error.begin + count_characters(notes::text_at(text, place));
}

void sort_by_frequency(ModelExamples& examples) {
  std::map<ErrorKey, std::vector<ModelError>> equal;
  for (ModelError& one : examples.errors) {
    ++examples.totals[one.error];
    const ErrorKey key = key_of_error(one);
    equal[key].push_back(std::move(one));
  }
  examples.errors.clear();
  for (auto& entry : equal) {
    for (ModelError& one : entry.second) {
      one.count = entry.second.size();
      examples.errors.push_back(std::move(one));
    }
  }
  std::ranges::stable_sort(examples.errors, [&examples](const auto& a, const auto& b) {
    return std::tie(examples.totals.at(b.error), a.error, b.count) <
           std::tie(examples.totals.at(a.error), b.error, a.count);
  });
}

std::string mention_details(const PipelineModels& models, std::string_view text,
                            const notes::Mention& mention) {
  auto details = task::names_of_assertions(task::assertions_of_kind(mention.kind));
  if (models.coder) {
    if (const auto code = models.coder->match(mention.kind, mention.value, nullptr))
      details.push_back(code->code);
  }
  for (const notes::Link& link : mention.links)
    details.push_back(fmt::format("{} → {}", link.name, notes::text_at(text, link.other)));
  return fmt::format("{}", fmt::join(details, ", "));
}

MarkedNote marked_note(const PipelineModels& models, const task::ScoredModel& model,
                       std::size_t document) {
  constexpr std::size_t most_bytes = 1500;
  const std::string_view text = model.documents[document].text;
  const std::size_t size = character_start(text, most_bytes);
  MarkedNote note{{}, std::string{text.substr(0, size)} + (size < text.size() ? "…" : "")};
  for (const notes::Mention& one : model.predictions[document].mentions) {
    const notes::TextPlace place = one.span();
    if (place.begin == place.end || place.end > size) continue;
    if (one.confidence < model.request.threshold.value_or(0)) continue;
    note.mentions.push_back({place.begin, place.end, std::string{task::bare_kind(one.kind)},
                             mention_details(models, text, one)});
  }
  return note;
}

std::vector<task::Mistake> mistakes_in(const task::ScoredModel& model, std::size_t document) {
  return task::task_of(model.request.task)
      .mistakes(model.request, model.documents[document], model.predictions[document]);
}

/// Returns the evidence of the first label that the field was wrongly given, if it has any.
const task::Evidence* evidence_of_mistake(const task::ScoredModel& model, std::size_t document,
                                          const std::string& name) {
  const task::TaskConfig& task = model.request.task;
  const task::Prediction& prediction = model.predictions[document];
  for (const task::LabelField& field : label_fields(task)) {
    if (field.name != name) continue;
    const auto truth = labels_of(*model.documents[document].note, task, field).known;
    for (const auto i : task::chosen_labels(prediction, field)) {
      const auto found =
          std::ranges::find(prediction.evidence, field.first + i, &task::Evidence::label);
      if (found != prediction.evidence.end() && std::ranges::count(truth, i) == 0) return &*found;
    }
  }
  return nullptr;
}

/// Scored notes may have the name of their file and a line break before their patient's ID.
std::string_view id_without_file(std::string_view id) { return id.substr(id.rfind('\n') + 1); }

/// Returns for each of the model's documents whether its patient has withdrawn.
Result<std::vector<bool>> withdrawn_documents(const PipelineModels& models,
                                              const task::ScoredModel& model,
                                              std::span<const notes::Note> notes,
                                              std::span<const task::NoteKey> keys) {
  HIPPOCRYPT_TRY(const auto withdrawn, withdrawn_for_run(run_of_models(models)));
  std::set<std::string_view> patients;
  for (std::size_t i = 0; i < notes.size() && !withdrawn.empty(); ++i) {
    if (withdrawn.has_id(id_without_file(notes[i].patient_id)) ||
        (!keys.empty() && withdrawn.has_id(keys[i].first)))
      patients.insert(notes[i].patient_id);
  }
  std::vector<bool> found;
  for (const auto& document : model.documents)
    found.push_back(document.note != nullptr && patients.contains(document.note->patient_id));
  return found;
}

}  // namespace

Result<ModelExamples> examples_of(const PipelineModels& models, const task::ScoredModel& model,
                                  std::span<const notes::Note> notes,
                                  std::span<const task::NoteKey> keys) {
  constexpr std::size_t most_marked_notes = 5;
  ModelExamples examples{.notes = model.documents.size(),
                         .withdrawals = KnownWithdrawals{run_of_models(models)}};
  HIPPOCRYPT_TRY(const auto withdrawn, withdrawn_documents(models, model, notes, keys));
  examples.withdrawn = static_cast<std::size_t>(std::ranges::count(withdrawn, true));
  for (std::size_t i = 0; i < model.documents.size(); ++i) {
    const notes::Note* note = model.documents[i].note;
    if (note == nullptr || withdrawn[i]) continue;
    const auto key_of = [&](const notes::Note* own) {
      task::NoteKey key{"", fmt::format("Note {}", i + 1)};
      if (!keys.empty()) key = keys[static_cast<std::size_t>(own - notes.data())];
      // Without a patient, a note's number among that patient's says nothing.
      if (key.first.empty() && key.second == "1") key.second = fmt::format("line {}", own->line);
      return key;
    };
    const task::NoteKey key = key_of(note);
    for (task::Mistake& one : mistakes_in(model, i)) {
      ModelError& error = examples.errors.emplace_back(ModelError{
          key.first, key.second, one.error, one.kind, one.value, one.expected, one.predicted});
      std::string_view text = model.documents[i].text;
      const task::Evidence* evidence = evidence_of_mistake(model, i, one.kind);
      if (evidence != nullptr) {
        error.note = key_of(evidence->note).second;
        text = document_of(*evidence->note, model.request.task);
        one.place.begin = static_cast<std::size_t>(evidence->text.data() - text.data());
        one.place.end = one.place.begin + evidence->text.size();
      }
      quote_passage(text, one.place, error);
      if (evidence == nullptr && head_traits(model.request.task).gives_evidence)
        error.before = std::string{no_evidence} + ' ';
    }
    if (examples.marked.size() == most_marked_notes) continue;
    MarkedNote marked = marked_note(models, model, i);
    marked.name = key.first.empty() ? key.second : key.first + ", note " + key.second;
    if (!marked.mentions.empty()) examples.marked.push_back(std::move(marked));
  }
  examples.answers = compared_answers(model, withdrawn);
  sort_by_frequency(examples);
  return examples;
}

std::vector<ComparedAnswer> compared_answers(const task::ScoredModel& model,
                                             const std::vector<bool>& withdrawn) {
  constexpr std::size_t most_answers = 20, most_bytes = 4000;
  const auto beginning = [](std::string_view text) {
    return std::string{text.substr(0, character_start(text, most_bytes))} +
           (text.size() > most_bytes ? " ..." : "");
  };
  std::vector<ComparedAnswer> answers;
  // Only ROUGE compares a prediction with a reference text.
  if (count_layout(model.request.task).kind != task::CountKind::rouge) return answers;
  for (std::size_t i = 0; i < std::min(most_answers, model.documents.size()); ++i) {
    if (!withdrawn.empty() && withdrawn[i]) continue;
    const task::Exchange known = task::last_exchange(*model.documents[i].note, model.request.task);
    std::string input;
    for (const auto& [role, content] : known.asked)
      input += known.asked.size() == 1 ? content : fmt::format("{}: {}\n", role, content);
    answers.push_back(
        {beginning(input), beginning(known.reference), "", beginning(model.predictions[i].answer)});
  }
  return answers;
}

void add_answers_before(std::span<const ComparedAnswer> earlier, ModelExamples& examples) {
  for (ComparedAnswer& one : examples.answers) {
    const auto same = std::ranges::find(earlier, one.input, &ComparedAnswer::input);
    if (same != earlier.end()) one.before = same->after;
  }
}

std::string error_table(const ModelExamples& examples, const TableFormat& format,
                        const std::string& mark) {
  RecordPrinter printer{format,
                        {"patient", "note", "error", "kind", "value", "expected", "predicted",
                         "count", "begin", "end", "offset", "passage"}};
  if (!mark.empty()) printer.columns.emplace_back(notes::origin_field);
  TableCounts counts;
  std::string table = printer.header();
  for (const ModelError& one : examples.errors) {
    Cells cells{one.patient,
                one.note,
                one.error,
                one.kind,
                one.value,
                one.expected,
                one.predicted,
                one.count,
                one.begin,
                one.end,
                count_characters(one.before),
                one.before + one.marked + one.after};
    if (!mark.empty()) cells.emplace_back(mark);
    table += printer.line(cells, counts);
  }
  return table + printer.footer();
}

Status write_error_tasks(const PipelineModels& models, const task::ScoredModel& model,
                         const task::ScoredNotes& scored, const std::string& file,
                         const std::string& format, const std::atomic<bool>& stop) {
  HIPPOCRYPT_TRY(const auto withdrawn,
                 withdrawn_documents(models, model, scored.notes, scored.keys));
  notes::NoteFile chosen;
  chosen.report.origins = scored.origins;
  for (std::size_t i = 0; i < model.documents.size(); ++i) {
    std::vector<std::string> errors;
    for (const task::Mistake& one : mistakes_in(model, i)) {
      errors.push_back(one.value.empty()
                           ? fmt::format("{}: annotated as {}", one.error, one.expected)
                           : fmt::format("{}: {} ({})", one.error, one.value, one.kind));
    }
    if (errors.empty() || withdrawn[i]) continue;
    const notes::Note* note = model.documents[i].note;
    notes::Note& copy = chosen.notes.emplace_back(*note);
    copy.patient_id = scored.keys[static_cast<std::size_t>(note - scored.notes.data())].first;
    copy.kept = std::make_shared<const std::vector<std::string>>(
        1, fmt::format("{}", fmt::join(errors, "; ")));
  }
  TableOptions options{.input = {}, .reading = {}, .out = file, .format = format, .restart = true};
  options.reading.kept_fields = {"errors"};
  HIPPOCRYPT_TRY(const Pipeline pipeline, Pipeline::for_task(models, model.request, stop));
  ProgressListener silent;
  HIPPOCRYPT_TRY_VOID(
      write_note_table(options, notes::NoteStream{std::move(chosen)}, pipeline, {}, silent, stop));
  return {};
}

}  // namespace hippocrypt::app
