#pragma once
// The steps of the tour. Each works without those before it.

#include <atomic>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "app/records/runs/run_result.hpp"
#include "cli/support/app_names.hpp"

namespace hippocrypt::cli::demo {

struct Tour {
  std::string text;
  const std::atomic<bool>& stop;
  std::optional<StoredResult> round = {};  ///< once a step has held it
};

struct Shown {
  std::string text;
  nlohmann::ordered_json figures;
};

Result<Shown> show_product(Tour& tour);
Result<Shown> show_server(Tour& tour);
Result<Shown> show_bootstrap(Tour& tour);
Result<Shown> show_round(Tour& tour);
Result<Shown> show_budget(Tour& tour);
Result<Shown> show_questions(Tour& tour);
Result<Shown> show_extraction(Tour& tour);

}  // namespace hippocrypt::cli::demo
