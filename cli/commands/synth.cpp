// hippocrypt synth: invented notes, the same for the same flags.

#include <fmt/format.h>

#include <cmath>

#include "app/inference/writers/table_format.hpp"
#include "app/settings/suggest.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/output.hpp"
#include "cli/support/standard_output.hpp"
#include "task/notes/note_file.hpp"
#include "task/notes/synth/synthesize.hpp"

namespace hippocrypt::cli {
namespace {

struct SynthFlags {
  notes::SynthOptions options;
  std::string task = "text";
  std::string out;
  bool json = false;
};

Status synth(const SynthFlags& flags) {
  HIPPOCRYPT_TRY_VOID(check_json_lines_name(flags.out));
  notes::SynthOptions options = flags.options;
  options.has_facts = flags.task == "extraction";
  Result<std::vector<notes::Note>> notes = notes::synthesize(options);
  // Whatever it refuses stems from the command line.
  if (!notes.has_value()) return Error{Errc::invalid_config, notes.error().detail};
  HIPPOCRYPT_TRY_VOID(notes::write_notes(flags.out, notes.value(), {}, Readers::usual));
  const std::size_t train = group_by_patient(*notes, notes::Split::train).size();
  const std::size_t heldout = group_by_patient(*notes, notes::Split::heldout).size();
  print_either(flags.json,
               {{"path", flags.out},
                {"notes", notes->size()},
                {"train_patients", train},
                {"heldout_patients", heldout}},
               fmt::format("{}: {} notes of {} patients, {} of them held out\n", flags.out,
                           notes->size(), train + heldout, heldout));
  return {};
}

}  // namespace

void add_synth(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("synth", "Generate synthetic clinical notes (JSON Lines)");
  auto& flags = set_work<SynthFlags>(command, synth, exit_code);
  notes::SynthOptions& options = flags.options;
  add_defaulted(command, "--seed", options.seed, "Random seed; the same seed gives the same file");
  add_defaulted(command, "--patients", options.patients, "Number of patients")
      ->check(CLI::Range(std::size_t{1}, notes::max_synthetic_patients));
  add_required(
      command, "--speciality", options.specialities,
      "Medical speciality; repeatable; one of " + word_list(notes::speciality_names(), "or"));
  add_defaulted(command, "--heldout", options.heldout_share,
                "Fraction of patients held out for evaluation")
      ->check(CLI::Range(0.0, std::nextafter(1.0, 0.0)));
  add_defaulted(command, "--prefix", options.id_prefix, "Prefix of every patient ID");
  add_choice(command, "--task", flags.task,
             "Training task: plain text, or information extraction (notes as prompts, JSON as "
             "completions)",
             {"text", "extraction"});
  command.add_option("--form", options.forms,
                     "Writing style of the notes for --task extraction; repeatable; one of " +
                         word_list(notes::form_names(), "or") + "; default: all");
  add_defaulted(
      command, "--invented", options.invented_share,
      "Fraction of extraction notes with made-up medical terms, which teach a model to copy")
      ->check(CLI::Range(0.0, 1.0));
  allow_standard_output(
      add_required(command, "-o,--output,--out", flags.out, "Note file to write"));
  command.add_flag("--json", flags.json, "Print the counts as JSON");
  command.footer(
      "Example:\n"
      "  hippocrypt synth --speciality cardiology --patients 300 --prefix SA --out sa.jsonl");
}

}  // namespace hippocrypt::cli
