#include "app/training/train_events.hpp"

#include <cmath>
#include <utility>

#include "federation/report/run_start.hpp"

namespace hippocrypt::app {

namespace metrics = federation::metrics;

TrainEvents::TrainEvents(const std::filesystem::path& file, const TrainOptions& options,
                         const std::string& run)
    : config_{options.config},
      hospital_{options.config.hospitals[options.hospital]},
      out_{file, run} {}

void TrainEvents::begin(std::uint64_t steps_done) {
  const auto round = steps_done / config_.run.steps_per_round + 1;
  auto event = metrics::run_start(config_, static_cast<std::uint32_t>(round));
  event.budgets = {{hospital_.name, config_.budget_of(hospital_)}};
  // Nobody else takes part.
  std::erase_if(event.settings, [](const auto& setting) {
    const std::string section = setting.first.substr(0, setting.first.find('.'));
    return section == "rounds" || section == "secagg" || section == "aggregation";
  });
  out_.write(event);
}

void TrainEvents::add(const federation::StepReport& report) {
  const std::uint64_t steps = config_.run.steps_per_round;
  const auto round = static_cast<std::uint32_t>((report.step - 1) / steps + 1);
  const auto step = static_cast<std::uint32_t>((report.step - 1) % steps + 1);
  out_.write(metrics::Step{hospital_.name, round, step, report.loss});
  if (!std::isfinite(report.loss)) return;
  loss_sum_ += report.loss;
  ++losses_;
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
  part.loss = losses_ > 0 ? loss_sum_ / static_cast<double>(losses_) : metrics::unknown;
  before_ = so_far;
  loss_sum_ = 0;
  losses_ = 0;
  metrics::Round round;
  round.round = part.round;
  round.outcome = "closed";
  round.contributed = {hospital_.name};
  round.seconds = part.seconds;
  round.loss = part.loss;
  out_.write(part);
  out_.write(round);
}

void TrainEvents::end(const federation::RunRecord& record) {
  metrics::RunEnd event;
  event.status = to_string(record.status);
  event.cause = record.hospitals.front().failure;
  event.adapter = record.adapter;
  event.rounds = record.rounds;
  event.seconds = record.seconds;
  out_.write(event);
}

}  // namespace hippocrypt::app
