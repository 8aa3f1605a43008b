#include "federation/optimizer/summed_gradient.hpp"

#include <fmt/format.h>

#include <optional>

#include "federation/aggregator/strategies/saved_state.hpp"
#include "federation/common/parts/head_part.hpp"
#include "federation/common/shared_noise.hpp"
#include "federation/optimizer/adapter_optimizer.hpp"
#include "federation/secagg/common/configured.hpp"

namespace hippocrypt::federation {
namespace {

class SummedGradient final : public Strategy {
 public:
  /// `optimizer` refers to `config` and `adapter`.
  SummedGradient(std::unique_ptr<const FederationConfig> config,
                 std::unique_ptr<model::LoraAdapter> adapter, AdapterOptimizer optimizer,
                 double to_gradient)
      : config_{std::move(config)},
        adapter_{std::move(adapter)},
        optimizer_{std::move(optimizer)},
        to_gradient_{to_gradient} {}

  Result<std::vector<float>> apply(std::span<const float> global,
                                   const Contributions& contributions) override {
    HIPPOCRYPT_CHECK(contributions.summed);
    const std::span<const float> mean = contributions.updates.front();
    keep_whitening(mean.subspan(global.size() + 1));
    HIPPOCRYPT_TRY_VOID(check_budgets(mean[global.size()], contributions.hospitals.size()));
    const std::uint64_t step = contributions.round - 1;
    const std::size_t width = adapter_->head().cols();
    const Phase phase = optimizer_.phases().at(step);
    if (phase.has_public_whitening() && !phase.fills_table && whitening_.size() != width * width) {
      return Error{Errc::unavailable,
                   "the head's whitening matrix was lost with a skipped round, and comes again in "
                   "the next round that is a power of two"};
    }
    std::vector<float> gradient(optimizer_.gradient_size(step));
    for (std::size_t i = 0; i < gradient.size(); ++i)
      gradient[i] = static_cast<float>(double{mean[i]} * to_gradient_);
    optimizer_.phases().clear_fixed_rows(step, adapter_->head(), gradient);
    std::vector<float> next(global.begin(), global.end());
    optimizer_.step(step, std::move(gradient), next, whitening_);
    last_step_ = step;
    return next;
  }

  std::string note() const override { return note_; }

  /// The lists are the two counts of steps, the optimizer's two moments, and the whitening matrix.
  Bytes save() const override {
    if (!last_step_) return {};
    const OptimizerState state = optimizer_.state();
    const auto* sgd = std::get_if<model::SgdState>(&state);
    const auto moments = sgd != nullptr ? model::AdamWState{0, sgd->velocity, {}}
                                        : std::get<model::AdamWState>(state);
    const std::vector<float> counts{static_cast<float>(*last_step_),
                                    static_cast<float>(moments.steps)};
    return encode_state(StrategyKind::fedavg, {counts, moments.first, moments.second, whitening_});
  }

  Status restore(ByteView saved) override {
    if (saved.empty()) return {};
    HIPPOCRYPT_TRY(auto lists, decode_state(StrategyKind::fedavg, 4, saved));
    const auto is_count = [](float value) { return value >= 0 && value <= 0x1p24F; };
    if (lists[0].size() != 2 || !std::ranges::all_of(lists[0], is_count))
      return Error{Errc::malformed, "the optimizer's saved state is damaged; start a new run"};
    const auto last_step = static_cast<std::uint64_t>(lists[0][0]);
    OptimizerState state = model::SgdState{lists[1]};
    if (!lists[2].empty())
      state = model::AdamWState{static_cast<std::uint64_t>(lists[0][1]), lists[1], lists[2]};
    HIPPOCRYPT_TRY_VOID(optimizer_.restore(std::move(state), last_step));
    last_step_ = last_step;
    whitening_ = std::move(lists[3]);
    return {};
  }

 private:
  /// The matrix ends with a known value, which gives its scale.
  void keep_whitening(std::span<const float> scaled) {
    if (!whitening_.empty() || scaled.empty() || scaled.back() <= 0) return;
    for (const float value : scaled)
      whitening_.push_back(value / scaled.back() * whitened_constant);
  }

  /// A sum that is mostly noise would only damage the adapter.
  Status check_budgets(float mean_flag, std::size_t hospitals) {
    const auto all = static_cast<double>(hospitals);
    const double exhausted =
        std::clamp(std::round(all * (1 - double{mean_flag} / config_->secagg.range)), 0.0, all);
    note_ = exhausted > 0
                ? fmt::format("{:g} of {} hospitals have no budget left and sent noise alone",
                              exhausted, hospitals)
                : "";
    if (2 * exhausted > all) return Error{Errc::budget_exhausted, note_};
    return {};
  }

  std::unique_ptr<const FederationConfig> config_;
  std::unique_ptr<model::LoraAdapter> adapter_;
  AdapterOptimizer optimizer_;
  double to_gradient_;
  std::optional<std::uint64_t> last_step_;
  std::vector<float> whitening_;
  std::string note_;
};

}  // namespace

Result<std::unique_ptr<Strategy>> summed_gradient_strategy(const FederationConfig& config,
                                                           model::LoraAdapter adapter) {
  auto kept = std::make_unique<model::LoraAdapter>(std::move(adapter));
  auto settings = std::make_unique<const FederationConfig>(config);
  HIPPOCRYPT_TRY(auto optimizer, AdapterOptimizer::create(*settings, *kept, config.privacy.clip));
  HIPPOCRYPT_TRY(const auto params, secagg::params_of(config));
  const double grid_unit =
      config.privacy.clip /
      config.noise_sharing().sensitivity(config.privacy.noise_multiplier, share_log2_sigma(config));
  // The collector has read the integers as fixed point, and divided them by the contributors.
  const double to_gradient = grid_unit / params.scale() / config.privacy.expected_lot;
  return std::unique_ptr<Strategy>{std::make_unique<SummedGradient>(
      std::move(settings), std::move(kept), std::move(optimizer), to_gradient)};
}

}  // namespace hippocrypt::federation
