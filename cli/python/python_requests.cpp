#include "cli/python/python_requests.hpp"

#include <fmt/format.h>

#include "app/common/json_output.hpp"
#include "app/inference/scoring/heldout_scores.hpp"
#include "app/inference/session/adapter_source.hpp"
#include "app/inference/session/trained_columns.hpp"
#include "app/inference/writers/result_rows.hpp"
#include "base/byte_reader.hpp"
#include "base/sha256.hpp"
#include "cli/support/exit_codes.hpp"
#include "clinical/registry/case_columns.hpp"
#include "clinical/writers/note_nlp.hpp"
#include "model/files/model_sample.hpp"
#include "task/config/input_template.hpp"
#include "task/config/task_type.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/fields.hpp"
#include "task/notes/reading/gathering/null_markers.hpp"
#include "task/notes/reading/markup.hpp"
#include "task/notes/reading/pair_notices.hpp"

namespace hippocrypt::cli {
namespace {

using PythonJson = nlohmann::ordered_json;

/// Returns what the reader of a table with these columns would say about them.
std::vector<Notice> notices_about_frame(const std::vector<std::string>& names,
                                        const notes::FieldChoice& choice,
                                        const notes::ReadOptions& reading) {
  notes::NoteFileReport report;
  for (const std::size_t place : choice.inputs()) report.pairs.inputs.push_back(names[place]);
  report.pairs.usual_inputs = report.pairs.inputs;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (!choice.uses(i)) report.ignored.push_back(names[i]);
  }
  return notes::notices_about_pairs(report, reading);
}

Result<PythonJson> roles_of_frame(const PythonJson& request, const task::TaskConfig& task,
                                  const std::function<void(const Notice&)>& tell) {
  using notes::FieldRole;
  const auto names = request.at("names").get<std::vector<std::string>>();
  notes::ReadOptions reading{.text = request.value("text", ""),
                             .patient = request.value("patient", ""),
                             .note = request.value("note", ""),
                             .is_verbatim = true};
  app::read_as_trained(task, reading);
  const notes::FieldFinder finder{reading, request.value("needs_text", true)};
  HIPPOCRYPT_TRY(notes::FieldChoice choice, finder.choose(finder.without_untrained(names)));
  if (!choice[FieldRole::note] && finder.names().note.empty()) {
    const auto plain = notes::best_name(names, notes::rank_plain_id_name);
    if (plain && !choice.uses(*plain)) choice.set(FieldRole::note, plain);
  }
  auto fields = PythonJson::object();
  for (const auto& [key, role] : {std::pair{"text", FieldRole::text},
                                  {"prompt", FieldRole::prompt},
                                  {"patient", FieldRole::patient},
                                  {"note", FieldRole::note}}) {
    if (const auto place = choice[role]) fields[key] = names[*place];
  }
  if (const auto input = choice[FieldRole::input], instruction = choice[FieldRole::instruction];
      input.has_value() != instruction.has_value())
    fields["prompt"] = names[input.value_or(instruction.value_or(0))];
  std::ranges::for_each(notices_about_frame(names, choice, reading), tell);
  if (reading.asked.reads_inputs && !choice[FieldRole::text]) {
    for (const std::size_t place : choice.inputs()) fields["record"].push_back(names[place]);
  }
  return fields;
}

PythonJson case_columns_of_frame(const PythonJson& request) {
  const auto names = request.at("names").get<std::vector<std::string>>();
  auto columns = PythonJson::object();
  for (const std::string& wanted : request.at("wanted").get<std::vector<std::string>>()) {
    if (const auto place = notes::place_of_case_id(names, wanted)) columns[wanted] = names[*place];
  }
  return {{"columns", columns}};
}

PythonJson note_nlp_objects(const app::NoteResult& found, const app::NlpSource& source,
                            std::int64_t unix_time_s) {
  auto objects = PythonJson::array();
  for (const auto& cells : app::note_nlp_rows(found, 0, 0, source, unix_time_s)) {
    PythonJson& object = objects.emplace_back();
    for (std::size_t i = 0; i < cells.size(); ++i) object[app::note_nlp_columns[i]] = cells[i];
  }
  return objects;
}

/// Gives each note the result of its case. The cases follow each other, and have these sizes.
Status answer_by_case(const app::Pipeline& pipeline, const PythonJson& request,
                      std::vector<app::NoteResult>& results) {
  const auto sizes = request.value("cases", std::vector<std::size_t>(results.size(), 1));
  HIPPOCRYPT_TRY(
      const auto cases,
      app::answer_cases(pipeline.task(), pipeline.models().triage.get(), results, sizes,
                        {request.value("by_case", false), request.value("has_note_ids", false)}));
  results.clear();
  for (const app::NoteResult& one : cases)
    results.insert(results.end(), std::max<std::size_t>(one.case_notes.size(), 1), one);
  return {};
}

/// Hashes stored weights only, so that all processors agree.
std::string stored_model_fingerprint(const app::ModelSession& session, const std::string& spec) {
  Sha256 hash;
  const model::ModelSample sample = model::sample_model(spec, model::Sampled::weights);
  for (const auto& entry : sample.weights) hash.add(raw_bytes(std::span{entry.second.bfloat16}));
  if (const auto* foreign = session.head()) hash.add(foreign->fingerprint());
  if (const auto* trained = session.trained_head()) hash.add(raw_bytes(trained->values()));
  return to_hex(hash.finish());
}

}  // namespace

void PythonRequests::note(const Notice& notice) {
  const std::lock_guard lock{mutex_};
  notices_.push_back(notice);
}

Result<PythonJson> PythonRequests::open() {
  HIPPOCRYPT_TRY(ModelOptions found, app::names_only_terms(flags_.model)
                                         ? flags_.model
                                         : app::with_base_model(flags_.model));
  found.on_notice = [this](const Notice& notice) { note(notice); };
  HIPPOCRYPT_TRY(models_, app::PipelineModels::open(found, stop_, app::ModelUse::task,
                                                    flags_.request.flags.kinds));
  app::NoticeListener log{found.on_notice};
  HIPPOCRYPT_TRY_VOID(add_triage(flags_.review, flags_.request, true, models_, log, stop_));
  task::TaskConfig asked;
  if (type_of(models_.task()).has_answers || !implied_type(flags_.request.flags).empty()) {
    HIPPOCRYPT_TRY_VOID(prepare(PythonJson::object()));
    asked = pipeline_->task();
    prepared_.first = asked.type;
  }
  return PythonJson{
      {"model", found.model},
      {"adapter", found.adapter},
      {"fingerprint",
       models_.session() ? stored_model_fingerprint(*models_.session(), found.model) : ""},
      {"details", models_.details_digest()},
      {"review", models_.triage ? review_file_of(flags_.review, models_).string() : ""},
      {"task", asked.type},
      {"labels", asked.labels},
      {"fields", asked.fields},
      {"case", asked.case_field},
      {"kinds", asked.kinds}};
}

Status PythonRequests::prepare(const PythonJson& request) {
  task::Request asked = flags_.request;
  asked.flags.type = request.value("task", "");
  if (request.contains("threshold")) asked.threshold = request["threshold"].get<double>();
  const std::pair wanted{asked.flags.type, asked.threshold};
  if (pipeline_ && prepared_ == wanted) return {};
  HIPPOCRYPT_TRY(pipeline_, app::Pipeline::create(models_, std::move(asked), stop_));
  prepared_ = wanted;
  for (const Notice& warning : pipeline_->warnings()) note(warning);
  return {};
}

Result<std::vector<notes::Note>> PythonRequests::notes_of(const PythonJson& request) {
  auto texts = request.at("texts").get<std::vector<std::string>>();
  const bool are_prompts = request.value("are_prompts", false);
  std::vector<notes::Note> input;
  notes::NoteFileReport report;
  const bool counts_in_note = flags_.markup.empty() && request.at("ask") == "note_nlp";
  bool has_markup = false;
  for (std::string& text : texts) {
    if (text.size() > notes::max_note_line_bytes) {
      return Error{Errc::limit_exceeded, fmt::format("a note has more than {} MiB; divide it",
                                                     notes::max_note_line_bytes >> 20)};
    }
    if (request.value("are_records", false)) {
      HIPPOCRYPT_TRY(
          input.emplace_back(),
          app::read_asked_record(text, "a row", pipeline_->task(),
                                 {.text = request.value("text", ""), .markup = flags_.markup}));
      continue;
    }
    has_markup |= counts_in_note && notes::find_markup(text) != notes::Markup::none;
    if (flags_.markup != "keep" && !counts_in_note)
      HIPPOCRYPT_TRY_VOID(notes::convert_markup(text, report));
    if (notes::is_null_marker(text, notes::ValueKind::text)) text.clear();
    notes::Note& note = input.emplace_back();
    (are_prompts ? note.prompt : note.text) = std::move(text);
    if (request.contains("ids")) {
      request["ids"].at(input.size() - 1).at(0).get_to(note.patient_id);
      request["ids"].at(input.size() - 1).at(1).get_to(note.note_id);
      if (models_.triage && pipeline_->task().case_field == "patient")
        note.case_id = note.patient_id;
    }
  }
  if (has_markup) {
    note(Notice::warning(
        "markup_in_note",
        "notes in RTF or HTML are read with their markup, so that offsets count "
        "in NOTE; Model(..., markup=\"convert\") may find more, but its offsets do not"));
  }
  if (!report.findings.empty() && pipeline_->gives_offsets()) {
    note(Notice::warning("converted_offsets",
                         "where a note was converted from RTF or HTML, offsets count in the "
                         "converted text; Model(..., markup=\"keep\") reads notes as they are"));
  }
  return input;
}

Result<PythonJson> PythonRequests::result_of(const PythonJson& request) {
  if (!request.is_object())
    return Error{Errc::malformed, "a text is not valid Unicode; decode it with its own encoding"};
  const std::string asked = request.value("ask", "");
  if (asked == "fields")
    return roles_of_frame(request, pipeline_ ? pipeline_->task() : task::TaskConfig{},
                          [this](const Notice& notice) { note(notice); });
  if (asked == "case_columns") return case_columns_of_frame(request);
  if (!models_.first) return open();
  HIPPOCRYPT_TRY_VOID(prepare(request));
  HIPPOCRYPT_TRY(const auto input, notes_of(request));
  ProgressListener silent;
  HIPPOCRYPT_TRY(auto results, pipeline_->run(app::list_of(input), silent));
  if (pipeline_->classifies()) HIPPOCRYPT_TRY_VOID(answer_by_case(*pipeline_, request, results));
  if (pipeline_->writer() == nullptr &&
      std::ranges::any_of(results, &app::NoteResult::is_incomplete)) {
    note(Notice::warning("closed_early",
                         "some notes reached the model's token limit, so facts may be missing; "
                         "give a smaller window"));
  }
  auto answers = PythonJson::array();
  if (asked == "rows") {
    const app::ResultRows table{*pipeline_, {.has_all_probabilities = request.value("all", false)}};
    for (const app::NoteResult& result : results) answers.push_back(table.objects(result));
    return PythonJson{{"columns", table.columns()}, {"rows", answers}};
  }
  if (version_.empty()) {
    HIPPOCRYPT_TRY(version_, models_.version());
  }
  const app::NlpSource source = app::nlp_source(*pipeline_, version_);
  for (const app::NoteResult& result : results)
    answers.push_back(note_nlp_objects(result, source, request.at("time").get<std::int64_t>()));
  return PythonJson{{"columns", app::note_nlp_columns}, {"rows", answers}};
}

PythonJson PythonRequests::answer(const PythonJson& request) {
  Result<PythonJson> result = result_of(request);
  PythonJson reply = result ? std::move(result).value()
                            : PythonJson{{"error", result.error().detail},
                                         {"code", to_string(result.error().code)},
                                         {"exit_code", exit_code(result.error().code)}};
  const std::lock_guard lock{mutex_};
  reply["notices"] = app::notices_json(std::exchange(notices_, {}));
  return reply;
}

}  // namespace hippocrypt::cli
