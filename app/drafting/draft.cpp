#include "app/drafting/draft.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "app/drafting/split_files.hpp"
#include "app/drafting/start.hpp"
#include "app/drafting/steps.hpp"
#include "app/pairing/hospital_pairing.hpp"
#include "app/planning/placement/local_layers.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/planned_count.hpp"
#include "app/settings/shared_settings.hpp"
#include "base/file.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/client/data/patient_unit.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/common/settings/row.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {
namespace {

bool declines_token_bound(const std::string& setting) {
  return setting == "head.tokens=" || setting == "training.max_hospital_tokens=";
}

/// An internal run does not inherit these, which were fitted to other notes.
bool is_fitted_to_notes(const std::string& setting) {
  return setting.starts_with("encryption.train_tiles=") ||
         setting.starts_with("encryption.eval_tiles=") ||
         setting.starts_with("training.accumulate=");
}

/// Pairs with the remote blind server that the options name, which becomes the default backend.
Status use_remote_server(DraftOptions& options, const Dialogue& user) {
  if (options.servers.empty()) return {};
  if (options.servers.size() > 1 || options.notes.size() > 1 || options.partition.is_asked()) {
    return Error{Errc::invalid_config,
                 "--server connects one hospital to one blind server; give it one pairing file and "
                 "one source of notes"};
  }
  if (options.oracle.starts_with("plain")) {
    return Error{Errc::invalid_config, "the backend " + options.oracle +
                                           " uses no server; leave out --backend or --server"};
  }
  HIPPOCRYPT_TRY(const auto site, site_of_server(options.servers.front(), user.note));
  options.settings.push_back("server.site=" + federation::settings::toml_string(site.string()));
  if (options.oracle.empty()) options.oracle = "encrypted";
  return {};
}

/// Chooses an adapter on the last quarter of a decoder's layers and keeps the hidden states below
/// it, so that each note crosses the blind server once. It changes nothing for a shallow model,
/// or if the options decide any of that themselves.
void send_notes_once(DraftOptions& options, const Dialogue& user) {
  constexpr std::size_t least_layers = 8;
  const auto shape = model::open_config(options.model);
  const bool has_start = !options.start.empty() || options.plans_start();
  if (!shape || (*shape)->is_encoder() || (*shape)->blocks < least_layers || has_start) return;
  for (const std::string& setting : options.settings) {
    for (const char* key : {"adapter.blocks", "adapter.start", "training.hidden_states", "engine.",
                            "privacy.dp_forward", "encryption.oracle", "encryption.backend",
                            "encryption.local_layers"}) {
      if (setting.starts_with(key)) return;
    }
  }
  const std::size_t layers = (*shape)->blocks / 4;
  options.settings.push_back(fmt::format("adapter.blocks=\"last:{}\"", layers));
  options.settings.emplace_back("training.hidden_states=\"keep\"");
  if (options.oracle == "encrypted")
    options.settings.push_back(fmt::format("encryption.local_layers={}", layers));
  user.note(Notice::info(
      "last_layers",
      fmt::format("adapter.blocks = last:{}, so that each note crosses the blind server once; an "
                  "adapter on all layers (--set adapter.blocks=all) may learn more, with far more "
                  "traffic",
                  layers)));
}

/// Makes a study's paths mean the same from any folder, and gives it a private evaluation.
void add_study_defaults(DraftOptions& options) {
  options.model = absolute_model(options.model);
  if (!options.start.empty()) options.start = std::filesystem::absolute(options.start);
  // Half leaves the held-out patients room for later runs. Beside a list, they may be plain.
  const double half = options.epsilon.value().value_or(0) / 2;
  if (half > 0 && !options.is_without_noise() && options.task.terms->empty() &&
      options.setting("evaluation.epsilon").empty())
    options.settings.push_back(fmt::format("evaluation.epsilon={}", half));
}

/// Makes the text for the options as they are, and reads it as its file will be read.
Result<Draft> draft_of(const DraftOptions& options, const std::vector<NotesSource>& sources,
                       const std::vector<HospitalName>& names) {
  std::string text = draft_text(options, sources, names);
  HIPPOCRYPT_TRY(Document document, Document::parse(text, options.output, {}));
  if (options.is_study && !count_overrides(document).empty() &&
      options.setting("privacy.budget").empty()) {
    HIPPOCRYPT_TRY(const auto count, read_planned_count(document, {"privacy.budget=inf"}));
    if (const double both = count.evaluation.counting.training.epsilon; both > 0)
      HIPPOCRYPT_TRY_VOID(document.apply(fmt::format("privacy.budget={}", both)));
  }
  HIPPOCRYPT_TRY(auto config, options.is_study
                                  ? read_federation(document, federation::PartyRole::hospital)
                                  : read_config(document));
  return Draft{std::move(text), std::move(document), std::move(config)};
}

/// Only a blind server learns anything about an internal run, and it gets a round number.
std::uint64_t bound_on(std::size_t count, const DraftOptions& options) {
  return options.plans_for_server() ? federation::close_bound(count) : count;
}

/// Lets a decoder without noise sample single notes, so that an epoch covers all of a patient's.
/// The notes of a labelled case belong together. Returns whether it has added the setting.
bool count_training_notes(DraftOptions& options, const NotesSurvey& survey) {
  if (options.publishes_task() || survey.most_notes <= survey.most_patients ||
      options.mentions("training.notes") || options.mentions("training.recipe") ||
      !options.task.labels.empty() || model::is_encoder(options.model))
    return false;
  // A partition's largest hospital has about its share of the notes.
  double share = 1;
  if (options.partition.is_asked()) {
    const double largest = options.patients.value().value_or(0);
    share = std::min(1.0, largest / static_cast<double>(survey.most_patients));
  }
  const double count = std::ceil(share * static_cast<double>(survey.most_notes));
  options.settings.push_back(fmt::format(
      "training.notes={}", bound_on(static_cast<std::size_t>(std::max(count, 1.0)), options)));
  return true;
}

/// Each note then crosses a blind server once, whatever the layers.
bool stores_rows(const DraftOptions& options, const Redraft& redraft) {
  if (options.is_activated) return false;  // Its tokens are added to the draft later.
  const Result<Draft> draft = redraft();
  return draft && federation::Parts{draft->config}.stored_rows();
}

/// Leaves out a task that only the notes have suggested, if the other settings do not allow it.
Result<Draft> first_draft(DraftOptions& options, const Inheritance& inherited,
                          const Redraft& redraft, NotesSurvey& survey) {
  Result<Draft> draft = redraft();
  const task::TaskConfig& task = options.task;
  if (!draft && survey.has_suggested_task && task.fields.empty() && !task.has_examples() &&
      !model::is_encoder(options.model)) {
    survey.remark = "The file declares no task, because its other settings do not allow " +
                    std::string{task.type} + ": " + draft.error().detail;
    options.task = {};
    draft = redraft();
  }
  if (draft || !inherited.has_settings) return draft;
  return draft.error().with_detail(draft.error().detail +
                                   "; `--set KEY=` leaves out a setting of the start");
}

/// Says which bounds on the padding the user has neither given nor declined.
struct OpenBounds {
  bool tokens = false, tiles = false;

  static OpenBounds of(const DraftOptions& options) {
    return {!options.mentions("head.tokens") && !options.mentions("training.max_hospital_tokens"),
            std::ranges::none_of(options.settings, is_fitted_to_notes)};
  }
};

/// What is measured goes into the file, and would outlast a change to a public base model.
void exclude_private_weights(DraftOptions& options, const OnNotice& note) {
  if (options.is_internal || !federation::has_statement(options.model)) return;
  const auto history = federation::read_model_statement(options.model);
  if (history && !history->lacks_noise()) return;
  options.measures_weights = false;
  note(Notice::warning("random_factor",
                       options.model +
                           (history ? " was trained without noise"
                                    : " has a privacy statement that cannot be read") +
                           ", so neither LoRA's frozen factor nor the scale of its weights is "
                           "measured on it"));
}

/// Adds the settings that depend on what the recipe has derived.
Result<Draft> add_measured_settings(DraftOptions& options, Draft draft, OpenBounds open,
                                    const Redraft& redraft, const Dialogue& user) {
  const federation::FederationConfig& config = draft.config;
  if (options.is_activated && !federation::Parts{config}.last_stage().skips_inputs) {
    HIPPOCRYPT_TRY_VOID(add_invocation(config, options));
    HIPPOCRYPT_TRY(draft, redraft());
  }
  const bool has_server =
      config.encryption.uses_server() && (options.oracle != "auto" || options.has_remote_server());
  const bool pads = federation::Parts{config}.passes_notes_ahead();
  // The bound that an internal run inherits was taken from other notes.
  if (has_server && pads && open.tokens && (config.token_bound() == 0 || options.is_internal)) {
    HIPPOCRYPT_TRY_VOID(add_token_bound(config, options, user));
    HIPPOCRYPT_TRY(draft, redraft());
  }
  if (has_server && open.tiles && options.is_internal && config.hospitals.size() == 1) {
    add_tile_bounds(config, options, user.note);
    HIPPOCRYPT_TRY(draft, redraft());
  }
  if (!wants_public_factor(config, options)) return draft;
  add_public_factor(config, options, user.note);
  return redraft();
}

}  // namespace

Result<Draft> draft_config(const DraftOptions& given, const Dialogue& user, NotesSurvey& survey) {
  DraftOptions options = given;
  options.settings = options.all_settings();
  HIPPOCRYPT_TRY_VOID(join_split_files(options, user.note));
  HIPPOCRYPT_TRY_VOID(check_partition(options));
  const OpenBounds open_bounds = OpenBounds::of(options);
  HIPPOCRYPT_TRY_VOID(use_remote_server(options, user));
  inherit_model(options, user);
  const Inheritance inherited = inherit_settings(options, user);
  std::erase_if(options.settings, declines_token_bound);
  if (open_bounds.tiles && options.is_internal && options.plans_for_server())
    std::erase_if(options.settings, is_fitted_to_notes);
  if (options.effort.empty()) options.effort = "standard";
  if (options.oracle.empty()) options.oracle = "auto";

  const bool is_interview = options.model.empty();
  HIPPOCRYPT_TRY(const auto sources, choose_task(options, inherited, user, survey));
  HIPPOCRYPT_TRY_VOID(check_no_split_is_trained(sources, options.hospitals));
  HIPPOCRYPT_TRY(auto names, name_hospitals(sources, options, user));
  inherit_hospital_settings(inherited, names);
  const bool derives_patients =
      options.patients.is_open() && (options.partition.is_asked() || options.is_internal);
  if (derives_patients)
    options.patients = DraftNumber::counted(bound_on(survey.most_patients, options));
  HIPPOCRYPT_TRY_VOID(ask_for_privacy(options, user));
  HIPPOCRYPT_TRY_VOID(plan_public_start(options, user));
  HIPPOCRYPT_TRY_VOID(settle_examples(
      options, options.is_study ? std::vector<NotesSource>{} : sources, is_interview, user));
  exclude_private_weights(options, user.note);
  const Redraft redraft = [&] { return draft_of(options, sources, names); };
  if (options.plans_for_server() && !stores_rows(options, redraft)) send_notes_once(options, user);
  if (options.is_study) add_study_defaults(options);

  HIPPOCRYPT_TRY(Draft draft, first_draft(options, inherited, redraft, survey));
  for (const std::size_t hospital : draft.config.all_hospitals())
    HIPPOCRYPT_TRY_VOID(federation::check_no_ignored_ids(draft.config, hospital));
  if (!options.is_study) HIPPOCRYPT_TRY_VOID(check_part_has_server(draft.config));
  HIPPOCRYPT_TRY(
      draft, settle_partition(options, derives_patients, std::move(draft), redraft, user, survey));
  if (count_training_notes(options, survey)) {
    HIPPOCRYPT_TRY(draft, redraft());
  }
  HIPPOCRYPT_TRY(draft, inherit_task_settings(options, inherited, std::move(draft), redraft, user));
  HIPPOCRYPT_TRY(draft,
                 add_measured_settings(options, std::move(draft), open_bounds, redraft, user));
  return add_public_pairs(options, std::move(draft), redraft, user);
}

Status Draft::write_invented_pairs() const {
  const std::filesystem::path& table = config.adapter.public_pairs;
  if (invented_pairs.empty() || is_there(table)) return {};
  return write_file_atomically(table, as_bytes(invented_pairs));
}

}  // namespace hippocrypt::app
