#pragma once
// Sums the steps of `train` between two lines of its log.

#include <chrono>
#include <utility>

#include "actors/run_observer.hpp"
#include "base/phase_timer.hpp"
#include "federation/client/training/local_trainer.hpp"
#include "federation/common/collusion_fields.hpp"

namespace hippocrypt::app {

struct LoggedSteps {
  events::LogInterval event;
  actors::MeanLoss loss;
  std::size_t tokens = 0;
  std::chrono::steady_clock::time_point began = std::chrono::steady_clock::now();

  void add(const federation::StepReport& report) {
    event.step = report.step;
    event.learning_rate = report.learning_rate;
    event.clip = report.clip;
    event.clipped_units += report.clipped;
    event.rejected_units += report.rejected;
    tokens += report.tokens;
    loss.add(report.loss);
  }
  /// Returns their event, and starts anew.
  events::LogInterval take(privacy::PrivacyEngine& engine) {
    event.loss = loss.mean();
    event.epsilon = engine.spent().epsilon;
    event.collusion_epsilon = federation::collusion_epsilon_of(engine.collusion());
    event.tokens_per_second = static_cast<double>(tokens) / seconds_since(began);
    return std::exchange(*this, {}).event;
  }
};

}  // namespace hippocrypt::app
