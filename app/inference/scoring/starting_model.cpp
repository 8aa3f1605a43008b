#include "app/inference/scoring/starting_model.hpp"

#include "app/inference/session/run_checkpoint.hpp"
#include "app/records/runs/begun_settings.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/records/runs/verdict.hpp"
#include "base/file.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/client/state/first_adapter.hpp"
#include "federation/common/settings/row.hpp"

namespace hippocrypt::app {
namespace {

std::size_t stated_run_count(const Result<federation::AdapterStatement>& statement) {
  return statement ? statement->runs.size() + statement->public_runs.size() : 0;
}

/// Returns whether the adapter's statement has runs besides its own and its base model's.
bool builds_on_other_runs(const ModelOptions& options) {
  const auto of_base =
      federation::read_model_statement(options.model, federation::Binding::unchecked);
  return stated_run_count(federation::read_statement(options.adapter)) >
         stated_run_count(of_base) + 1;
}

std::optional<task::LossChange> stored_higher_loss(const std::filesystem::path& run_folder) {
  const auto stored = load_verdict(run_folder);
  if (!stored) return std::nullopt;
  const Verdict verdict = stored->value_or(Verdict{});
  if (!verdict.is_of_loss() || verdict.outcome != Verdict::worse) return std::nullopt;
  return task::LossChange{verdict.before, verdict.after};
}

}  // namespace

const char* StartingModel::name(const task::TaskConfig& task) const {
  if (!adapter.empty()) return "starting adapter";
  if (task.matches_names()) return "names alone";
  return task.terms->empty() ? "base model" : "list alone";
}

StartingModel start_of_run(const std::filesystem::path& run_folder,
                           const federation::FederationConfig& config) {
  // The adapter of --from-adapter replaces adapter.start.
  if (auto first = federation::kept_first_adapter(run_folder); !first.empty())
    return {std::move(first)};
  auto copy = run_folder / federation::start_folder;
  if (is_there(copy / "adapter_config.json")) return {std::move(copy)};
  // The kept origin is the statement of the adapter that --from-adapter named.
  return {.is_lost = !config.adapter.start.empty() ||
                     stated_run_count(federation::read_kept_origin(run_folder)) > 0};
}

StartingModel start_of_adapter(const ModelOptions& options) {
  std::error_code ignored;
  const auto adapter = std::filesystem::canonical(options.adapter, ignored);
  const bool is_checkpoint = is_run_checkpoint(adapter);
  const auto run = is_checkpoint ? run_of_checkpoint(adapter) : adapter.parent_path();
  const bool is_result = adapter.filename() == "adapter" && is_there(run / "run.json");
  if (!is_checkpoint && !is_result) return {.is_lost = builds_on_other_runs(options)};
  const auto config = config_for_scoring(run);
  StartingModel start = start_of_run(run, config ? *config : federation::FederationConfig{});
  if (is_result) start.higher_loss = stored_higher_loss(run);
  return start;
}

Result<federation::FederationConfig> config_for_scoring(const std::filesystem::path& run_folder) {
  auto config = config_with_notes_of(run_folder);
  if (config) return config;
  auto written = written_settings_of(run_folder);
  if (!written) return config;
  const std::string result = std::filesystem::absolute(run_folder / "adapter").string();
  written->federation.overrides.push_back("adapter.start=" +
                                          federation::settings::toml_string(result));
  auto repaired = written->config(begun_settings(run_folder));
  if (repaired) return repaired;
  return config;
}

}  // namespace hippocrypt::app
