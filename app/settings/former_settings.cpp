#include "app/settings/former_settings.hpp"

#include <fmt/format.h>

#include <utility>

#include "app/settings/recipe.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {

bool is_retired_in(const Document& file, const federation::RetiredSetting& row) {
  const toml::node* node = file.find(row.key);
  return node != nullptr && row.covers(node->value_or(std::string_view{}));
}

Status check_no_retired_settings(const Document& file) {
  for (const federation::RetiredSetting& row : federation::retired_settings()) {
    if (is_retired_in(file, row))
      return file.problem(row.key, fmt::format("has been removed; {}", row.advice));
  }
  return {};
}

void convert_former_recipe(const Document& file, federation::FederationConfig& config) {
  if (config.training.recipe == 0 || config.training.recipe == recipe_number) return;
  const std::uint32_t former = std::exchange(config.training.recipe, recipe_number);
  const auto turn_off = [&](const char* key) {
    if (file.find(key) == nullptr)
      config.derived.push_back({key, "0", fmt::format("training.recipe = {} means that", former)});
  };
  const bool is_encoder = model::is_encoder(config.model.path.string());
  if (former <= 3 && is_encoder && !config.task.labels.empty() &&
      config.model.path != model::no_encoder)
    turn_off("task.matching");
  if (former <= 6 && config.task.writes_answers()) turn_off("head.output_tokens");
  if (is_encoder && former >= 3) return;  // The rules for encoders are the same.
  config.warnings.push_back(Notice::warning(
      "no_effect", fmt::format("training.recipe = {} is read as {}, the only recipe, so a new run "
                               "may get other settings than before; `hippocrypt plan --verbose` "
                               "lists them",
                               former, recipe_number)));
}

}  // namespace hippocrypt::app
