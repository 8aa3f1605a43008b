#include "app/settings/load_config.hpp"

#include <algorithm>
#include <vector>

#include "app/settings/former_settings.hpp"
#include "app/settings/recipe.hpp"
#include "app/settings/section_reader.hpp"
#include "app/settings/sections.hpp"
#include "app/settings/setting_effects.hpp"
#include "federation/common/stored_settings.hpp"

namespace hippocrypt::app {
namespace {

Status check_federation_sections(const Document& document) {
  const std::vector<std::string> known = {
      "run",        "model",  "task",       "head",    "adapter",     "training",   "privacy",
      "encryption", "server", "federation", "secagg",  "aggregation", "evaluation", "simulation",
      "hospital",   "group",  "engine",     "compare", "arm"};
  if (document.find("compare") != nullptr && document.find("model") == nullptr) {
    return document.problem(
        "compare", "this file is a comparison, not a federation; `hippocrypt compare` runs it");
  }
  return check_sections(document, known);
}

/// Earlier releases took value_bits = 31 where secure aggregation is not used, so their files still
/// load. Where it is used, check_together refuses that value.
Status read_secagg(const Document& document, federation::SecAggConfig& secagg) {
  constexpr std::int64_t released_bits = 31;
  federation::SettingRows rows = settings_of(secagg);
  const toml::node* bits = document.find("secagg.value_bits");
  for (auto& row : rows) {
    if (std::string_view{row.key} != "value_bits" || bits == nullptr) continue;
    if (bits->value_exact<std::int64_t>() != released_bits) continue;
    std::get<federation::settings::Whole>(row.field).rule.high = released_bits;
  }
  return read_section(document, "secagg", rows);
}

Result<federation::FederationConfig> read_sections(const Document& document,
                                                   const Elsewhere& elsewhere) {
  HIPPOCRYPT_TRY_VOID(check_federation_sections(document));
  federation::FederationConfig config;
  HIPPOCRYPT_TRY_VOID(read_section(document, "run", settings_of(config.run)));
  HIPPOCRYPT_TRY(config.model, read_model(document));
  HIPPOCRYPT_TRY(config.task, read_task(document));
  HIPPOCRYPT_TRY(config.head, read_head(document, config));
  HIPPOCRYPT_TRY(config.adapter, read_adapter(document, config.model));
  HIPPOCRYPT_TRY(config.training, read_training(document));
  HIPPOCRYPT_TRY(config.privacy, read_privacy(document));
  HIPPOCRYPT_TRY(config.dp_forward, read_dp_forward(document));
  HIPPOCRYPT_TRY(config.encryption, read_encryption(document));
  HIPPOCRYPT_TRY_VOID(read_section(document, "server", settings_of(config.server)));
  HIPPOCRYPT_TRY(config.rounds, read_rounds(document));
  HIPPOCRYPT_TRY_VOID(read_secagg(document, config.secagg));
  HIPPOCRYPT_TRY(config.aggregation, read_aggregation(document, elsewhere));
  HIPPOCRYPT_TRY_VOID(read_section(document, "evaluation", settings_of(config.evaluation)));
  HIPPOCRYPT_TRY_VOID(read_section(document, "simulation", settings_of(config.simulation)));
  HIPPOCRYPT_TRY(config.hospitals, read_hospitals(document, elsewhere));
  HIPPOCRYPT_TRY_VOID(add_groups(document, config.hospitals));
  return config;
}

/// A run's stored values replace the results of each pass, so that the next pass builds on them.
Status derive_open_settings(const Document& document, const Elsewhere& elsewhere,
                            federation::FederationConfig& config) {
  convert_former_recipe(document, config);
  derive_run_without_noise(config);
  if (!elsewhere.start_adapter) continue_task_of_start(document, config);
  for (const auto pass :
       {apply_recipe, derive_shared_noise, derive_from_start, derive_from_task, derive_settings}) {
    if (pass == derive_from_start && elsewhere.start_adapter) continue;
    HIPPOCRYPT_TRY_VOID(pass(document, config));
    // A count must first see the training run that it prepares, which it has not stored.
    if (!config.evaluation.counts_patients()) restore_settings(elsewhere.begun, config);
  }
  HIPPOCRYPT_TRY_VOID(derive_evaluation(document, config));
  restore_settings(elsewhere.begun, config);
  return {};
}

}  // namespace

Result<federation::FederationConfig> read_config(const Document& document,
                                                 const Elsewhere& elsewhere) {
  HIPPOCRYPT_TRY_VOID(check_no_retired_settings(document));
  HIPPOCRYPT_TRY(auto config, read_sections(document, elsewhere));
  HIPPOCRYPT_TRY_VOID(derive_open_settings(document, elsewhere, config));
  HIPPOCRYPT_TRY_VOID(check_together(document, config));
  fit_learning_rate(config, config.hospitals.size());
  config.warnings.append_range(effect_warnings(document, config));
  // It comes last, because no derived setting may depend on one hospital's engine.
  HIPPOCRYPT_TRY(config.encryption.engine, read_engine(document));
  return config;
}

Result<federation::FederationConfig> load_config(const std::filesystem::path& path,
                                                 std::span<const std::string> overrides) {
  HIPPOCRYPT_TRY(const Document document, Document::load(path, overrides));
  return read_config(document);
}

Result<federation::FederationConfig> load_federation(const std::filesystem::path& path,
                                                     federation::PartyRole role) {
  HIPPOCRYPT_TRY(const Document document, Document::load(path, {}));
  return read_federation(document, role);
}

Result<federation::FederationConfig> read_federation(const Document& document,
                                                     federation::PartyRole role,
                                                     std::span<const federation::Setting> begun) {
  if (document.find("group") != nullptr) {
    return document.problem("group",
                            "only a simulation can partition notes among hospitals; list each in "
                            "a [[hospital]] section of its own");
  }
  if (document.find("engine") != nullptr) {
    return document.problem(
        "engine", "each hospital chooses its own engine; move this section to its site file");
  }
  if (document.find("server.site") != nullptr) {
    return document.problem(
        "server.site", "each hospital of a study names its blind servers in its own site file");
  }
  return read_config(document, {.all_notes = true,
                                .strategy = role != federation::PartyRole::aggregator,
                                .start_adapter = role == federation::PartyRole::server,
                                .begun = begun});
}

}  // namespace hippocrypt::app
