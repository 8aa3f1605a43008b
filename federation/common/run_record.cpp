#include "federation/common/run_record.hpp"

#include <array>
#include <chrono>
#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>

#include "base/file.hpp"
#include "base/utf8.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/common/versioned_json.hpp"

namespace hippocrypt::federation {
namespace {

using nlohmann::json;

constexpr JsonFormat run_record_format{1, 16U << 20, 16, " is damaged; restore it from a backup"};
constexpr const char* claim_file = "lock";

constexpr double null_as_unknown = std::numeric_limits<double>::quiet_NaN();
constexpr double null_as_infinite = std::numeric_limits<double>::infinity();

template <class Field, class Hospital>
void hospital_fields(const Field& field, Hospital& hospital) {
  field("name", hospital.name);
  field("ledger", hospital.ledger);
  field("budget", hospital.budget, null_as_infinite);
  field("loss_before", hospital.loss_before, null_as_unknown);
  field("loss_after", hospital.loss_after, null_as_unknown);
  field("epsilon", hospital.epsilon, null_as_infinite);
  field("delta_overflow", hospital.delta_overflow, null_as_unknown);
  field("steps", hospital.steps);
  field("rounds_sat_out", hospital.rounds_sat_out);
  field("failure", hospital.failure);
}

template <class Field, class Forward>
void forward_fields(const Field& field, Forward& forward) {
  field("delta", forward.delta);
  field("budget", forward.budget, null_as_infinite);
  field("clip", forward.clip);
  field("noise_multiplier", forward.noise_multiplier);
  field("features", forward.features);
  field("tokens", forward.tokens);
}

template <class Field, class Record>
void run_fields(const Field& field, Record& record) {
  field("run", record.run);
  field("oracle", record.oracle);
  field("delta", record.delta);
  field("rounds", record.rounds);
  field("rounds_planned", record.rounds_planned);
  field("steps_per_round", record.steps_per_round);
  field("sampling_rate", record.sampling_rate);
  field("noise_multiplier", record.noise_multiplier);
  field("seconds", record.seconds);
  field("bytes_up", record.bytes_up);
  field("bytes_down", record.bytes_down);
  field("adapter", record.adapter);
}

RunStatus status_from(const std::string& name) {
  for (const auto status : {RunStatus::running, RunStatus::finished, RunStatus::interrupted}) {
    if (name == to_string(status)) return status;
  }
  return RunStatus::failed;
}

RunRecord record_from(const json& value) {
  RunRecord record;
  run_fields(JsonFieldReader{value}, record);
  require_json(record.delta > 0 && record.delta < 1);
  record.status = status_from(value.at("status"));
  record.release = value.value("release", std::string{});
  record.cohorts = value.value("cohorts", record.cohorts);
  record.kept_round = value.value("kept_round", record.kept_round);
  record.sharing = read_sharing(value);
  require_json(!record.sharing.is_shared() ||
               record.sharing.colluders < record.sharing.contributors);
  // Runs of earlier versions have no such key.
  if (const auto forward = value.find("dp_forward");
      forward != value.end() && !forward->is_null()) {
    forward_fields(JsonFieldReader{*forward}, record.dp_forward.emplace());
  }
  for (const json& entry : value.at("hospitals")) {
    HospitalRecord& hospital = record.hospitals.emplace_back();
    hospital_fields(JsonFieldReader{entry}, hospital);
    hospital.title = entry.value("title", std::string{});
    hospital.collusion = read_collusion(entry);
    hospital.collusion_budget = entry.value("collusion_budget", null_as_infinite);
  }
  return record;
}

}  // namespace

const char* to_string(RunStatus status) {
  return std::array{"running", "finished", "interrupted", "failed"}.at(
      static_cast<std::size_t>(status));
}

Status check_recordable(const std::string& path) {
  if (valid_utf8_prefix(path) == path.size()) return {};
  return Error{Errc::invalid_config,
               "a run must record the path " + replace_invalid_utf8(path).text +
                   ", but a name in it is not UTF-8; rename that file or folder"};
}

Status save_run_record(const std::filesystem::path& run_folder, const RunRecord& record) {
  HIPPOCRYPT_TRY_VOID(check_recordable(run_folder));  // the adapter's path will begin with it
  json value{{"version", run_record_format.version},
             {"dp_forward", nullptr},
             {"hospitals", json::array()}};
  run_fields(JsonFieldWriter{value}, record);
  value["status"] = to_string(record.status);
  if (!record.release.empty()) value["release"] = record.release;
  if (!record.cohorts.empty()) value["cohorts"] = record.cohorts;
  if (record.kept_round > 0) value["kept_round"] = record.kept_round;
  write_sharing(value, record.sharing);
  if (record.dp_forward) forward_fields(JsonFieldWriter{value["dp_forward"]}, *record.dp_forward);
  for (const HospitalRecord& hospital : record.hospitals) {
    HIPPOCRYPT_TRY_VOID(check_recordable(hospital.ledger));
    json& entry = value["hospitals"].emplace_back();
    hospital_fields(JsonFieldWriter{entry}, hospital);
    if (!hospital.title.empty()) entry["title"] = hospital.title;
    if (std::isfinite(hospital.collusion_budget))
      entry["collusion_budget"] = hospital.collusion_budget;
    write_collusion(entry, hospital.collusion);
  }
  // A hospital's failure may name any file.
  const std::string text = value.dump(2, ' ', false, json::error_handler_t::replace) + '\n';
  return write_file_atomically(run_folder / "run.json", as_bytes(text), Readers::owner);
}

Result<RunRecord> load_run_record(const std::filesystem::path& run_folder) {
  const auto path = run_folder / "run.json";
  HIPPOCRYPT_TRY(const auto text, read_text_file(path, run_record_format.max_bytes));
  HIPPOCRYPT_TRY(auto record, decode_json(text, path.string(), run_record_format, record_from));
  const bool has_died = record.status == RunStatus::running && !is_claimed(run_folder);
  if (has_died) record.status = RunStatus::interrupted;
  return record;
}

Result<std::filesystem::path> create_run_folder(const std::filesystem::path& runs,
                                                const std::string& name) {
  const std::string refusal = runs.string() + ": cannot create a run folder for '" + name + "'";
  for (int suffix = 1; suffix < 10000; ++suffix) {
    auto folder = runs / (suffix == 1 ? name : name + "-" + std::to_string(suffix));
    const auto is_new = create_private_folder(folder);
    if (!is_new) return Error{Errc::io, refusal + ": " + is_new.error().detail};
    if (*is_new) return folder;
  }
  return Error{Errc::io, refusal};
}

Result<FileLock> claim_run(const std::filesystem::path& run_folder) {
  auto claim = FileLock::try_take(run_folder / claim_file);
  if (claim || claim.error().code != Errc::unavailable) return claim;
  return Error{Errc::unavailable,
               run_folder.string() +
                   " is being run by another process; wait for it to finish, or stop it first"};
}

bool is_claimed(const std::filesystem::path& run_folder) {
  return FileLock::is_held(run_folder / claim_file);
}

std::filesystem::path noise_seed_file(const std::filesystem::path& run_folder,
                                      const std::string& hospital) {
  return run_folder / "hospitals" / hospital / "dp_forward.seed";
}

RunRecord start_record(const FederationConfig& config, std::span<const HospitalConfig> hospitals,
                       const std::filesystem::path& run_folder) {
  RunRecord record;
  record.run = run_folder.filename().string();
  const auto begun = load_run_record(run_folder);
  record.release = begun ? begun->release : HIPPOCRYPT_VERSION;
  record.oracle = config.encryption.backend_name();
  record.delta = config.privacy.delta;
  record.rounds_planned = config.training_rounds();
  record.steps_per_round = config.run.steps_per_round;
  record.sampling_rate = config.privacy.sampling_rate;
  record.noise_multiplier = config.privacy.noise_multiplier;
  record.cohorts = config.named_cohorts();
  record.sharing = config.noise_sharing();
  for (const auto& hospital : hospitals) {
    HospitalRecord entry;
    entry.name = hospital.name;
    entry.title = hospital.title;
    entry.ledger = ledger_of(config.privacy, hospital.name).string();
    entry.budget = config.budget_of(hospital);
    entry.collusion_budget = config.collusion_budget_of(hospital);
    entry.loss_before = entry.loss_after = std::numeric_limits<double>::quiet_NaN();
    record.hospitals.push_back(std::move(entry));
  }
  return record;
}

}  // namespace hippocrypt::federation
