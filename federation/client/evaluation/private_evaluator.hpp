#pragma once
// A hospital's side of private evaluation. Counts are charged, then noised, then stored, and only
// then returned. A round that is asked for again gets the stored ones, so it has one release.

#include <filesystem>
#include <optional>

#include "federation/client/hospital_resources.hpp"
#include "federation/client/local_site.hpp"
#include "federation/common/crash_point.hpp"
#include "federation/common/messages.hpp"

namespace hippocrypt::federation {

class PrivateEvaluator {
 public:
  struct Parts {
    LocalSite& site;  ///< must outlive the evaluator
    ScoredUnits units;
    HospitalResources resources;
    std::filesystem::path folder;
    CrashHook on_point;
  };
  explicit PrivateEvaluator(Parts parts) : parts_{std::move(parts)} {}

  /// Returns the evaluation_values() that end the round's update. They are all 0 if no evaluation
  /// is due, or if this hospital cannot take part in it. Errors: cancelled, io, malformed, stale (a
  /// later round or another adapter was scored); with evaluation.only, also why it cannot.
  Result<std::vector<float>> answer(const RoundStart& start, const std::atomic<bool>& stop);

  /// Charges the run's remaining evaluations without making them, as far as the budget allows. A
  /// second call charges nothing. Errors: io, malformed, those of the ledger.
  Status pay_for_rest();

  /// Returns the last round with an evaluation in a hospital's folder, or 0. Errors: io, malformed.
  static Result<std::uint32_t> last_round(const std::filesystem::path& folder);

  /// Returns the warnings since the last call.
  std::vector<Notice> take_warnings() { return std::exchange(warnings_, {}); }

 private:
  Result<std::vector<float>> release(const RoundStart& start, const std::atomic<bool>& stop);
  Result<UnitCounts> score(const RoundStart& start, const std::atomic<bool>& stop);
  Status check_training_fits(const privacy::DpSgdParams& params, std::uint32_t round) const;
  void reach(std::string_view point, std::uint32_t round) const {
    if (parts_.on_point) parts_.on_point(point, round);
  }

  Parts parts_;
  std::vector<Notice> warnings_;
};

}  // namespace hippocrypt::federation
