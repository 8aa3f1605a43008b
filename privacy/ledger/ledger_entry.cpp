#include "privacy/ledger/ledger_entry.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

#include <fmt/core.h>

namespace hippocrypt::privacy {
namespace {

template <class Value>
Error not_allowed(const char* field, const Value& value, const char* allowed) {
  return {Errc::out_of_range,
          fmt::format("the ledger entry's {} is {}; it must be {}", field, value, allowed)};
}

Status check_text(const char* field, const std::string& text) {
  if (text.empty() || text.size() > max_ledger_text_bytes) {
    return not_allowed(field, fmt::format("{} bytes long", text.size()), "1 to 256 bytes");
  }
  return {};
}

/// Whole numbers as they are, doubles by their bits, all else with its length.
template <class Field>
void hash_field(Sha256& hash, const Field& field) {
  if constexpr (std::is_arithmetic_v<Field>) {
    hash.add_u64(std::bit_cast<std::uint64_t>(field));
  } else {
    hash.add_field(as_stored(field));
  }
}

/// False for NaN and for -0, which SQLite would not give back bit by bit.
bool is_stored_exactly(double value) { return !std::isnan(value) && !std::signbit(value); }

/// Whether the mechanism, the unit and the relation belong together.
Status check_claim(const LedgerEntry& entry) {
  const bool is_local = entry.mechanism == Mechanism::matrix_gaussian;
  if ((entry.unit == PrivacyUnit::sequence) != is_local) {
    return not_allowed(
        "unit", to_string(entry.unit),
        is_local ? "sequence for this mechanism" : "patient or note for this mechanism");
  }
  if ((entry.relation == NeighbouringRelation::any_pair) != is_local) {
    return not_allowed(
        "relation", to_string(entry.relation),
        is_local ? "any_pair for this mechanism" : "add_remove or replace_one for this mechanism");
  }
  if (!is_dp_sgd(entry) && entry.sampling_rate != 1.0) {
    return not_allowed("sampling rate", entry.sampling_rate, "1 for this mechanism");
  }
  const NoiseSharing& sharing = entry.sharing;
  if (sharing != NoiseSharing{} && sharing.colluders >= sharing.contributors) {
    return not_allowed("number of colluders", sharing.colluders, "below that of the contributors");
  }
  if (sharing.is_shared() && !is_dp_sgd(entry)) {
    return not_allowed("noise", "shared", "the hospital's own for this mechanism");
  }
  return {};
}

Status check_cohorts(const std::vector<CohortLimit>& cohorts) {
  if (cohorts.size() > most_cohorts_of_run)
    return not_allowed("number of cohorts", cohorts.size(), "at most 64");
  for (const auto& [name, limit, collusion_limit] : cohorts) {
    if (!is_cohort_name(name) || std::ranges::count(cohorts, name, &CohortLimit::cohort) > 1)
      return not_allowed("cohort", name, "a plain name that stands once");
    for (const double one : {limit, collusion_limit}) {
      if (!(one > 0)) return not_allowed("limit", one, "a value above 0, or infinity");
    }
  }
  return {};
}

}  // namespace

Status LedgerEntry::check() const {
  HIPPOCRYPT_TRY_VOID(check_text("run", run));
  HIPPOCRYPT_TRY_VOID(check_text("hospital", hospital));
  HIPPOCRYPT_TRY_VOID(check_text("sampler", sampler));
  HIPPOCRYPT_TRY_VOID(check_text("noise source", noise_source));
  HIPPOCRYPT_TRY_VOID(check_text("software version", software_version));
  if (round > max_ledger_steps) return not_allowed("round", round, "at most 2^32");
  if (mechanism == Mechanism::limit_raised || is_withdrawal(*this)) {
    if (steps != 0) return not_allowed("steps", steps, "0 for a raised limit or a withdrawal");
  } else if (steps == 0 || steps > max_ledger_steps) {
    return not_allowed("steps", steps, "1 to 2^32");
  }
  if (!(sampling_rate > 0.0 && sampling_rate <= 1.0)) {
    return not_allowed("sampling rate", sampling_rate, "a value in (0, 1]");
  }
  if (!(noise_multiplier <= max_noise_multiplier) || !is_stored_exactly(noise_multiplier)) {
    return not_allowed("noise multiplier", noise_multiplier, "a value from 0 to 1e9");
  }
  if (!(clip > 0.0 && clip <= max_clip)) {
    return not_allowed("clip", clip, "a value above 0 and at most 1e30");
  }
  if (!(delta > 0.0 && delta < 1.0)) return not_allowed("delta", delta, "a value inside (0, 1)");
  if (!is_stored_exactly(overflow_probability) || overflow_probability > 1.0) {
    return not_allowed("overflow probability", overflow_probability, "a value in [0, 1]");
  }
  HIPPOCRYPT_TRY_VOID(check_cohorts(cohorts));
  return check_claim(*this);
}

Hash256 row_hash(const LedgerRow& row) {
  const LedgerEntry& entry = row.entry;
  Sha256 hash;
  hash.add_field(fmt::format("hippocrypt privacy ledger row, version {}", row.version));
  hash.add_u64(row.id);
  std::apply([&](const auto&... field) { (hash_field(hash, field), ...); }, first_fields(entry));
  if (row.version >= 2) {
    hash.add_field(to_string(entry.clipping)).add_field(to_string(entry.noise));
  }
  if (row.version >= 3) hash.add_field(to_string(entry.split));
  if (row.version >= 4) {
    hash.add_u64(entry.sharing.contributors);
    hash.add_u64(entry.sharing.colluders);
    hash.add_field(ByteView{entry.roster});
  }
  if (row.version >= 5) hash.add_field(cohort_limits_text(entry.cohorts));
  hash.add_field(ByteView{row.previous});
  return hash.finish();
}

}  // namespace hippocrypt::privacy
