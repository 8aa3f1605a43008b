#include <algorithm>
#include <sstream>

#include "app/settings/sections.hpp"
#include "app/settings/suggest.hpp"
#include "federation/aggregator/strategies/krum.hpp"
#include "federation/aggregator/strategies/registered_strategies.hpp"
#include "federation/aggregator/strategies/strategy_table.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;
using federation::StrategyKind;
using federation::StrategyRow;

std::vector<std::string> keys_of(const StrategyRow& row) {
  std::istringstream words{std::string{row.keys}};
  std::vector<std::string> keys;
  for (std::string key; words >> key;) keys.push_back(key);
  return keys;
}

/// A number that the strategy never reads would look as if it did something.
Status check_keys(const Document& document, const StrategyRow& chosen) {
  for (const StrategyRow& row : federation::strategy_table()) {
    for (const std::string& key : keys_of(row)) {
      const std::string path = "aggregation." + key;
      const auto own = keys_of(chosen);
      if (document.find(path) == nullptr) continue;
      if (std::find(own.begin(), own.end(), key) != own.end()) continue;
      return document.problem(
          path, std::string{"is not a setting of "} + chosen.name +
                    (own.empty() ? ", which has none" : ", which has " + word_list(own, "and")) +
                    "; leave it out or choose another aggregation.strategy");
    }
  }
  return {};
}

Status check_secagg(const Document& document, const FederationConfig& config,
                    const StrategyRow& chosen) {
  if (!chosen.needs_each_update || !config.secagg.enabled) return {};
  std::vector<std::string> others;
  for (const StrategyRow& row : federation::strategy_table()) {
    if (!row.needs_each_update) others.emplace_back(row.name);
  }
  return document.problem_at_first(
      {"aggregation.strategy", "secagg.enabled"},
      std::string{chosen.name} +
          " needs every hospital's own update, but secure aggregation shows the aggregator only "
          "their sum; set secagg.enabled to false (the aggregator then sees each update), or "
          "choose a strategy for which the sum is enough: " +
          word_list(others, "or"));
}

Status check_krum(const Document& document, const FederationConfig& config) {
  const std::size_t needed = federation::krum_minimum(config.aggregation.faulty);
  const std::string withstand =
      "krum needs 2·faulty + 3 = " + std::to_string(needed) +
      " hospitals for faulty = " + std::to_string(config.aggregation.faulty);
  const std::vector<std::string> keys{"aggregation.faulty", "aggregation.strategy"};
  if (config.hospitals.size() < needed) {
    return document.problem_at_first(keys, withstand + ", but there are only " +
                                               std::to_string(config.hospitals.size()) +
                                               "; lower aggregation.faulty or choose median");
  }
  if (config.rounds.quorum == 0 || config.rounds.quorum >= needed) return {};
  return document.problem("federation.quorum",
                          withstand +
                              "; a round with fewer contributors would be lost, so the "
                              "quorum must be at least that large");
}

Status check_trim(const Document& document, const FederationConfig& config) {
  const double cut = config.aggregation.trim * static_cast<double>(config.hospitals.size());
  if (cut + 1e-9 >= 1) return {};
  return document.problem_at_first(
      {"aggregation.trim", "aggregation.strategy"},
      "with " + std::to_string(config.hospitals.size()) +
          " hospitals this share trims nobody, so one malicious hospital can move the mean as far "
          "as it likes; raise aggregation.trim or choose median");
}

/// A hospital of a real federation may not know the strategy, and leaves that check to the
/// aggregator.
Status check_registered(const Document& document, const FederationConfig& config) {
  const std::string& name = config.aggregation.registered_name;
  const auto info = federation::registered_strategy(name);
  StrategyRow row;
  row.name = name.c_str();
  row.needs_each_update = info && info->needs_each_update;
  HIPPOCRYPT_TRY_VOID(check_keys(document, row));
  return check_secagg(document, config, row);
}

}  // namespace

Status check_aggregation(const Document& document, const FederationConfig& config) {
  if (config.aggregation.strategy == StrategyKind::registered) {
    return check_registered(document, config);
  }
  const StrategyRow& chosen = federation::strategy_row(config.aggregation.strategy);
  HIPPOCRYPT_TRY_VOID(check_keys(document, chosen));
  HIPPOCRYPT_TRY_VOID(check_secagg(document, config, chosen));
  if (chosen.kind() == StrategyKind::krum) return check_krum(document, config);
  if (chosen.kind() == StrategyKind::trimmed_mean) return check_trim(document, config);
  return {};
}

}  // namespace hippocrypt::app
