// Asks for the options that have no default.

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "app/common/shipped_files.hpp"
#include "app/drafting/steps.hpp"
#include "app/planning/model_advice.hpp"
#include "app/planning/placement/local_layers.hpp"
#include "app/planning/step_padding.hpp"
#include "app/settings/run_lookup.hpp"
#include "app/settings/suggest.hpp"
#include "federation/client/backend/hidden_states.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/features/feature_store.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/common/settings/tables.hpp"
#include "model/files/open_weights.hpp"
#include "model/source/open_model.hpp"
#include "task/config/task_type.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::app {
namespace {

constexpr Question epsilon_question{
    "--epsilon",
    "Privacy budget (epsilon) for the whole run; lower is more private (1 is strict, 8 is usual)"};
constexpr Question patients_question{
    "--patients", "Public upper bound on the patients per hospital, as a round number such as 500"};

/// Asks until there is a model where the answer says.
Result<std::string> ask_for_model(const Dialogue& user) {
  const std::string question = fmt::format(
      "For extraction or classification, take an encoder such as {}.\n"
      "For written answers or text, take a decoder such as {}. `hippocrypt model download NAME` "
      "fetches one.\n"
      "Base model: a folder, a GGUF file, a Hugging Face name or ollama:NAME (data/model is a "
      "small one to try)",
      suggested_encoder, suggested_decoder);
  for (;;) {
    HIPPOCRYPT_TRY(const std::string answer, user.ask({"--model", question.c_str()}));
    std::string spec = own_or_shipped(answer);
    const auto config = model::open_config(spec);
    if (config) return spec;
    user.explain(config.error().detail + '\n');
  }
}

/// Returns the training tokens of the largest hospital.
Result<std::uint64_t> most_training_tokens(federation::FederationConfig config) {
  HIPPOCRYPT_TRY(const auto text, model::open_model_text(config.model.path.string()));
  HIPPOCRYPT_TRY(const auto shape, model::open_config(config.model.path.string()));
  // Locally, as under a bound, a patient is not cut to training.max_patient_tokens.
  config.encryption.oracle = federation::OracleKind::plain_int8;
  std::uint64_t most = 0;
  for (std::size_t i = 0; i < config.hospitals.size(); ++i) {
    HIPPOCRYPT_TRY(const auto plan,
                   federation::make_local_plan(config, i, federation::text_codec(text), shape));
    most = std::max(most, federation::stored_tokens(plan.data.train));
  }
  return most;
}

/// Shows `suggested`, unless that is 0, but takes only what a person enters.
Status ask_for_token_bound(DraftOptions& options, const std::string& key, std::uint64_t suggested,
                           const Dialogue& user) {
  if (!user.has_person) return {};
  const std::string question = fmt::format(
      "The blind server gets as many tokens from every hospital, whatever its notes hold.\n"
      "Public upper bound on a hospital's training tokens, about twice its words (empty: the most "
      "that its patients may have, which is much more){}",
      suggested == 0
          ? ""
          : fmt::format("\nThese notes need {}, which the server learns if you enter it.",
                        suggested));
  const std::string flag = "--set " + key + "=N";
  HIPPOCRYPT_TRY(const std::string bound, user.ask({flag.c_str(), question.c_str()}));
  if (!bound.empty()) options.settings.push_back(key + '=' + bound);
  return {};
}

}  // namespace

bool can_do_without_encoder(const DraftOptions& options) {
  const auto given = [&options](const char* key, const std::string& otherwise) {
    const std::string value = options.setting(key);
    return value.empty() ? otherwise : value;
  };
  const std::string backend =
      given("encryption.oracle", given("encryption.backend", options.oracle));
  const bool is_decoder = model::open_config(options.model) && !model::is_encoder(options.model);
  return given("training.effort", options.effort) == "quick" &&
         !notes::has_word("0 1 2 3", options.setting("training.recipe")) &&
         given("task.matching", "1") != "0" && given("adapter.start", options.start).empty() &&
         !backend.starts_with("encrypted") && !options.has_remote_server() && !is_decoder &&
         options.example_file.empty() &&
         std::ranges::none_of(options.settings,
                              [](const std::string& one) { return one.starts_with("head."); });
}

Status settle_model(DraftOptions& options, bool needs_none, const Dialogue& user) {
  needs_none |= !task_of_start(options).uses_encoder;
  if (needs_none && !options.model.empty() && options.model != model::no_encoder) {
    user.note(Notice::info("no_encoder", fmt::format("this run needs no encoder, so {} is not "
                                                     "used; --effort standard uses it",
                                                     options.model)));
  }
  if (needs_none) options.model = model::no_encoder;
  if (options.model.empty()) {
    // A start would have named the model, so a missing one is the cause to report.
    if (!options.start.empty()) HIPPOCRYPT_TRY_VOID(find_adapter("runs", options.start));
    HIPPOCRYPT_TRY(options.model, ask_for_model(user));
  }
  if (options.model == model::no_encoder && options.oracle == "auto") options.oracle = "plain-int8";
  HIPPOCRYPT_TRY_VOID(model::open_config(options.model));
  return {};
}

Status ask_for_task(DraftOptions& options, const Dialogue& user) {
  std::string type = options.task_type;
  if (type.empty()) type = implied_type(options.given_task(type));
  const std::string question = "What the model learns: " + word_list(task::type_names(), "or");
  while (type != "none" && !options.given_task(type).is_declared()) {
    HIPPOCRYPT_TRY(type, user.ask({"--task", question.c_str()}));
  }
  task::TaskConfig given = options.given_task(type);
  HIPPOCRYPT_TRY_VOID(add_listed_terms(options, false, user.note, given));
  if (!given.terms->empty()) options.task = given;
  const task::ValueList& list = type_of(given).list;
  if (list.key != nullptr && (given.*list.values).empty()) {
    const std::string flag = fmt::format("--{}", list.key);
    const std::string text = fmt::format("{}, with commas between them", list.title);
    for (std::string& values = (options.task.*list.values).emplace_back(); values.empty();) {
      HIPPOCRYPT_TRY(values, user.ask({flag.c_str(), text.c_str()}));
    }
  }
  options.task = options.given_task(type);
  return {};
}

Status ask_for_privacy(DraftOptions& options, const Dialogue& user) {
  if (options.is_internal && !options.epsilon.is_open() && !options.is_without_noise()) {
    return Error{Errc::invalid_config, "--internal trains without noise; leave out --epsilon"};
  }
  if (options.epsilon.is_open() && !options.is_internal) {
    HIPPOCRYPT_TRY(std::string answer, user.ask(epsilon_question));
    options.epsilon = DraftNumber{std::move(answer)};
  }
  if (options.patients.is_open()) {
    HIPPOCRYPT_TRY(std::string answer, user.ask(patients_question));
    options.patients = DraftNumber{std::move(answer)};
  }
  if (options.is_without_noise() && !options.is_practice && !options.is_internal &&
      options.setting("privacy.ledger") != "run") {
    return Error{
        Errc::invalid_config,
        fmt::format(
            "epsilon inf trains without noise (privacy.noise_multiplier = 0), which would "
            "exhaust the patients' privacy account for good; give a finite epsilon, or add "
            "{}--practice if the notes are synthetic",
            options.is_study ? "" : "--internal for a model that stays in the hospital, or ")};
  }
  return {};
}

void add_tile_bounds(federation::FederationConfig draft, DraftOptions& options,
                     const OnNotice& note) {
  const auto text = model::open_model_text(draft.model.path.string());
  const auto shape = model::open_config(draft.model.path.string());
  if (!text || !shape) return;
  fit_local_layers(draft);
  const auto plan = federation::make_local_plan(draft, 0, federation::text_codec(*text), *shape);
  if (!plan) return;  // `plan` says why.
  // A tile is narrowed to fit the step only while the numbers of tiles are left open.
  const std::size_t tile = options.setting("encryption.tile_tokens").empty()
                               ? federation::most_tile_tokens(draft.encryption)
                               : draft.encryption.tile_tokens;
  const bool sends_steps =
      federation::Parts{draft}.model_stage() && steps_ask_server(draft, *shape);
  std::vector<std::string> settings;
  if (sends_steps) settings = close_step_settings(draft, *plan, tile);
  const bool widens_steps = sends_steps && settings.empty() && tile > draft.encryption.tile_tokens;
  if (!widens_steps)
    std::ranges::move(close_heldout_settings(draft, *plan, tile), std::back_inserter(settings));
  if (settings.empty()) return;
  options.settings.insert(options.settings.end(), settings.begin(), settings.end());
  note(Notice::info("token_bound",
                    "the blind server also learns these sizes, which are fitted to the notes: " +
                        word_list(settings, "and")));
}

Status add_token_bound(const federation::FederationConfig& draft, DraftOptions& options,
                       const Dialogue& user) {
  // If the notes cannot be planned, `plan` says why.
  const auto found = options.is_study ? Result<std::uint64_t>{0} : most_training_tokens(draft);
  std::uint64_t suggested = 0;
  if (found && *found > 0) {
    suggested = options.may_show_size() ? federation::close_bound(*found)
                                        : federation::round_token_bound(*found);
  }
  const char* const key = draft.token_bound_key();
  if (options.is_study || (!options.may_show_size() && !options.accepts_found))
    return ask_for_token_bound(options, key, suggested, user);
  if (suggested == 0) return {};
  options.settings.push_back(fmt::format("{}={}", key, suggested));
  user.note(Notice::info(
      "token_bound", fmt::format("{} = {} is rounded up from the notes; the blind server learns "
                                 "this size, and none of a single note",
                                 key, suggested)));
  return {};
}

}  // namespace hippocrypt::app
