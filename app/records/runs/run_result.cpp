#include "app/records/runs/run_result.hpp"

#include <set>

#include "app/common/json_output.hpp"
#include "app/records/runs/run_summary.hpp"
#include "base/file.hpp"
#include "base/format_version.hpp"
#include "federation/adapter/statement_json.hpp"
#include "federation/client/state/ledger_statement.hpp"
#include "federation/common/collusion_fields.hpp"

namespace hippocrypt::app {
namespace {

nlohmann::ordered_json hospital_result_json(const StoredResult& result, std::size_t index,
                                            const char* name_key) {
  const federation::RunRecord& record = result.record;
  const federation::HospitalRecord& hospital = record.hospitals[index];
  nlohmann::ordered_json json{{name_key, hospital.name},
                              {"loss_before", hospital.loss_before},
                              {"loss_after", hospital.loss_after},
                              {"epsilon", hospital.epsilon},
                              {"delta_total", record.delta + hospital.delta_overflow},
                              {"budget", hospital.budget},
                              {"steps", hospital.steps},
                              {"rounds_sat_out", hospital.rounds_sat_out},
                              {"failure", hospital.failure}};
  if (index < result.rounds.size()) {
    json["rounds_paid"] = or_null(result.rounds[index].paid);
    json["rounds_counted"] = result.rounds[index].counted;
  }
  federation::write_collusion(json, hospital.collusion);
  return json;
}

}  // namespace

Result<federation::metrics::Metrics> read_run_metrics(const std::filesystem::path& folder) {
  const auto file = folder / "metrics.jsonl";
  auto metrics = federation::metrics::read_metrics(file);
  if (!metrics && metrics.error().code == Errc::not_found) return federation::metrics::Metrics{};
  if (metrics) {
    HIPPOCRYPT_TRY_VOID(
        check_version(file.string(), metrics->version, federation::metrics::format_version));
  }
  return metrics;
}

privacy::Statement statement_of_run(const federation::RunRecord& record,
                                    const std::filesystem::path& folder) {
  if (record.status == federation::RunStatus::finished) {
    if (auto stored = federation::stored_statement(folder / "adapter"); stored && stored->epsilon)
      return std::move(*stored);
  }
  const auto history = federation::history_of_run(record, folder);
  return state_model(history ? *history : privacy::ModelHistory{{}, true});
}

Result<StoredResult> read_result(const std::filesystem::path& folder) {
  StoredResult result;
  result.folder = folder;
  HIPPOCRYPT_TRY(result.record, federation::load_run_record(folder));
  HIPPOCRYPT_TRY(result.budgets, read_budgets(folder, result.record));
  HIPPOCRYPT_TRY(result.forward, read_forward_accounts(folder, result.record));
  HIPPOCRYPT_TRY(result.verdict, load_verdict(folder));
  HIPPOCRYPT_TRY(result.evaluation, federation::load_evaluation(folder / "adapter"));
  HIPPOCRYPT_TRY(const auto metrics, read_run_metrics(folder));
  result.statement = statement_of_run(result.record, folder);
  result.curve = learning_curve(metrics, result.record);
  result.rounds = paid_rounds(result.record, ledger_rounds(result.record, result.budgets), metrics);
  std::set<std::string> seen;
  for (const federation::metrics::Line& line : metrics.lines) {
    if (const auto* start = std::get_if<events::RunStart>(&line.event)) {
      result.unit = start->unit;
      result.training = federation::TrainingSize::of(*start, result.record.rounds);
    }
    const auto* warning = std::get_if<events::Warning>(&line.event);
    if (warning != nullptr && seen.insert(warning->message()).second) {
      result.warnings.push_back(warning->message());
    }
  }
  return result;
}

nlohmann::ordered_json result_json(const StoredResult& result) {
  const federation::RunRecord& record = result.record;
  // Only `train` keeps checkpoints. Its `run` has always been the folder, not the name.
  const bool is_of_train = is_there(result.folder / "checkpoints");
  nlohmann::ordered_json hospitals = nlohmann::ordered_json::array();
  for (std::size_t i = 0; i < record.hospitals.size(); ++i)
    hospitals.push_back(hospital_result_json(result, i, "name"));
  nlohmann::ordered_json json{{"run", is_of_train ? result.folder.string() : record.run},
                              {"folder", result.folder.string()},
                              {"oracle", record.oracle},
                              {"rounds", record.rounds},
                              {"seconds", record.seconds},
                              {"bytes_up", record.bytes_up},
                              {"bytes_down", record.bytes_down},
                              {"adapter", record.adapter},
                              {"delta", record.delta},
                              {"unit", result.unit},
                              {"relation", relation_of(result.budgets)},
                              {"hospitals", std::move(hospitals)},
                              {"dp_forward", forward_json(result.forward)},
                              {"warnings", result.warnings},
                              {"privacy", federation::headline_json(result.statement)},
                              {"verdict", nullptr}};
  if (result.verdict) json["verdict"] = verdict_json(*result.verdict);
  json["evaluation"] = result.evaluation ? evaluation_json(*result.evaluation) : nullptr;
  json["training"] = training_json(result.training);
  json["curve"] = curve_json(result.curve);
  json["kept_round"] = record.kept_round > 0 ? nlohmann::ordered_json(record.kept_round) : nullptr;
  if (record.hospitals.size() == 1) {
    json.update(hospital_result_json(result, 0, "hospital"));
  }
  return json;
}

}  // namespace hippocrypt::app
