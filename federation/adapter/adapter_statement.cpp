#include "federation/adapter/adapter_statement.hpp"

#include <nlohmann/json.hpp>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/sha256.hpp"
#include "federation/adapter/statement_json.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/versioned_json.hpp"
#include "model/files/adapter_lora.hpp"

namespace hippocrypt::federation {
namespace {

using StatementJson = nlohmann::ordered_json;

constexpr JsonFormat statement_format{
    1, 64U << 20, 8, ": this privacy statement is damaged; copy it again", false, 2};
constexpr const char* origin_file = "origin.json";
constexpr const char* used_models_folder = "used_models";
constexpr const char* stated_weights_file = "adapter_model.safetensors";

constexpr const char* run_plan_file = "planned_run.json";
/// Limits the accounting that an aggregator can make a hospital do.
constexpr std::size_t most_received_runs = 256;

/// Returns the SHA-256 of the adapter's weights; it is empty if the folder holds no adapter.
Result<std::string> hash_of_adapter(const std::filesystem::path& folder) {
  if (!is_there(folder / stated_weights_file)) return std::string{};
  HIPPOCRYPT_TRY(const Bytes weights,
                 read_file(folder / stated_weights_file, model::default_adapter_limit_bytes));
  return to_hex(sha256(weights));
}

std::string history_file_text(const AdapterStatement& history,
                              const StatementJson& derived = StatementJson::object()) {
  // A release that knows only version 1 would state the first epsilon without its condition.
  StatementJson value{{"version", history.has_shared_noise(true) ? 2 : 1}};
  value.update(derived);
  value.update(history_json(history));
  return value.dump(2, ' ', false, StatementJson::error_handler_t::replace) + '\n';
}

Result<AdapterStatement> read_statement_file(const std::filesystem::path& file,
                                             const std::string& weights_hash) {
  const AdapterStatement unknown{{}, true};
  const auto read = [&](const nlohmann::json& value) {
    return value.value("adapter_sha256", "") == weights_hash ? history_in(value) : unknown;
  };
  HIPPOCRYPT_TRY(const auto statement, load_json(file, statement_format, read));
  return statement.value_or(unknown);
}

}  // namespace

std::string statement_file_text(const AdapterStatement& statement,
                                const std::string& weights_hash) {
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
  if (!weights_hash.empty()) value["adapter_sha256"] = weights_hash;
  return history_file_text(statement, value);
}

Status write_statement(const AdapterStatement& statement, const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const std::string hash, hash_of_adapter(folder));
  return write_file_atomically(folder / adapter_statement_file,
                               as_bytes(statement_file_text(statement, hash)));
}

Result<AdapterStatement> read_statement(const std::filesystem::path& adapter) {
  HIPPOCRYPT_TRY(const std::string hash, hash_of_adapter(adapter));
  return read_statement_file(adapter / adapter_statement_file, hash);
}

Result<AdapterStatement> read_model_statement(const std::filesystem::path& model) {
  if (!is_there(model / adapter_statement_file)) return AdapterStatement{};
  return read_statement(model);
}

Status copy_model_statement(const std::filesystem::path& from, const std::filesystem::path& to) {
  if (!is_there(from / adapter_statement_file)) return {};
  HIPPOCRYPT_TRY(const auto history, read_statement(from));
  return write_statement(history, to);
}

Status keep_origin(const std::filesystem::path& run_folder, const std::filesystem::path& adapter) {
  AdapterStatement origin;
  if (!adapter.empty()) {
    HIPPOCRYPT_TRY(origin, read_statement(adapter));
  }
  return write_file_atomically(run_folder / origin_file, as_bytes(history_file_text(origin)));
}

Result<AdapterStatement> read_start_statement(const std::filesystem::path& run_folder) {
  if (!is_there(run_folder / start_folder)) return AdapterStatement{};
  return read_statement(run_folder / start_folder);
}

Status keep_used_model(const std::filesystem::path& run_folder,
                       const std::filesystem::path& model) {
  const bool is_adapter = has_file(model, "adapter_config.json") || !has_file(model, "config.json");
  HIPPOCRYPT_TRY(const auto used, is_adapter ? read_statement(model) : read_model_statement(model));
  const std::string text = history_file_text(used);
  const auto folder = run_folder / used_models_folder;
  HIPPOCRYPT_TRY_VOID(create_private_folder(folder));
  return write_file_atomically(folder / (to_hex(sha256(as_bytes(text))) + ".json"), as_bytes(text));
}

Result<AdapterStatement> read_origin(const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(const auto origin, read_statement_file(run_folder / origin_file, {}));
  HIPPOCRYPT_TRY(auto statement, read_start_statement(run_folder));
  statement.append(origin);
  for (const auto& file : folder_entries(run_folder / used_models_folder)) {
    if (file.extension() != ".json") continue;
    HIPPOCRYPT_TRY(const auto used, read_statement_file(file, {}));
    statement.depend_on(used);
  }
  return statement;
}

Result<Bytes> origin_document(const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(const auto origin, read_statement_file(run_folder / origin_file, {}));
  const std::string text = history_file_text(origin);
  return Bytes(text.begin(), text.end());
}

Status keep_received_origin(const std::filesystem::path& run_folder, ByteView document) {
  const std::string text(document.begin(), document.end());
  HIPPOCRYPT_TRY(auto origin,
                 decode_json(text, "the aggregator's origin.json", statement_format, &history_in));
  if (origin.charged().size() > most_received_runs) origin = {{}, true};
  return write_file_atomically(run_folder / origin_file, as_bytes(history_file_text(origin)));
}

Status write_run_plan(const AdapterStatement& plan, const std::filesystem::path& run_folder) {
  return write_file_atomically(run_folder / run_plan_file, as_bytes(history_file_text(plan)));
}

std::optional<AdapterStatement> read_run_plan(const std::filesystem::path& run_folder) {
  if (run_folder.empty()) return std::nullopt;
  auto plan = read_statement_file(run_folder / run_plan_file, {});
  if (!plan || plan->runs.empty()) return std::nullopt;
  return std::move(*plan);
}

}  // namespace hippocrypt::federation
