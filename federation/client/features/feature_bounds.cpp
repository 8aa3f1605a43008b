#include "federation/client/features/feature_bounds.hpp"

#include <fmt/format.h>

#include <array>
#include <cmath>
#include <set>

#include "federation/client/data/window_draw.hpp"
#include "federation/client/features/feature_store.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/common/parts/parts.hpp"

namespace hippocrypt::federation {
namespace {

constexpr std::size_t most_feature_passes = 4'000'000;
constexpr std::uint64_t default_feature_mib = 256;

/// The hashes of the cases' IDs decide which are kept.
void keep_timed_cases(DataUnit& unit) {
  std::set<std::uint64_t> cases;
  for (const TokenSequence& window : unit.sequences) {
    if (window.matches) cases.insert(window.document);
  }
  if (cases.size() <= most_timed_cases) return;
  const std::uint64_t end = *std::next(cases.begin(), most_timed_cases);
  std::erase_if(unit.sequences, [end](const auto& window) { return window.document >= end; });
}

/// Returns the most tokens of one unit whose rows are stored.
std::size_t feature_unit_tokens(const FederationConfig& config) {
  const bool pads_units = config.privacy.constant_time ||
                          (config.encryption.uses_server() && config.token_bound() == 0);
  const auto rows = Parts{config}.stored_rows();
  return std::max<std::size_t>(config.training.max_patient_tokens,
                               pads_units || !rows ? 0 : rows->unit_tokens);
}

}  // namespace

std::uint64_t round_token_bound(std::uint64_t tokens) {
  std::uint64_t digit = 1000;
  while (tokens > 10 * digit) digit *= 10;
  return (tokens / digit + 1) * digit;
}

std::uint64_t close_bound(std::uint64_t count) {
  constexpr std::array<std::uint64_t, 10> hundredths{100, 125, 160, 200, 250,
                                                     320, 400, 500, 640, 800};
  for (std::uint64_t power = 10;; power *= 10) {
    for (const std::uint64_t step : hundredths) {
      if (step * power / 100 >= count) return step * power / 100;
    }
  }
}

std::uint64_t feature_token_bound(const FederationConfig& config) {
  if (config.token_bound() > 0) return config.token_bound();
  return config.sampled_units() * config.training.max_patient_tokens;
}

std::uint64_t sent_token_bound(const FederationConfig& config) {
  return feature_token_bound(config) + eval_capacity(config.encryption);
}

std::size_t feature_pass_tokens(const FederationConfig& config) {
  // A window stays in one micro-batch, so up to an eighth of it may remain empty.
  const std::size_t window = config.training.max_note_tokens, tile = config.encryption.tile_tokens;
  const std::size_t wanted =
      std::min<std::uint64_t>(std::max(8 * window, 2 * tile), sent_token_bound(config));
  return (std::max(wanted, window) + tile - 1) / tile * tile;
}

std::size_t feature_passes(const FederationConfig& config) {
  const std::uint64_t tokens = sent_token_bound(config), last = feature_pass_tokens(config);
  const std::uint64_t surely_used = last - config.training.max_note_tokens + 1;
  return 1 + (tokens - std::min(tokens, last) + surely_used - 1) / surely_used;
}

std::size_t whitening_tokens(const model::ModelConfig& shape) {
  return std::clamp<std::size_t>(16 * shape->hidden, 512, 4096);
}

std::uint64_t sent_feature_tokens(const FederationConfig& config, const model::ModelConfig& shape) {
  const auto rows = Parts{config}.stored_rows();
  return (rows ? rows->public_passes : 0) * whitening_tokens(shape) +
         feature_passes(config) * feature_pass_tokens(config);
}

std::uint64_t stored_tokens(std::span<const DataUnit> units) {
  std::uint64_t tokens = 0;
  for (const DataUnit& unit : units) tokens += unit.token_count();
  return tokens;
}

double needed_feature_share(const FederationConfig& config) {
  const double rate = config.privacy.sampling_rate,
               steps = static_cast<double>(config.head_steps());
  const bool is_watched = config.encryption.uses_server() || config.privacy.constant_time;
  const auto rows = Parts{config}.stored_rows();
  const bool needs_all = is_watched || (rows && !rows->may_be_lazy) || rate * steps >= 1;
  return needs_all ? 1 : 1 - std::pow(1 - rate, steps);
}

std::uint64_t assumed_feature_tokens(const FederationConfig& config) {
  const double units = config.privacy.expected_lot / config.privacy.sampling_rate;
  const auto bound = static_cast<double>(feature_token_bound(config));
  const double tokens = bound > 0 ? bound : units * config.training.max_patient_tokens;
  return static_cast<std::uint64_t>(tokens * needed_feature_share(config)) +
         eval_capacity(config.encryption);
}

std::uint64_t feature_memory_limit(const FederationConfig& config) {
  const std::uint64_t mib = config.training.activation_mib;
  if (mib != left_open) return mib << 20;
  return (default_feature_mib << 20) / std::max<std::size_t>(config.hospitals.size(), 1);
}

Status bound_feature_units(const FederationConfig& config, std::vector<DataUnit>& units) {
  if (config.head.rounds == 0) return {};
  const std::size_t most = feature_unit_tokens(config);
  std::uint64_t tokens = 0;
  for (DataUnit& unit : units) {
    if (config.privacy.constant_time) keep_timed_cases(unit);
    if (unit.token_count() > most)
      unit.sequences =
          draw_windows({std::move(unit.sequences), most}, config.run.seed, 0).sequences;
    tokens += unit.token_count();
  }
  return check_token_bound(config, tokens);
}

Status check_token_bound(const FederationConfig& config, std::uint64_t tokens) {
  if (!config.encryption.uses_server()) return {};
  if (feature_passes(config) > most_feature_passes) {
    return Error{
        Errc::invalid_config,
        fmt::format("padding to {} tokens would send the blind server more than {} micro-batches; "
                    "set {} to a smaller number, such as {}",
                    feature_token_bound(config), most_feature_passes, config.token_bound_key(),
                    round_token_bound(tokens))};
  }
  if (tokens <= feature_token_bound(config)) return {};
  return Error{
      Errc::invalid_config,
      fmt::format("the traffic to a blind server is derived from a public bound on a hospital's "
                  "training tokens, which {}; set {} to an upper bound such as {}",
                  feature_token_bound(config) == 0 ? "the settings lack" : "these notes exceed",
                  config.token_bound_key(), round_token_bound(tokens))};
}

std::optional<Notice> padding_warning(const FederationConfig& config,
                                      std::span<const DataUnit> units) {
  if (!config.encryption.uses_server() || config.token_bound() > 0 ||
      !Parts{config}.passes_notes_ahead())
    return {};
  FederationConfig bounded = config;
  bounded.set_token_bound(round_token_bound(stored_tokens(units)));
  const double gain =
      static_cast<double>(feature_passes(config)) / static_cast<double>(feature_passes(bounded));
  if (gain < 1.5) return {};
  return Notice::warning(
      "features_padded",
      fmt::format("every patient is padded to training.max_patient_tokens for the blind server; a "
                  "public bound on each hospital's tokens, such as {} = {}, would cut the traffic "
                  "before the first step {:.1f}-fold",
                  config.token_bound_key(), bounded.token_bound(), gain));
}

}  // namespace hippocrypt::federation
