#pragma once
// Internal to cli/console: a run as its page shows it while it goes on.

#include <filesystem>
#include <map>
#include <mutex>
#include <nlohmann/json.hpp>
#include <string>

#include <set>
#include "app/records/runs/run_budgets.hpp"
#include "federation/common/run_record.hpp"
#include "federation/report/attendance.hpp"
#include "federation/report/metrics_reader.hpp"

namespace hippocrypt::cli {

/// Keeps of the metrics what is true now, whatever their length; read on from where it was. For any
/// number of threads.
class LiveRun {
 public:
  explicit LiveRun(std::filesystem::path folder);

  /// {run, status, control, oracle, rounds, rounds_planned, progress, seconds, seconds_left, loss,
  /// heldout_loss, server_bytes, aggregator_bytes, hospitals[{name, title, status, detail, epsilon,
  /// budget, loss, rounds, late_rounds, round_seconds}], notes[], warnings[], failure, step,
  /// steps_planned, charged_nothing}, the fields of run_outcome(), and at an aggregator each
  /// hospital's connection and since; what is not known is null. Errors: those of load_run_record.
  Result<nlohmann::ordered_json> look();

 private:
  void take(const federation::metrics::RunStart& event);
  void take(const federation::metrics::Step& event);
  void take(const federation::metrics::Round& event);
  void take(const federation::metrics::Hospital& event);
  void take(const federation::metrics::Note& event);
  void take(const federation::metrics::Warning& event);
  void take(const federation::metrics::RunEnd& event);
  template <class Other>
  void take(const Other& /*event*/) {}
  void add_stopped_charges(federation::RunRecord& record);
  bool has_charged_nothing(const federation::RunRecord& record) const;
  double progress() const;
  double seconds_left(const federation::RunRecord& record) const;
  nlohmann::ordered_json hospitals(const federation::RunRecord& record) const;

  const std::filesystem::path folder_;
  std::mutex mutex_;  // guards all below
  federation::metrics::MetricsFollower metrics_;
  federation::metrics::RunStart start_;
  federation::metrics::Round last_;
  std::uint32_t completed_ = 0;
  std::uint32_t round_ = 1;                     ///< under way
  std::map<std::string, std::uint32_t> steps_;  ///< of that round, by hospital
  double seconds_ = 0, heldout_loss_ = federation::metrics::unknown;
  std::uint64_t server_bytes_ = 0, aggregator_bytes_ = 0;           ///< of all hospitals, both ways
  std::map<std::string, federation::metrics::Hospital> hospitals_;  ///< the last word of each
  federation::metrics::AttendanceList attendance_;
  std::vector<std::string> notes_;     ///< the latest
  std::vector<std::string> warnings_;  ///< the first ones, each once
  std::string no_noise_;               ///< the one among them that the final statement repeats
  std::string cause_;                  ///< of the end
  std::optional<std::vector<app::HospitalBudget>> stopped_budgets_;
};

}  // namespace hippocrypt::cli
