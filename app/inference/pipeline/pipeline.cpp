#include "app/inference/pipeline/pipeline.hpp"

#include <algorithm>
#include <utility>

#include "app/inference/pipeline/parallel_documents.hpp"
#include "base/text.hpp"
#include "clinical/classification/cases.hpp"
#include "clinical/classification/label_task.hpp"
#include "clinical/extraction/mention_links.hpp"
#include "clinical/pipeline/case_labels.hpp"
#include "model/inference/json_schema.hpp"
#include "task/config/assertions.hpp"
#include "task/notes/verbatim.hpp"

namespace hippocrypt::app {
namespace {

Status check_request(const PipelineModels& models, const task::TaskConfig& flags) {
  const char* conflict = nullptr;
  if (!type_of(flags).has_answers) {
    conflict =
        "this model was trained for neither extraction nor classification; use a run of one of "
        "these tasks, or name the kinds of fact or the labels, or give a decoder an --instruction";
  } else if ((models.judge || models.coder || models.terms || !models.rule_links.empty()) &&
             type_of(flags).has_key("labels")) {
    conflict = "this model classifies; leave out --codes and --assertion, and any --link";
  } else if ((models.judge || models.coder || models.terms || !models.rule_links.empty()) &&
             flags.writes_answers()) {
    conflict =
        "this model writes answers; leave out --codes, --terms and --assertion, and any --link";
  } else if (models.judge && std::ranges::any_of(flags.kinds, task::assertions_of_kind)) {
    conflict =
        "--kind chooses mentions before --assertion judges them; name kinds without prefixes, and "
        "filter the table by its column assertion";
  }
  return conflict == nullptr ? Status{} : Error{Errc::invalid_config, conflict};
}

/// Applies the changes to the decoding, and reads the schema.
Status settle_writing(task::Request& request) {
  if (request.decoding.empty() && request.schema_file.empty()) return {};
  if (!request.task.writes_answers()) {
    return Error{Errc::invalid_config,
                 "this model writes no free text; leave out --schema and the flags for decoding"};
  }
  HIPPOCRYPT_TRY(request.task.decoding, with_changes(request.task.decoding, request.decoding));
  if (!request.schema_file.empty()) {
    HIPPOCRYPT_TRY(request.json_schema, model::read_schema_file(request.schema_file));
  }
  return {};
}

/// Moves a place from the document into the text around it, or drops it if it lies outside.
void place_in_text(notes::Mention& mention, const NoteResult& result,
                   const CharacterIndex& characters) {
  const auto in_document = std::exchange(mention.place, std::nullopt);
  if (!in_document) return;
  const std::string_view value = task::text_at(result.document, *in_document);
  if (value.begin() < result.text.begin() || value.end() > result.text.end()) return;
  const auto begin = static_cast<std::size_t>(value.begin() - result.text.begin());
  mention.value = value;
  mention.place = {begin, begin + value.size()};
  mention.characters = characters_at(characters, *mention.place);
}

/// Gives each link the other mention's final kind, value and place, and repeats it at that mention.
/// The anchors hold the places that the links name.
void complete_links(std::vector<notes::Mention>& mentions) {
  std::map<std::tuple<std::size_t, std::size_t, std::string_view>, notes::Mention*> by_anchor;
  std::vector<std::pair<notes::Mention*, notes::Link>> links;
  for (notes::Mention& one : mentions) {
    if (one.place) by_anchor[{one.anchor.begin, one.anchor.end, task::bare_kind(one.kind)}] = &one;
    for (notes::Link& link : std::exchange(one.links, {}))
      links.emplace_back(&one, std::move(link));
  }
  for (const auto& [from, link] : links) {
    const auto to = by_anchor.find({link.other.begin, link.other.end, task::bare_kind(link.kind)});
    if (to == by_anchor.end() || !from->place) continue;
    for (const auto& [own, other] : {std::pair{from, to->second}, std::pair{to->second, from}}) {
      own->links.push_back({link.name, other->span(), other->kind, link.confidence, link.is_rule,
                            own != from, other->value, other->characters});
    }
  }
}

/// A model that has learned no task gets plain prompts only if it has no usable chat template.
std::optional<Notice> unused_template_warning(const Pipeline& pipeline) {
  const PipelineModels& models = pipeline.models();
  if (pipeline.task().format == models.task().format || !models.session()) return {};
  const auto& style = models.session()->bundle().chat;
  if (!style || style->refusal.empty()) return {};
  return Notice::warning("plain_prompts", "the prompts are plain text: " + style->refusal);
}

}  // namespace

Pipeline::Pipeline(PipelineModels models, task::Request request, const std::atomic<bool>& stop)
    : models_{std::move(models)}, request_{std::move(request)}, task_{request_.task}, stop_{&stop} {
  request_.assertion_model = models_.judge;
  request_.terms = models_.terms;
  if (models_.judge) task_.assertions = learned().assertions;
  for (const std::string& rule : models_.rule_links) {
    const auto name_of = [](const std::string& link) {
      return task::parse_link(link).value_or(task::LinkType{}).name;
    };
    std::erase_if(task_.links, [&](const auto& link) { return name_of(link) == name_of(rule); });
    task_.links.push_back(rule);
  }
  // A drug's row shows its dose, also where only drugs are asked for.
  const std::vector<task::LinkType> links = task::link_types(task_.links);
  for (const std::string& kind : models_.task().kinds) {
    const auto has_it = [&](const task::LinkType& link) {
      return link.leads_from(kind) || link.leads_to(kind);
    };
    if (std::ranges::any_of(links, has_it) && !task::has_kind(request_.task, kind))
      request_.task.kinds.push_back(kind);
  }
}

Result<Pipeline> Pipeline::open(const ModelOptions& options, const task::Request& request,
                                const std::atomic<bool>& stop, std::span<const notes::Note> input) {
  HIPPOCRYPT_TRY(PipelineModels models,
                 PipelineModels::open(options, stop, ModelUse::task, request.flags.kinds));
  return create(std::move(models), request, stop, input);
}

Result<Pipeline> Pipeline::create(PipelineModels models, task::Request request,
                                  const std::atomic<bool>& stop,
                                  std::span<const notes::Note> input) {
  task::TaskConfig& flags = request.flags;
  flags.type = implied_type(flags);
  if (!flags.is_declared()) flags.type = implied_type(models.task());
  HIPPOCRYPT_TRY_VOID(check_request(models, flags));
  HIPPOCRYPT_TRY(request.task, models.first->settled(flags, input));
  const task::TaskConfig& learned = models.task();
  const bool guesses_kinds = models.has_adapter && flags.kinds.empty() && learned.kinds.empty() &&
                             !request.task.kinds.empty();
  HIPPOCRYPT_TRY(Pipeline pipeline, for_task(std::move(models), std::move(request), stop));
  if (learned.type == task::text_type().name) {
    pipeline.warnings_.push_back(Notice::warning(
        "other_task",
        fmt::format("the adapter was trained to continue text, and not for {0}, so it may answer "
                    "poorly; `hippocrypt init --task {0}` prepares a run for that",
                    pipeline.task().type)));
  }
  if (guesses_kinds) {
    pipeline.warnings_.push_back(Notice::warning(
        "unrecorded_kinds",
        "the adapter does not record its kinds of fact, so those of the synthetic notes are "
        "asked for; if it was trained on others, name each with --kind"));
  }
  return pipeline;
}

Result<Pipeline> Pipeline::for_task(PipelineModels models, task::Request request,
                                    const std::atomic<bool>& stop) {
  const std::vector<std::string>& learned = models.task().kinds;
  const auto& kinds = learned.empty() ? request.task.kinds : learned;
  if (std::string fault = task::link_fault(models.rule_links, kinds); !fault.empty())
    return Error{Errc::invalid_config, "--link: " + fault};
  const ModelSession* const session = models.session();
  if (models.terms && session != nullptr)
    HIPPOCRYPT_TRY_VOID(check_list_beside(*models.terms, *session));
  if (request.batch == 0) {
    // Through a blind server, most of the cost of writing a token does not depend on the rows.
    request.batch =
        request.task.writes_answers() && session->has_server() ? 128 : task::Request{}.batch;
  }
  HIPPOCRYPT_TRY_VOID(settle_writing(request));
  Pipeline pipeline{std::move(models), std::move(request), stop};
  HIPPOCRYPT_TRY(pipeline.predictor_, pipeline.models_.first->predictor(pipeline.request_));
  if (auto unused = unused_template_warning(pipeline))
    pipeline.warnings_.push_back(std::move(*unused));
  return pipeline;
}

double Pipeline::threshold() const {
  return request_.threshold.value_or(models_.first->default_threshold());
}

task::TaskConfig Pipeline::learned() const {
  task::TaskConfig all = models_.task();
  all.links = task_.links;
  if (!models_.judge) return all;
  all.assertions = task::names_of_assertions(task::assertion_set(all.assertions) |
                                             task::assertion_set(models_.judge->task().assertions));
  return all;
}

Result<task::Predictions> Pipeline::predict(std::span<const task::Document> documents,
                                            ProgressListener& progress) const {
  if (std::ranges::any_of(documents, [](const auto& one) { return !one.other_notes.empty(); }))
    return predict_cases(documents, progress);
  std::size_t threads = SIZE_MAX;
  for (ModelSession* one : models_.sessions()) threads = std::min(threads, one->document_threads());
  if (threads == 1 || threads == SIZE_MAX) return predictor_->predict(documents, progress, *stop_);
  return predict_in_parallel(*predictor_, documents, threads, progress, *stop_);
}

Result<task::Predictions> Pipeline::predict_cases(std::span<const task::Document> cases,
                                                  ProgressListener& progress) const {
  const task::Documents all = documents_of_notes(cases, task_);
  GroupProgress by_case{progress, cases.size(), all.size()};
  HIPPOCRYPT_TRY(const task::Predictions of_notes, predict(all, by_case));
  task::Predictions predictions;
  for (std::span rest{of_notes}; const task::Document& one : cases) {
    predictions.push_back(combine_notes(task_, rest.first(1 + one.other_notes.size()), true));
    rest = rest.subspan(1 + one.other_notes.size());
  }
  return predictions;
}

Result<std::vector<NoteResult>> Pipeline::run(const NoteList& input, ProgressListener& progress,
                                              std::size_t kept_fields) const {
  task::Documents documents;
  for (const notes::Note* note : input) documents.push_back({note, document_of(*note, task_)});
  HIPPOCRYPT_TRY(task::Predictions predictions, predict(documents, progress));
  std::vector<NoteResult> results;
  results.reserve(input.size());
  for (std::size_t i = 0; i < input.size(); ++i) {
    NoteResult result{std::move(predictions[i]), input[i],
                      notes::own_text_of(*input[i], kept_fields), documents[i].text};
    result.is_unanswered =
        !classifies() && result.windows == 0 && !after_spaces(result.document).empty();
    finish_mentions(result);
    choose_labels(task_, result);
    results.push_back(std::move(result));
  }
  return results;
}

Result<NoteResult> Pipeline::run(const notes::Note& note) const {
  ProgressListener silent;
  HIPPOCRYPT_TRY(auto results, run({&note}, silent));
  return std::move(results.front());
}

void Pipeline::finish_mentions(NoteResult& result) const {
  result.below_threshold =
      std::erase_if(result.mentions, [least = threshold()](const notes::Mention& mention) {
        return as_in_table(mention.confidence) < least;
      });
  if (result.mentions.empty()) return;
  if (result.sentences.empty()) result.sentences = notes::find_structure(result.document);
  const std::vector<notes::Sentence>& sentences = result.sentences;
  for (const task::LinkType& rule : task::link_types(models_.rule_links))
    task::link_to_nearest(rule, result.document, sentences, result.mentions);
  const CharacterIndex characters{result.text};
  for (notes::Mention& mention : result.mentions) {
    if (mention.place)
      mention.section = notes::section_at(result.document, sentences, mention.place->begin);
    mention.anchor = mention.span();
    place_in_text(mention, result, characters);
  }
  if (!task_.links.empty()) complete_links(result.mentions);
  if (request_.task.kinds != task_.kinds)
    std::erase_if(result.mentions, [this](const auto& one) { return !has_kind(task_, one.kind); });
  for (notes::Mention& mention : result.mentions) {
    result.confidence = std::min(result.confidence, as_in_table(mention.confidence));
    if (!models_.coder) continue;
    std::vector<std::string> rivals;
    if (auto code = models_.coder->match(
            mention.kind, mention.term.empty() ? mention.value : mention.term, &rivals))
      mention.code = std::make_shared<const CodeMatch>(std::move(*code));
    mention.rival_codes = fmt::to_string(fmt::join(rivals, ", "));
  }
}

}  // namespace hippocrypt::app
