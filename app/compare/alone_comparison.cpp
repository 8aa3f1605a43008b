#include "app/compare/alone_comparison.hpp"

#include <fmt/format.h>

#include <atomic>

#include "app/compare/experiment_runs.hpp"
#include "app/compare/yardstick.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "common/quantities.hpp"
#include "federation/client/backend/hidden_states.hpp"
#include "model/files/adapter_lora.hpp"
#include "records/report/report_data.hpp"
#include "records/runs/run_result.hpp"

namespace hippocrypt::app::compare {
namespace {

using AdapterFolders = std::vector<std::filesystem::path>;

Error alone_stopped() {
  return {Errc::cancelled, "stopped by the user; the federation's own run is complete"};
}

/// Returns each hospital's adapter; a path is empty where the budget covers no round.
Result<AdapterFolders> train_each_alone(const federation::FederationConfig& config,
                                        const federation::ExportReader& read,
                                        const std::filesystem::path& run_folder,
                                        const RunOptions& options, ProgressListener& progress) {
  RunRequest request{.config = config, .notes = {.read = read}};
  request.config.encryption.oracle = federation::OracleKind::plain_int8;
  request.config.encryption.blind_head = false;
  if (config.training.cache.empty()) {
    request.config.training.cache =
        (run_folder / "..").lexically_normal() / federation::hidden_states_folder;
  }
  DistinctWarnings warnings{options.on_event};
  HIPPOCRYPT_TRY(const auto metrics, read_run_metrics(run_folder));
  for (const auto& line : metrics.lines) warnings.skip(line.event);
  RunOptions each;
  each.runs = run_folder / "alone";
  each.stop = options.stop;
  each.on_event = [&warnings](const Event& event) { warnings.hear(event); };
  federation::RunNotes notes{config, request.notes};
  AdapterFolders adapters(config.hospitals.size());
  progress.begin("alone", adapters.size());
  for (std::size_t i = 0; i < adapters.size(); ++i) {
    const std::string& name = config.hospitals[i].name;
    const auto run = train_alone(request, i, notes, each);
    if (run) {
      adapters[i] = run->run_folder / "adapter";
    } else if (run.error().code == Errc::cancelled) {
      return alone_stopped();
    } else if (run.error().code != Errc::budget_exhausted) {
      return Error{run.error().code, name + ": " + run.error().detail};
    }
    progress.advance(1, name);
  }
  progress.end(fmt::format("{} hospitals trained by themselves", adapters.size()));
  return adapters;
}

Result<AloneComparison> evaluate_adapters(const federation::FederationConfig& config,
                                          const federation::ExportReader& read,
                                          const std::filesystem::path& federated,
                                          const AdapterFolders& alone,
                                          const std::atomic<bool>& stop) {
  ModelOptions base = local_options(config, "");
  if (base.engine == "builtin") base.backend = "plain-int8";
  HIPPOCRYPT_TRY(const auto session, config.has_head() ? ModelSession::of_run(config, "", stop)
                                                       : ModelSession::open(base, stop));
  HIPPOCRYPT_TRY(const auto batches, heldout_batches(config, session->bundle(), read));
  HIPPOCRYPT_TRY(const PooledLoss start, pooled_loss(*session, batches));
  const auto loss_with = [&](const std::filesystem::path& folder) -> Result<double> {
    if (stop) return alone_stopped();
    if (folder.empty()) return start.loss;
    HIPPOCRYPT_TRY(auto adapter, model::load_lora_adapter(folder, session->config()));
    session->use_adapter(std::move(adapter), config.task);
    HIPPOCRYPT_TRY(const PooledLoss pooled, pooled_loss(*session, batches));
    return pooled.loss;
  };
  AloneComparison out;
  out.pooled_tokens = static_cast<std::size_t>(start.tokens);
  out.start = start.loss;
  HIPPOCRYPT_TRY(out.federated, loss_with(federated));
  for (std::size_t i = 0; i < alone.size(); ++i) {
    HIPPOCRYPT_TRY(const double loss, loss_with(alone[i]));
    out.alone.emplace_back(config.hospitals[i].name, loss);
  }
  return out;
}

}  // namespace

Status check_may_train_alone(const federation::FederationConfig& config) {
  if (config.privacy.ledger == federation::LedgerPlace::run) return {};
  return Error{Errc::invalid_config,
               "with privacy.ledger = \"dataset\", hospitals cannot also be trained alone, because "
               "that would spend the patients' budget a second time; leave the comparison out, or "
               "set privacy.ledger = \"run\" if the notes are synthetic"};
}

Result<AloneComparison> compare_with_alone(const federation::FederationConfig& config,
                                           const std::filesystem::path& run_folder,
                                           const RunOptions& options, ProgressListener& progress) {
  HIPPOCRYPT_TRY_VOID(check_may_train_alone(config));
  const auto read = caching_reader();
  HIPPOCRYPT_TRY(const auto adapters,
                 train_each_alone(config, read, run_folder, options, progress));
  std::atomic<bool> stop{false};
  const std::stop_callback on_stop{options.stop, [&stop] { stop = true; }};
  HIPPOCRYPT_TRY(auto comparison,
                 evaluate_adapters(config, read, run_folder / "adapter", adapters, stop));
  HIPPOCRYPT_TRY_VOID(write_file_atomically(run_folder / "alone.json",
                                            as_bytes(alone_json(comparison).dump(2) + "\n")));
  return comparison;
}

nlohmann::ordered_json alone_json(const AloneComparison& comparison) {
  nlohmann::ordered_json alone = nlohmann::ordered_json::object();
  for (const auto& [name, loss] : comparison.alone) alone[name] = loss;
  return {{"version", comparison_version},
          {"pooled_tokens", comparison.pooled_tokens},
          {"start", comparison.start},
          {"federated", comparison.federated},
          {"alone", std::move(alone)}};
}

std::string alone_text(const AloneComparison& comparison) {
  TextTable table{{{"adapter"}, {"loss", Align::right}, {"change", Align::right}}};
  const auto add = [&](const std::string& name, double loss) {
    table.add_row({name, fmt::format("{:.4f}", loss), change_text(comparison.start, loss)});
  };
  add("at the start", comparison.start);
  add("federated", comparison.federated);
  for (const auto& [name, loss] : comparison.alone) add(name + " alone", loss);
  return fmt::format("all hospitals' held-out notes together, {} tokens\n",
                     comparison.pooled_tokens) +
         table.str();
}

}  // namespace hippocrypt::app::compare
