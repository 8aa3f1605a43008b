#pragma once
// A run on the console: one line a round and at most one line a hospital and round. A brief console
// has lines for three rounds, and for those in which something goes wrong.

#include <map>
#include <string>
#include <vector>

#include "cli/support/progress.hpp"
#include "federation/report/metrics_event.hpp"

namespace hippocrypt::cli {

/// Hears the events of a run and writes to `progress`, which must outlive it. With more than
/// twelve hospitals only those get a line that did not contribute or whose budget is nearly spent.
class RoundConsole {
 public:
  /// A brief console prints only `most_of_a_code` notices of one code, and three times as many
  /// warnings; 0 means all.
  explicit RoundConsole(Progress& progress, std::size_t most_of_a_code = 0)
      : progress_{progress}, most_of_a_code_{most_of_a_code} {}

  void hear(const federation::metrics::Event& event);
  /// Lets every epsilon name the cohorts of the run.
  void name_cohorts(const std::vector<std::string>& cohorts);
  /// Returns " in the cohort 2025", or nothing if the run names no cohort.
  const std::string& cohort_words() const { return cohort_words_; }

 private:
  void on(const federation::metrics::RunStart& event);
  void on(const federation::metrics::Step& event);
  void on(const federation::metrics::Hospital& event);
  void on(const federation::metrics::Round& event);
  void on(const federation::metrics::RunEnd& event);
  template <class Other>
  void on(const Other& /*event*/) {}
  void begin(std::uint32_t round);
  bool is_brief() const { return progress_.options().is_brief; }
  bool begins_a_third(std::uint32_t round) const;
  bool is_left_out(const Notice& notice, bool is_highlight);
  void tell_briefly(const federation::metrics::Round& round);
  std::string summary(const federation::metrics::Round& round) const;
  std::vector<std::string> hospital_lines(const federation::metrics::Round& round) const;

  Progress& progress_;
  std::size_t most_of_a_code_;
  std::map<std::string, std::size_t> notices_heard_;  ///< by code
  std::size_t notices_left_out_ = 0;
  std::string last_absences_, cohort_words_;
  federation::metrics::RunStart start_;
  std::uint32_t round_ = 0;
  double last_loss_ = federation::metrics::unknown;
  std::map<std::string, federation::metrics::Hospital> parts_;  ///< of the present round
};

}  // namespace hippocrypt::cli
