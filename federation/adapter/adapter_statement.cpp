#include "federation/adapter/adapter_statement.hpp"

#include <nlohmann/json.hpp>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/sha256.hpp"
#include "federation/adapter/statement_json.hpp"
#include "federation/adapter/weights_hash.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/run_record.hpp"
#include "federation/common/spare_steps.hpp"
#include "federation/common/versioned_json.hpp"
#include "model/files/gguf/own_metadata.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::federation {
namespace {

using StatementJson = nlohmann::ordered_json;

constexpr const char* origin_file = "origin.json";
constexpr const char* used_models_folder = "used_models";
constexpr const char* run_plan_file = "planned_run.json";

std::string history_file_text(const AdapterStatement& history,
                              const StatementJson& derived = StatementJson::object()) {
  StatementJson value{{"version", statement_format.newest_version}};
  value.update(derived);
  value.update(history_json(history));
  return value.dump(2, ' ', false, StatementJson::error_handler_t::replace) + '\n';
}

/// Gives each run an ID, by which it counts once however often a later result depends on it.
AdapterStatement identified(AdapterStatement history, const std::string& weights_hash) {
  if (weights_hash.empty()) return history;
  constexpr std::size_t id_digits = 24;
  for (auto* list : {&history.runs, &history.evaluations}) {
    std::uint64_t position = 0;
    for (StatedRun& run : *list) {
      const Hash256 id =
          Sha256{}.add_field(weights_hash).add_field(run.run).add_u64(position++).finish();
      if (run.id.empty()) run.id = to_hex(id).substr(0, id_digits);
    }
  }
  return history;
}

/// A statement without a model's hash is an adapter's or an earlier release's, and a folder without
/// weights is an aggregator's.
Result<AdapterStatement> read_statement_file(const std::filesystem::path& file,
                                             const std::string& adapter_hash = {},
                                             const std::string& model_hash = {}) {
  const AdapterStatement unknown{{}, true};
  const auto read = [&](const nlohmann::json& value) {
    const bool fits = value.value("adapter_sha256", "") == adapter_hash &&
                      (model_hash.empty() || value.value("model_sha256", model_hash) == model_hash);
    AdapterStatement history = identified(history_in(value), adapter_hash + model_hash);
    // Changed weights lose a guarantee, but never the warning that they had no noise.
    history.has_unknown_origin |= !fits;
    return fits || history.lacks_noise() ? history : unknown;
  };
  HIPPOCRYPT_TRY(const auto statement, load_json(file, statement_format, read));
  return statement.value_or(unknown);
}

/// Release 0.5.0 cut the bound of a run that was finished early, and did not say so. Only the run's
/// record shows that, so a copy of the adapter elsewhere does not.
bool lacks_planned_steps(const StatedRun& run, const std::filesystem::path& adapter) {
  const auto record = load_run_record(adapter / "..");
  if (!run.bound || !record || record->run != run.run || record->status != RunStatus::finished)
    return false;
  std::uint64_t steps = 0;
  for (const auto& [noise, count] : run.bound->training) steps += count;
  return record->rounds < record->rounds_planned &&
         steps < std::uint64_t{record->rounds_planned} * record->steps_per_round + spare_steps;
}

/// Returns the folder or file of a model, which may be named as on the Hugging Face Hub.
std::filesystem::path place_of_model(const std::filesystem::path& model) {
  const auto located = model::locate_model(model.string());
  return located ? *located : model;
}

}  // namespace

std::string history_text(const AdapterStatement& history) { return history_file_text(history); }

std::string statement_file_text(const AdapterStatement& statement, const std::string& adapter_hash,
                                const std::string& model_hash) {
  const privacy::Statement stated = state_model(statement);
  StatementJson value = statement_json(stated);
  value["hospitals"] = StatementJson::array();
  for (const auto& [name, loss] : losses_by_hospital(statement, stated)) {
    const JsonFieldWriter write{value["hospitals"].emplace_back()};
    write("name", name);
    write("epsilon", loss.epsilon);
    write("delta", loss.delta);
    write_collusion(write.object, loss.collusion);
  }
  if (!adapter_hash.empty()) value["adapter_sha256"] = adapter_hash;
  if (!model_hash.empty()) value["model_sha256"] = model_hash;
  return history_file_text(statement, value);
}

Status write_statement(const AdapterStatement& statement, const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const std::string adapter, hash_of_adapter(folder));
  HIPPOCRYPT_TRY(const std::string model, hash_of_model(folder));
  return write_file_atomically(folder / adapter_statement_file,
                               as_bytes(statement_file_text(statement, adapter, model)));
}

Result<AdapterStatement> read_statement(const std::filesystem::path& adapter) {
  HIPPOCRYPT_TRY(const std::string hash, hash_of_adapter(adapter));
  HIPPOCRYPT_TRY(auto history, read_statement_file(adapter / adapter_statement_file, hash));
  if (!history.runs.empty())
    history.runs.back().counts_taken_steps |= lacks_planned_steps(history.runs.back(), adapter);
  return history;
}

std::optional<privacy::Statement> stored_statement(const std::filesystem::path& adapter) {
  const auto history = read_statement(adapter);
  if (!history) return std::nullopt;
  const auto read = [&history](const nlohmann::json& value) {
    // The figure of a release that wrote no headline is no bound.
    if (!value.contains("headline") || value.at("epsilon").is_null()) return state_model(*history);
    return state_model(
        *history, privacy::PrivacyLoss{value.at("epsilon").get<double>(),
                                       value.at("delta").get<double>(), read_collusion(value)});
  };
  const auto stated = load_json(adapter / adapter_statement_file, statement_format, read);
  return stated ? *stated : std::nullopt;
}

bool has_statement(const std::filesystem::path& model) {
  if (model.empty()) return false;
  const auto place = place_of_model(model);
  return is_there(place / adapter_statement_file) ||
         !model::own_gguf_text(place, model::gguf_statement_key).empty();
}

Result<AdapterStatement> read_model_statement(const std::filesystem::path& model, Binding binding) {
  if (model.empty()) return AdapterStatement{};
  const auto folder = place_of_model(model);
  if (const std::string text = model::own_gguf_text(folder, model::gguf_statement_key);
      !text.empty())
    return decode_json(text, folder.string(), statement_format, history_in);
  if (!is_there(folder / adapter_statement_file)) return AdapterStatement{};
  HIPPOCRYPT_TRY(const std::string adapter_hash, hash_of_adapter(folder));
  std::string model_hash;
  if (binding == Binding::checked) {
    HIPPOCRYPT_TRY(model_hash, hash_of_model(folder));
  }
  return read_statement_file(folder / adapter_statement_file, adapter_hash, model_hash);
}

Status copy_model_statement(const std::filesystem::path& from, const std::filesystem::path& to) {
  if (!has_statement(from)) return {};
  HIPPOCRYPT_TRY(const auto history, read_model_statement(from));
  return write_statement(history, to);
}

Status keep_origin(const std::filesystem::path& run_folder, const std::filesystem::path& adapter) {
  if (adapter.empty()) return keep_origin_history(run_folder, {});
  HIPPOCRYPT_TRY(const auto origin, read_statement(adapter));
  return keep_origin_history(run_folder, origin);
}

Status keep_origin_history(const std::filesystem::path& run_folder,
                           const AdapterStatement& origin) {
  return write_file_atomically(run_folder / origin_file, as_bytes(history_file_text(origin)));
}

bool trains_alone(const std::filesystem::path& run_folder) {
  return is_there(run_folder / "checkpoints");
}

Result<AdapterStatement> read_kept_origin(const std::filesystem::path& run_folder) {
  if (trains_alone(run_folder)) return AdapterStatement{};
  return read_statement_file(run_folder / origin_file);
}

Status keep_used_models(const std::filesystem::path& run_folder, const AdapterStatement& used) {
  if (used.empty()) return {};
  const std::string text = history_file_text(used);
  const auto folder = run_folder / used_models_folder;
  HIPPOCRYPT_TRY_VOID(create_private_folder(folder));
  return write_file_atomically(folder / (to_hex(sha256(as_bytes(text))) + ".json"), as_bytes(text));
}

Result<AdapterStatement> read_start_statement(const std::filesystem::path& run_folder) {
  AdapterStatement statement;
  if (is_there(run_folder / start_folder)) {
    HIPPOCRYPT_TRY(statement, read_statement(run_folder / start_folder));
  }
  for (const auto& file : folder_entries(run_folder / used_models_folder)) {
    if (file.extension() != ".json") continue;
    HIPPOCRYPT_TRY(const auto used, read_statement_file(file));
    statement.depend_on(used);
  }
  return statement;
}

Result<AdapterStatement> read_origin(const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(const auto origin, read_kept_origin(run_folder));
  HIPPOCRYPT_TRY(auto statement, read_start_statement(run_folder));
  statement.append(origin);
  return statement;
}

Status write_run_plan(const AdapterStatement& plan, const std::filesystem::path& run_folder) {
  return write_file_atomically(run_folder / run_plan_file, as_bytes(history_file_text(plan)));
}

std::optional<AdapterStatement> read_run_plan(const std::filesystem::path& run_folder) {
  if (run_folder.empty()) return std::nullopt;
  auto plan = read_statement_file(run_folder / run_plan_file);
  if (!plan || plan->runs.empty()) return std::nullopt;
  return std::move(*plan);
}

}  // namespace hippocrypt::federation
