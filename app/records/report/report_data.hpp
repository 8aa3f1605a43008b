#pragma once
// All that a report shows, gathered before any of it is drawn.

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "app/records/plot/epsilon_plot.hpp"
#include "app/records/report/chart.hpp"
#include "app/records/report/reported_view.hpp"
#include "app/records/runs/learning_curve.hpp"
#include "app/records/runs/model_examples.hpp"
#include "app/records/runs/own_model.hpp"
#include "app/records/runs/trade_tables.hpp"
#include "app/records/runs/verdict.hpp"
#include "federation/common/partition.hpp"
#include "federation/common/run_record.hpp"
#include "federation/report/run_history.hpp"
#include "hippocrypt/result.hpp"
#include "privacy/ledger/budget_history.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::app {

/// A hospital's account at the run's last charge, or today if the run has charged it nothing.
struct PrivacyRow {
  std::string hospital;
  double epsilon = 0, budget = 0;
  std::uint64_t rounds_left = 0;  ///< meaningless with an endless budget
  double delta_total = 0;
  std::vector<std::string> remarks;
  std::optional<privacy::Collusion> collusion = {};
  bool is_charged = true;  ///< by this run
  std::vector<privacy::BudgetReportRow> history = {};
};

/// Of alone.json.
inline constexpr std::uint64_t comparison_version = 1;

/// Held-out loss on the patients of all hospitals together, of adapters trained together and alone.
struct Comparison {
  std::uint64_t pooled_tokens = 0;
  double start = 0, federated = 0;
  std::map<std::string, double> alone;  ///< by hospital
  /// Holds a table of each hospital's scores on its own notes, with its header; it may be empty.
  std::vector<std::vector<std::string>> own_notes = {};
  std::string own_notes_sentence = {};
};

/// F1 on held-out patients, from 0 to 1, with 95 % intervals.
struct FactResult {
  std::string adapter;
  double strict = 0, strict_low = 0, strict_high = 0;
  double lenient = 0;
};

struct FactResults {
  std::uint64_t notes = 0, patients = 0;
  std::vector<FactResult> adapters;  ///< the base model first
  double threshold = 0;              ///< below which facts were left out
};

struct LabelEstimate {
  double value = 0, low = 0, high = 0;
};

struct LabelResult {
  std::string adapter;
  std::optional<LabelEstimate> accuracy, macro_f1, auroc, calibration_error;
  std::optional<LabelEstimate> micro_f1 = {}, precision_at_5 = {};
};

struct LabelResults {
  std::uint64_t notes = 0, patients = 0;
  std::vector<LabelResult> adapters;  ///< the majority class first
  std::uint64_t cases = notes;
  std::string name = {};                  ///< of a field
  std::vector<LabelResults> fields = {};  ///< with named fields, only these have scores
  std::vector<TradeTable> trade = {};
  std::vector<ChartSeries> curves = {};  ///< accuracy by the share that is answered, in percent
};

struct ReportData {
  federation::RunRecord record;
  federation::metrics::RunHistory history;
  std::size_t damaged_lines = 0;  ///< of metrics.jsonl
  EpsilonPlot epsilon;
  std::vector<PrivacyRow> privacy;
  std::string unit = "patient";
  double delta = 0;  ///< is the largest of the accounts, at which all their epsilons hold
  std::optional<ReportedView> reported;  ///< in place of the accounts, of an aggregator's run
  std::optional<Comparison> comparison;
  std::optional<OwnModelComparison> own_model;
  std::optional<FactResults> facts;
  std::optional<LabelResults> labels;
  std::optional<ModelExamples> examples;
  std::optional<Verdict> verdict;
  std::string private_evaluation;  ///< its verdict; empty without one
  bool has_shared_noise = false;   ///< in the model or in an account
  std::optional<privacy::Statement> statement;
  std::optional<privacy::Passage> model_privacy;
  std::string software;
  std::vector<federation::Partition> partitions;
  LearningCurve curve = {};
};

/// Puts titles in place of names wherever hospitals have one.
void use_titles(ReportData& data);

/// alone.json of a run folder; nothing where there is none. Errors: io, malformed (names the key),
/// unsupported (another version).
Result<std::optional<Comparison>> load_comparison(const std::filesystem::path& run_folder);

/// The same for extraction.json.
Result<std::optional<FactResults>> load_fact_results(const std::filesystem::path& run_folder);

/// The same for classification.json.
Result<std::optional<LabelResults>> load_label_results(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::app
