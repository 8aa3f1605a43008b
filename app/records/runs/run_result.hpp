#pragma once
// The result of a run, as its folder holds it and as `simulate`, `train` and `join` encode it.

#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "app/records/result/paid_rounds.hpp"
#include "app/records/runs/forward_accounts.hpp"
#include "app/records/runs/learning_curve.hpp"
#include "app/records/runs/run_budgets.hpp"
#include "app/records/runs/verdict.hpp"
#include "federation/common/run_record.hpp"
#include "federation/common/training_size.hpp"
#include "federation/evaluation/evaluation_file.hpp"
#include "federation/report/metrics_reader.hpp"
#include "privacy/statement/statement.hpp"

namespace hippocrypt::app {

struct StoredResult {
  std::filesystem::path folder;
  federation::RunRecord record;
  std::vector<HospitalBudget> budgets;
  std::vector<HospitalForward> forward;
  std::string unit = "patient";       ///< of privacy
  std::vector<std::string> warnings;  ///< each once, however often the run was resumed
  std::optional<Verdict> verdict;
  std::optional<federation::EvaluationResult> evaluation;
  privacy::Statement statement;
  std::optional<federation::TrainingSize> training = {};  ///< of the rounds that it has trained
  LearningCurve curve = {};
  std::vector<PaidRounds> rounds = {};  ///< in the order of the record's hospitals
};

/// Returns the lines of a run's metrics.jsonl, and none if there is no such file yet. Errors: io,
/// unsupported (a newer format).
Result<federation::metrics::Metrics> read_run_metrics(const std::filesystem::path& folder);

/// States the run's model, or the one that it will make. What cannot be read has an unknown origin.
privacy::Statement statement_of_run(const federation::RunRecord& record,
                                    const std::filesystem::path& folder);

/// Errors: those of load_run_record, read_run_metrics, read_budgets, read_forward_accounts and
/// load_verdict.
Result<StoredResult> read_result(const std::filesystem::path& folder);

/// Returns {run, folder, oracle, rounds, seconds, bytes_up, bytes_down, adapter, delta, unit,
/// relation, hospitals[], dp_forward[], warnings[], verdict, evaluation, privacy, training,
/// curve[], kept_round}. A run of one
/// hospital also has that hospital's fields at the top, with its name as `hospital`.
nlohmann::ordered_json result_json(const StoredResult& result);

}  // namespace hippocrypt::app
