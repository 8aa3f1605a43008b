#include "app/inference/session/run_checkpoint.hpp"

#include <algorithm>
#include <optional>
#include <ranges>

#include "app/records/report/reported_view.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/records/runs/run_budgets.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/parse.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/aggregator/run_journal.hpp"
#include "federation/aggregator/run_store.hpp"
#include "federation/client/state/checkpoint_store.hpp"
#include "federation/client/state/known_notes.hpp"
#include "federation/client/state/ledger_statement.hpp"
#include "federation/common/stored_settings.hpp"
#include "federation/evaluation/evaluation_file.hpp"
#include "federation/journal/journal_file.hpp"
#include "model/files/adapter_lora.hpp"
#include "task/config/name_layout.hpp"

namespace hippocrypt::app {
namespace {

std::optional<std::uint32_t> round_in_name(const std::filesystem::path& file) {
  constexpr std::string_view prefix = "round_";
  const std::string stem = file.stem().string();
  if (file.extension() != ".bin" || !stem.starts_with(prefix)) return std::nullopt;
  return parse_number<std::uint32_t>(stem.substr(prefix.size()));
}

Error nothing_trained(const std::filesystem::path& run_folder) {
  return {
      Errc::not_found,
      run_folder.string() + " has kept no trained model; resume the run until a round is complete"};
}

bool is_listed(const std::vector<federation::Setting>& settings, std::string_view key) {
  return std::ranges::contains(settings, key, &federation::Setting::key);
}

Result<model::LoraAdapter> first_adapter_of(const std::filesystem::path& run,
                                            const std::vector<federation::Setting>& stored,
                                            const federation::FederationConfig& config,
                                            const model::ModelConfig& shape) {
  const bool has_start = is_listed(stored, federation::start_weights_key);
  if (!has_start && !is_listed(stored, "model.matrix_scales") &&
      !is_listed(stored, federation::frozen_factor_key) &&
      !is_listed(stored, "adapter.invocation_tokens"))
    return federation::make_initial_adapter(config, shape);
  const char* folder = has_start ? federation::start_folder : federation::scaled_start_folder;
  HIPPOCRYPT_TRY(auto first, model::load_lora_adapter(run / folder, shape));
  return federation::with_output_of_run(std::move(first), config, shape);
}

/// A private run selects no words if its first adapter has some.
bool has_selected_words(const model::LoraAdapter& first, const task::TaskConfig& task) {
  const task::NameLayout names{task};
  return first.names().size() >= names.stored() &&
         std::ranges::any_of(std::views::iota(std::size_t{0}, names.slots), [&](std::size_t slot) {
           return names.bucket_in(first.names().values(), slot).has_value();
         });
}

/// Adds what only the run's configuration tells, if that is still to be had.
void state_bypassed_accounts(const std::filesystem::path& folder, federation::StatedRun& run) {
  if (run.ledger != "run") return;
  const auto config = config_of_run(folder, {});
  for (std::size_t i = 0; config && i < config->hospitals.size(); ++i) {
    for (federation::StatedHospital& hospital : run.hospitals) {
      if (hospital.name != config->hospitals[i].name) continue;
      hospital.bypassed_account = !federation::check_has_no_mark(*config, i);
    }
  }
}

/// Returns whether a finished run has delivered this very state.
bool is_result_of(const federation::RunRecord& record, const std::filesystem::path& file) {
  if (record.status != federation::RunStatus::finished) return false;
  const auto folder = run_of_checkpoint(file);
  const auto last = last_kept_model(folder, record);
  const auto evaluation = federation::load_evaluation(folder / "adapter");
  if (!last || !evaluation) return false;
  const std::uint32_t delivered = *evaluation ? (*evaluation)->history.kept_round : record.rounds;
  std::error_code ignored;
  return last->rounds == delivered && std::filesystem::equivalent(last->file, file, ignored);
}

}  // namespace

bool is_run_checkpoint(const std::filesystem::path& path) {
  std::error_code ignored;
  return (path.extension() == ".ckpt" || round_in_name(path)) &&
         !std::filesystem::is_directory(path, ignored);
}

std::filesystem::path run_of_checkpoint(const std::filesystem::path& file) {
  std::error_code ignored;
  const auto real = std::filesystem::is_symlink(file, ignored)
                        ? std::filesystem::weakly_canonical(file, ignored)
                        : file;
  return (real.parent_path() / "..").lexically_normal();
}

std::string kept_checkpoints_advice(const std::filesystem::path& run_folder) {
  const auto newest = newest_kept_file(run_folder);
  if (!newest) return "; the run has kept no checkpoint";
  return "; give one of the checkpoints that the run has kept, such as --adapter " +
         newest->string();
}

Result<std::filesystem::path> newest_kept_file(const std::filesystem::path& run_folder) {
  // A number may outgrow the zeros in front of it.
  const auto age = [](const std::filesystem::path& file) {
    return std::pair{file.native().size(), file};
  };
  std::filesystem::path newest;
  for (const char* name : {"checkpoints", "global"}) {
    for (const auto& entry : folder_entries(run_folder / name)) {
      if (is_run_checkpoint(entry) && age(entry) > age(newest)) newest = entry;
    }
  }
  if (newest.empty()) return nothing_trained(run_folder);
  return newest;
}

Result<federation::Checkpoint> load_stored_state(const std::filesystem::path& file) {
  const auto round = round_in_name(file);
  if (!round) return federation::load_checkpoint(file);
  const auto run = run_of_checkpoint(file);
  // The folder of a hospital that has joined has only that hospital's journal.
  auto journal = federation::RunJournal::file_in(run);
  if (const auto own = folder_entries(run / "hospitals"); !is_there(journal) && own.size() == 1)
    journal = own.front() / "journal.sqlite";
  if (!is_there(journal)) {
    return Error{Errc::not_found,
                 file.string() + " can only be read in its run's folder; name it there"};
  }
  federation::Checkpoint state;
  HIPPOCRYPT_TRY(state.settings, federation::journal_settings(journal));
  HIPPOCRYPT_TRY(state.values, federation::RunStore{run}.load_global(*round));
  return state;
}

Result<KeptModel> last_kept_model(const std::filesystem::path& run_folder,
                                  const federation::RunRecord& record) {
  HIPPOCRYPT_TRY(const auto file, newest_kept_file(run_folder));
  std::uint64_t steps = std::uint64_t{round_in_name(file).value_or(0)} * record.steps_per_round;
  if (file.extension() == ".ckpt") {
    HIPPOCRYPT_TRY(const auto state, load_stored_state(file));
    steps = state.steps_done;
  }
  if (steps == 0 || record.rounds_planned == 0) return nothing_trained(run_folder);
  const auto rounds =
      std::min<std::uint64_t>(steps / record.steps_per_round, record.rounds_planned);
  return KeptModel{file, static_cast<std::uint32_t>(rounds)};
}

model::LoraAdapter RunCheckpoint::adapter_with(std::span<const float> values) const {
  model::LoraAdapter adapter = first;
  // Any control variates follow the adapter's values.
  model::scatter<float>(values.first(state.values.size()),
                        federation::trainable_of(config.adapter.mode), adapter);
  return adapter;
}

Result<RunCheckpoint> open_run_checkpoint(const std::filesystem::path& file,
                                          const model::ModelConfig& shape) {
  HIPPOCRYPT_TRY(auto state, load_stored_state(file));
  const auto run = run_of_checkpoint(file);
  federation::FederationConfig config;
  federation::restore_settings(state.settings, config);
  HIPPOCRYPT_TRY(const auto record, federation::read_adapter_record(run));
  if (record) {
    config.task = record->task;  // The settings have only the hashes of its long lists.
  } else if (config.task.is_declared()) {
    return Error{Errc::not_found,
                 file.string() +
                     " needs the task that its run's folder records; name it there, or make an "
                     "adapter of it there with: hippocrypt adapter export"};
  }
  const Error other_model{Errc::mismatch, file.string() +
                                              " was trained on a model of other shapes; give that "
                                              "model with --model"};
  if (config.has_head() != shape->is_encoder()) return other_model;
  HIPPOCRYPT_TRY(auto first, first_adapter_of(run, state.settings, config, shape));
  if (has_selected_words(first, config.task)) config.head.selection_rounds = 0;
  const std::size_t count =
      model::trainable_count(shape, first.config(), federation::trainable_of(config.adapter.mode));
  // A stored round of SCAFFOLD has as many control variates behind the adapter's values.
  const federation::Setting scaffold{"aggregation.strategy", "scaffold"};
  if (std::ranges::contains(state.settings, scaffold) && state.values.size() == 2 * count)
    state.values.resize(count);
  if (state.values.size() != count) return other_model;
  return RunCheckpoint{std::move(state), std::move(config), std::move(first)};
}

Result<model::AdapterFolder> read_run_checkpoint(const std::filesystem::path& file,
                                                 const model::ModelConfig& shape) {
  HIPPOCRYPT_TRY(const RunCheckpoint run, open_run_checkpoint(file, shape));
  return model::to_adapter_folder(run.adapter_with(run.state.values), "");
}

Result<federation::AdapterStatement> statement_of_steps(const std::filesystem::path& file,
                                                        const std::string& base_model) {
  const auto folder = run_of_checkpoint(file);
  if (!is_there(folder / "run.json")) return federation::AdapterStatement{{}, true};
  HIPPOCRYPT_TRY(const auto record, federation::load_run_record(folder));
  // The adapter of a run that has not finished may be older than the checkpoint.
  if (record.status == federation::RunStatus::finished) {
    HIPPOCRYPT_TRY(auto last, federation::read_statement(folder / "adapter"));
    if (!last.charged().empty() || !last.public_runs.empty()) return last;
  }
  HIPPOCRYPT_TRY_VOID(check_ledgers(folder, record));
  HIPPOCRYPT_TRY(auto statement, federation::read_model_statement(base_model));
  // The plan has the base that the run was trained on, whichever one is given now.
  if (auto plan = federation::read_run_plan(folder); plan && statement.empty()) {
    plan->runs.pop_back();
    statement = std::move(*plan);
  } else if (plan && !plan->evaluations.empty() && plan->evaluations.back().id.empty()) {
    statement.add(plan->evaluations.back());  // The base's runs have IDs, so this is the count.
  }
  HIPPOCRYPT_TRY(const auto origin, federation::read_origin(folder));
  statement.append(origin);
  federation::StatedRun run = federation::run_in_ledgers(record, folder);
  state_bypassed_accounts(folder, run);
  statement.add(std::move(run));
  return statement;
}

Result<federation::AdapterStatement> checkpoint_statement(const std::filesystem::path& file,
                                                          const std::string& base_model) {
  HIPPOCRYPT_TRY(auto statement, statement_of_steps(file, base_model));
  if (statement.runs.empty()) return statement;
  HIPPOCRYPT_TRY(const auto record, federation::load_run_record(run_of_checkpoint(file)));
  federation::StatedRun& last = statement.runs.back();
  if (last.run == record.run && is_private(record))
    last.is_checkpoint = !is_result_of(record, file);
  return statement;
}

}  // namespace hippocrypt::app
