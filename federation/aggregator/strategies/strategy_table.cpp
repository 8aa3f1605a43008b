#include "federation/aggregator/strategies/strategy_table.hpp"

#include <algorithm>
#include <array>
#include <type_traits>

#include "federation/aggregator/strategies/fed_avg.hpp"
#include "federation/aggregator/strategies/fed_avg_m.hpp"
#include "federation/aggregator/strategies/fed_opt.hpp"
#include "federation/aggregator/strategies/geometric_median.hpp"
#include "federation/aggregator/strategies/krum.hpp"
#include "federation/aggregator/strategies/norm_bound.hpp"
#include "federation/aggregator/strategies/trimmed_mean.hpp"
#include "federation/common/quorum.hpp"

namespace hippocrypt::federation {
namespace {

template <class Kind>
std::unique_ptr<Strategy> make([[maybe_unused]] const AggregationConfig& config) {
  if constexpr (std::is_default_constructible_v<Kind>) {
    return std::make_unique<Kind>();
  } else {
    return std::make_unique<Kind>(config);
  }
}

/// An update of the same size in every round then moves the adapter by itself.
double momentum_rate(const AggregationConfig& config) { return 1 - config.momentum; }
/// A small change of a value, where steps adapt to it.
double adaptive_rate(const AggregationConfig&) { return 0.01; }

/// A row's place is its StrategyKind, which saved states hold, so new rows come last.
constexpr std::array table{
    StrategyRow{"fedavg", make<FedAvg>, false, "", "weighted mean of the updates",
                "McMahan et al. 2017, arXiv:1602.05629"},
    StrategyRow{"fedprox", make<FedAvg>, false, "proximal",
                "fedavg with a proximal term in local training",
                "Li et al. 2020, arXiv:1812.06127"},
    StrategyRow{"fedavgm", make<FedAvgM>, false, "learning_rate momentum",
                "momentum at the aggregator", "Hsu et al. 2019, arXiv:1909.06335", momentum_rate},
    StrategyRow{"fedadam", make<FedOpt>, false, "learning_rate beta1 beta2 tau",
                "Adam at the aggregator", "Reddi et al. 2021, arXiv:2003.00295", adaptive_rate},
    StrategyRow{"fedyogi", make<FedOpt>, false, "learning_rate beta1 beta2 tau",
                "Yogi at the aggregator", "Reddi et al. 2021, arXiv:2003.00295", adaptive_rate},
    StrategyRow{"fedadagrad", make<FedOpt>, false, "learning_rate tau", "Adagrad at the aggregator",
                "Reddi et al. 2021, arXiv:2003.00295", adaptive_rate},
    StrategyRow{"norm-bound", make<NormBound>, true, "norm_bound",
                "mean of the updates after clipping each to a norm",
                "Sun et al. 2019, arXiv:1911.07963"},
    StrategyRow{"median", make<Median>, true, "", "coordinate-wise median",
                "Yin et al. 2018, arXiv:1803.01498"},
    StrategyRow{"trimmed-mean", make<TrimmedMean>, true, "trim",
                "coordinate-wise mean without the extremes", "Yin et al. 2018, arXiv:1803.01498"},
    StrategyRow{"krum", make<Krum>, true, "faulty",
                "the one update that is closest to its neighbours", "Blanchard et al. 2017"},
    StrategyRow{"geometric-median", make<GeometricMedian>, true, "",
                "the point with the least sum of distances to all updates",
                "Pillutla et al. 2022, arXiv:1912.13445"},
};

}  // namespace

std::span<const StrategyRow> strategy_table() { return table; }

const StrategyRow& strategy_row(StrategyKind kind) {
  return table.at(static_cast<std::size_t>(kind));
}

StrategyKind StrategyRow::kind() const {
  const auto* const row = std::find_if(table.begin(), table.end(), [this](const StrategyRow& each) {
    return std::string_view{each.name} == name;
  });
  return static_cast<StrategyKind>(row - table.begin());
}

const char* to_string(StrategyKind kind) {
  return kind == StrategyKind::registered ? "registered" : strategy_row(kind).name;
}

std::vector<StrategyKind> strategy_kinds() {
  std::vector<StrategyKind> kinds;
  kinds.reserve(table.size());
  for (const StrategyRow& row : table) kinds.push_back(row.kind());
  return kinds;
}

std::unique_ptr<Strategy> make_strategy(const AggregationConfig& config) {
  return strategy_row(config.strategy).make(config);
}

std::uint32_t fewest_contributors(const AggregationConfig& config) {
  if (config.strategy != StrategyKind::krum) return 1;
  return static_cast<std::uint32_t>(krum_minimum(config.faulty));
}

std::uint32_t round_quorum(const FederationConfig& config, std::uint32_t smallest_sum) {
  const auto hospitals = static_cast<std::uint32_t>(config.hospitals.size());
  const std::uint32_t least = std::max(smallest_sum, fewest_contributors(config.aggregation));
  return std::min(hospitals, quorum_of(config.rounds.quorum, hospitals, least));
}

}  // namespace hippocrypt::federation
