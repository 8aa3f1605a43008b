#include "actors/aggregator_spec.hpp"

#include <algorithm>

#include "actors/observer.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/aggregator/grouped_collector.hpp"
#include "federation/aggregator/measured_strategy.hpp"
#include "federation/aggregator/plain_collector.hpp"
#include "federation/aggregator/strategies/registered_strategies.hpp"
#include "federation/aggregator/strategies/strategy_table.hpp"
#include "federation/common/shared_noise.hpp"
#include "federation/optimizer/selecting_strategy.hpp"
#include "federation/optimizer/summed_gradient.hpp"
#include "federation/secagg/aggregator/secagg_collector.hpp"

namespace hippocrypt::actors {
namespace {

using federation::FederationConfig;

federation::CoordinatorConfig coordinator_config(const FederationConfig& config,
                                                 std::uint32_t least) {
  federation::CoordinatorConfig coordinator;
  coordinator.hospitals = config.hospital_names();
  coordinator.rounds = config.training_rounds();
  if (config.evaluation.is_enabled())
    coordinator.evaluation = federation::EvaluationResult::of(config);
  coordinator.rules = config.rounds;
  coordinator.shares_noise = config.shares_noise();
  constexpr double week_s = 7 * 24 * 3600;
  if (federation::Parts{config}.stored_rows()) coordinator.preparation_ends = week_s;
  coordinator.rules.quorum = federation::round_quorum(config, least);
  return coordinator;
}

federation::CollectorFactory plain_collectors(const FederationConfig& config, std::size_t size,
                                              const federation::RoundValues& sent) {
  std::map<std::string, std::uint32_t> weights;
  for (const auto& hospital : config.hospitals) weights[hospital.name] = hospital.weight;
  return [weights = std::move(weights), size, sent] {
    return std::make_unique<federation::PlainCollector>(weights, size, sent);
  };
}

/// The strategy that the configuration asks for; where both factors are averaged it also says what
/// that gets wrong.
Result<std::unique_ptr<federation::Strategy>> strategy_of(const FederationConfig& config,
                                                          const model::LoraAdapter& adapter) {
  if (config.shares_noise()) return federation::summed_gradient_strategy(config, adapter);
  HIPPOCRYPT_TRY(auto strategy, federation::configured_strategy(config.aggregation));
  if (config.adapter.mode != federation::AdapterMode::lora ||
      !federation::Parts{config}.model_stage())
    return strategy;
  std::vector<federation::LowRankShape> shapes;
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (const auto& shape : adapter.shapes()) {
      shapes.push_back({adapter.config().rank(), shape.in, shape.out});
    }
  }
  strategy = std::make_unique<federation::MeasuredStrategy>(std::move(strategy), std::move(shapes));
  return strategy;
}

bool fills_tables(const FederationConfig& config) {
  const federation::TrainingPhases phases{config};
  return std::ranges::any_of(phases.all(), &federation::Phase::fills_table);
}

Result<federation::CollectorFactory> collectors_of(const AggregatorParts& parts,
                                                   const federation::RoundValues& sent) {
  const std::size_t value_count = sent.all() + parts.config.evaluation_values();
  if (parts.secure == nullptr) return plain_collectors(parts.config, value_count, sent);
  const auto further = [config = parts.config,
                        width = parts.adapter.head().cols()](std::uint32_t round) {
    return federation::values_after_share(config, round, width);
  };
  std::vector<federation::CollectorGroup> groups;
  for (const SecureGroup& group : parts.secure->groups) {
    HIPPOCRYPT_TRY(auto collectors, federation::secagg::secagg_collectors(
                                        {group.params, group.roster, parts.secure->run, value_count,
                                         1, further, sent}));
    auto& each = groups.emplace_back(federation::CollectorGroup{std::move(collectors), {}});
    for (std::size_t i = 0; i < group.roster->size(); ++i) {
      each.hospitals.push_back((*group.roster)[static_cast<std::uint16_t>(i)].name);
    }
  }
  if (groups.size() == 1) return std::move(groups.front().collectors);
  return grouped_collectors(std::move(groups));
}

Result<std::vector<float>> start_values(const AggregatorParts& parts) {
  const auto mode = parts.config.adapter.mode;
  if (!parts.continues.empty()) {
    HIPPOCRYPT_TRY(const auto loaded, federation::adapter_to_continue(parts.config, parts.continues,
                                                                      parts.model_config));
    return federation::continued_values(loaded, parts.continues, parts.adapter, mode,
                                        parts.model_config);
  }
  return federation::gather_values(parts.adapter, federation::trainable_of(mode),
                                   parts.model_config);
}

}  // namespace

Result<std::shared_ptr<AggregatorSpec>> make_aggregator_spec(const AggregatorParts& parts) {
  const auto& config = parts.config;
  auto spec = std::make_shared<AggregatorSpec>();
  const std::uint32_t least = parts.secure != nullptr ? parts.secure->smallest_sum() : 1;
  spec->coordinator = coordinator_config(config, least);
  spec->coordinator.withdrawn_return = parts.hospitals_return;
  HIPPOCRYPT_TRY(spec->strategy, strategy_of(config, parts.adapter));
  if (fills_tables(config)) {
    spec->strategy = std::make_unique<federation::SelectingStrategy>(
        std::move(spec->strategy), config, parts.adapter.config());
  }
  HIPPOCRYPT_TRY(spec->initial, start_values(parts));
  spec->round_values = federation::round_values_of(config, parts.adapter);
  HIPPOCRYPT_TRY(spec->collectors, collectors_of(parts, spec->round_values));
  spec->adapter_fingerprint =
      federation::adapter_fingerprint(config.adapter.mode, parts.adapter, parts.model_config);
  spec->chunk_bytes = std::size_t{config.rounds.chunk_kib} * 1024;
  spec->journal = parts.journal;
  HIPPOCRYPT_TRY(spec->saved, spec->journal->load());
  if (config.evaluation.only && !spec->saved && parts.continues.empty() &&
      config.adapter.start.empty() && !config.evaluation.counts_annotations()) {
    if (config.evaluation.counts_patients() &&
        !federation::Parts{config}.readout().answers_untrained) {
      return Error{
          Errc::invalid_config,
          "an untrained head finds nothing to count; name a trained run with --from-adapter"};
    }
    tell_note(parts.observer, "aggregator",
              Notice::warning("no_adapter",
                              "this run scores the base model; to score an adapter, start a run of "
                              "another name with --from-adapter"));
  }
  spec->observer = parts.observer;
  spec->hospitals_return = parts.hospitals_return;
  spec->on_point = parts.on_point;
  return spec;
}

Notice describe(const SecureTerms* secure) {
  if (secure == nullptr) {
    return Notice::info("no_secure_aggregation",
                        "no secure aggregation: the aggregator sees every hospital's update");
  }
  std::string text = "secure aggregation: the aggregator sees only sums of at least " +
                     std::to_string(secure->smallest_sum()) + " hospitals' updates";
  if (secure->groups.size() > 1)
    text += ", one for each of " + std::to_string(secure->groups.size()) + " groups";
  return Notice::info("secure_aggregation", std::move(text));
}

}  // namespace hippocrypt::actors
