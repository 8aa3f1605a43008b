#include "app/settings/section_reader.hpp"
#include "app/settings/sections.hpp"
#include "base/plain_name.hpp"
#include "federation/aggregator/strategies/strategy_table.hpp"

namespace hippocrypt::app {

Result<federation::RoundRules> read_rounds(const Document& document) {
  federation::RoundRules rules;
  HIPPOCRYPT_TRY_VOID(read_section(document, "federation", settings_of(rules)));
  if (rules.grace_s >= 3 * rules.heartbeat_s) return rules;
  return document.problem_at_first(
      {"federation.grace_s", "federation.heartbeat_s"},
      "grace_s must be at least three times heartbeat_s, or one lost heartbeat would be enough to "
      "drop a hospital");
}

Result<federation::AggregationConfig> read_aggregation(const Document& document,
                                                       const Elsewhere& elsewhere) {
  federation::AggregationConfig config;
  const auto name = document.root()["aggregation"]["strategy"].value_or(std::string{});
  if (elsewhere.strategy && is_plain_name(name)) {
    // The row then offers this name too, and still takes a built-in one as such.
    config.strategy = federation::StrategyKind::registered;
    config.registered_name = name;
  }
  SectionReader reader{document, "aggregation"};
  reader.read(settings_of(config));
  const bool has_row = config.strategy != federation::StrategyKind::registered;
  const auto usual_rate = has_row ? federation::strategy_row(config.strategy).usual_rate : nullptr;
  if (!reader.has("learning_rate"))
    config.learning_rate = usual_rate != nullptr ? usual_rate(config) : 1;
  HIPPOCRYPT_TRY_VOID(reader.finish());
  return config;
}

}  // namespace hippocrypt::app
