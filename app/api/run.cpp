#include "hippocrypt/run.hpp"

#include <algorithm>
#include <sstream>

#include "app/api/resolve_config.hpp"
#include "app/common/json_output.hpp"
#include "app/common/without_exceptions.hpp"
#include "app/records/report/run_report.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/records/runs/run_result.hpp"
#include "app/settings/load_config.hpp"
#include "app/settings/run_lookup.hpp"
#include "app/training/run_monitor.hpp"
#include "app/training/start_run.hpp"
#include "app/training/train_start.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/run_settings.hpp"

namespace hippocrypt {
namespace {

/// Returns an empty path for a new run, and for one that start_run will not find either.
std::filesystem::path resumed_folder(const RunOptions& options) {
  if (options.resume.empty()) return {};
  const auto folder = app::find_run_in(options.runs, options.resume);
  return folder ? *folder : std::filesystem::path{};
}

Result<app::RunRequest> request_of(app::RunKind kind, const Config& config,
                                   const RunOptions& options,
                                   const std::optional<std::string>& joined) {
  const app::NoteSources& sources = options.note_sources;
  HIPPOCRYPT_TRY(auto run, kind == app::RunKind::join
                               ? app::resolve_site(config, sources, joined)
                               : app::resolve_config(config, sources, resumed_folder(options)));
  app::RunRequest request{kind, std::move(run.config), std::move(run.notes), std::move(run.site)};
  if (!request.site) {
    request.invocation =
        app::Invocation{config.file(), config.overrides(), app::hospitals_of(sources)};
  }
  HIPPOCRYPT_TRY(auto written,
                 app::WrittenSettings::read(config.file(), config.overrides(), request.site));
  written.has_note_sources = !sources.empty();
  request.written = std::move(written);
  return request;
}

/// A gradient engine of the caller's trains only LoRA, so the recipe must not choose otherwise.
Result<app::RunRequest> request_for_options(app::RunKind kind, Config config,
                                            const RunOptions& options) {
  constexpr const char* key = "head.output_tokens";
  HIPPOCRYPT_TRY(auto request, request_of(kind, config, options, options.resume));
  if (!options.engine || request.site ||
      std::ranges::count(request.config.derived, key, &federation::DerivedSetting::key) == 0)
    return request;
  HIPPOCRYPT_TRY_VOID(config.set(key, 0));
  return request_of(kind, config, options, options.resume);
}

/// Returns the configuration with its public start as adapter.start, which the run then stores. A
/// resumed run keeps the start that it began with.
Result<Config> with_public_start(Config config, const RunOptions& options) {
  constexpr const char* key = "adapter.start";
  HIPPOCRYPT_TRY(const auto document, app::Document::load(config.file(), config.overrides()));
  if (document.find("adapter.public_pairs") == nullptr || document.find(key) != nullptr)
    return config;
  if (!options.resume.empty()) {
    HIPPOCRYPT_TRY(const auto folder, app::find_run_in(options.runs, options.resume));
    HIPPOCRYPT_TRY(const auto begun, app::document_of_run(folder));
    if (const auto start = begun.root().at_path(key).value<std::string>())
      HIPPOCRYPT_TRY_VOID(config.set(key, *start));
    return config;
  }
  const auto with_sources = app::hospitals_of(options.note_sources);
  HIPPOCRYPT_TRY(const auto awaiting, app::read_config(document, {.notes_of = with_sources}));
  if (!awaiting.adapter.awaits_start()) return config;
  HIPPOCRYPT_TRY(const auto start, app::PublicStart::of(document, awaiting, options.runs));
  ProgressListener silent;
  ProgressListener& progress = options.monitor != nullptr ? options.monitor->stages() : silent;
  HIPPOCRYPT_TRY(const auto folder, app::train_start(start, progress, options.stop));
  HIPPOCRYPT_TRY_VOID(config.set(key, folder.string()));
  return config;
}

Result<Run> run_to_end(app::RunKind kind, const Config& given, const RunOptions& options) {
  return app::without_exceptions([&]() -> Result<Run> {
    HIPPOCRYPT_TRY(const Config config, with_public_start(given, options));
    HIPPOCRYPT_TRY(auto request, request_for_options(kind, config, options));
    const bool counts_first = request.site && !request.site->federation_overrides.empty();
    auto result = app::start_run(std::move(request), options);
    if (counts_first && options.resume.empty() && !result &&
        result.error().reason == ErrorReason::other_settings) {
      // The hospital has missed the count, and its consent covers the training too.
      HIPPOCRYPT_TRY(auto training, request_of(kind, config, options, std::nullopt));
      result = app::start_run(std::move(training), options);
    }
    if (!result) return result.error();
    return Run::open(result->run_folder);
  });
}

/// Appends one row a round, although a round with a noise schedule has several in the ledger.
void append_rounds(std::vector<RoundBudget>& rounds, const app::HospitalBudget& account) {
  const privacy::BudgetReport& report = account.report;
  const privacy::BudgetReportRow* last = nullptr;
  for (const privacy::BudgetReportRow& row : report.rows) {
    std::uint64_t steps = row.steps;
    if (last != nullptr && row.is_of_the_round_of(*last)) {
      steps += rounds.back().steps;
      rounds.pop_back();
    }
    rounds.push_back({account.name, row.run, row.round, steps, row.sampling_rate,
                      row.noise_multiplier, row.epsilon, row.delta_total,
                      row.limit.value_or(report.budget),
                      report.collusion ? row.collusion_epsilon : events::unknown});
    last = &row;
  }
}

}  // namespace

Result<Run> simulate(const Config& config, const RunOptions& options) {
  return run_to_end(app::RunKind::simulate, config, options);
}

Result<Run> train(const Config& config, const RunOptions& options) {
  return run_to_end(app::RunKind::train, config, options);
}

Result<Run> join(const Config& site, const RunOptions& options) {
  return run_to_end(app::RunKind::join, site, options);
}

Result<Run> Run::open(const std::filesystem::path& run) {
  HIPPOCRYPT_TRY(auto folder, app::find_run(run.string()));
  return Run{std::move(folder)};
}

Result<Run::State> Run::status() const {
  HIPPOCRYPT_TRY(const auto record, federation::load_run_record(folder_));
  switch (record.status) {
    case federation::RunStatus::running:
      return State::running;
    case federation::RunStatus::finished:
      return State::finished;
    case federation::RunStatus::interrupted:
      return State::interrupted;
    case federation::RunStatus::failed:
      break;
  }
  return State::failed;
}

Result<std::vector<HospitalResult>> Run::hospitals() const {
  HIPPOCRYPT_TRY(const auto record, federation::load_run_record(folder_));
  std::vector<HospitalResult> results;
  results.reserve(record.hospitals.size());
  for (const federation::HospitalRecord& one : record.hospitals) {
    // An aggregator does not know what a hospital has spent.
    const double epsilon = one.ledger.empty() ? events::unknown : one.epsilon;
    results.push_back({one.name, one.loss_before, one.loss_after, epsilon, one.budget, one.steps,
                       one.failure, federation::collusion_epsilon_of(one.collusion)});
  }
  return results;
}

Result<std::vector<Event>> Run::events() const {
  return app::without_exceptions([this]() -> Result<std::vector<Event>> {
    HIPPOCRYPT_TRY(auto metrics, app::read_run_metrics(folder_));
    std::vector<Event> all;
    all.reserve(metrics.lines.size());
    for (federation::metrics::Line& line : metrics.lines) all.push_back(std::move(line.event));
    return all;
  });
}

Result<std::vector<RoundBudget>> Run::budget() const {
  return app::without_exceptions([this]() -> Result<std::vector<RoundBudget>> {
    HIPPOCRYPT_TRY(const auto record, federation::load_run_record(folder_));
    HIPPOCRYPT_TRY(const auto accounts,
                   app::read_budgets(folder_, record, app::AccountTime::today));
    std::vector<RoundBudget> rounds;
    for (const app::HospitalBudget& account : accounts) append_rounds(rounds, account);
    return rounds;
  });
}

Result<std::filesystem::path> Run::adapter() const {
  return app::find_adapter({}, folder_.string());
}

Result<Config> Run::config() const {
  HIPPOCRYPT_TRY(auto invocation, app::invocation_of_run(folder_));
  return Config::load(invocation.config, std::move(invocation.overrides));
}

Result<std::string> Run::report(const ReportOptions& options) const {
  const std::string software =
      options.software.empty() ? std::string{"hippocrypt " HIPPOCRYPT_VERSION} : options.software;
  return app::without_exceptions([&] {
    return options.shareable ? app::shareable_report_of(folder_, software)
                             : app::internal_report_of(folder_, software);
  });
}

Result<std::string> Run::json() const {
  return app::without_exceptions([this]() -> Result<std::string> {
    HIPPOCRYPT_TRY(const auto result, app::read_result(folder_));
    std::ostringstream text;
    app::print_json(text, app::result_json(result));
    return text.str();
  });
}

}  // namespace hippocrypt
