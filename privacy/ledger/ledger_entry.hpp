#pragma once
// One row of the privacy ledger: everything that the accountant and an auditor need, and its hash.

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <vector>

#include "base/sha256.hpp"
#include "hippocrypt/result.hpp"
#include "privacy/accounting/cohort_limit.hpp"
#include "privacy/accounting/noise_sharing.hpp"
#include "privacy/accounting/rdp_accountant.hpp"
#include "privacy/ledger/dp_sgd_choices.hpp"

namespace hippocrypt::privacy {

/// Which inputs are neighbours: data sets that differ by one unit, any two sequences (local
/// privacy), or data sets in which one unit takes the place of another.
enum class NeighbouringRelation { add_remove, any_pair, replace_one };
/// What was run. DP-SGD hides patients or notes under add_remove or replace_one; the matrix
/// Gaussian mechanism (DP-Forward, arXiv:2309.06746) hides sequences under any_pair. The two are
/// never composed. An evaluation releases a noisy sum of clipped counts, and shares DP-SGD's
/// budget. Two kinds of rows have no steps: limit_raised records that a limit became looser, and
/// withdrawal that a patient has withdrawn (withdrawal_rows.hpp). The last two are steps of DP-SGD
/// in which a unit adds token counts or second moments in place of a gradient. They cost the same.
enum class Mechanism {
  poisson_sampled_gaussian,
  matrix_gaussian,
  evaluation_gaussian,
  limit_raised,
  withdrawal,
  token_count_gaussian,
  second_moment_gaussian
};
/// What keeps the patients that are trained on apart from those that are scored.
enum class PatientSplit {
  unknown,  ///< nothing: a row of an earlier release, or an evaluation on all patients
  of_run,   ///< the split that the run's notes give
  id_hash   ///< the hash of the patient's ID, which is the same in every run
};
/// How the noise is made: of doubles (rows of earlier versions), or exactly on a grid of whole
/// numbers.
enum class NoiseKind { gaussian_doubles, discrete_gaussian };

inline constexpr std::array relation_names{"add_remove", "any_pair", "replace_one"};
inline constexpr std::array mechanism_names{"poisson_sampled_gaussian",
                                            "matrix_gaussian",
                                            "evaluation_gaussian",
                                            "limit_raised",
                                            "withdrawal",
                                            "token_count_gaussian",
                                            "second_moment_gaussian"};
inline constexpr std::array split_names{"unknown", "of_run", "id_hash"};
inline constexpr std::array noise_names{"gaussian_doubles", "discrete_gaussian"};

inline std::string_view to_string(NeighbouringRelation relation) {
  return name_among(relation_names, relation);
}
inline std::string_view to_string(Mechanism mechanism) {
  return name_among(mechanism_names, mechanism);
}
inline std::string_view to_string(NoiseKind noise) { return name_among(noise_names, noise); }
inline std::string_view to_string(PatientSplit split) { return name_among(split_names, split); }

/// What one row pays for: `steps` steps of DP-SGD with the same constants, or `steps` releases of
/// every sequence with sampling rate 1.
struct LedgerEntry {
  std::string run;
  std::string hospital;
  std::uint64_t round = 0;
  Hash256 dataset{};  ///< keyed fingerprint of the notes; earlier releases used no key
  PrivacyUnit unit = PrivacyUnit::patient;
  NeighbouringRelation relation = NeighbouringRelation::add_remove;
  Mechanism mechanism = Mechanism::poisson_sampled_gaussian;
  std::string sampler;  ///< UniformSource::name()
  double sampling_rate = 0;
  /// What is accounted: standard deviation over sensitivity. With adaptive clipping the noise on
  /// the gradient is larger, since the count of clipped units is released as well; for the matrix
  /// Gaussian the sensitivity is 2·clip.
  double noise_multiplier = 0;
  double clip = 0;  ///< of the whole contribution: sqrt(sum of C_l^2) with one norm a layer
  std::uint64_t steps = 0;
  double delta = 0;                 ///< that belongs to the limits in `cohorts`
  double overflow_probability = 0;  ///< per step, see overflow.hpp
  std::string noise_source;         ///< random_source_name()
  std::int64_t unix_time_s = 0;
  std::string software_version;
  Clipping clipping = Clipping::flat;
  NoiseKind noise = NoiseKind::gaussian_doubles;
  PatientSplit split = PatientSplit::unknown;
  NoiseSharing sharing = {};  ///< With shared noise, noise_multiplier is that of an opened sum.
  Hash256 roster{};           ///< It identifies the hospitals that shared the noise.
  /// Those that are charged, with their limits at that time. Empty: the first, at an unknown limit.
  std::vector<CohortLimit> cohorts = {};

  /// Errors: out_of_range, naming the field, its value and what is allowed.
  Status check() const;
  SampledGaussian event() const {
    return {sampling_rate, noise_multiplier, steps, relation == NeighbouringRelation::replace_one};
  }
  /// Returns the mechanism that remains if all other hospitals collude.
  SampledGaussian collusion_event() const {
    return {sampling_rate, sharing.share_multiplier(noise_multiplier), steps, event().replaces};
  }
};

/// The fields that entries have had since version 1, in the order of their columns and of the hash.
template <class Entry>
auto first_fields(Entry& entry) {
  return std::tie(entry.run, entry.hospital, entry.round, entry.dataset, entry.unit, entry.relation,
                  entry.mechanism, entry.sampler, entry.sampling_rate, entry.noise_multiplier,
                  entry.clip, entry.steps, entry.delta, entry.overflow_probability,
                  entry.noise_source, entry.unix_time_s, entry.software_version);
}

/// A field as it is stored and hashed: a choice by its name, all else as it is.
template <class Field>
decltype(auto) as_stored(const Field& field) {
  if constexpr (std::is_enum_v<Field>) {
    return to_string(field);
  } else if constexpr (std::is_same_v<Field, std::uint32_t>) {
    return std::uint64_t{field};
  } else if constexpr (std::is_same_v<Field, std::vector<CohortLimit>>) {
    return cohort_limits_text(field);
  } else {
    return field;
  }
}

/// Whether it pays for steps of DP-SGD; DP-Forward's rows are another claim and never added.
inline bool is_dp_sgd(const LedgerEntry& entry) {
  return entry.mechanism == Mechanism::poisson_sampled_gaussian ||
         entry.mechanism == Mechanism::token_count_gaussian ||
         entry.mechanism == Mechanism::second_moment_gaussian;
}
inline bool is_evaluation(const LedgerEntry& entry) {
  return entry.mechanism == Mechanism::evaluation_gaussian;
}
inline bool is_withdrawal(const LedgerEntry& entry) {
  return entry.mechanism == Mechanism::withdrawal;
}
inline bool spends_budget(const LedgerEntry& entry) {
  return is_dp_sgd(entry) || is_evaluation(entry);
}

/// Version 2 added clipping and noise kind, version 3 the split, version 4 shared noise, and
/// version 5 cohorts with their limits. Rows stay as they were written.
inline constexpr std::uint64_t ledger_row_version = 5;

/// An entry in its place in the chain.
struct LedgerRow {
  std::uint64_t id = 0;                        ///< 1, 2, 3 ... without a gap
  std::uint64_t version = ledger_row_version;  ///< which fields the hash covers
  LedgerEntry entry;
  Hash256 previous{};  ///< hash of row id - 1; zeros for the first
  Hash256 hash{};
};

/// Longest text field.
inline constexpr std::size_t max_ledger_text_bytes = 256;
/// Most steps in one row, and largest round.
inline constexpr std::uint64_t max_ledger_steps = std::uint64_t{1} << 32;
/// Largest noise multiplier and clip: far beyond use, and small enough that no formula overflows.
inline constexpr double max_noise_multiplier = 1e9;
inline constexpr double max_clip = 1e30;

/// SHA-256 over the version, the id, every field (lengths prefixed, doubles by their bits) and the
/// previous hash.
Hash256 row_hash(const LedgerRow& row);

}  // namespace hippocrypt::privacy
