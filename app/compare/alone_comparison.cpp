#include "app/compare/alone_comparison.hpp"

#include <fmt/format.h>

#include <atomic>
#include <set>

#include "app/common/quantities.hpp"
#include "app/common/text_wrap.hpp"
#include "app/compare/experiment_runs.hpp"
#include "app/compare/own_model.hpp"
#include "app/compare/yardstick.hpp"
#include "app/records/report/report_data.hpp"
#include "app/records/runs/run_result.hpp"
#include "app/records/runs/verdict.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "federation/client/backend/hidden_states.hpp"
#include "model/files/adapter_lora.hpp"

namespace hippocrypt::app::compare {
namespace {

using AdapterFolders = std::vector<std::filesystem::path>;

Error alone_stopped() {
  return {Errc::cancelled, "stopped by the user; the federation's own run is complete"};
}

/// Returns each hospital's adapter; a path is empty where the budget covers no round.
Result<AdapterFolders> train_each_alone(const federation::FederationConfig& config,
                                        const federation::ExportReader& read,
                                        const std::filesystem::path& run_folder, const char* stage,
                                        const RunOptions& options, ProgressListener& progress) {
  RunRequest request{.config = config, .notes = {.read = read}};
  request.config.encryption.oracle = federation::OracleKind::plain_int8;
  if (config.training.cache.empty()) {
    request.config.training.cache =
        (run_folder / "..").lexically_normal() / federation::hidden_states_folder;
  }
  DistinctWarnings warnings{options.on_event};
  HIPPOCRYPT_TRY(const auto metrics, read_run_metrics(run_folder));
  for (const auto& line : metrics.lines) warnings.skip(line.event);
  RunOptions each;
  each.runs = run_folder / stage;
  each.stop = options.stop;
  each.allow_not_private = options.allow_not_private;
  // That the models of staying at home have no noise is their purpose.
  if (is_private(config.privacy))
    each.on_event = [&warnings](const Event& event) { warnings.hear(event); };
  federation::RunNotes notes{config, request.notes};
  AdapterFolders adapters(config.hospitals.size());
  progress.begin(stage, adapters.size());
  for (std::size_t i = 0; i < adapters.size(); ++i) {
    const std::string& name = config.hospitals[i].name;
    const auto run = train_alone(request, i, notes, each);
    if (run) {
      adapters[i] = run->run_folder / "adapter";
    } else if (run.error().code == Errc::cancelled) {
      return alone_stopped();
    } else if (run.error().code != Errc::budget_exhausted) {
      return run.error().with_detail(name + ": " + run.error().detail);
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
  HIPPOCRYPT_TRY(
      const auto batches,
      heldout_batches(config, session->bundle(), config.adapter.invocation_tokens.size(), read));
  HIPPOCRYPT_TRY(const PooledLoss start, pooled_loss(*session, batches, config.task));
  const auto loss_with = [&](const std::filesystem::path& folder) -> Result<double> {
    if (stop) return alone_stopped();
    if (folder.empty()) return start.loss;
    HIPPOCRYPT_TRY(auto adapter, model::load_lora_adapter(folder, session->config()));
    session->use_adapter(std::move(adapter), config.task);
    HIPPOCRYPT_TRY(const PooledLoss pooled, pooled_loss(*session, batches, config.task));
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

/// Returns the run's settings as the recipe derives them without noise.
Result<federation::FederationConfig> home_config(const federation::FederationConfig& run,
                                                 const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(WrittenSettings written, written_settings_of(run_folder));
  written.federation.overrides.emplace_back("privacy.internal=true");
  HIPPOCRYPT_TRY(auto config, written.config());
  config.privacy.is_internal = false;  // These runs are simulations on synthetic notes.
  config.hospitals = run.hospitals;
  for (auto& hospital : config.hospitals) hospital.budget = federation::HospitalConfig{}.budget;
  return config;
}

/// Returns the task's measure, or else the loss that the run has recorded. Adds the name of a
/// task's measure to `names`, as hospitals may differ in the kind of their answers.
Result<double> own_note_score(federation::RunNotes& notes, std::size_t hospital,
                              const std::filesystem::path& adapter, std::set<std::string>& names,
                              const std::atomic<bool>& stop) {
  if (adapter.empty()) return events::unknown;
  const federation::FederationConfig& config = notes.config();
  if (task_measure_name(config.task) == nullptr) {
    HIPPOCRYPT_TRY(const auto record, federation::load_run_record(adapter.parent_path()));
    const auto own = std::ranges::find(record.hospitals, config.hospitals[hospital].name,
                                       &federation::HospitalRecord::name);
    return own == record.hospitals.end() ? events::unknown : own->loss_after;
  }
  HIPPOCRYPT_TRY(const auto heldout, notes.heldout(hospital));
  ProgressListener silent;
  const auto score = measure_adapter(config, adapter, heldout, silent, stop);
  if (stop) return alone_stopped();
  if (!score) return events::unknown;  // A hospital may have no note with an answer.
  names.insert(score->name);
  return score->value;
}

/// Returns a row for each hospital and one for their mean, after the header.
std::vector<std::vector<std::string>> own_note_table(const AloneComparison& comparison) {
  const bool is_loss = comparison.measure == Verdict::loss_measure;
  const auto cell = [is_loss](double value) {
    return is_loss ? figure_text(value, 4) : figure_text(100 * value, 1);
  };
  std::vector<std::vector<std::string>> rows{
      {"hospital", "federated", "alone, with noise", "alone, without noise"}};
  OwnNoteScores mean{"mean"};
  const auto count = static_cast<double>(comparison.own_notes.size());
  for (const OwnNoteScores& one : comparison.own_notes) {
    rows.push_back({one.hospital, cell(one.federated), cell(one.alone), cell(one.without_noise)});
    mean.federated += one.federated / count;
    mean.alone += one.alone / count;
    mean.without_noise += one.without_noise / count;
  }
  rows.push_back({mean.hospital, cell(mean.federated), cell(mean.alone), cell(mean.without_noise)});
  return rows;
}

std::string own_note_sentence(const AloneComparison& comparison) {
  const double sign = comparison.measure == Verdict::loss_measure ? -1 : 1;
  const auto wins = std::ranges::count_if(comparison.own_notes, [sign](const OwnNoteScores& one) {
    return sign * (one.federated - one.without_noise) > 0;
  });
  return fmt::format(
      "By the {} on each hospital's own held-out notes, the federated model beats training alone "
      "without noise at {} of {} hospitals.",
      comparison.measure, wins, comparison.own_notes.size());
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
                 train_each_alone(config, read, run_folder, "alone", options, progress));
  AdapterFolders at_home = adapters;
  if (is_private(config.privacy)) {
    HIPPOCRYPT_TRY(const auto open, home_config(config, run_folder));
    HIPPOCRYPT_TRY(at_home, train_each_alone(open, read, run_folder, "home", options, progress));
  }
  std::atomic<bool> stop{false};
  const std::stop_callback on_stop{options.stop, [&stop] { stop = true; }};
  HIPPOCRYPT_TRY(auto comparison,
                 evaluate_adapters(config, read, run_folder / "adapter", adapters, stop));
  const char* measure = task_measure_name(config.task);
  comparison.measure = measure != nullptr ? measure : Verdict::loss_measure;
  federation::RunNotes notes{config, {.read = read}};
  std::set<std::string> names;
  for (std::size_t i = 0; i < adapters.size(); ++i) {
    OwnNoteScores& own = comparison.own_notes.emplace_back(OwnNoteScores{config.hospitals[i].name});
    HIPPOCRYPT_TRY(own.federated, own_note_score(notes, i, run_folder / "adapter", names, stop));
    HIPPOCRYPT_TRY(own.alone, own_note_score(notes, i, adapters[i], names, stop));
    own.without_noise = own.alone;
    if (at_home[i] == adapters[i]) continue;
    HIPPOCRYPT_TRY(own.without_noise, own_note_score(notes, i, at_home[i], names, stop));
  }
  if (names.size() == 1) comparison.measure = *names.begin();
  HIPPOCRYPT_TRY_VOID(write_file_atomically(run_folder / "alone.json",
                                            as_bytes(alone_json(comparison).dump(2) + "\n")));
  return comparison;
}

nlohmann::ordered_json alone_json(const AloneComparison& comparison) {
  nlohmann::ordered_json alone = nlohmann::ordered_json::object();
  for (const auto& [name, loss] : comparison.alone) alone[name] = loss;
  nlohmann::ordered_json own{{"measure", comparison.measure},
                             {"sentence", own_note_sentence(comparison)},
                             {"table", own_note_table(comparison)}};
  for (const OwnNoteScores& one : comparison.own_notes) {
    own["hospitals"][one.hospital] = {{"federated", one.federated},
                                      {"alone", one.alone},
                                      {"alone_without_noise", one.without_noise}};
  }
  return {{"version", comparison_version}, {"pooled_tokens", comparison.pooled_tokens},
          {"start", comparison.start},     {"federated", comparison.federated},
          {"alone", std::move(alone)},     {"own_notes", std::move(own)}};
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
         table.str() + '\n' + table_of_figures(own_note_table(comparison)) +
         wrap_text(own_note_sentence(comparison));
}

}  // namespace hippocrypt::app::compare
