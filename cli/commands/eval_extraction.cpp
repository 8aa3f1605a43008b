// hippocrypt eval extraction: how many facts of notes a model finds.

#include <iostream>
#include <memory>
#include <utility>

#include "app/common/interrupt.hpp"
#include "app/inference/extraction/known_facts.hpp"
#include "app/report/report_data.hpp"
#include "app/runs/invocation.hpp"
#include "app/runs/trained_notes.hpp"
#include "base/file.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/commands/open_session.hpp"
#include "cli/commands/read_input.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::cli {
namespace {

struct ExtractionFlags {
  ModelOptions model;
  std::string run;
  std::vector<std::string> versus;
  std::vector<std::string> data;
  notes::ReadOptions reading;
  std::size_t batch = 32;
  bool json = false;
};

struct NamedAdapter {
  std::string name;
  std::string folder;  ///< empty: the base model
};

/// What is to be compared, and on which notes.
struct AdapterComparison {
  std::string model;
  std::vector<NamedAdapter> adapters{{"base model", ""}};
  std::vector<NoteFileSpec> notes;
};

/// "NAME=FOLDER", or a folder alone.
NamedAdapter adapter_of(const std::string& text) {
  const std::size_t equals = text.find('=');
  if (equals == std::string::npos || std::filesystem::exists(text)) return {text, text};
  return {text.substr(0, equals), text.substr(equals + 1)};
}

/// Adds the adapters that the run has left, and its hospitals' notes. Reading options, if there are
/// any, replace those of the run. Errors: those of config_of_run and check_evaluated_notes.
Status add_run(const std::filesystem::path& folder, const notes::ReadOptions& reading,
               AdapterComparison& comparison) {
  HIPPOCRYPT_TRY(auto config, config_of_run(folder, {}));
  comparison.model = config.model.path.string();
  comparison.adapters.push_back({"federated", (folder / "adapter").string()});
  for (auto& hospital : config.hospitals) {
    const auto alone = folder / "alone" / hospital.name / "adapter";
    if (std::filesystem::exists(alone)) {
      comparison.adapters.push_back({hospital.name + " alone", alone.string()});
    }
    if (reading != notes::ReadOptions{}) hospital.note_fields = reading;
  }
  HIPPOCRYPT_TRY(const auto warnings, check_evaluated_notes(folder, config));
  print_warnings(warnings);
  comparison.notes = note_sources(config);
  return {};
}

Result<FactOutcome> measure(const ExtractionFlags& flags, const AdapterComparison& comparison,
                            const NamedAdapter& adapter, const std::vector<KnownNote>& known,
                            const std::atomic<bool>& stop) {
  ModelOptions model = flags.model;
  model.model = comparison.model;
  model.adapter = adapter.folder;
  Progress progress{std::cerr, Progress::for_stderr()};
  HIPPOCRYPT_TRY(const auto session, open_session(model, progress));
  return find_known_facts(*session, adapter.name, known, flags.batch, progress, stop);
}

Status evaluate(const ExtractionFlags& flags) {
  AdapterComparison comparison;
  comparison.model = flags.model.model.empty() ? flags.model.site : flags.model.model;
  std::filesystem::path run_folder;
  if (!flags.run.empty()) {
    HIPPOCRYPT_TRY(run_folder, federation::find_run_folder(flags.run));
    HIPPOCRYPT_TRY_VOID(add_run(run_folder, flags.reading, comparison));
  }
  if (!flags.model.adapter.empty()) {
    comparison.adapters.push_back({"with the adapter", flags.model.adapter});
  }
  for (const std::string& text : flags.versus) comparison.adapters.push_back(adapter_of(text));
  notes::ReadOptions reading = flags.reading;
  reading.needs_patients = false;
  for (const std::string& path : flags.data) comparison.notes.push_back({path, reading});

  const std::atomic<bool>& stop = install_interrupt_handler();
  std::vector<std::string> warnings;
  HIPPOCRYPT_TRY(const auto known, read_known_notes(comparison.notes, &warnings));
  print_warnings(warnings);
  std::vector<FactOutcome> outcomes;
  for (const NamedAdapter& adapter : comparison.adapters) {
    HIPPOCRYPT_TRY(FactOutcome outcome, measure(flags, comparison, adapter, known, stop));
    outcomes.push_back(std::move(outcome));
  }
  if (!flags.json) std::cout << outcomes_text(outcomes, known.size()) << std::flush;
  if (!flags.json && run_folder.empty()) return {};
  const auto document = outcomes_json(outcomes, known.size());
  if (flags.json) print_json(std::cout, document);
  if (run_folder.empty()) return {};
  return write_file_atomically(run_folder / fact_results_file, as_bytes(document.dump(2) + "\n"));
}

}  // namespace

void add_eval_extraction(CLI::App& eval, int& exit_code) {
  CLI::App& command = *eval.add_subcommand(
      "extraction", "Measure information extraction: precision, recall and F1");
  const auto flags = std::make_shared<ExtractionFlags>();
  add_model_flags(command, flags->model);
  CLI::Option* model = command.get_option("--model")->required(false);
  CLI::Option* data =
      command.add_option("--data", flags->data,
                         "Labelled notes: prompts with their facts as JSON completions. Only "
                         "held-out patients are scored; repeatable");
  CLI::Option* run = command.add_option(
      "--run", flags->run,
      "Run whose model, adapters and notes are evaluated; `report` then shows the result");
  run->excludes(model)->excludes(data);
  command.add_option("--versus", flags->versus,
                     "Another adapter to compare on the same notes, as DIR or NAME=DIR; "
                     "repeatable");
  add_defaulted(command, "--batch", flags->batch, "Maximum number of notes per batch")
      ->check(CLI::Range(std::size_t{1}, std::size_t{4096}));
  command.add_flag("--json", flags->json, "Print the result as JSON");
  add_note_flags(command, flags->reading);
  command.footer(
      "Strict F1 counts exact matches; lenient F1 also counts overlapping ones.\n"
      "Examples:\n"
      "  hippocrypt eval extraction --run extraction\n"
      "  hippocrypt eval extraction --model data/extraction/model --adapter my/adapter --data "
      "notes.jsonl");
  command.callback([flags, model, data, run, &exit_code] {
    if (run->count() == 0 && (model->count() == 0 || data->count() == 0)) {
      throw CLI::RequiredError("--run, or --model with --data,");
    }
    exit_code = conclude(evaluate(*flags));
  });
}

}  // namespace hippocrypt::cli
