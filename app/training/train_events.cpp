#include "app/training/train_events.hpp"

#include <cmath>
#include <utility>

#include "federation/report/run_start.hpp"

namespace hippocrypt::app {

namespace metrics = federation::metrics;

void TrainEvents::MeanLoss::add(double loss) {
  if (!std::isfinite(loss)) return;
  sum += loss;
  ++count;
}

double TrainEvents::MeanLoss::take() {
  const double mean = count > 0 ? sum / static_cast<double>(count) : metrics::unknown;
  *this = {};
  return mean;
}

TrainEvents::TrainEvents(const TrainOptions& options)
    : config_{options.config},
      hospital_{options.config.hospitals[options.hospital]},
      on_event_{options.on_event} {}

void TrainEvents::tell(const Event& event) {
  if (out_) out_->write(event);
  if (on_event_) on_event_(event);
}

void TrainEvents::note(const std::string& line) { tell(metrics::note_or_warning({}, 0, line)); }

void TrainEvents::begin(const std::filesystem::path& folder, const std::string& run,
                        std::uint64_t steps_done, privacy::NeighbouringRelation relation) {
  out_.emplace(folder / "metrics.jsonl", run);
  began_ = interval_began_ = std::chrono::steady_clock::now();
  const auto round = steps_done / config_.run.steps_per_round + 1;
  auto event = metrics::run_start(config_, static_cast<std::uint32_t>(round),
                                  relation == privacy::NeighbouringRelation::replace_one);
  event.budgets = {{hospital_.name, config_.budget_of(hospital_)}};
  // Nobody else takes part.
  std::erase_if(event.settings, [](const auto& setting) {
    const std::string section = setting.first.substr(0, setting.first.find('.'));
    return section == "rounds" || section == "secagg" || section == "aggregation";
  });
  tell(event);
}

void TrainEvents::add(const federation::StepReport& report) {
  const std::uint64_t steps = config_.run.steps_per_round;
  const auto round = static_cast<std::uint32_t>((report.step - 1) / steps + 1);
  const auto step = static_cast<std::uint32_t>((report.step - 1) % steps + 1);
  tell(metrics::Step{hospital_.name, round, step, report.loss});
  interval_.step = report.step;
  interval_.learning_rate = report.learning_rate;
  interval_.clip = report.clip;
  interval_.clipped_units += report.clipped;
  interval_.rejected_units += report.rejected;
  interval_tokens_ += report.tokens;
  interval_loss_.add(report.loss);
  round_loss_.add(report.loss);
}

void TrainEvents::end_interval(double epsilon) {
  const auto now = std::chrono::steady_clock::now();
  const std::chrono::duration<double> seconds = now - std::exchange(interval_began_, now);
  interval_.loss = interval_loss_.take();
  interval_.epsilon = epsilon;
  interval_.tokens_per_second =
      static_cast<double>(std::exchange(interval_tokens_, 0)) / seconds.count();
  tell(std::exchange(interval_, {}));
}

bool TrainEvents::ends_round(std::uint64_t step) const {
  return step % config_.run.steps_per_round == 0;
}

void TrainEvents::end_round(const metrics::Hospital& so_far) {
  const auto now = std::chrono::steady_clock::now();
  metrics::Hospital part = so_far;
  part.hospital = hospital_.name;
  part.round = static_cast<std::uint32_t>(so_far.steps / config_.run.steps_per_round);
  part.status = "contributed";
  part.seconds = std::chrono::duration<double>(now - std::exchange(began_, now)).count();
  part.budget = config_.budget_of(hospital_);
  part.bytes_up -= before_.bytes_up;
  part.bytes_down -= before_.bytes_down;
  part.loss = round_loss_.take();
  part.heldout_loss = std::exchange(heldout_loss_, metrics::unknown);
  before_ = so_far;
  metrics::Round round;
  round.round = part.round;
  round.outcome = "closed";
  round.contributed = {hospital_.name};
  round.seconds = part.seconds;
  round.loss = part.loss;
  round.heldout_loss = part.heldout_loss;
  tell(part);
  tell(round);
}

void TrainEvents::end(const federation::RunRecord& record) {
  metrics::RunEnd event;
  event.status = to_string(record.status);
  event.cause = record.hospitals.front().failure;
  event.adapter = record.adapter;
  event.rounds = record.rounds;
  event.seconds = record.seconds;
  tell(event);
}

}  // namespace hippocrypt::app
