#include "federation/client/training/local_plan.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "federation/adapter/adapter_factory.hpp"
#include "federation/client/data/cohort_selection.hpp"
#include "federation/client/data/value_check.hpp"
#include "federation/client/evaluation/counting_plan.hpp"
#include "federation/client/features/feature_store.hpp"
#include "federation/client/training/capped_noise.hpp"
#include "federation/client/training/local_part.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/common/shared_noise.hpp"
#include "federation/common/training_size.hpp"
#include "privacy/accounting/overflow.hpp"
#include "task/config/task_type.hpp"
#include "task/example.hpp"
#include "task/generation/invocation.hpp"
#include "task/heads/head_tasks.hpp"
#include "task/survey.hpp"

namespace hippocrypt::federation {
namespace {

/// The probability that a lot overflows, as it is charged: the same for every hospital and all
/// patients. `probability` is this hospital's own. Errors: invalid_config when that is larger.
Result<double> overflow_of(const privacy::DpSgdParams& params, double probability,
                           std::uint64_t steps) {
  if (!is_private(params)) return probability;  // without noise no delta is claimed
  const double charged =
      params.sampling_rate < 1 ? privacy::charged_overflow(params.delta, steps) : 0;
  if (probability <= charged) return charged;
  return Error{
      Errc::invalid_config,
      fmt::format(
          "batches are too large for a step's token capacity (the fixed number of tokens that "
          "it processes): patients or notes would be dropped so often that delta would grow by "
          "{:.2g}, from {:g}; set privacy.patients to an upper bound such as 500, from which the "
          "capacity is derived, or raise encryption.train_tiles (groups of tokens in a "
          "micro-batch) or training.accumulate, or lower privacy.sampling_rate or "
          "training.max_patient_tokens",
          privacy::overflow_delta(probability, steps), params.delta)};
}

/// The configured constants. Errors: those of overflow_of.
Result<privacy::DpSgdParams> dp_params(const FederationConfig& config, std::size_t index,
                                       const std::vector<DataUnit>& units, bool is_capped) {
  if (is_capped && config.shares_noise()) {
    return Error{Errc::invalid_config,
                 "this hospital has more patients than privacy.patients, and leaving some out "
                 "would need more noise than the hospitals share; raise privacy.patients, or lower "
                 "this hospital's `share`"};
  }
  privacy::DpSgdParams params = configured_params(config, index, is_capped);
  const std::uint64_t steps = std::uint64_t{config.run.rounds} * config.run.steps_per_round;
  if (!Parts{config}.model_stage()) {
    // Stored features need no room in a micro-batch, so no batch overflows.
    HIPPOCRYPT_TRY(params.overflow_probability, overflow_of(params, 0, steps));
    return params;
  }
  const auto tokens = token_counts(units);
  const privacy::LotLimits limits{step_room(config.training, config.encryption).lot_capacity(),
                                  config.training.patient_step_tokens()};
  HIPPOCRYPT_TRY(const auto bound,
                 privacy::overflow_probability(tokens, params.sampling_rate, limits));
  HIPPOCRYPT_TRY(params.overflow_probability, overflow_of(params, bound.probability, steps));
  return params;
}

std::vector<Notice> annotation_notices(const FederationConfig& config, const HospitalNotes& own) {
  if (!type_of(config.task).has_answers) return {};
  task::TaskSurvey survey;
  survey.add(own.file, /*counts_quotes=*/false);
  std::vector<Notice> notices =
      survey.annotation_warnings(0, config.task, config.hospitals[own.index].note_fields.annotated,
                                 !Parts{config}.readout().generates);
  std::ranges::move(unlisted_value_warnings(config.task, own.file.notes),
                    std::back_inserter(notices));
  return notices;
}

/// Warns if the recipe lets a run without noise draw clearly less than all of its text.
void add_epoch_warning(const FederationConfig& config, HospitalData& data) {
  constexpr double least_epochs = 0.8;
  const auto size = TrainingSize::of(config);
  const bool is_derived =
      std::ranges::count(config.derived, "run.rounds", &DerivedSetting::key) > 0;
  if (!size || !is_derived || is_private(config.privacy) || Parts{config}.stored_rows() ||
      config.training.epochs > 0)
    return;
  std::size_t tokens = 1;
  for (const DataUnit& unit : data.train) tokens += unit.adapted_tokens();
  const double epochs =
      size->epochs * static_cast<double>(data.training_tokens()) / static_cast<double>(tokens);
  if (epochs >= least_epochs) return;
  data.report.warnings.push_back(Notice::warning(
      "few_epochs", fmt::format("this run takes only {} over the notes' text, so much of it is "
                                "never seen; raise training.epochs from {:.2g}",
                                epochs_text(epochs), size->epochs)));
}

void add_hospital_warnings(const FederationConfig& config, const HospitalNotes& own,
                           std::vector<Notice>& warnings) {
  if (own.is_capped())
    warnings.push_back(Notice::warning("patients_capped", own.participants.advice));
  if (config.privacy.deidentify && config.hospitals[own.index].note_fields.markup == "keep") {
    warnings.push_back(Notice::warning(
        "markup_kept",
        "with markup = \"keep\", privacy.deidentify misses names that RTF or HTML escapes; leave "
        "the option out for a new run"));
  }
  if (config.evaluation.only) warnings.clear();  // They are about training.
  if (config.evaluation.is_enabled() && own.scored.size() < 2) {
    warnings.push_back(Notice::warning(
        "few_scored_patients",
        "fewer than two held-out patients can be scored, so this hospital adds little but noise to "
        "the evaluation; give its notes a split column"));
  }
}

}  // namespace

privacy::DpSgdParams configured_params(const FederationConfig& config, std::size_t index,
                                       bool is_capped) {
  const auto& privacy = config.privacy;
  privacy::DpSgdParams params;
  params.sampling_rate = privacy.sampling_rate;
  params.noise_multiplier = privacy.noise_multiplier;
  params.clip = privacy.clip;
  params.expected_lot = privacy.expected_lot;
  params.delta = privacy.delta;
  params.budget = config.given_budget(config.hospitals[index]);
  params.is_budget_default = config.has_default_budget(config.hospitals[index]);
  params.cohorts = config.charged_cohorts();
  const std::uint64_t steps = std::uint64_t{config.run.rounds} * config.run.steps_per_round;
  params.clipping = privacy.clipping;
  params.adaptive = {privacy.clip_quantile, privacy.clip_learning_rate, privacy.clip_count_noise};
  params.noise_schedule = {privacy.noise_schedule, privacy.final_noise_multiplier, steps,
                           privacy.schedule_stages};
  params.clip_schedule = {privacy.clip_schedule, privacy.final_clip, steps,
                          privacy.schedule_stages};
  params.sharing = config.noise_sharing();
  params.share_log2_sigma = share_log2_sigma(config);
  params.collusion_budget = config.collusion_budget_of(config.hospitals[index]);
  const Stage first = Parts{config}.stages().front();
  params.token_count_steps = first.token_count_steps;
  params.second_moment_steps = first.second_moment_steps;
  if (!is_capped) return params;
  params.relation = privacy::NeighbouringRelation::replace_one;
  params.noise_multiplier = capped_noise_multiplier(config);
  return params;
}

TextCodec text_codec(const model::ModelBundle& bundle) {
  TextCodec codec{bundle.tokenizer, bundle.special, bundle.chat};
  codec.is_encoder = bundle.model.config->is_encoder();
  return codec;
}

TextCodec text_codec(const model::ModelText& text) {
  return {text.tokenizer, text.special, text.chat};
}

std::size_t eval_capacity(const EncryptionConfig& encryption) {
  return std::size_t{encryption.eval_tiles} * encryption.tile_tokens;
}

Result<LocalPlan> make_local_plan(const FederationConfig& config, std::size_t index,
                                  TextCodec codec, const model::ModelConfig& model_config,
                                  RunNotes* run_notes) {
  HIPPOCRYPT_CHECK(config.training.notes == 0 || !is_private(config.privacy),
                   "a private run must sample and clip whole privacy units");
  HIPPOCRYPT_TRY(HospitalNotes notes,
                 run_notes != nullptr ? run_notes->take(index) : RunNotes{config}.take(index));
  if (config.evaluation.counts_patients())
    return make_counting_plan(config, std::move(notes), model_config);
  codec.deidentify = config.privacy.deidentify;
  codec.task = config.task;
  codec.is_encoder = model_config->is_encoder();
  codec.invocation_tokens = config.adapter.invocation_tokens.size();
  codec.labels_sentences = config.adapter.sentence_selector;
  if (Parts{config}.last_stage().skips_inputs)
    HIPPOCRYPT_TRY_VOID(task::check_invocation(codec, config.adapter.invocation()));
  const privacy::PatientSplit split = patient_split_of(notes.file.report);
  Participants& chosen = notes.participants;
  std::vector<Notice> of_annotations = annotation_notices(config, notes);
  HIPPOCRYPT_TRY(auto data, make_hospital_data(
                                std::move(notes.file), config.hospitals[index].notes_name(), codec,
                                config.training, config.privacy.unit, model_config->max_context,
                                eval_capacity(config.encryption), may_lack_patients(config)));
  HIPPOCRYPT_TRY(PublicSequences given,
                 first_local_part(config)->prepare_notes(codec, model_config, data));
  data.report.patients_beyond = chosen.beyond_cap;
  data.report.outside_share = chosen.outside_share;
  // An empty cohort has one unit without any text.
  const std::size_t units = data.training_tokens() > 0 ? data.train.size() : 0;
  std::ranges::move(training_warnings(config, data.report, units, model_config->max_context),
                    std::back_inserter(data.report.warnings));
  std::ranges::move(of_annotations, std::back_inserter(data.report.warnings));
  if (auto padded = padding_warning(config, data.train))
    data.report.warnings.push_back(std::move(*padded));
  if (auto doubt = task::case_warning(config.model.path.string(), codec.tokenizer))
    data.report.warnings.push_back(std::move(*doubt));
  add_epoch_warning(config, data);
  add_hospital_warnings(config, notes, data.report.warnings);
  HIPPOCRYPT_TRY(auto params, dp_params(config, index, data.train, notes.is_capped()));
  params.split = split;
  HIPPOCRYPT_TRY(auto adapter, make_initial_adapter(config, model_config));
  return LocalPlan{std::move(data),           params,
                   std::move(adapter),        std::move(chosen.identity),
                   std::move(notes.scored),   std::move(given.text),
                   std::move(given.synthetic)};
}

}  // namespace hippocrypt::federation
