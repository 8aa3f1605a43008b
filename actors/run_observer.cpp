#include "actors/run_observer.hpp"

#include <algorithm>
#include <cmath>

#include "base/file.hpp"
#include "base/resident_memory.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/adapter/early_end.hpp"
#include "federation/adapter/study_origin.hpp"
#include "federation/evaluation/evaluation_file.hpp"
#include "federation/report/round_event.hpp"

namespace hippocrypt::actors {

namespace metrics = federation::metrics;

namespace {

/// The round that only scores the final adapter is not one of the run's rounds for users.
Event final_evaluation_note(const metrics::Round& round) {
  std::string text = round.is_closed()
                         ? round.note
                         : "the final evaluation is " + round.outcome + ": " + round.note;
  for (const auto& [name, absence] : round.absent)
    text += "; " + name + " absent: " + absence.cause;
  return metrics::event_of(Notice::info("evaluation", std::move(text)), "aggregator");
}

}  // namespace

RunObserver::RunObserver(const std::filesystem::path& run_folder, federation::RunRecord& record,
                         OnEvent on_event)
    : run_folder_{run_folder},
      record_{record},
      on_event_{std::move(on_event)},
      metrics_{run_folder / "metrics.jsonl", record.run} {}

void MeanLoss::add(double loss) {
  if (!std::isfinite(loss)) return;
  sum += loss;
  ++count;
}

Status keep_scores(const std::filesystem::path& run_folder,
                   std::optional<federation::EvaluationResult> scores) {
  const auto file = run_folder / "adapter" / federation::evaluation_file;
  if (!scores) return is_there(file) ? remove_file(file) : Status{};
  // The settings do not say whether the run has begun from another run's adapter.
  if (const auto origin = federation::read_kept_origin(run_folder); origin && !origin->empty())
    scores->starts_untrained = false;
  return write_file_atomically(file, encode_evaluation(*scores));
}

void RunObserver::hear(const Heard& heard) {
  std::visit([this](const auto& message) { take(message); }, heard);
}

Status RunObserver::keep_evaluation(const federation::FederationConfig& config) {
  // An earlier process may have held some rounds.
  const auto early_end = federation::early_end_of(run_folder_);
  record_.rounds = std::min(early_end.value_or(UINT32_MAX), record_.rounds_planned);
  if (!config.evaluation.is_enabled() || (early_end && evaluation_.empty())) return {};
  HIPPOCRYPT_TRY(const auto result,
                 with_history(federation::EvaluationResult::of(config), evaluation_));
  record_.rounds = result.history.rounds_trained;
  return keep_scores(run_folder_, result);
}

void RunObserver::take(const federation::RunOrigin& origin) {
  const auto received = federation::ReceivedOrigin::decode(origin.document);
  const Status kept = received ? received->keep(run_folder_) : Status{received.error()};
  if (kept) return;
  // An earlier, shorter origin must not stand for this one.
  static_cast<void>(remove_file(run_folder_ / "origin.json").has_value());
  const std::string text = "the adapter's origin stays unknown: " + to_string(kept.error());
  tell(metrics::event_of(Notice::info("not_saved", text), "aggregator"));
}

Status RunObserver::keep_adapter(const federation::FederationConfig& config,
                                 model::LoraAdapter start, federation::StatedRun run) {
  const auto folder = run_folder_ / "adapter";
  HIPPOCRYPT_TRY(auto statement, federation::read_origin(run_folder_));
  add_planned_count(config, statement);
  if (config.privacy.is_public) {
    statement.public_runs.push_back(record_.run);
  } else {
    statement.add(std::move(run));
  }
  HIPPOCRYPT_TRY_VOID(write_adapter(config, std::move(start), *final_, statement, folder));
  record_.adapter = folder.string();
  return {};
}

Status RunObserver::end(const Status& outcome, bool is_pause) {
  using federation::RunStatus;
  if (outcome) {
    record_.status = RunStatus::finished;
  } else if (record_.status != RunStatus::finished) {
    const bool is_stopped = is_pause || outcome.error().code == Errc::cancelled;
    record_.status = is_stopped ? RunStatus::interrupted : RunStatus::failed;
  }
  events::RunEnd end{to_string(record_.status),
                     outcome ? "" : outcome.error().detail,
                     {},
                     record_.adapter,
                     record_.rounds,
                     record_.seconds};
  for (const auto& hospital : record_.hospitals) {
    if (!hospital.failure.empty() && hospital.failure != end.cause)
      end.failing[hospital.name] = hospital.failure;
  }
  tell(end);
  HIPPOCRYPT_TRY_VOID(federation::save_run_record(run_folder_, record_));
  return outcome;
}

void RunObserver::tell(const metrics::Event& event) {
  metrics_.write(event);
  if (on_event_) on_event_(event);
}

void RunObserver::take(Event event) {
  if (const auto* step = std::get_if<metrics::Step>(&event)) {
    losses_[step->hospital].add(step->loss);
  } else if (auto* hospital = std::get_if<metrics::Hospital>(&event)) {
    if (hospital->round > record_.rounds_planned) {
      if (!hospital->detail.empty())
        tell(metrics::event_of(Notice::warning("evaluation_skipped", hospital->detail),
                               hospital->hospital));
      return;
    }
    hospital->loss = losses_[hospital->hospital].mean();
    if (std::isfinite(hospital->heldout_loss)) {
      heldout_[hospital->hospital] = {hospital->round, hospital->heldout_loss};
    }
  } else if (auto* round = std::get_if<metrics::Round>(&event)) {
    if (round->outcome != to_string(federation::RoundOutcome::retried))
      record_.rounds = std::min(std::max(record_.rounds, round->round), record_.rounds_planned);
    if (round->round > record_.rounds_planned) return tell(final_evaluation_note(*round));
    round->loss = take_mean_loss();
    round->heldout_loss = mean_heldout_loss(round->round);
  }
  tell(event);
}

void RunObserver::take(const federation::RoundSummary& summary) {
  auto round = metrics::round_of(summary);
  round.resident_bytes = resident_bytes();
  take(std::move(round));
}

double RunObserver::take_mean_loss() {
  MeanLoss all;
  for (const auto& [hospital, losses] : losses_) {
    all.sum += losses.sum;
    all.count += losses.count;
  }
  losses_.clear();
  return all.mean();
}

/// Of a round; a hospital that answers late does not count in the next one.
double RunObserver::mean_heldout_loss(std::uint32_t round) const {
  MeanLoss all;
  for (const auto& [hospital, heldout] : heldout_) {
    if (heldout.round == round) all.add(heldout.loss);
  }
  return all.mean();
}

void RunObserver::take(const federation::Report& report) {
  const auto hospital =
      std::find_if(record_.hospitals.begin(), record_.hospitals.end(),
                   [&report](const auto& entry) { return entry.name == report.hospital; });
  if (hospital == record_.hospitals.end()) {
    aggregator_failure_ = report.failure;
    return;
  }
  if (!reported_.insert(report.hospital).second) return;  // its own report came first
  hospital->loss_before = report.loss_before;
  hospital->loss_after = report.loss_after;
  hospital->epsilon = report.epsilon;
  hospital->collusion = report.collusion;
  hospital->delta_overflow = report.delta_overflow;
  hospital->steps = report.steps;
  hospital->rounds_sat_out = report.rounds_sat_out;
  hospital->failure = report.failure;
  record_.bytes_up += report.bytes_up;
  record_.bytes_down += report.bytes_down;
}

void RunObserver::lose_aggregator(const std::string& reason) {
  is_aggregator_lost_ = true;
  if (aggregator_failure_.empty()) {
    aggregator_failure_ = "the aggregator's actor ended: " + reason;
  }
}

bool RunObserver::done() const {
  // Whoever has not been told by then that the run is over never will be.
  if (is_aggregator_lost_ && !final_) return true;
  if (!final_ && aggregator_failure_.empty()) return false;
  return reported_.size() == record_.hospitals.size();
}

}  // namespace hippocrypt::actors
