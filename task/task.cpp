#include "task/task.hpp"

#include "model/transformer/decoder.hpp"
#include "task/config/estimate.hpp"
#include "task/generation/tasks.hpp"
#include "task/heads/head_tasks.hpp"
#include "task/scoring/measure.hpp"

namespace hippocrypt::task {
namespace {

std::vector<const Task*>& known_tasks() {
  static std::vector tasks{&generated_text(), &generated_facts(), &generated_labels(),
                           &marked_assertions(), &generated_answers()};
  return tasks;
}

}  // namespace

model::Decoder TaskModel::task_decoder(const TaskConfig& /*asked*/, std::size_t positions) {
  return decoder(positions);
}

double Task::measure(const TaskConfig& config, std::span<const double> counts) const {
  return exact_measure(type().counts(config), counts);
}

Result<Documents> Task::known_documents(std::span<const notes::Note> notes,
                                        const TaskConfig& config) const {
  Documents documents;
  for (const notes::Note& note : notes) {
    if (has_answer(note, config)) documents.push_back({&note, document_of(note, config)});
  }
  if (documents.empty()) return Error{Errc::invalid_config, type().no_answers};
  return documents;
}

Result<ScoredModel> Task::question(const TaskModel&, const TaskConfig&,
                                   std::span<const notes::Note> notes,
                                   const Request& request) const {
  HIPPOCRYPT_TRY(Documents documents, known_documents(notes, request.task));
  return ScoredModel{request, std::move(documents)};
}

void Task::assume_counts(const Request& request, const Document&, bool,
                         std::span<double> counts) const {
  for (double& cell : counts) cell += 1 / static_cast<double>(type().counts(request.task).size());
}

Result<Report> Task::report(const ReportInput& input) const {
  if (input.table)
    return Error{Errc::unsupported, type().name + " has no tables; score a model instead"};
  const CountKind kind = type().counts(input.request.task).kind;
  Report out{{{"version", report_version}, {"measure", measure_name(kind)}}};
  for (const ScoredModel& model : input.models) {
    const TaskMeasure found = measure_of(*this, model);
    out.json["models"].push_back(
        {{"model", model.name}, {"value", found.value}, {"low", found.low}, {"high", found.high}});
    out.text += fmt::format("{}: {} {}\n", model.name, found.name, estimate_text(kind, found));
  }
  return out;
}

const Task& task_of(const TaskConfig& config) {
  const auto found = std::ranges::find_if(
      known_tasks(), [&config](const Task* task) { return &task->type() == &type_of(config); });
  HIPPOCRYPT_CHECK(found != known_tasks().end());
  return **found;
}

Result<const Task*> task_for(const TaskModel& model, const TaskConfig& config) {
  if (!model.config()->is_encoder()) return &task_of(config);
  const std::string& name = model.bundle().name;
  if (!model.has_head()) return encoder_without_head(name);
  const Task& own = head_task(model.task());
  if (&own.type() == &type_of(config)) return &own;
  if (config.type == assertion_type().name) return &marked_assertions();
  if (&own == &marked_assertions()) {
    if (&type_of(config) == &extraction_type()) return &own;
    return model_finds_no_mentions();
  }
  return Error{Errc::invalid_config,
               fmt::format("{0} was trained for {1}; use `hippocrypt {2}` or `hippocrypt eval {1}`",
                           model.head() != nullptr ? name : "the head", own.type().name,
                           own.type().command)};
}

void add_task(const Task& task) {
  HIPPOCRYPT_CHECK(find_type(task.type().name) == nullptr, "two tasks of one name");
  task_types().push_back(&task.type());
  known_tasks().push_back(&task);
}

}  // namespace hippocrypt::task
