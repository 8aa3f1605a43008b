#include "app/config/section_reader.hpp"
#include "app/config/sections.hpp"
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

Result<federation::AggregationConfig> read_aggregation(const Document& document) {
  federation::AggregationConfig config;
  SectionReader reader{document, "aggregation"};
  reader.read(settings_of(config));
  const auto usual_rate = federation::strategy_row(config.strategy).usual_rate;
  if (!reader.has("learning_rate"))
    config.learning_rate = usual_rate != nullptr ? usual_rate(config) : 1;
  HIPPOCRYPT_TRY_VOID(reader.finish());
  return config;
}

}  // namespace hippocrypt::app
