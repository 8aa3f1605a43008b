// hippocrypt init: writes the configuration of a training from a few answers.

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <tuple>

#include "app/planning/adapter_kinds.hpp"
#include "app/planning/evaluation_forecast.hpp"
#include "app/planning/model_advice.hpp"
#include "app/planning/prompt_format.hpp"
#include "app/planning/public_factor.hpp"
#include "app/planning/token_bound.hpp"
#include "app/settings/factor_file.hpp"
#include "app/settings/load_config.hpp"
#include "base/file.hpp"
#include "base/utf8.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/init_answers.hpp"
#include "cli/commands/init_examples.hpp"
#include "cli/commands/init_found.hpp"
#include "cli/commands/init_hospital.hpp"
#include "cli/commands/init_notes.hpp"
#include "cli/commands/init_pairs.hpp"
#include "cli/commands/init_partition.hpp"
#include "cli/commands/init_party.hpp"
#include "cli/commands/init_report.hpp"
#include "cli/commands/init_start.hpp"
#include "cli/support/help.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/output.hpp"
#include "clinical/commands/init_labels.hpp"
#include "clinical/commands/init_terms.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/common/ledger_place.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/asked_labels.hpp"
#include "task/config/task_type.hpp"
#include "task/notes/note_file.hpp"
#include "task/survey.hpp"

namespace hippocrypt::cli {
namespace {

struct InitFlags : StudyAnswers {
  std::vector<std::string> notes;
  std::vector<std::string> hospitals;  ///< one for each of `notes`, or none
  notes::ReadOptions fields;           ///< of all notes
  std::string task_type;               ///< empty: recognised from the notes
  bool accepts_found = false, has_effort = false, has_backend = false;
  PartyFlags party;

  bool names_labels() const { return !fields.label.empty() || !fields.label_file.empty(); }
};

/// Errors: invalid_config, and then no file is left.
Result<federation::FederationConfig> write_study(const StudyAnswers& answers,
                                                 const std::vector<NotesSource>& sources,
                                                 const std::vector<HospitalName>& names) {
  HIPPOCRYPT_TRY_VOID(write_config_text(answers.output, study_text(answers, sources, names)));
  auto config = load_config(answers.output, {});
  std::error_code ignored;
  if (!config) std::filesystem::remove(answers.output, ignored);
  return config;
}

/// Writes the file again, once `add` has completed the answers from what the present one says. If
/// that fails or is interrupted, no file is left.
Result<federation::FederationConfig> rewrite_study(const StudyAnswers& answers,
                                                   const std::vector<NotesSource>& sources,
                                                   const std::vector<HospitalName>& names,
                                                   const std::function<Status()>& add) {
  std::error_code ignored;
  std::filesystem::remove(answers.output, ignored);
  HIPPOCRYPT_TRY_VOID(add());
  return write_study(answers, sources, names);
}

/// Adds the bound on tokens for a blind server. It is taken from real notes only if the user asks.
Status add_token_bound(InitFlags& flags, const federation::FederationConfig& config) {
  // If the notes cannot be planned, `plan` says why.
  const auto found = suggest_token_bound(config);
  const std::uint64_t suggested = found ? *found : 0;
  if (!flags.is_practice && !flags.accepts_found) return ask_for_token_bound(flags, suggested);
  if (suggested == 0) return {};
  const char* const key = federation::token_bound_key(config.has_head());
  flags.settings.push_back(fmt::format("{}={}", key, suggested));
  print_notice(Notice::info(
      "token_bound",
      fmt::format("{} = {} is rounded up from the notes, and the blind server will see it", key,
                  suggested)));
  return {};
}

constexpr const char* way_to_annotations =
    "annotate some in Label Studio, doccano or brat, and give the export as --notes (`hippocrypt "
    "extract` and `classify` write suggestions with --format label-studio; see "
    "docs/how-to/annotation.md), or start from a list of terms with --terms FILE";

/// Errors: invalid_config (the task or the model needs annotations, and the notes have none).
Status check_annotations(const InitFlags& flags, task::TaskConfig given,
                         const task::TaskSurvey& survey) {
  given.type = task::implied_type(given);
  if (given.writes_answers() && !survey.has_pairs())
    return Error{Errc::invalid_config, task::generation_type().no_answers};
  const bool are_needed =
      given.is_declared() ? task::type_of(given).has_answers : model::is_encoder(flags.model);
  if (!are_needed || !given.terms->empty() || !survey.lacks_annotations()) return {};
  const std::string& column = survey.label_column();
  return Error{Errc::invalid_config,
               fmt::format("the notes have no annotations, which {} needs; {}, or name a column of "
                           "labels with --label {} or a table of them with --label-file",
                           given.is_declared() ? given.type : "an encoder", way_to_annotations,
                           column.empty() ? "NAME" : shown(column))};
}

/// Takes no model if the notes turn out to have labels.
Status settle_model_by_notes(InitFlags& flags, const task::TaskConfig& given,
                             const task::TaskSurvey& survey) {
  const auto proposal = survey.propose(given, flags.names_labels(), false);
  if (!proposal && flags.model.empty()) return proposal.error();
  return settle_model(flags,
                      proposal && !proposal->task.labels.empty() && flags.task_type != "none");
}

bool learns_whole_texts(const InitFlags& flags, const task::TaskConfig& of_start) {
  return flags.setting("training.loss") == "all" || of_start.type == task::text_type().name;
}

/// Reads the notes as their task will, which the flags or else the notes themselves give.
Result<std::vector<NotesSource>> survey_for_task(InitFlags& flags, const task::TaskConfig& of_start,
                                                 task::TaskConfig& given, NotesSurvey& survey) {
  if (flags.task_type == "none") return survey_notes(flags.notes, flags.fields, survey);
  // Only the template of the start may tell which columns hold the input.
  if (!of_start.input.empty() && task::implied_type(given).empty()) given.type = of_start.type;
  const std::string type = task::implied_type(given);
  if (type == task::generation_type().name)
    read_as_pairs(flags, of_start, flags.notes, given, flags.fields);
  HIPPOCRYPT_TRY(auto sources, survey_notes(flags.notes, flags.fields, survey));
  if (!type.empty() || !survey.has_pairs() || learns_whole_texts(flags, of_start)) return sources;
  if (const auto found = survey.propose(given, flags.names_labels(), false);
      found && found->task.writes_answers())
    HIPPOCRYPT_TRY_VOID(survey_as_pairs(flags, of_start, sources, given, survey));
  return sources;
}

/// Returns the task that the flags and the notes give together. Errors: invalid_config.
Result<task::TaskProposal> propose_task(const InitFlags& flags, const task::TaskConfig& given,
                                        const task::TaskConfig& of_start,
                                        const task::TaskSurvey& survey) {
  if (flags.task_type == "none") return task::TaskProposal{};
  HIPPOCRYPT_TRY_VOID(check_annotations(flags, given, survey));
  // A continued head keeps its outputs, so the prefixes of its kinds do not become assertions.
  const bool learns_assertions = model::is_encoder(flags.model) && of_start.kinds.empty() &&
                                 flags.setting("task.assertions") != "[]";
  HIPPOCRYPT_TRY(auto proposal, survey.propose(given, flags.names_labels(), learns_assertions));
  if (survey.lacks_annotations() && !given.is_declared() && proposal.remark.empty()) {
    proposal.remark = fmt::format(
        "The notes have no annotations, so the model only learns to write such text. For answers, "
        "name their column with --answer. For facts or "
        "labels, {}.",
        way_to_annotations);
  }
  if (learns_whole_texts(flags, of_start) && proposal.task.writes_answers() &&
      task::implied_type(given).empty())
    proposal.task = {.type = task::text_type().name, .prompt_template = given.prompt_template};
  if (flags.setting("task.multi_label") == "false") proposal.task.multi_label = given.multi_label;
  if (flags.charges_account()) {
    HIPPOCRYPT_TRY(const std::string left_out, survey.leave_out_rare(proposal.task, given));
    if (!left_out.empty()) print_notice(Notice::warning("rare_values", left_out));
  }
  if (given.labels.empty()) inherit_labels(of_start, proposal.task);
  if (flags.accepts_found || !flags.charges_account()) return proposal;
  leave_shared_words_in_inputs(proposal.task, given);
  HIPPOCRYPT_TRY_VOID(confirm_found_settings(proposal.task, given, of_start));
  return proposal;
}

/// Errors: invalid_config, and then no file is left.
Status init(InitFlags flags) {
  if (is_there(flags.output)) {
    return Error{Errc::invalid_config,
                 flags.output + " exists already; remove it, or choose another name with --output"};
  }
  HIPPOCRYPT_TRY_VOID(check_partition(flags, flags.notes.size(), !flags.hospitals.empty()));
  const auto declines_bound = [](const std::string& setting) {
    return setting == "head.tokens=" || setting == "training.max_hospital_tokens=";
  };
  const bool wants_token_bound = std::ranges::none_of(flags.settings, declines_bound);
  inherit_model(flags);
  const Inheritance inherited = inherit_settings(
      flags, {flags.notes, flags.fields, flags.hospitals, flags.has_effort, flags.has_backend});
  std::erase_if(flags.settings, declines_bound);
  task::TaskConfig given = flags.given_task(flags.task_type);
  const task::TaskConfig of_start = task_of_start(flags);
  if (!flags.fields.answer.empty() && !flags.names_labels() && task::implied_type(given).empty())
    given.type = task::generation_type().name;
  inherit_fields(flags, inherited, flags.fields, given);
  flags.fields.asked = {given.labels, given.fields, flags.setting("task.case"), given.multi_label};
  const bool is_interview = flags.model.empty();
  const bool notes_decide =
      can_do_without_encoder(flags) && !flags.notes.empty() && flags.term_lists.empty();
  if (!notes_decide) HIPPOCRYPT_TRY_VOID(settle_model(flags, false, of_start));
  const bool may_publish = flags.accepts_found || !flags.charges_account();
  NotesSurvey survey;
  HIPPOCRYPT_TRY(survey.matches.list, add_listed_terms(flags, may_publish, given));
  read_for_list(given, flags.fields);
  HIPPOCRYPT_TRY(const auto hospitals, survey_for_task(flags, of_start, given, survey));
  if (notes_decide) HIPPOCRYPT_TRY_VOID(settle_model_by_notes(flags, given, survey));
  HIPPOCRYPT_TRY(const std::string matches, survey.matches.summary());
  inherit_mention_details(of_start, given);
  HIPPOCRYPT_TRY(task::TaskProposal proposal, propose_task(flags, given, of_start, survey));
  flags.task = proposal.task;
  record_reading(hospitals, survey, flags.task);
  HIPPOCRYPT_TRY_VOID(check_model_for_task(flags.model, flags.task, survey.quoted_share()));
  HIPPOCRYPT_TRY_VOID(choose_prompt_format(flags, print_notice));
  use_newest_matching(flags, flags.fields);
  HIPPOCRYPT_TRY_VOID(read_label_names(flags));
  HIPPOCRYPT_TRY(auto names, name_hospitals(hospitals, flags.hospitals, flags.charged_home()));
  inherit_hospital_settings(inherited, names);
  // Only a blind server would learn anything about an internal run.
  const bool derives_patients =
      flags.patients.empty() &&
      (flags.partition.is_asked() || (flags.is_internal && !flags.oracle.starts_with("encrypted")));
  if (derives_patients) flags.patients = std::to_string(survey.most_patients);
  HIPPOCRYPT_TRY_VOID(ask_for_privacy(flags));
  HIPPOCRYPT_TRY_VOID(settle_examples(flags, hospitals, is_interview));
  const bool sends_once = flags.oracle == "encrypted" && choose_last_layers(flags);
  auto config = write_study(flags, hospitals, names);
  if (!config && flags.task.is_declared() && given == task::TaskConfig{} &&
      flags.task.fields.empty() && !flags.task.has_examples() && !model::is_encoder(flags.model)) {
    proposal.remark = "The file declares no task, because its other settings do not allow " +
                      std::string{flags.task.type} + ": " + config.error().detail;
    flags.task = {};
    config = write_study(flags, hospitals, names);
  }
  if (!config && inherited.has_settings)
    return config.error().with_detail(config.error().detail +
                                      "; `--set KEY=` leaves out a setting of the start");
  const auto write = [&] { return write_study(flags, hospitals, names); };
  if (config && flags.partition.is_asked())
    config = settle_partition(flags, derives_patients, std::move(*config), write);
  if (config) config = inherit_task_settings(flags, inherited, std::move(*config), write);
  const auto rewrite = [&](const std::function<Status()>& add) {
    config = rewrite_study(flags, hospitals, names, add);
  };
  if (config && lacks_invocation(*config, flags))
    rewrite([&] { return add_invocation(*config, flags); });
  if (config && wants_token_bound &&
      (config->head.rounds > 0 || sends_once || config->adapter.is_activated()) &&
      config->token_bound() == 0 && flags.oracle != "auto" && config->encryption.uses_server())
    rewrite([&] { return add_token_bound(flags, *config); });
  if (config && wants_public_factor(*config, flags)) {
    rewrite([&]() -> Status {
      add_public_factor(*config, flags, print_notice);
      return {};
    });
  }
  if (!config) return config.error();
  report_changes_from_start(flags, *config);
  report_accounts(*config);
  report_task(*config, survey, proposal.remark);
  report_labels(*config, survey);
  if (const auto hidden = app::EvaluationForecast::public_warning(*config)) print_notice(*hidden);
  print_task_summary(matches);
  report_next_steps(flags, *config, survey.quoted_share());
  return {};
}

/// Returns whether the file of a party in `role` holds what `option` says.
bool is_flag_of_role(const CLI::Option& option, const std::string& role) {
  const std::string flag = option.get_name();
  const auto is_among = [&flag](std::initializer_list<std::string_view> flags) {
    return std::find(flags.begin(), flags.end(), flag) != flags.end();
  };
  if (is_among({"--role", "--name", "--federation", "--output"})) return true;
  if (role == "server") return flag == "--model";
  return role == "hospital" && (option.get_group() == note_flags_heading ||
                                is_among({"--notes", "--aggregator", "--server"}));
}

/// Writes the file of one party, and warns of every flag that has no place in it.
Status init_role(const CLI::App& command, const InitFlags& flags) {
  const std::string& role = flags.party.role;
  for (const CLI::Option* option : command.get_options()) {
    if (option->count() == 0 || is_flag_of_role(*option, role)) continue;
    print_notice(Notice::warning(
        "flag_ignored",
        fmt::format("{} is ignored with --role {}; --name names the party, and settings that all "
                    "parties share belong in {}",
                    option->get_name(), role, flags.party.federation)));
  }
  if (role == "hospital" && flags.notes.size() > 1) {
    print_notice(Notice::warning(
        "flag_ignored",
        fmt::format(
            "a hospital has one source of notes, so only {} is used; merge the files to train "
            "on all of them",
            flags.notes.front())));
  }
  if (role == "hospital" && flags.party.name.empty()) {
    if (const auto home = federation::ledger_home({})) offer_accounts(*home);
  }
  return init_party(flags.party, command.count("--output") > 0 ? flags.output : "",
                    {flags.notes.empty() ? "" : flags.notes.front(), flags.fields}, flags.model);
}

}  // namespace

void add_init(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("init", "Create the configuration file of a training run");
  const auto flags = std::make_shared<InitFlags>();
  add_defaulted(command, "-o,--output,--out", flags->output, "Configuration file to write");
  command.add_option("--notes", flags->notes,
                     "Clinical notes to train on: one file or folder for each hospital");
  command.add_option(
      "--hospital", flags->hospitals,
      "Name of the hospital and of its privacy account; once for each source of notes, "
      "in their order");
  add_run_answer_flags(command, *flags);
  command.add_flag("--internal", flags->is_internal,
                   "Train without noise and charge nothing; the model is then as confidential as "
                   "the notes");
  add_partition_flags(command, flags->partition);
  add_party_flags(command, flags->party);
  add_task_answer_flags(command, *flags, flags->task_type, true);
  command.add_flag("--accept-found", flags->accepts_found,
                   "Use the labels, kinds, template and rounded token count found in the notes "
                   "without asking; they become public");
  add_note_flags(command, flags->fields);
  command.footer(
      "Asks for whatever the flags leave open. With --role it writes site.toml, server.toml or "
      "aggregator.toml.\n"
      "Examples:\n"
      "  hippocrypt init --model HuggingFaceTB/SmolLM2-135M-Instruct --notes pairs.csv \\\n"
      "      --text message --answer summary --hospital st-anna --epsilon 8 --patients 700\n"
      "  hippocrypt init --notes reports.csv --label-file registry.csv --label site,grade \\\n"
      "      --names names.csv --effort quick --internal\n"
      "  hippocrypt init --notes public.csv --label topic --practice --epsilon 8 \\\n"
      "      --hospitals 10 --partition-by topic --dirichlet 0.5\n"
      "  hippocrypt init --role hospital --name st-anna --aggregator sums.example.org");
  command.callback([flags, &command, &exit_code] {
    flags->has_effort = command.count("--effort") > 0;
    flags->has_backend = command.count("--backend") > 0;
    exit_code = conclude(flags->party.role.empty() ? init(*flags) : init_role(command, *flags));
  });
}

}  // namespace hippocrypt::cli
