#include "federation/adapter/adapter_statement.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/file.hpp"
#include "base/sha256.hpp"
#include "federation/adapter/statement_summary.hpp"
#include "federation/common/versioned_json.hpp"
#include "model/files/adapter_lora.hpp"

namespace hippocrypt::federation {
namespace {

using StatementJson = nlohmann::ordered_json;

constexpr JsonFormat statement_format{1, 64U << 20, 8,
                                      ": this privacy statement is damaged; copy it again"};
constexpr const char* origin_file = "origin.json";
constexpr const char* stated_weights_file = "adapter_model.safetensors";

template <class Field, class Hospital>
void stated_hospital_fields(const Field& field, Hospital& hospital) {
  field("name", hospital.name);
  field("epsilon", hospital.epsilon);
  field("delta", hospital.delta);
  field("relation", hospital.relation);
  field("steps", hospital.steps);
  field("earlier_steps", hospital.earlier_steps);
  field("no_noise", hospital.no_noise);
  field("seeded", hospital.seeded);
  field("bypassed_account", hospital.bypassed_account);
}

template <class Field, class Run>
void stated_run_fields(const Field& field, Run& run) {
  field("run", run.run);
  field("unit", run.unit);
  field("ledger", run.ledger);
  field("sampling_rate", run.sampling_rate);
  field("noise_multiplier", run.noise_multiplier);
  field("delta", run.delta);
  field("planned_epsilon", run.planned_epsilon);
}

/// Returns the SHA-256 of the adapter's weights; it is empty if the folder holds no adapter.
Result<std::string> hash_of_adapter(const std::filesystem::path& folder) {
  if (!is_there(folder / stated_weights_file)) return std::string{};
  HIPPOCRYPT_TRY(const Bytes weights,
                 read_file(folder / stated_weights_file, model::default_adapter_limit_bytes));
  return to_hex(sha256(weights));
}

/// Returns "replace_one" if any figure is for that relation, which also bounds "add_remove".
const char* stated_relation(const AdapterStatement& statement) {
  for (const StatedRun& run : statement.runs) {
    for (const StatedHospital& hospital : run.hospitals) {
      if (hospital.relation == "replace_one") return "replace_one";
    }
  }
  return "add_remove";
}

/// The summary in the file is for people; it is derived again from the runs.
AdapterStatement statement_in(const nlohmann::json& value) {
  AdapterStatement statement{{}, value.at("unknown_origin").get<bool>()};
  statement.public_runs = value.value("public_runs", statement.public_runs);
  for (const nlohmann::json& entry : value.at("runs")) {
    StatedRun& run = statement.runs.emplace_back();
    stated_run_fields(JsonFieldReader{entry}, run);
    for (const nlohmann::json& hospital : entry.at("hospitals")) {
      stated_hospital_fields(JsonFieldReader{hospital}, run.hospitals.emplace_back());
    }
  }
  return statement;
}

Result<AdapterStatement> read_statement_file(const std::filesystem::path& file,
                                             const std::string& weights_hash) {
  const AdapterStatement unknown{{}, true};
  const auto read = [&](const nlohmann::json& value) {
    return value.value("adapter_sha256", "") == weights_hash ? statement_in(value) : unknown;
  };
  HIPPOCRYPT_TRY(const auto statement, load_json(file, statement_format, read));
  return statement.value_or(unknown);
}

}  // namespace

void AdapterStatement::append(const AdapterStatement& later) {
  // Two runs can look the same, so a repetition is only assumed if further runs follow it.
  const bool repeats =
      later.runs.size() > runs.size() && std::equal(runs.begin(), runs.end(), later.runs.begin());
  if (repeats) runs.clear();
  runs.insert(runs.end(), later.runs.begin(), later.runs.end());
  has_unknown_origin = has_unknown_origin || later.has_unknown_origin;
  for (const std::string& run : later.public_runs) {
    if (std::ranges::count(public_runs, run) == 0) public_runs.push_back(run);
  }
}

std::string statement_file_text(const AdapterStatement& statement,
                                const std::string& weights_hash) {
  const StatementSummary summary = summarize(statement);
  StatementJson value{{"version", statement_format.version}, {"status", summary.status}};
  const JsonFieldWriter write{value};
  write("epsilon", summary.epsilon);
  write("delta", summary.delta);
  write("unit", summary.unit);
  write("relation", stated_relation(statement));
  write("warnings", summary.warnings);
  write("hospitals", StatementJson::array());
  for (const StatedTotal& total : summary.hospitals) {
    const JsonFieldWriter write_total{value["hospitals"].emplace_back()};
    write_total("name", total.hospital);
    write_total("epsilon", total.epsilon);
    write_total("delta", total.delta);
  }
  write("unknown_origin", statement.has_unknown_origin);
  if (!statement.public_runs.empty()) write("public_runs", statement.public_runs);
  write("runs", StatementJson::array());
  for (const StatedRun& run : statement.runs) {
    StatementJson& entry = value["runs"].emplace_back();
    stated_run_fields(JsonFieldWriter{entry}, run);
    entry["hospitals"] = StatementJson::array();
    for (const StatedHospital& hospital : run.hospitals) {
      stated_hospital_fields(JsonFieldWriter{entry["hospitals"].emplace_back()}, hospital);
    }
  }
  if (!weights_hash.empty()) write("adapter_sha256", weights_hash);
  return value.dump(2, ' ', false, StatementJson::error_handler_t::replace) + '\n';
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

Status keep_origin(const std::filesystem::path& run_folder, const std::filesystem::path& adapter) {
  AdapterStatement origin;
  if (!adapter.empty()) {
    HIPPOCRYPT_TRY(origin, read_statement(adapter));
  }
  return write_file_atomically(run_folder / origin_file, as_bytes(statement_file_text(origin)));
}

Result<AdapterStatement> read_start_statement(const std::filesystem::path& run_folder) {
  if (!is_there(run_folder / start_folder)) return AdapterStatement{};
  return read_statement(run_folder / start_folder);
}

Result<AdapterStatement> read_origin(const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(const auto origin, read_statement_file(run_folder / origin_file, {}));
  HIPPOCRYPT_TRY(auto statement, read_start_statement(run_folder));
  statement.append(origin);
  return statement;
}

}  // namespace hippocrypt::federation
