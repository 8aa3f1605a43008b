#pragma once
// The sections [privacy] and [privacy.dp_forward] of a federation's file.

#include <cstdint>
#include <filesystem>
#include <limits>
#include <string>
#include <vector>

#include "privacy/ledger/dp_sgd_choices.hpp"

namespace hippocrypt::federation {

using privacy::Clipping;
using privacy::PrivacyUnit;  // a patient or a note
using privacy::StepScheduleKind;

/// Where a hospital's ledger lives: in the user's ledger home, so that every run on the same
/// patients is on one account, or in the run folder, for simulations on data that is nobody's.
enum class LedgerPlace : std::uint8_t { dataset, run };
/// Says whether a hospital adds all of the noise to its update, or a share of it to a masked sum.
enum class NoiseMode : std::uint8_t { own, shared };

const char* to_string(LedgerPlace place);
const char* to_string(NoiseMode mode);

struct PrivacyConfig {
  PrivacyUnit unit = PrivacyUnit::patient;
  double epsilon = 0;          ///< of all steps of the run; 0: not given
  std::uint64_t patients = 0;  ///< no hospital trains on more; a public number; 0: not given
  double noise_multiplier =
      1.0;                      ///< sigma: noise std is sigma·clip; 0 only with an infinite budget
  double clip = 1.0;            ///< L2 bound on one unit's gradient
  double sampling_rate = 0.05;  ///< q of the Poisson sampling
  double expected_lot = 32;     ///< what the noisy sum is divided by: a constant, not a count
  double delta = 1e-5;
  double budget = std::numeric_limits<double>::infinity();  ///< epsilon; a hospital may set its own
  LedgerPlace ledger = LedgerPlace::dataset;
  std::filesystem::path ledger_home;  ///< empty: the user's (ledger_place.hpp)
  Clipping clipping = Clipping::flat;
  double clip_quantile = 0.5;       ///< adaptive: the share of units that should be within the norm
  double clip_learning_rate = 0.2;  ///< adaptive: how fast the norm moves
  double clip_count_noise = 10;     ///< adaptive: sigma of the count of such units
  StepScheduleKind noise_schedule = StepScheduleKind::constant;
  double final_noise_multiplier = 1.0;  ///< at the last step, with a noise_schedule
  StepScheduleKind clip_schedule = StepScheduleKind::constant;
  double final_clip = 1.0;            ///< at the last step, with a clip_schedule
  std::uint32_t schedule_stages = 4;  ///< of `step` schedules
  bool deidentify = false;            ///< mask identifiers in the notes before they become tokens
  bool constant_time = false;         ///< a round takes as long as one of full batches
  bool is_public = false;             ///< the notes need no protection, so nothing is noised
  /// Set by --first-use, never by a file: the user states that a new account's patients were never
  /// trained on.
  bool is_first_use = false;
  /// Set by --allow-overlap, never by a file: a new account may have notes that were used before.
  bool allows_overlap = false;
  /// Set by --allow-not-private or by a hospital's site file, never by the shared settings.
  bool allows_not_private = false;
  bool is_internal = false;  ///< the model stays in the hospital, so nothing is noised or charged
  /// Set by the recipe, never by a file: an internal run stays near its start (kept_start.hpp).
  bool keeps_start = false;
  NoiseMode noise = NoiseMode::own;
  /// It limits the epsilon that holds if all other hospitals collude; a hospital may set its own.
  double collusion_budget = std::numeric_limits<double>::infinity();
  /// Set by the loader if the file states no budget, so that an account's own limit holds.
  bool is_budget_default = false;
  std::vector<std::string> cohorts = {};  ///< that are used and charged; empty: the first
};

/// Returns whether a run trains with differential privacy. It takes the run's PrivacyConfig, or
/// whatever is derived from that: its DP-SGD parameters, its record or its statement.
template <class Settings>
bool is_private(const Settings& settings) {
  return settings.noise_multiplier > 0;
}

/// Embeddings with noise on them (privacy/dp_forward) instead of the embeddings themselves.
struct DpForwardConfig {
  double epsilon = 8;           ///< of one release of a sequence; unless there is a multiplier
  double noise_multiplier = 0;  ///< standard deviation over the sensitivity 2·clip; 0: by epsilon
  double delta = 1e-5;
  double clip = 1;           ///< Frobenius norm of a sequence's matrix
  std::uint32_t tokens = 0;  ///< that every sequence is padded to; 0: training.max_note_tokens
  double budget = std::numeric_limits<double>::infinity();  ///< epsilon of all releases together
};

}  // namespace hippocrypt::federation
