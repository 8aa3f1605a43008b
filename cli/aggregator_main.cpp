// hippocrypt-aggregator: holds one run of a real federation, from a TOML.

#include <fmt/format.h>

#include <iostream>

#include "app/common/interrupt.hpp"
#include "app/common/stop_request.hpp"
#include "app/common/text_wrap.hpp"
#include "app/records/result/paid_rounds.hpp"
#include "app/records/result/result_files.hpp"
#include "app/settings/network/aggregator_options.hpp"
#include "base/plain_name.hpp"
#include "base/resident_memory.hpp"
#include "base/text_table.hpp"
#include "cli/support/flags.hpp"
#include "cli/support/output.hpp"
#include "cli/support/program.hpp"
#include "cli/support/progress.hpp"
#include "cli/support/round_console.hpp"
#include "cli/support/service.hpp"
#include "cli/support/version.hpp"
#include "federation/adapter/statement_json.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/config_warnings.hpp"
#include "federation/evaluation/evaluation_file.hpp"
#include "federation/report/prometheus_page.hpp"
#include "federation/secagg/common/configured.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::cli {
namespace {

struct AggregatorFlags {
  std::string site;
  std::vector<std::string> overrides;
  AggregateOptions options;
  std::string finish;
  std::uint32_t farewell_s = 300;
  std::optional<std::uint16_t> metrics_port;
  LogFlag log;
  bool verbose = false;
  bool json = false;
};

std::string plain_name(const std::string& text) {
  return is_plain_name(text)
             ? ""
             : "'" + text + "' is not a name; use letters, digits, '-', '_' and '.'";
}

Status print(const actors::RunResult& result, const AggregatorFlags& flags) {
  HIPPOCRYPT_TRY(const auto evaluation, federation::load_evaluation(result.run_folder / "adapter"));
  const auto& record = result.record;
  const auto model = federation::stored_statement(result.run_folder / "adapter");
  if (flags.json) {
    print_result({{"run", record.run},
                  {"folder", result.run_folder.string()},
                  {"status", to_string(record.status)},
                  {"rounds", record.rounds},
                  {"seconds", record.seconds},
                  {"adapter", record.adapter},
                  {"privacy", model ? federation::headline_json(*model) : nullptr},
                  {"evaluation", evaluation ? evaluation_json(*evaluation) : nullptr}});
    return {};
  }
  const bool has_rounds = record.rounds_planned > 0 || flags.verbose;
  std::cout << fmt::format(
      "\noutcome: {}{} in {:.1f} s\n{}run:     {}\n", to_string(record.status),
      has_rounds ? fmt::format(", {} of {} rounds", record.rounds, record.rounds_planned) : "",
      record.seconds, has_rounds ? "adapter: " + record.adapter + '\n' : "",
      result.run_folder.string());
  if (const auto metrics = federation::metrics::read_metrics(result.run_folder / "metrics.jsonl"))
    std::cout << rounds_entry(record, paid_rounds(record, {}, *metrics));
  if (model) std::cout << wrap_text(without_controls(headline(*model)), "privacy: ");
  std::cout << (evaluation ? result_lines(*evaluation, result.run_folder)
                           : "(losses and ledgers are with the hospitals; evaluation.epsilon gives "
                             "a run a result for all)\n");
  return {};
}

Status run_aggregator_program(const AggregatorFlags& flags) {
  AggregateOptions wanted = flags.options;
  wanted.farewell = std::chrono::seconds{flags.farewell_s};
  if (!flags.finish.empty()) wanted.resume = flags.finish;
  HIPPOCRYPT_TRY(auto options, aggregator_options(flags.site, flags.overrides, wanted));
  options.finishes = !flags.finish.empty();
  if (flags.verbose) std::cerr << federation::secagg::details_of(options.config) << '\n';
  options.stop = &install_interrupt_handler();
  options.reload = &install_reload_handler();
  say_ready();
  Progress progress{
      std::cerr,
      briefly_unless(flags.verbose, {ProgressStyle::ends, terminal_columns(), flags.log.format()})};
  for (const auto& warning : federation::setting_warnings(options.config)) progress.note(warning);
  RoundConsole console{progress};
  federation::metrics::PrometheusPage page{options.config.run.name};
  options.on_event = [&](const federation::metrics::Event& event) {
    console.hear(event);
    const auto* round = std::get_if<federation::metrics::Round>(&event);
    const std::uint32_t rounds = options.config.training_rounds();
    if (round != nullptr && round->round <= rounds && progress.options().is_brief) {
      progress.show({"round", static_cast<double>(round->round) / rounds,
                     fmt::format("{}/{}", round->round, rounds)});
    }
    page.add(event);
  };
  options.on_statement = [&](const federation::BudgetStatement& statement) {
    page.report(statement.hospital, statement.epsilon,
                federation::collusion_epsilon_of(federation::collusion_in_unit(statement.unit)));
  };
  std::optional<StopRequests> stop_requests;
  options.on_run_folder = [&](const std::filesystem::path& folder) {
    stop_requests.emplace(folder);
    const auto record = federation::load_run_record(folder);
    std::string how;
    if (record && options.finishes) {
      how = ", ends after its last completed round";
    } else if (record && record->rounds > 0) {
      how = fmt::format(", continues after round {} of {}", record->rounds, record->rounds_planned);
    } else if (!options.continues.empty()) {
      how = ", begins from the adapter in " + options.continues.string();
    }
    progress.note(Notice::info("run_folder", "run: " + folder.string() + how));
    return Status{};
  };
  options.on_listening = [&](std::uint16_t port) {
    progress.note(
        Notice::info("listening", fmt::format("listening on {} for {} hospitals",
                                              net::place_text(options.listen.address, port),
                                              options.config.hospitals.size())));
  };
  const auto text = [&page] { return page.text(resident_bytes()); };
  HIPPOCRYPT_TRY(const auto server, serve_metrics(flags.metrics_port, text, progress));
  HIPPOCRYPT_TRY(const auto result, actors::run_aggregator(options));
  HIPPOCRYPT_TRY_VOID(write_result_files(result.run_folder));
  HIPPOCRYPT_TRY_VOID(print(result, flags));
  if (!flags.json && options.config.evaluation.counts_patients() && options.counts_first)
    std::cout << "next: the same command starts the training, and the hospitals join again\n";
  return {};
}

int run(int argc, const char* const* argv) {
  install_reload_handler();  // `systemctl reload` may come at once
  prepare_process();
  CLI::App app{
      "Run the aggregator of a federation: it combines the hospitals' updates and sends out the "
      "new adapter. It sees no text, no losses and, with secure aggregation, no single update."};
  app.name("hippocrypt-aggregator");
  app.set_version_flag("--version", [] { return version_text(); });
  AggregatorFlags flags;
  int exit_code = exit_ok;
  add_required(app, "site", flags.site, "The aggregator's site file (TOML)");
  add_repeatable(app, "--set", flags.overrides,
                 "Override a setting of the site file, such as listen.port=0; repeatable");
  auto* resume = app.add_option("--resume", flags.options.resume,
                                "Run to resume, by name or folder, regardless of run.name; a "
                                "finished run serves its adapter again");
  auto* finish = app.add_option("--finish", flags.finish,
                                "Stopped run to end after its last completed round; the hospitals "
                                "get its best model")
                     ->excludes(resume);
  app.add_option("--run", flags.options.name, "Name of the run; default: run.name")
      ->check(plain_name)
      ->excludes(resume, finish);
  app.add_option("--from-adapter", flags.options.from_adapter,
                 "Adapter that a new run starts from: a run's name or an adapter's folder")
      ->excludes(resume, finish);
  app.add_flag("--allow-not-private", flags.options.allow_not_private,
               "Hand out a start without noise, or admit a hospital that uses such a model; the "
               "result is then not private");
  add_defaulted(app, "--farewell", flags.farewell_s,
                "Time that hospitals have to fetch the final adapter, in seconds");
  add_metrics_port(app, flags.metrics_port);
  flags.log.add_to(app);
  add_verbose(app, flags.verbose,
              "Also print every round, and the parameters of secure aggregation");
  app.add_flag("--json", flags.json, "Print the result as JSON");
  app.footer(
      "Each name stands for one run. After a stop, a crash or a reboot, the same command resumes\n"
      "it. A new run spends the hospitals' privacy budgets, so it needs a new name (--run).\n"
      "SIGTERM: tells the hospitals and exits. SIGHUP: reloads certificates and revocation list.\n"
      "Examples:\n  hippocrypt-aggregator aggregator.toml\n"
      "  hippocrypt-aggregator aggregator.toml --run second");
  app.callback([&] {
    const Status status = run_aggregator_program(flags);
    exit_code = status.has_value() ? exit_ok : log_error(flags.log.format(), status.error());
  });
  return run_program(app, argc, argv, exit_code);
}

}  // namespace
}  // namespace hippocrypt::cli

int main(int argc, char** argv) { return hippocrypt::cli::run(argc, argv); }
