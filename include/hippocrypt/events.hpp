#pragma once
// A run reports what happens as events. RunOptions::on_event receives them, and each line of the
// run's metrics.jsonl holds one. They contain exact counts and losses without noise, so they must
// stay in the hospital.

#include <cstdint>
#include <limits>
#include <map>
#include <string>
#include <variant>
#include <vector>

namespace hippocrypt::events {

/// Stands for a number that is not known. Test for it with std::isnan.
inline constexpr double unknown = std::numeric_limits<double>::quiet_NaN();

/// A run begins or resumes.
struct RunStart {
  std::string oracle;  ///< the compute backend
  std::uint32_t rounds_planned = 0;
  std::uint32_t steps_per_round = 0;
  std::uint32_t first_round = 1;  ///< above 1 in a resumed run
  std::string unit;               ///< of privacy: patient or note
  double delta = 0;
  std::map<std::string, double> budgets;        ///< epsilon by hospital; may be infinite
  std::map<std::string, std::string> settings;  ///< values as text, by key of the configuration
  /// The neighbouring relation of the privacy guarantee: add_remove, or replace_one where
  /// privacy.patients leaves patients out. It is empty at an aggregator that cannot know.
  std::string relation = {};
};

/// A hospital has taken a training step.
struct Step {
  std::string hospital;
  std::uint32_t round = 0;
  std::uint32_t step = 0;  ///< within the round, from 1
  double loss = unknown;   ///< mean over the batch; unknown for an empty batch
};

/// Summarises the last training.log_every steps of train().
struct LogInterval {
  std::uint64_t step = 0;  ///< the last one, counted through the whole run
  double loss = unknown;   ///< mean over the batches that were not empty
  double learning_rate = unknown;
  double epsilon = unknown;          ///< spent so far; not finite without noise
  double clip = unknown;             ///< the clipping norm of the last step
  std::uint64_t clipped_units = 0;   ///< patients or notes whose gradient was clipped
  std::uint64_t rejected_units = 0;  ///< those whose gradient was NaN or infinite
  double tokens_per_second = unknown;
  double collusion_epsilon = unknown;  ///< as in Hospital
};

/// Reports the held-out loss of train(): at the start, at the end, and as evaluate_every says.
struct Evaluation {
  std::uint64_t step = 0;  ///< steps taken so far
  double heldout_loss = unknown;
};

/// Says why a hospital is missing from a round.
struct Absence {
  std::string cause;   ///< silent, late, failed, sat out, refused or never joined
  std::string detail;  ///< for people; may be empty
};

/// An attempt at a round has ended.
struct Round {
  std::uint32_t round = 0;
  std::uint32_t attempt = 1;
  std::string outcome;  ///< closed, retried or skipped
  std::vector<std::string> contributed;
  std::map<std::string, Absence> absent;  ///< by hospital
  std::string note;                       ///< further remarks, such as on secure aggregation
  double seconds = unknown;
  std::uint64_t bytes_up = 0, bytes_down = 0;  ///< of all hospitals, without heartbeats
  double loss = unknown;                       ///< mean of the training losses
  double heldout_loss = unknown;               ///< mean over the hospitals that measured it
  double aggregation_error = unknown;          ///< relative, of plain FedAvg over both factors
  std::uint64_t resident_bytes = 0;            ///< of the process

  /// Returns whether the round produced a new global adapter.
  bool is_closed() const { return outcome == "closed"; }
};

/// A hospital has finished its part of a round. A real aggregator knows only its status and time.
struct Hospital {
  std::string hospital;
  std::uint32_t round = 0;
  std::string status;  ///< "contributed", or the cause of its absence
  std::string detail;
  double seconds = unknown;
  double epsilon = unknown;  ///< spent, including earlier runs on the same privacy account
  double delta = unknown;    ///< of that epsilon
  double budget = unknown;   ///< may be infinite
  std::uint64_t bytes_up = 0, bytes_down = 0;  ///< to and from the blind server
  double loss = unknown;                       ///< mean of the round's training losses
  double heldout_loss = unknown;               ///< of the adapter that the round began with
  std::uint64_t steps = 0;                     ///< of the run, including this round's
  /// With shared noise on the account, `epsilon` holds if at most `colluders` hospitals collude
  /// with the aggregator, and this one even if all others do. Otherwise it is unknown.
  double collusion_epsilon = unknown;
  std::uint32_t colluders = 0;
};

/// Carries a sentence of information for people.
struct Note {
  std::string source;       ///< a hospital or another party; empty for the run as a whole
  std::uint32_t round = 0;  ///< 0 outside rounds
  std::string text;
  std::string code = {};  ///< as in Notice; empty in the files of earlier releases
  /// A brief display should show it even if it hides others of its code. Files do not keep this.
  bool is_highlight = false;
};

/// Reports something that weakens privacy, security or the result. A front end should show it.
struct Warning {
  std::string source;       ///< a hospital or another party; empty for the run as a whole
  std::uint32_t round = 0;  ///< 0 outside rounds
  std::string text;
  std::string code = {};  ///< as in Notice; empty in the files of earlier releases

  /// Returns the text, preceded by its source if there is one.
  std::string message() const { return source.empty() ? text : source + ": " + text; }
};

/// Reports a Metric, or the task's measure, on held-out notes; `hospital` is empty for several.
struct MetricValue {
  std::string hospital;
  std::uint32_t round = 0;  ///< rounds completed; 0 before training
  std::string name;
  double value = unknown;
};

/// Training has ended. Only final values of metrics, and warnings about the result, may follow.
struct RunEnd {
  std::string status;  ///< finished, interrupted or failed
  std::string cause;
  std::map<std::string, std::string> failing;  ///< causes by hospital
  std::string adapter;                         ///< its folder; empty if there is none
  std::uint32_t rounds = 0;                    ///< completed
  double seconds = unknown;
};

}  // namespace hippocrypt::events

namespace hippocrypt {

/// Holds any event. Later versions add alternatives, so pick yours with std::get_if.
using Event = std::variant<events::RunStart, events::Step, events::Round, events::Hospital,
                           events::Note, events::RunEnd, events::Warning, events::MetricValue,
                           events::LogInterval, events::Evaluation>;

}  // namespace hippocrypt
