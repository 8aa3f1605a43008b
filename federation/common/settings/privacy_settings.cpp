// [privacy], [privacy.dp_forward].

#include "federation/common/settings/tables.hpp"

namespace hippocrypt::federation {
namespace {

using namespace settings;

constexpr std::array units{PrivacyUnit::patient, PrivacyUnit::note};
constexpr std::array ledger_places{LedgerPlace::dataset, LedgerPlace::run};
constexpr std::array noise_modes{NoiseMode::own, NoiseMode::shared};
constexpr std::array clippings{Clipping::flat, Clipping::per_layer, Clipping::adaptive};
constexpr std::array privacy_schedules{StepScheduleKind::constant, StepScheduleKind::linear,
                                       StepScheduleKind::exponential, StepScheduleKind::step};
constexpr RealRule run_epsilon{
    "above 0 and finite (for no noise, set noise_multiplier = 0 instead)", 0, infinite,
    Includes::neither};
// The limits of privacy::DpSgdParams.
constexpr RealRule noise_or_none{"from 0 to 1e9", 0, 1e9, Includes::both};
constexpr RealRule some_noise{"above 0 and at most 1e9", 0, 1e9, Includes::high};
constexpr RealRule norm{"above 0 and at most 1e30", 0, 1e30, Includes::high};
// Those of privacy::gaussian_noise_multiplier and privacy::MatrixGaussianParams.
constexpr RealRule release_epsilon{"above 0 and at most 1e6", 0, 1e6, Includes::high};
constexpr RealRule release_noise{"from 1e-6 to 1e9", 1e-6, 1e9, Includes::both};

}  // namespace

SettingRows settings_of(PrivacyConfig& config) {
  return {
      {"epsilon", real(config.epsilon, run_epsilon), Use::other,
       "privacy budget (epsilon) for the whole run; lower is more private. `noise_multiplier` and "
       "`budget` are derived from it",
       "(none)"},
      {"patients", whole(config.patients, {1, 1'000'000'000}), Use::other,
       "public upper bound on the patients per hospital. A hospital with more trains on only this "
       "many, at a [higher epsilon](explanation/privacy.md#patient-subsampling). `expected_lot`, "
       "the token capacity of a step and, above 10,000, `delta` are derived from it. All parties "
       "know it, so give a round number, not the true count",
       "(none)"},
      {"unit", choice(config.unit, units), Use::result,
       "privacy unit: what is sampled, clipped and protected as one"},
      {"noise_multiplier", real(config.noise_multiplier, noise_or_none), Use::result,
       "noise multiplier (sigma) of DP-SGD. The noise has a standard deviation of sigma × `clip`; "
       "0 is allowed only if every budget is `inf`"},
      {"clip", real(config.clip, norm), Use::result,
       "clipping norm: the maximum L2 norm of one patient's (or note's) gradient"},
      {"sampling_rate", real(config.sampling_rate, rate), Use::result,
       "Poisson sampling rate: the probability that a patient is in the batch of a step"},
      {"expected_lot", real(config.expected_lot, above_zero), Use::result,
       "divisor of a batch's summed gradients, which should be `sampling_rate` × patients. It does "
       "not change the batches; `training.batch_size` does"},
      {"delta", real(config.delta, probability), Use::result,
       "delta of the (epsilon, delta) privacy guarantee; choose it below 1 / patients"},
      {"budget", real(config.budget, privacy_budget), Use::other,
       "maximum epsilon that a hospital may spend on a cohort over all its runs. Stating it "
       "changes [the account's limit](how-to/budgets.md#the-limit)",
       "(the account's limit, or else `epsilon`)"},
      {"cohorts", Values{&config.cohorts}, Use::result_if_set,
       "[cohorts](how-to/second-year.md) of patients that the run uses and "
       "charges; patients who were never used join the last one",
       "`[\"first\"]`"},
      {"noise", choice(config.noise, noise_modes), Use::result_if_set,
       "who adds the noise. `own`: each hospital adds all of it, and relies on nobody. `shared`: "
       "each adds [a share](explanation/shared-noise.md), and relies on at most `secagg.colluders` "
       "hospitals siding with the aggregator"},
      {"collusion_budget", real(config.collusion_budget, privacy_budget), Use::other,
       "with shared noise: maximum epsilon over all runs of a hospital if all other hospitals "
       "collude"},
      {"ledger", choice(config.ledger, ledger_places), Use::other,
       "where spent epsilon is recorded. `dataset`: one privacy account for all runs of a "
       "hospital; `run`: a ledger for each run, for synthetic notes only"},
      {"public", flag(config.is_public), Use::result_if_set,
       "`train` only, as `--public`: the notes are [public or synthetic](how-to/start-adapter.md), "
       "so they are learned without noise and at no privacy cost"},
      {"internal", flag(config.is_internal), Use::result_if_set,
       "`train` only, as `--internal`: the model [stays in the hospital](how-to/start-adapter.md), "
       "so "
       "it "
       "is trained without noise and charges no account"},
      {"ledger_home", path(config.ledger_home), Use::other,
       "folder of the privacy accounts. Without it `$HIPPOCRYPT_HOME`, else `hippocrypt` in "
       "`$XDG_DATA_HOME` or in `~/.local/share`",
       "(the user's)"},
      {"deidentify", flag(config.deidentify), Use::other,
       "mask names, dates and other identifiers before notes are tokenized "
       "([deidentify.md](how-to/deidentify.md))"},
      {"constant_time", flag(config.constant_time), Use::other,
       "pad every step to the duration of a full batch, so that a "
       "round's duration does not reveal the batch sizes "
       "([privacy.md](explanation/privacy.md#time))"},
      {"clipping", choice(config.clipping, clippings), Use::result,
       "how gradients are clipped. `flat`: one norm over all trained values. `per_layer`: each "
       "adapted matrix is clipped separately, to `clip` over the square root of their number. "
       "`adaptive`: the norm starts at `clip` and tracks a quantile of the patients' norms"},
      {"clip_quantile", real(config.clip_quantile, zero_to_one), Use::result,
       "`adaptive` only: target fraction of patients whose gradient is not clipped"},
      {"clip_learning_rate",
       real(config.clip_learning_rate, {"above 0 and at most 10", 0, 10, Includes::high}),
       Use::result, "`adaptive` only: learning rate of the clipping norm"},
      {"clip_count_noise", real(config.clip_count_noise, some_noise), Use::result,
       "`adaptive` only: noise (sigma) on the count of unclipped patients; above half of "
       "`noise_multiplier`. The gradient gets more noise, so that both together cost what "
       "`noise_multiplier` says"},
      {"noise_schedule", choice(config.noise_schedule, privacy_schedules), Use::result,
       "how the noise changes, from `noise_multiplier` at the first step to "
       "`final_noise_multiplier` at the last. Each "
       "step is charged with its own sigma"},
      {"final_noise_multiplier", real(config.final_noise_multiplier, some_noise), Use::result,
       "noise multiplier at the last step", "(required with a schedule)"},
      {"clip_schedule", choice(config.clip_schedule, privacy_schedules), Use::result,
       "how the clipping norm changes, from `clip` at the first step to `final_clip` at the last; "
       "not with `adaptive`"},
      {"final_clip", real(config.final_clip, norm), Use::result, "clipping norm at the last step",
       "(required with a schedule)"},
      {"schedule_stages", whole(config.schedule_stages, {2, 1'000'000}), Use::result,
       "`step` schedules only: the number of equally long stages"},
  };
}

SettingRows settings_of(DpForwardConfig& config) {
  return {
      {"epsilon", real(config.epsilon, release_epsilon), Use::result,
       "epsilon of one release of a sequence. It is not an epsilon of the adapter and does not "
       "count towards `privacy.budget`"},
      {"noise_multiplier", real(config.noise_multiplier, release_noise), Use::result,
       "instead of `epsilon`: the noise's standard deviation over the sensitivity 2·`clip`",
       "(derived from `epsilon`)"},
      {"delta", real(config.delta, probability), Use::result, "delta of one release"},
      {"clip", real(config.clip, norm), Use::result,
       "maximum Frobenius norm of a sequence's matrix of embeddings"},
      {"tokens", whole(config.tokens, {1, 1'000'000}), Use::result,
       "every sequence is padded to this length; at least `max_note_tokens`", "`max_note_tokens`"},
      {"budget", real(config.budget, privacy_budget), Use::other,
       "maximum epsilon of all releases of a hospital's sequences together"},
  };
}

}  // namespace hippocrypt::federation
