#include <fmt/format.h>

#include <cmath>

#include "app/settings/sections.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/secagg/common/configured.hpp"
#include "model/lora/lora_config.hpp"

namespace hippocrypt::app {
namespace {

Status check_noise(const Document& document, const federation::FederationConfig& config) {
  if (federation::is_private(config.privacy)) return {};
  std::vector<std::string> keys{"privacy.noise_multiplier"};
  if (std::isfinite(config.privacy.budget)) keys.emplace_back("privacy.budget");
  for (std::size_t i = 0; i < config.hospitals.size(); ++i) {
    if (!std::isfinite(config.hospitals[i].budget)) continue;  // NaN: privacy.budget
    keys.push_back(hospital_section(document, config, i) + ".budget");
  }
  if (keys.size() == 1) return {};
  return document.problem_at_first(
      keys, "without noise the privacy loss is infinite, so no finite budget (here " + keys.back() +
                ") allows even one step; raise privacy.noise_multiplier above 0, or use `train "
                "--internal` for "
                "a model that stays in the hospital");
}

/// Checks that so many `tiles` of [encryption] hold so many `tokens` of [training].
Status check_tiles(const Document& document, std::uint64_t tile_tokens,
                   const std::string& tiles_key, std::uint64_t tiles, const std::string& tokens_key,
                   std::uint64_t tokens, const char* otherwise) {
  if (tiles * tile_tokens >= tokens) return {};
  return document.problem_at_first(
      {"encryption." + tiles_key, "encryption.tile_tokens", "training." + tokens_key},
      fmt::format("{} ({}) times tile_tokens ({}) must be at least training.{} ({}), or {}",
                  tiles_key, tiles, tile_tokens, tokens_key, tokens, otherwise));
}

Status check_warmup(const Document& document, const federation::FederationConfig& config) {
  if (config.training.warmup_steps <= config.lora_steps()) return {};
  if (federation::Parts{config}.stored_rows()) {
    return document.problem(
        "training.warmup_steps",
        fmt::format("is more than the {} steps that follow head.rounds; lower it",
                    config.lora_steps()));
  }
  return document.problem_at_first(
      {"training.warmup_steps", "run.rounds", "run.steps_per_round"},
      fmt::format("the warm-up ({} steps) is longer than the run, which has rounds ({}) "
                  "times steps_per_round ({}) steps",
                  config.training.warmup_steps, config.run.rounds, config.run.steps_per_round));
}

/// What has no gradient would get nothing but the noise of differential privacy.
Status check_backprop(const Document& document, const federation::FederationConfig& config) {
  if (config.training.backprop == federation::Backprop::exact) return {};
  for (const std::string& target : config.adapter.targets) {
    const std::string_view name = model::short_target_name(target);
    if (name == "o" || name == "down") continue;
    return document.problem_at_first(
        {"adapter.targets", "training.backprop"},
        "'" + target +
            "' has no gradient when training.backprop is top_gradient; set adapter.targets to "
            "[\"o\", \"down\"] or one of them, or training.backprop to exact");
  }
  return {};
}

Status check_blocks(const Document& document, const federation::FederationConfig& config) {
  if (config.adapter.blocks == "all" || config.adapter.last_blocks() > 0) return {};
  return document.problem("adapter.blocks",
                          R"(must be "all", or "last:" and a number above 0, such as "last:8")");
}

Status check_dp_forward(const Document& document, const federation::FederationConfig& config) {
  if (!config.dp_forward || config.dp_forward->tokens == 0) return {};
  if (config.dp_forward->tokens >= config.training.max_note_tokens) return {};
  return document.problem_at_first(
      {"privacy.dp_forward.tokens", "training.max_note_tokens"},
      fmt::format("every sequence is padded to tokens ({}), which must be at least "
                  "training.max_note_tokens ({})",
                  config.dp_forward->tokens, config.training.max_note_tokens));
}

Status check_secagg(const Document& document, const federation::FederationConfig& config) {
  if (!config.masks_sums()) return {};
  const auto params = federation::secagg::params_of(config);
  if (params) return {};
  return document.problem_at_first(
      {"secagg.neighbours", "secagg.min_contributors", "secagg.threshold", "secagg.colluders",
       "secagg.value_bits", "secagg.range", "hospital.0.weight", "secagg", "hospital"},
      params.error().detail);
}

Status check_selector(const Document& document, const federation::FederationConfig& config) {
  constexpr const char* key = "adapter.sentence_selector";
  if (!config.adapter.sentence_selector) return {};
  if (!config.task.writes_answers())
    return document.problem(key, "needs the task generation; leave it out");
  if (!config.dp_forward) return {};
  return document.problem(key, "would read the notes without DP-Forward's noise; set it to false");
}

}  // namespace

Status check_together(const Document& document, const federation::FederationConfig& config) {
  HIPPOCRYPT_TRY_VOID(check_groups(document, config));
  HIPPOCRYPT_TRY_VOID(check_head(document, config));
  for (std::size_t i = 0; i < config.hospitals.size(); ++i) {
    const std::string fault = annotated_fault(config, config.hospitals[i]);
    if (!fault.empty())
      return document.problem(hospital_section(document, config, i) + ".notes", fault);
  }
  HIPPOCRYPT_TRY_VOID(check_noise(document, config));
  HIPPOCRYPT_TRY_VOID(check_warmup(document, config));
  HIPPOCRYPT_TRY_VOID(check_backprop(document, config));
  HIPPOCRYPT_TRY_VOID(check_blocks(document, config));
  HIPPOCRYPT_TRY_VOID(check_dp_forward(document, config));
  HIPPOCRYPT_TRY_VOID(check_selector(document, config));
  HIPPOCRYPT_TRY_VOID(check_aggregation(document, config));
  const std::uint64_t tile = config.encryption.tile_tokens;
  HIPPOCRYPT_TRY_VOID(check_tiles(document, tile, "train_tiles", config.encryption.train_tiles,
                                  "max_patient_tokens", config.training.max_patient_tokens,
                                  "a patient would not fit into a step"));
  HIPPOCRYPT_TRY_VOID(check_tiles(document, tile, "eval_tiles", config.encryption.eval_tiles,
                                  "max_note_tokens", config.training.max_note_tokens,
                                  "a held-out note would not fit into an evaluation"));
  return check_secagg(document, config);
}

}  // namespace hippocrypt::app
