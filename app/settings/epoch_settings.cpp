#include "app/settings/epoch_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "app/settings/open_settings.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/common/training_size.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;

constexpr const char *epochs_key = "training.epochs", *batch_key = "training.batch_size";
constexpr const char* rate_key = "privacy.sampling_rate";
constexpr double most_rounds_or_steps = 1e6;
constexpr int rate_digits = 6;

class EpochRules : OpenSettings {
 public:
  EpochRules(const Document& document, const FederationConfig& usual, FederationConfig& config)
      : OpenSettings{document, config}, usual_{usual}, rate_{usual.privacy.sampling_rate} {}

  Status apply() {
    if (config_.training.batch_size > 0) HIPPOCRYPT_TRY_VOID(take_batch_size());
    const double epochs = config_.training.epochs;
    const bool are_steps_written = !is_open("run.rounds") && !is_open("run.steps_per_round");
    if (epochs > 0) return are_steps_written ? fit_batch_to_steps() : take_epochs(epochs);
    // With noise, the number of steps is what the recipe has chosen with care.
    if (are_steps_written || !counts_epochs()) return {};
    return take_epochs(usual_steps() * usual_.privacy.sampling_rate);
  }

 private:
  double usual_steps() const {
    return static_cast<double>(usual_.run.rounds) * usual_.run.steps_per_round;
  }
  bool counts_epochs() const {
    return !is_private(usual_.privacy) && usual_.training.recipe > 0 &&
           federation::Parts{usual_}.last_stage().passes_model();
  }

  void take_rate(double rate, std::string reason) {
    rate_ = with_digits(rate, rate_digits);
    set(rate_key, config_.privacy.sampling_rate, rate_, std::move(reason));
  }

  Status take_batch_size() {
    const std::uint64_t units = config_.sampled_units(), batch = config_.training.batch_size;
    if (!is_open(rate_key)) {
      return document_.problem(
          batch_key,
          "privacy.sampling_rate already determines the batch size; leave one of the "
          "two out");
    }
    if (units == 0) {
      return document_.problem(batch_key,
                               "needs privacy.patients, from which the sampling rate is derived; "
                               "set that to an upper bound on the patients per hospital");
    }
    if (batch > units) {
      return document_.problem(batch_key,
                               fmt::format("is more than the {} {} of a hospital; lower it", units,
                                           config_.training.notes > 0 ? "notes" : "patients"));
    }
    take_rate(static_cast<double>(batch) / static_cast<double>(units),
              fmt::format("training.batch_size over {}", units));
    return {};
  }

  Status fit_batch_to_steps() {
    if (config_.training.batch_size > 0 || !is_open(rate_key)) {
      return document_.problem(epochs_key,
                               "the batch size, run.rounds and run.steps_per_round already "
                               "determine the epochs; leave one of the four out");
    }
    if (config_.training.epochs > usual_steps()) {
      return document_.problem(epochs_key,
                               fmt::format("is more than the run's {} steps allow; lower it, or "
                                           "leave run.rounds out",
                                           usual_steps()));
    }
    take_rate(config_.training.epochs / usual_steps(), "training.epochs over the steps");
    return {};
  }

  /// With noise, rounds keep their length, because the noise is averaged after each.
  Status take_epochs(double epochs) {
    const auto whole = [](double value) { return std::max(1.0, std::round(value)); };
    const double steps = epochs / rate_;
    const bool keeps_rounds =
        is_open("run.steps_per_round") && (!is_open("run.rounds") || counts_epochs());
    const double per_round =
        keeps_rounds ? whole(steps / usual_.run.rounds) : usual_.run.steps_per_round;
    const double rounds = whole(steps / per_round);
    if (std::max(rounds, per_round) > most_rounds_or_steps) {
      return document_.problem_at_first(
          {epochs_key, batch_key},
          fmt::format("needs {:.0f} steps, which are too many; use larger batches or fewer epochs",
                      steps));
    }
    const std::string reason = "for " + federation::epochs_text(epochs);
    set("run.steps_per_round", config_.run.steps_per_round, static_cast<std::uint32_t>(per_round),
        reason);
    set("run.rounds", config_.run.rounds, static_cast<std::uint32_t>(rounds), reason);
    return {};
  }

  const FederationConfig& usual_;
  double rate_;
};

}  // namespace

Result<std::vector<federation::DerivedSetting>> derive_from_epochs(const Document& document,
                                                                   const FederationConfig& usual,
                                                                   FederationConfig& config) {
  const std::ptrdiff_t earlier = std::ssize(config.derived);
  EpochRules rules{document, usual, config};
  HIPPOCRYPT_TRY_VOID(rules.apply());
  return std::vector(config.derived.begin() + earlier, config.derived.end());
}

}  // namespace hippocrypt::app
