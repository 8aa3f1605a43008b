#include "federation/common/training_size.hpp"

#include <fmt/format.h>

#include <cmath>

#include "base/parse.hpp"
#include "federation/common/parts/parts.hpp"

namespace hippocrypt::federation {
namespace {

double number_in(const events::RunStart& start, const std::string& key, double otherwise) {
  const auto found = start.settings.find(key);
  if (found == start.settings.end()) return otherwise;
  return parse_number<double>(found->second).value_or(otherwise);
}

/// Keeps two significant digits of a small number, and all of a large one's whole part.
std::string rounded_text(double value) {
  return value < 10 ? fmt::format("{:.2g}", value) : fmt::format("{:.0f}", value);
}

}  // namespace

std::optional<TrainingSize> TrainingSize::of(const FederationConfig& config) {
  if (config.evaluation.only) return std::nullopt;
  const double steps = static_cast<double>(config.run.rounds) * config.run.steps_per_round;
  return TrainingSize{steps * config.privacy.sampling_rate, config.batch_size(),
                      Parts{config}.last_stage().learning_rate};
}

std::optional<TrainingSize> TrainingSize::of(const events::RunStart& start, std::uint32_t rounds) {
  if (start.rounds_planned == 0) return std::nullopt;
  const auto number = [&start](const char* key) { return number_in(start, key, events::unknown); };
  const bool trains_lora = number_in(start, "head.rounds", 0) < start.rounds_planned;
  const TrainingSize size{
      number("privacy.sampling_rate") * rounds * start.steps_per_round,
      number_in(start, "training.batch_size", number("privacy.expected_lot")),
      trains_lora ? number("training.learning_rate") : number_in(start, "head.learning_rate", 0)};
  if (!std::isfinite(size.epochs + size.batch_size + size.learning_rate)) return std::nullopt;
  return size;
}

std::string TrainingSize::text() const {
  return fmt::format("{}, batch size {}, learning rate {:g}", epochs_text(epochs),
                     rounded_text(batch_size), learning_rate);
}

nlohmann::ordered_json training_json(const std::optional<TrainingSize>& size) {
  if (!size) return nullptr;
  return {{"epochs", size->epochs},
          {"batch_size", size->batch_size},
          {"learning_rate", size->learning_rate}};
}

std::string epochs_text(double epochs) {
  const std::string number = rounded_text(epochs);
  return number + (number == "1" ? " epoch" : " epochs");
}

}  // namespace hippocrypt::federation
