// Chooses the model and the task from the options and the notes.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/drafting/start.hpp"
#include "app/drafting/steps.hpp"
#include "app/planning/model_advice.hpp"
#include "base/placeholders.hpp"
#include "base/utf8.hpp"
#include "clinical/drafting/labels.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/asked_labels.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* way_to_annotations =
    "annotate some in Label Studio, doccano or brat, and give the export as --notes (`hippocrypt "
    "extract` and `classify` write suggestions with --format label-studio; see "
    "docs/how-to/annotation.md), or start from a list of terms with --terms FILE";

/// Errors: invalid_config (the task or the model needs annotations, and the notes have none).
Status check_annotations(const DraftOptions& options, task::TaskConfig given,
                         const task::TaskSurvey& survey) {
  given.type = task::implied_type(given);
  if (given.writes_answers() && !survey.has_pairs())
    return Error{Errc::invalid_config, task::generation_type().no_answers};
  const bool are_needed =
      given.is_declared() ? task::type_of(given).has_answers : model::is_encoder(options.model);
  if (!are_needed || !given.terms->empty() || !survey.lacks_annotations()) return {};
  const std::string& column = survey.label_column();
  return Error{Errc::invalid_config,
               fmt::format("the notes have no annotations, which {} needs; {}, or name a column of "
                           "labels with --label {} or a table of them with --label-file",
                           given.is_declared() ? given.type : "an encoder", way_to_annotations,
                           column.empty() ? "NAME" : shown(column))};
}

/// Takes no model if the notes turn out to have labels.
Status settle_model_by_notes(DraftOptions& options, const task::TaskConfig& given,
                             const task::TaskSurvey& survey, const Dialogue& user) {
  const auto proposal = survey.propose(given, options.names_labels(), false);
  if (!proposal && options.model.empty()) return proposal.error();
  return settle_model(
      options, proposal && !proposal->task.labels.empty() && options.task_type != "none", user);
}

bool learns_whole_texts(const DraftOptions& options, const task::TaskConfig& of_start) {
  return options.setting("training.loss") == "all" || of_start.type == task::text_type().name;
}

/// Reads the notes as their task will, which the options or else the notes themselves give.
Result<std::vector<NotesSource>> survey_for_task(DraftOptions& options,
                                                 const task::TaskConfig& of_start,
                                                 task::TaskConfig& given, const Dialogue& user,
                                                 NotesSurvey& survey) {
  if (options.task_type == "none") return survey_notes(options, user, survey);
  // Only the template of the start may tell which columns hold the input.
  if (!of_start.input.empty() && task::implied_type(given).empty()) given.type = of_start.type;
  const std::string type = task::implied_type(given);
  if (type == task::generation_type().name)
    read_as_pairs(options, of_start, options.notes, given, options.fields);
  HIPPOCRYPT_TRY(auto sources, survey_notes(options, user, survey));
  if (!type.empty() || !survey.has_pairs() || learns_whole_texts(options, of_start)) return sources;
  if (const auto found = survey.propose(given, options.names_labels(), false);
      found && found->task.writes_answers())
    HIPPOCRYPT_TRY_VOID(survey_as_pairs(options, of_start, sources, given, user, survey));
  return sources;
}

/// Takes a template whose columns the notes did not all have. Errors: invalid_config.
Status check_template_is_filled(const std::string& form) {
  const std::vector<std::string> names = columns_in_template(form);
  if (names.empty()) return {};
  return Error{Errc::invalid_config,
               fmt::format("nothing fills {{{}}} in the template; spell each column as the notes "
                           "do, or put literal braces into --instruction",
                           shown(fmt::to_string(fmt::join(names, "}, {")), 200))};
}

/// Returns the task that the options and the notes give together. Errors: invalid_config.
Result<task::TaskProposal> propose_task(const DraftOptions& options, const task::TaskConfig& given,
                                        const task::TaskConfig& of_start,
                                        const task::TaskSurvey& survey, const Dialogue& user) {
  if (options.task_type == "none") return task::TaskProposal{};
  HIPPOCRYPT_TRY_VOID(check_annotations(options, given, survey));
  // A continued head keeps its outputs, so the prefixes of its kinds do not become assertions.
  const bool learns_assertions = model::is_encoder(options.model) && of_start.kinds.empty() &&
                                 options.setting("task.assertions") != "[]";
  HIPPOCRYPT_TRY(auto proposal, survey.propose(given, options.names_labels(), learns_assertions));
  if (survey.lacks_annotations() && !given.is_declared() && proposal.remark.empty()) {
    proposal.remark = fmt::format(
        "The notes have no annotations, so the model only learns to write such text. For answers, "
        "name their column with --answer. For facts or "
        "labels, {}.",
        way_to_annotations);
  }
  if (learns_whole_texts(options, of_start) && proposal.task.writes_answers() &&
      task::implied_type(given).empty())
    proposal.task = {.type = task::text_type().name, .prompt_template = given.prompt_template};
  if (options.setting("task.multi_label") == "false") proposal.task.multi_label = given.multi_label;
  if (options.charges_account()) {
    HIPPOCRYPT_TRY(const std::string left_out, survey.leave_out_rare(proposal.task, given));
    if (!left_out.empty()) user.note(Notice::warning("rare_values", left_out));
  }
  if (given.labels.empty()) inherit_labels(of_start, proposal.task, user);
  if (options.accepts_found || !options.charges_account()) return proposal;
  task::TaskConfig known = given;
  if (survey.lists_all_labels(proposal.task)) known.labels = proposal.task.labels;
  HIPPOCRYPT_TRY_VOID(confirm_found_settings(proposal.task, known, of_start, user));
  return proposal;
}

Result<std::vector<NotesSource>> choose_by_notes(DraftOptions& options,
                                                 const Inheritance& inherited, const Dialogue& user,
                                                 NotesSurvey& survey) {
  task::TaskConfig given = options.given_task(options.task_type);
  const task::TaskConfig of_start = task_of_start(options);
  notes::ReadOptions& fields = options.fields;
  if (!fields.answer.empty() && !options.names_labels() && task::implied_type(given).empty())
    given.type = task::generation_type().name;
  inherit_fields(options, inherited, given);
  fields.asked = {given.labels, given.fields, options.setting("task.case"), given.multi_label};
  const bool notes_decide =
      can_do_without_encoder(options) && !options.notes.empty() && options.term_lists.empty();
  if (!notes_decide) HIPPOCRYPT_TRY_VOID(settle_model(options, false, user));
  const bool may_publish = options.accepts_found || !options.charges_account();
  HIPPOCRYPT_TRY(survey.matches.list, add_listed_terms(options, may_publish, user.note, given));
  read_for_list(given, fields);
  HIPPOCRYPT_TRY(auto sources, survey_for_task(options, of_start, given, user, survey));
  user.note_all(survey.of_reading);
  HIPPOCRYPT_TRY_VOID(survey_lists(options, of_start, survey));
  if (notes_decide) HIPPOCRYPT_TRY_VOID(settle_model_by_notes(options, given, survey, user));
  HIPPOCRYPT_TRY_VOID(survey.matches.summary());
  inherit_mention_details(of_start, given);
  HIPPOCRYPT_TRY(auto proposal, propose_task(options, given, of_start, survey, user));
  if (!proposal.task.labels.empty())
    HIPPOCRYPT_TRY_VOID(check_unlabelled_code(given, of_start, survey));
  if (proposal.task.writes_answers() && given.prompt_template != of_start.prompt_template)
    HIPPOCRYPT_TRY_VOID(check_template_is_filled(given.prompt_template));
  survey.has_suggested_task = proposal.task.is_declared() && given == task::TaskConfig{};
  survey.remark = std::move(proposal.remark);
  options.task = std::move(proposal.task);
  record_reading(sources, survey, options.task);
  return sources;
}

/// The sources have no paths, because each hospital names its own notes.
Result<std::vector<NotesSource>> choose_for_study(DraftOptions& options, const Dialogue& user) {
  if (const std::string& answer = options.fields.answer; !answer.empty()) {
    if (options.task_type.empty()) options.task_type = task::generation_type().name;
    // The hospitals read their notes by a template, while a plain name is only a record.
    options.task.answer_column = find_placeholders(answer).empty() ? '{' + answer + '}' : answer;
    if (find_placeholders(options.task.answer_column).empty()) {
      return Error{Errc::invalid_config,
                   fmt::format("a study cannot name the column '{}', because of its characters; "
                               "let each hospital give --answer when it accepts the study",
                               shown(answer))};
    }
  }
  if (task::implied_type(options.given_task(options.task_type)) != task::generation_type().name)
    HIPPOCRYPT_TRY_VOID(read_labels_of_tables(options));
  inherit_study_task(options);
  const bool has_labels = !options.given_task(options.task_type).labels.empty();
  HIPPOCRYPT_TRY_VOID(settle_model(options, has_labels && can_do_without_encoder(options), user));
  HIPPOCRYPT_TRY_VOID(ask_for_task(options, user));
  return std::vector<NotesSource>(options.hospitals.size(), NotesSource{"", options.fields});
}

}  // namespace

Result<std::vector<NotesSource>> choose_task(DraftOptions& options, const Inheritance& inherited,
                                             const Dialogue& user, NotesSurvey& survey) {
  HIPPOCRYPT_TRY(auto sources, options.is_study
                                   ? choose_for_study(options, user)
                                   : choose_by_notes(options, inherited, user, survey));
  HIPPOCRYPT_TRY_VOID(check_model_for_task(options.model, options.task, survey.quoted_share()));
  HIPPOCRYPT_TRY_VOID(choose_prompt_format(options, user.note));
  use_newest_matching(options);
  if (options.task.writes_answers() && !options.name_tables.empty()) {
    HIPPOCRYPT_TRY(const auto lists, code_lists_of(options));
    HIPPOCRYPT_TRY_VOID(take_answer_lists(lists, survey, options.task, user));
  } else {
    HIPPOCRYPT_TRY_VOID(read_label_names(options, user));
  }
  return sources;
}

}  // namespace hippocrypt::app
