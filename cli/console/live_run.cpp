#include "cli/console/live_run.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "actors/processes/study_status.hpp"
#include "app/records/runs/verdict.hpp"
#include "cli/console/json_fields.hpp"
#include "cli/console/run_outcome.hpp"
#include "federation/common/collusion_fields.hpp"

namespace hippocrypt::cli {
namespace {

namespace metrics = federation::metrics;

constexpr std::size_t most_notes = 8, most_warnings = 32;
constexpr const char* contributed = "contributed";

/// Null for what is unknown, a word for what has no end.
Json number(double value) { return std::isinf(value) ? Json("unlimited") : Json(value); }

/// Adds who is connected now, which only an aggregator knows.
void add_connections(const std::filesystem::path& folder, const metrics::AttendanceList& attendance,
                     Json& state) {
  const auto status = actors::load_study_status(folder);
  if (!status) return;
  const bool is_running = federation::is_claimed(folder);
  for (Json& hospital : state["hospitals"]) {
    const auto member = std::ranges::find(status->hospitals, text_in(hospital, "name"),
                                          &actors::MemberStatus::name);
    if (member == status->hospitals.end()) continue;
    const bool is_cut = attendance.of(member->name).is_connected == false;
    const bool is_away =
        member->state == actors::MemberState::awaited ||
        (member->state == actors::MemberState::connected && (!is_running || is_cut));
    hospital["connection"] = is_away ? "not connected" : to_string(member->state);
    hospital["since"] = is_running && !is_cut ? Json(member->since) : Json{};
    if (is_away) state["seconds_left"] = nullptr;
  }
}

}  // namespace

LiveRun::LiveRun(std::filesystem::path folder)
    : folder_{std::move(folder)}, metrics_{folder_ / "metrics.jsonl"} {}

void LiveRun::take(const metrics::RunStart& event) {
  start_ = event;
  round_ = event.first_round;
  steps_.clear();
  cause_.clear();
  stopped_budgets_.reset();
}

void LiveRun::take(const metrics::Step& event) {
  if (event.round != round_) steps_.clear();
  round_ = event.round;
  steps_[event.hospital] = event.step;
}

void LiveRun::take(const metrics::Round& event) {
  last_ = event;
  if (std::isfinite(event.seconds)) seconds_ += event.seconds;
  aggregator_bytes_ += event.bytes_up + event.bytes_down;
  if (std::isfinite(event.heldout_loss)) heldout_loss_ = event.heldout_loss;
  steps_.clear();
  if (!event.is_closed()) return;
  completed_ = std::max(completed_, event.round);
  round_ = event.round + 1;
  // Hospitals of a real federation say nothing of themselves here.
  for (const std::string& name : event.contributed) {
    if (hospitals_[name].round < event.round) hospitals_[name].status = contributed;
  }
  for (const auto& [name, absence] : event.absent) {
    hospitals_[name].status = absence.cause;
    hospitals_[name].detail = absence.detail;
  }
}

void LiveRun::take(const metrics::Hospital& event) {
  hospitals_[event.hospital] = event;
  server_bytes_ += event.bytes_up + event.bytes_down;
}

void LiveRun::take(const metrics::Note& event) {
  if (event.code == "check_connected") return;
  if (notes_.size() == most_notes) notes_.erase(notes_.begin());
  notes_.push_back((event.source.empty() ? "" : event.source + ": ") + event.text);
}

void LiveRun::take(const metrics::Warning& event) {
  std::string message = event.message();
  if (event.code == "no_noise") no_noise_ = message;
  const bool is_new = std::find(warnings_.begin(), warnings_.end(), message) == warnings_.end();
  if (is_new && warnings_.size() < most_warnings) warnings_.push_back(std::move(message));
}

void LiveRun::take(const metrics::RunEnd& event) { cause_ = event.cause; }

/// The part of the round under way that is done, by the steps of those who are at it.
double LiveRun::progress() const {
  if (steps_.empty() || start_.steps_per_round == 0) return 0;
  double steps = 0;
  for (const auto& [name, step] : steps_) steps += step;
  const auto parties = static_cast<double>(std::max(steps_.size(), start_.budgets.size()));
  return std::min(1.0, steps / (parties * start_.steps_per_round));
}

/// Returns no estimate once a run has been silent for much longer than a round takes.
double LiveRun::seconds_left(const federation::RunRecord& record) const {
  using Seconds = std::chrono::duration<double>;
  if (record.status != federation::RunStatus::running) return metrics::unknown;
  if (completed_ == 0 && progress() == 0) return metrics::unknown;
  std::error_code no_record, no_events;
  const auto began = std::filesystem::last_write_time(folder_ / "run.json", no_record);
  const auto heard = std::filesystem::last_write_time(folder_ / "metrics.jsonl", no_events);
  if (no_record || no_events) return metrics::unknown;
  const double round =
      completed_ > 0 ? seconds_ / completed_ : Seconds{heard - began}.count() / progress();
  const double silence = Seconds{std::chrono::file_clock::now() - heard}.count();
  if (round <= 0 || silence > 20 + 3 * round) return metrics::unknown;
  return std::max(0.0, static_cast<double>(record.rounds_planned) - completed_ - progress()) *
         round;
}

Json LiveRun::hospitals(const federation::RunRecord& record) const {
  Json list = Json::array();
  for (const auto& entry : record.hospitals) {
    const auto found = hospitals_.find(entry.name);
    const auto known = found == hospitals_.end() ? metrics::Hospital{} : found->second;
    const metrics::Attendance& attended = attendance_.of(entry.name);
    // The last evaluation is charged after the last round's event.
    const bool has_said = known.epsilon > entry.epsilon;
    list.push_back(
        {{"name", entry.name},
         {"title", entry.title},
         {"status", entry.failure.empty() ? known.status : "failed"},
         {"detail", entry.failure.empty() ? known.detail : entry.failure},
         {"epsilon",
          entry.ledger.empty() ? Json{} : number(has_said ? known.epsilon : entry.epsilon)},
         {"budget", entry.ledger.empty() ? Json{} : number(entry.budget)},
         {"loss", known.loss},
         {"loss_before", entry.loss_before},
         {"loss_after", entry.loss_after},
         {"rounds", attended.counted.size()},
         {"late_rounds", attended.late.size()},
         {"round_seconds", attended.seconds}});
    federation::write_collusion(list.back(),
                                has_said ? federation::collusion_of(known) : entry.collusion);
  }
  return list;
}

/// Only the ledgers know what a run had charged when it was stopped within a round.
void LiveRun::add_stopped_charges(federation::RunRecord& record) {
  if (record.status == federation::RunStatus::finished || federation::is_claimed(folder_))
    return stopped_budgets_.reset();
  if (!stopped_budgets_) {
    auto budgets = app::read_budgets(folder_, record);
    stopped_budgets_ = budgets ? std::move(*budgets) : std::vector<app::HospitalBudget>{};
  }
  for (federation::HospitalRecord& entry : record.hospitals) {
    const auto own = std::ranges::find(*stopped_budgets_, entry.name, &app::HospitalBudget::name);
    if (own == stopped_budgets_->end() || own->report.after_run(record.run) == nullptr) continue;
    entry.epsilon = own->report.spent.epsilon;
    entry.collusion = own->report.collusion;
  }
}

bool LiveRun::has_charged_nothing(const federation::RunRecord& record) const {
  const auto is_uncharged = [&record](const app::HospitalBudget& budget) {
    return budget.report.after_run(record.run) == nullptr;
  };
  return stopped_budgets_ && !stopped_budgets_->empty() &&
         std::ranges::all_of(*stopped_budgets_, is_uncharged);
}

Result<Json> LiveRun::look() {
  const std::lock_guard lock{mutex_};
  // The record first: what it says has ended has written its last line.
  HIPPOCRYPT_TRY(auto record, federation::load_run_record(folder_));
  metrics_.news([this](const metrics::Event& news) {
    attendance_.add(news);
    std::visit([this](const auto& event) { take(event); }, news);
  });
  add_stopped_charges(record);
  const bool runs = record.status == federation::RunStatus::running;
  const std::uint32_t rounds = std::max(record.rounds, completed_);
  const Json outcome = run_outcome(folder_);
  std::vector<std::string> warnings = warnings_;
  if (!text_in(outcome, "privacy_headline").empty() && !is_set(outcome, "is_private"))
    std::erase(warnings, no_noise_);
  Json state{{"run", folder_.filename().string()},
             {"status", to_string(record.status)},
             {"oracle", record.oracle},
             {"rounds", rounds},
             {"step", static_cast<std::uint64_t>((rounds + progress()) * record.steps_per_round)},
             {"steps_planned", std::uint64_t{record.rounds_planned} * record.steps_per_round},
             {"rounds_planned", record.rounds_planned},
             {"progress", runs ? Json(progress()) : Json{}},
             {"seconds", runs ? seconds_ : record.seconds},
             {"seconds_left", seconds_left(record)},
             {"loss", last_.loss},
             {"heldout_loss", heldout_loss_},
             {"server_bytes", std::max(record.bytes_up + record.bytes_down, server_bytes_)},
             {"aggregator_bytes", aggregator_bytes_},
             {"hospitals", hospitals(record)},
             {"charged_nothing", has_charged_nothing(record)},
             {"notes", notes_},
             {"warnings", warnings},
             {"adapter", record.adapter},
             {"verdict", app::verdict_sentence(folder_)},
             {"failure", cause_}};
  add_connections(folder_, attendance_, state);
  state.update(outcome);
  return state;
}

}  // namespace hippocrypt::cli
