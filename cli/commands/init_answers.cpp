#include "cli/commands/init_answers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iostream>

#include "app/common/shipped_files.hpp"
#include "app/planning/model_advice.hpp"
#include "app/settings/run_lookup.hpp"
#include "cli/commands/task_commands.hpp"
#include "cli/support/output.hpp"
#include "cli/support/terminal_user.hpp"
#include "clinical/heads/names/name_table.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::cli {
namespace {

constexpr Question epsilon_question{
    "--epsilon",
    "Privacy budget (epsilon) for the whole run; lower is more private (1 is strict, 8 is usual)"};
constexpr Question patients_question{
    "--patients", "Public upper bound on the patients per hospital, as a round number such as 500"};

}  // namespace

void add_cohort_flag(CLI::App& command, StudyAnswers& flags) {
  add_repeatable(command, "--cohort", flags.cohorts,
                 "Cohort of patients to use, which has a budget of its own, such as 2025; patients "
                 "who were never used join the last one; repeatable")
      ->delimiter(',')
      ->type_name("NAME");
}

void add_run_answer_flags(CLI::App& command, StudyAnswers& flags) {
  command.add_option("--model", flags.model,
                     "Base model: a folder, a GGUF file, a Hugging Face name or ollama:NAME; "
                     "classification with --effort quick needs none");
  command.add_option("--epsilon", flags.epsilon,
                     "Privacy budget (epsilon) for the whole run; lower is more private. Earlier "
                     "runs on the same cohort count against it. With --practice, inf trains a "
                     "baseline without noise");
  command.add_option(
      "--patients", flags.patients,
      "Public upper bound on the patients per hospital; give a round number, not the true count");
  add_defaulted(command, "--effort", flags.effort, "How much computing the run may take")
      ->check(CLI::IsMember({"quick", "standard", "thorough"}));
  command.add_option("--start", flags.start, "Adapter or finished run that training starts from")
      ->type_name("DIR");
  command.add_flag("--activated", flags.is_activated,
                   "Train an activated LoRA, which acts only on the answer: steps are several "
                   "times as fast, but the adapter cannot be merged, so Ollama cannot run it");
  add_cohort_flag(command, flags);
  command.add_option("--rounds", flags.rounds, "Number of training rounds; default: by --effort");
  add_defaulted(command, "--backend,--oracle", flags.oracle,
                "Compute backend for the frozen base model: plain-int8 (local), encrypted (a blind "
                "server), or auto (local, unless a blind server is much faster)");
  add_repeatable(command, "--set", flags.settings,
                 "Another setting for the file, such as training.learning_rate=1e-4; repeatable");
  command.add_flag("--practice", flags.is_practice,
                   "Declare the notes synthetic, so that no hospital's privacy account is charged");
}

void add_task_answer_flags(CLI::App& command, StudyAnswers& flags, std::string& type,
                           bool has_notes) {
  const std::string from_notes = has_notes ? "; default: as in the notes" : "";
  std::vector<std::string> types = task::type_names();
  types.emplace_back("none");
  command.add_option("--task", type, "What the model learns" + from_notes)
      ->check(CLI::IsMember(types));
  command
      .add_option("--kinds", flags.task.kinds,
                  "Kinds of facts to extract, which become public" + from_notes)
      ->type_name("KIND");
  add_term_flags(command, flags.term_lists, flags.skipped_terms,
                 "List whose matches an encoder learns from, and which becomes public");
  command
      .add_option("--assertions", flags.task.assertions,
                  "What an encoder learns about mentions, such as absent" + from_notes)
      ->type_name("NAME");
  command
      .add_option("--link", flags.task.links,
                  "Link NAME=FROM:TO that an encoder learns, which becomes public; repeatable")
      ->type_name("LINK");
  command
      .add_option("--labels", flags.task.labels,
                  "Labels to learn, which become public" + from_notes)
      ->type_name("LABEL");
  command
      .add_option("--fields", flags.task.fields,
                  "Fields that an encoder learns together; each of --labels is then FIELD=VALUE")
      ->type_name("NAME");
  command
      .add_option("--label-names", flags.task.label_names,
                  "Words that the model learns for numbers or codes, in the order of the labels")
      ->type_name("NAME");
  command
      .add_option("--names,--codes", flags.name_tables,
                  "Names of the labels, which become public: a table with the columns field, value "
                  "and name or pattern, or a terminology; repeatable")
      ->type_name("FILE");
  command.add_flag("--multi-label", flags.task.multi_label, "Allow a note several labels, or none");
  command
      .add_option("--instruction", flags.task.instruction,
                  "Sentence that tells a decoder what answer to write, which becomes public")
      ->type_name("TEXT");
  command
      .add_option("--examples", flags.example_file,
                  "Table with a few invented inputs and answers for a decoder's prompt, which "
                  "become public")
      ->type_name("FILE");
  command
      .add_option("--template", flags.task.prompt_template,
                  "Prompt, in which {text} stands for the document; for generation it may name "
                  "columns, as in '{indication} {findings}'")
      ->type_name("PROMPT");
}

Result<std::string> ask_for_model() {
  const std::string question = fmt::format(
      "For extraction or classification, take an encoder such as {}.\n"
      "For written answers or text, take a decoder such as {}. `hippocrypt model download NAME` "
      "fetches one.\n"
      "Base model: a folder, a GGUF file, a Hugging Face name or ollama:NAME (data/model is a "
      "small one to try)",
      suggested_encoder, suggested_decoder);
  for (;;) {
    HIPPOCRYPT_TRY(const std::string answer, ask({"--model", question.c_str()}));
    std::string spec = own_or_shipped(answer);
    const auto config = model::open_config(spec);
    if (config) return spec;
    std::cerr << config.error().detail << '\n';
  }
}

bool can_do_without_encoder(const StudyAnswers& flags) {
  const auto given = [&flags](const char* key, const std::string& otherwise) {
    const std::string value = flags.setting(key);
    return value.empty() ? otherwise : value;
  };
  const std::string backend = given("encryption.oracle", given("encryption.backend", flags.oracle));
  const bool is_decoder = model::open_config(flags.model) && !model::is_encoder(flags.model);
  return given("training.effort", flags.effort) == "quick" &&
         given("training.recipe", "4") == "4" && given("task.matching", "1") != "0" &&
         given("adapter.start", flags.start).empty() && !backend.starts_with("encrypted") &&
         !is_decoder && flags.example_file.empty() &&
         std::ranges::none_of(flags.settings,
                              [](const std::string& one) { return one.starts_with("head."); });
}

Status settle_model(StudyAnswers& flags, bool needs_none, const task::TaskConfig& of_start) {
  needs_none |= !of_start.uses_encoder;
  if (needs_none && !flags.model.empty() && flags.model != model::no_encoder) {
    print_notice(Notice::info("no_encoder", fmt::format("this run needs no encoder, so {} is not "
                                                        "used; --effort standard uses it",
                                                        flags.model)));
  }
  if (needs_none) flags.model = model::no_encoder;
  if (flags.model.empty()) {
    // A start would have named the model, so a missing one is the cause to report.
    if (!flags.start.empty()) HIPPOCRYPT_TRY_VOID(find_adapter("runs", flags.start));
    HIPPOCRYPT_TRY(flags.model, ask_for_model());
  }
  flags.measures_model = flags.model != model::no_encoder;
  if (!flags.measures_model && flags.oracle == "auto") flags.oracle = "plain-int8";
  HIPPOCRYPT_TRY_VOID(model::open_config(flags.model));
  return {};
}

Status read_label_names(StudyAnswers& flags) {
  if (flags.name_tables.empty()) return {};
  if (flags.task.labels.empty() || !model::is_encoder(flags.model)) {
    return Error{Errc::invalid_config,
                 "--names is for classification with an encoder, or with --model none; a decoder "
                 "takes --label-names"};
  }
  for (const std::string& file : flags.name_tables) {
    HIPPOCRYPT_TRY(const auto notices,
                   task::add_names_of_file(file, flags.task, flags.publishes_task()));
    print_notices(notices);
  }
  return {};
}

Status ask_for_privacy(StudyAnswers& flags) {
  if (flags.is_internal && !flags.epsilon.empty() && !flags.is_without_noise()) {
    return Error{Errc::invalid_config, "--internal trains without noise; leave out --epsilon"};
  }
  if (flags.epsilon.empty() && !flags.is_internal) {
    HIPPOCRYPT_TRY(flags.epsilon, ask(epsilon_question));
  }
  if (flags.patients.empty()) {
    HIPPOCRYPT_TRY(flags.patients, ask(patients_question));
  }
  if (flags.is_without_noise() && !flags.is_practice && !flags.is_internal &&
      flags.setting("privacy.ledger") != "run") {
    return Error{Errc::invalid_config,
                 "epsilon inf trains without noise (privacy.noise_multiplier = 0), which would "
                 "exhaust the patients' privacy account for good; give a finite epsilon, or add "
                 "--internal for a model that stays in the hospital, or --practice if the notes "
                 "are synthetic"};
  }
  return {};
}

Status ask_for_token_bound(StudyAnswers& flags, std::uint64_t suggested) {
  if (!has_terminal_user()) return {};
  const std::string question = fmt::format(
      "The blind server gets as many tokens from every hospital, whatever its notes hold.\n"
      "Public upper bound on a hospital's training tokens, about twice its words (empty: the most "
      "that its patients may have, which is much more){}",
      suggested == 0
          ? ""
          : fmt::format("\nThese notes need {}, which the server learns if you enter it.",
                        suggested));
  const std::string key = federation::token_bound_key(model::is_encoder(flags.model));
  const std::string flag = "--set " + key + "=N";
  HIPPOCRYPT_TRY(const std::string bound, ask({flag.c_str(), question.c_str()}));
  if (!bound.empty()) flags.settings.push_back(key + '=' + bound);
  return {};
}

bool choose_last_layers(StudyAnswers& flags) {
  if (!send_notes_once(flags)) return false;
  print_notice(Notice::info(
      "last_layers",
      fmt::format(
          "adapter.blocks = {}, so that each note crosses the blind server once; an adapter "
          "on all layers (--set adapter.blocks=all) may learn more, with far more traffic",
          flags.setting("adapter.blocks"))));
  return true;
}

}  // namespace hippocrypt::cli
