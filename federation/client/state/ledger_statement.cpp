#include "federation/client/state/ledger_statement.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <set>

#include "base/file.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/client/data/note_tagging.hpp"
#include "federation/client/data/other_readings.hpp"
#include "federation/client/state/known_notes.hpp"
#include "federation/client/state/run_rows.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/report/run_history.hpp"
#include "privacy/ledger/budget_report.hpp"
#include "privacy/ledger/guarantee.hpp"
#include "privacy/ledger/ledger.hpp"
#include "privacy/registry/overlap_record.hpp"
#include "privacy/registry/tag_store.hpp"

namespace hippocrypt::federation {
namespace {

/// Fills in what the rows say about `hospital`, and the run's unit.
void state_rows(const RunRows& own, StatedRun& run, StatedHospital& hospital) {
  const std::span rows = own.until_end;
  auto unit = PrivacyUnit::patient;
  for (const auto& row : rows) {
    if (!privacy::spends_budget(row.entry)) continue;
    unit = row.entry.unit;
    const bool is_own = own.has_charged() && row.id >= own.first_row && row.entry.run == run.run;
    if (is_own && privacy::is_dp_sgd(row.entry)) hospital.steps += row.entry.steps;
  }
  if (hospital.steps > 0) run.unit = to_string(unit);
  const privacy::StepCounts counts = privacy::count_steps(rows);
  hospital.earlier_steps = counts.all - hospital.steps;
  hospital.relation = to_string(counts.relation());
  hospital.seeded = counts.seeded > 0;
  const bool only_scores = run.bound && run.bound->training.empty();
  hospital.no_noise = counts.without_noise > 0 || (!is_private(run) && !only_scores);
  if (hospital.no_noise) return;
  const auto report =
      privacy::budget_report(rows, unit, run.delta, std::numeric_limits<double>::infinity(),
                             {.cohorts = privacy::cohorts_or_first(run.cohorts),
                              .figures = privacy::Figures::of_last_event});
  if (!report || !std::isfinite(report->spent.epsilon)) return;
  hospital.epsilon = report->spent.epsilon;
  hospital.collusion = report->collusion;
  hospital.delta = report->delta_total;
}

/// A simulation keeps its aggregator's journal, and a hospital that has joined a federation has
/// none.
bool has_joined(const std::filesystem::path& run_folder) {
  return !trains_alone(run_folder) && !is_there(run_folder / "aggregator");
}

/// Returns whether the run descends from a public run that learned a ledger's notes.
bool starts_from_notes(const privacy::KnownOverlaps& overlaps,
                       const std::filesystem::path& run_folder) {
  if (overlaps.public_runs.empty()) return false;
  AdapterStatement start = read_run_plan(run_folder).value_or(AdapterStatement{});
  if (const auto origin = read_origin(run_folder)) start.append(*origin);
  return std::ranges::find_first_of(start.public_runs, overlaps.public_runs) !=
         start.public_runs.end();
}

/// Only a record that `is_current` shows that a hospital without a ledger has taken no step. That
/// of a killed run says 0 steps, too.
StatedRun with_ledgers(StatedRun run, const RunRecord& record,
                       const std::filesystem::path& run_folder, bool is_current) {
  if (trains_alone(run_folder)) run.hospitals.clear();
  const bool is_joined = has_joined(run_folder);
  for (const HospitalRecord& entry : record.hospitals) {
    const auto place = std::ranges::find(run.hospitals, entry.name, &StatedHospital::name);
    StatedHospital& hospital = place == run.hospitals.end() ? run.hospitals.emplace_back() : *place;
    hospital.name = entry.name;
    if (entry.ledger.empty()) continue;  // It is with the hospital.
    const auto path = run_folder / entry.ledger;
    if (run.ledger.empty())
      run.ledger = std::filesystem::path{entry.ledger}.is_absolute() ? "dataset" : "run";
    if (is_current && entry.steps == 0 && !is_there(path)) {
      state_rows({}, run, hospital);
    } else if (const auto ledger = privacy::Ledger::open_to_read(path)) {
      state_rows(rows_of_run(ledger->rows(), run_folder, record.run, entry), run, hospital);
    }
    const privacy::KnownOverlaps overlaps = privacy::known_overlaps_of_ledger(path);
    hospital.accounts_overlap = !overlaps.accounts.empty();
    hospital.notes_declared_public = !overlaps.public_runs.empty();
    hospital.ids_in_doubt = has_ids_in_doubt(overlaps, privacy::cohorts_or_first(run.cohorts));
    hospital.starts_from_notes = starts_from_notes(overlaps, run_folder);
    hospital.is_local = is_joined;
  }
  return concluded_run(std::move(run));
}

privacy::RunProgress progress_of(const RunRecord& record, const StatedRun& run,
                                 const std::filesystem::path& run_folder) {
  if (record.status == RunStatus::finished) return privacy::RunProgress::finished;
  const auto has_steps = [](const auto& hospital) { return hospital.steps > 0; };
  const bool has_trained = std::ranges::any_of(run.hospitals, has_steps) ||
                           std::ranges::any_of(record.hospitals, has_steps) ||
                           rounds_held(record, run_folder) > 0;
  return has_trained ? privacy::RunProgress::unfinished : privacy::RunProgress::untrained;
}

}  // namespace

std::uint32_t rounds_held(const RunRecord& record, const std::filesystem::path& run_folder) {
  if (record.status == RunStatus::finished) return record.rounds;
  const auto lines = metrics::read_metrics(run_folder / "metrics.jsonl");
  if (!lines) return record.rounds;
  return std::max(record.rounds, std::min(history_of(*lines).completed(), record.rounds_planned));
}

StatedRun run_in_ledgers(const RunRecord& record, const std::filesystem::path& run_folder) {
  StatedRun run{"", "", "", record.sampling_rate, record.noise_multiplier, record.delta};
  if (const auto plan = read_run_plan(run_folder)) run = plan->runs.back();
  run.run = record.run;
  run.cohorts = record.cohorts;
  return with_ledgers(std::move(run), record, run_folder, false);
}

StatedRun run_in_ledgers(const FederationConfig& config, const RunRecord& record,
                         const std::filesystem::path& run_folder) {
  StatedRun run =
      with_ledgers(planned_run(config, record.run, run_folder), record, run_folder, true);
  for (const std::size_t index : config.all_hospitals()) {
    const std::string& name = config.hospitals[index].name;
    if (std::ranges::count(record.hospitals, name, &HospitalRecord::name) == 0) continue;
    std::ranges::find(run.hospitals, name, &StatedHospital::name)->bypassed_account =
        !check_has_no_mark(config, index);
  }
  return run;
}

Result<std::vector<std::string>> public_runs_on_notes(const FederationConfig& config,
                                                      const HospitalNotes& own) {
  privacy::NoteTags tags = config.privacy.ledger == LedgerPlace::dataset
                               ? own.participants.identity.tags
                               : tags_of_all(own.file.notes);
  for (const auto& other : other_readings(config, own)) tags = tags.joined(other.tags);
  std::vector<std::string> found;
  for (const auto& named : std::set{config.privacy.ledger_home, std::filesystem::path{}}) {
    const auto home = ledger_home(named);
    if (!home) continue;
    HIPPOCRYPT_TRY(const auto names, privacy::TagStore::of_public_runs(*home).sharing(tags));
    found.insert(found.end(), names.begin(), names.end());
  }
  return found;
}

std::string reported_unit(const PrivacyConfig& settings, const std::string& hospital) {
  std::string unit = to_string(settings.unit);
  if (settings.ledger != LedgerPlace::dataset) return unit;
  const auto overlaps = privacy::known_overlaps_of_ledger(ledger_of(settings, hospital));
  if (!overlaps.accounts.empty()) unit += ", accounts_overlap";
  if (!overlaps.public_runs.empty()) unit += ", notes_declared_public";
  if (has_ids_in_doubt(overlaps, privacy::cohorts_or_first(settings.cohorts)))
    unit += ", ids_in_doubt";
  return unit;
}

Status check_received_origin(const std::vector<std::string>& public_runs,
                             const std::filesystem::path& run_folder) {
  if (!starts_from_notes({{}, public_runs}, run_folder)) return {};
  return Error{Errc::mismatch,
               "the aggregator starts from a run that learned this hospital's notes with --public, "
               "so the model would not protect them; ask the coordinator for another start"};
}

Result<AdapterStatement> history_of_run(const RunRecord& record,
                                        const std::filesystem::path& run_folder) {
  // The adapter of a run that has not finished may be older than its last steps.
  if (record.status == RunStatus::finished) {
    HIPPOCRYPT_TRY(auto last, read_statement(run_folder / "adapter"));
    if (!last.charged().empty() || !last.public_runs.empty()) return last;
  }
  // Without a plan, nothing is known of the base model.
  AdapterStatement history = read_run_plan(run_folder).value_or(AdapterStatement{{}, true});
  if (!history.runs.empty()) history.runs.pop_back();
  HIPPOCRYPT_TRY(auto own, read_origin(run_folder));
  StatedRun run = run_in_ledgers(record, run_folder);
  history.progress = progress_of(record, run, run_folder);
  own.add(std::move(run));
  history.append(own);
  return history;
}

}  // namespace hippocrypt::federation
