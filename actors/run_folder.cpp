#include "actors/run_folder.hpp"

#include <algorithm>

#include "federation/adapter/adapter_statement.hpp"
#include "federation/report/metrics_reader.hpp"
#include "federation/report/metrics_writer.hpp"
#include "federation/report/round_event.hpp"

namespace hippocrypt::actors {

namespace {

namespace metrics = federation::metrics;

std::uint32_t last_round_in(const metrics::Metrics& written) {
  std::uint32_t last = 0;
  for (const metrics::Line& line : written.lines) {
    const auto* round = std::get_if<metrics::Round>(&line.event);
    if (round != nullptr && round->outcome != to_string(federation::RoundOutcome::retried))
      last = std::max(last, round->round);
  }
  return last;
}

/// With a folder that is claimed, and the journal that was begun, or begins, with these settings.
/// Errors: those of claim_run and RunJournal::open.
Result<OpenRun> open_folder(const federation::FederationConfig& config,
                            const std::vector<federation::Setting>& settings,
                            const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(auto claim, federation::claim_run(folder));
  HIPPOCRYPT_TRY(auto journal, federation::RunJournal::open(folder, settings));
  return OpenRun{std::move(claim),
                 {folder, federation::start_record(config, config.hospitals, folder)},
                 std::make_shared<federation::RunJournal>(std::move(journal))};
}

}  // namespace

Result<OpenRun> open_run(const federation::FederationConfig& config,
                         const std::vector<federation::Setting>& settings,
                         const std::filesystem::path& runs,
                         const std::optional<std::filesystem::path>& resume, bool may_have_ended) {
  if (!resume) {
    HIPPOCRYPT_TRY(const auto folder, federation::create_run_folder(runs, config.run.name));
    return open_folder(config, settings, folder);
  }
  const auto folder = resume->has_filename() ? *resume : resume->parent_path();
  HIPPOCRYPT_TRY(const auto before, federation::load_run_record(folder));
  if (before.status == federation::RunStatus::finished && !may_have_ended) {
    return Error{Errc::mismatch, folder.string() + " has finished; start a new run"};
  }
  HIPPOCRYPT_TRY(auto run, open_folder(config, settings, folder));
  run.result.record.rounds = before.rounds;
  run.result.record.seconds = before.seconds;
  if (before.status == federation::RunStatus::finished) {
    run.result.record.status = before.status;
    run.result.record.adapter = before.adapter;
  }
  catch_up_with_journal(run);
  return run;
}

void catch_up_with_journal(OpenRun& run) {
  const auto closed = run.journal->closed_rounds();
  if (!closed) return;
  federation::RunRecord& record = run.result.record;
  record.rounds = std::max(record.rounds, std::min(*closed, record.rounds_planned));
  add_missing_rounds(run.result.run_folder, record);
}

federation::RoundSummary round_alone(const federation::RunRecord& record, std::uint32_t round,
                                     double seconds) {
  return {round,   1, federation::RoundOutcome::closed, {record.hospitals.front().name}, {},
          seconds, {}};
}

std::vector<federation::RoundSummary> missing_rounds(const std::filesystem::path& run_folder,
                                                     const federation::RunRecord& record) {
  const auto written = metrics::read_metrics(run_folder / "metrics.jsonl");
  if (!written) return {};
  const std::uint32_t first = last_round_in(*written) + 1;
  std::vector<federation::RoundSummary> missing;
  if (federation::trains_alone(run_folder)) {
    // `train` reports a round before it takes a further step.
    if (first <= record.rounds) missing.push_back(round_alone(record, record.rounds));
  } else if (auto kept = federation::RunJournal::summaries_in(run_folder, first, record.rounds)) {
    missing = std::move(*kept);
  }
  return missing;
}

void add_missing_rounds(const std::filesystem::path& run_folder,
                        const federation::RunRecord& record) {
  for (const federation::RoundSummary& summary : missing_rounds(run_folder, record))
    metrics::MetricsWriter{run_folder / "metrics.jsonl", record.run}.write(
        metrics::round_of(summary));
}

Status keep_origin_of(const OpenRun& run, const std::filesystem::path& continues) {
  HIPPOCRYPT_TRY(const auto saved, run.journal->load());
  return saved ? Status{} : federation::keep_origin(run.result.run_folder, continues);
}

}  // namespace hippocrypt::actors
