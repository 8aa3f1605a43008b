#include "federation/aggregator/strategies/registered_strategies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <mutex>

#include "base/guarded_call.hpp"
#include "base/plain_name.hpp"
#include "federation/aggregator/strategies/saved_state.hpp"
#include "federation/aggregator/strategies/strategy_table.hpp"
#include "federation/aggregator/strategies/updates.hpp"

namespace hippocrypt::federation {
namespace {

struct StrategyRegistry {
  std::mutex mutex;
  std::map<std::string, StrategyInfo> by_name;
};

StrategyRegistry& strategy_registry() {
  static StrategyRegistry registry;
  return registry;
}

/// Holds a user's strategy to what the coordinator relies on.
class GuardedStrategy final : public Strategy {
 public:
  explicit GuardedStrategy(StrategyInfo info) : info_{std::move(info)} {}

  Status start() {
    return guarded_call(who(), [&]() -> Status {
      inner_ = info_.make();
      if (!inner_) return Error{Errc::invalid_config, "its `make` returned a null pointer"};
      state_ = inner_->save();
      return {};
    });
  }

  Result<std::vector<float>> apply(std::span<const float> global,
                                   const Contributions& contributions) override {
    HIPPOCRYPT_TRY(const auto mean, mean_update(global.size(), contributions));
    if (info_.needs_each_update) {
      HIPPOCRYPT_TRY_VOID(check_each_update(global.size(), contributions));
      return apply_or_undo(global, contributions);
    }
    // The strategy sees the same with and without secure aggregation.
    Contributions summed{
        contributions.round, contributions.hospitals, true, {}, contributions.weights};
    std::transform(mean.begin(), mean.end(), std::back_inserter(summed.updates.emplace_back()),
                   [](double value) { return static_cast<float>(value); });
    return apply_or_undo(global, summed);
  }

  std::string note() const override { return note_; }
  Bytes save() const override { return encode_named_state(info_.name, state_); }

  Status restore(ByteView state) override {
    HIPPOCRYPT_TRY(const ByteView own, decode_named_state(info_.name, state));
    state_.assign(own.begin(), own.end());
    return restore_inner();
  }

 private:
  std::string who() const { return "the strategy '" + info_.name + "'"; }

  Status restore_inner() {
    return guarded_call(who(), [&] { return inner_->restore(state_); });
  }

  /// A failed round leaves the state as it was saved, so that a resumed run computes the same.
  Result<std::vector<float>> apply_or_undo(std::span<const float> global,
                                           const Contributions& contributions) {
    auto next = guarded_call(who(), [&] { return apply_inner(global, contributions); });
    if (!next) HIPPOCRYPT_TRY_VOID(restore_inner());
    return next;
  }

  Result<std::vector<float>> apply_inner(std::span<const float> global,
                                         const Contributions& contributions) {
    constexpr std::size_t most_note_bytes = 200;
    HIPPOCRYPT_TRY(auto next, inner_->apply(global, contributions));
    if (next.size() != global.size()) {
      return Error{Errc::mismatch, fmt::format("it returned {} values, but the adapter has {}",
                                               next.size(), global.size())};
    }
    if (!is_finite(next)) {
      return Error{Errc::not_finite, "it returned NaN or infinity"};
    }
    note_ = shown(inner_->note(), most_note_bytes);
    state_ = inner_->save();
    return next;
  }

  StrategyInfo info_;
  std::unique_ptr<Strategy> inner_;
  Bytes state_;  // of inner_, after the last round that succeeded
  std::string note_;
};

}  // namespace

std::vector<std::string> registered_strategy_names() {
  StrategyRegistry& registry = strategy_registry();
  const std::lock_guard lock{registry.mutex};
  std::vector<std::string> names;
  names.reserve(registry.by_name.size());
  for (const auto& entry : registry.by_name) names.push_back(entry.first);
  return names;
}

std::optional<StrategyInfo> registered_strategy(const std::string& name) {
  StrategyRegistry& registry = strategy_registry();
  const std::lock_guard lock{registry.mutex};
  const auto found = registry.by_name.find(name);
  if (found == registry.by_name.end()) return std::nullopt;
  return found->second;
}

Result<std::unique_ptr<Strategy>> configured_strategy(const AggregationConfig& config) {
  if (config.strategy != StrategyKind::registered) return make_strategy(config);
  auto info = registered_strategy(config.registered_name);
  if (!info) {
    return Error{Errc::invalid_config,
                 fmt::format("the strategy '{}' is not registered in this program; start the run "
                             "from the program that calls register_strategy for it",
                             config.registered_name)};
  }
  auto strategy = std::make_unique<GuardedStrategy>(std::move(*info));
  HIPPOCRYPT_TRY_VOID(strategy->start());
  return std::unique_ptr<Strategy>{std::move(strategy)};
}

}  // namespace hippocrypt::federation

namespace hippocrypt {

Status register_strategy(StrategyInfo info) {
  const std::string name = info.name;
  const auto refuse = [&name](const char* why) {
    return Error{Errc::invalid_config,
                 fmt::format("the strategy '{}' cannot be registered: {}", shown(name), why)};
  };
  if (!is_plain_name(name)) {
    return refuse("its name must be 1 to 64 letters, digits, '-', '_' and '.', with no dot first");
  }
  if (!info.make) return refuse("`make` is empty; give a function that returns the strategy");
  for (const federation::StrategyRow& row : federation::strategy_table()) {
    if (name == row.name) return refuse("a built-in strategy has that name; choose another");
  }
  federation::StrategyRegistry& registry = federation::strategy_registry();
  const std::lock_guard lock{registry.mutex};
  if (registry.by_name.contains(name)) {
    return refuse("that name is already registered; choose another");
  }
  registry.by_name[name] = std::move(info);
  return {};
}

std::vector<double> Contributions::mean() const {
  if (updates.empty()) return {};
  return federation::weighted_mean(*this);
}

}  // namespace hippocrypt
