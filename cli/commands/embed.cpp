// hippocrypt embed: a release of notes' embeddings with noise on them (DP-Forward), charged first.

#include <fmt/format.h>

#include <iostream>

#include "app/embedding/embedding_files.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/output.hpp"

namespace hippocrypt::cli {
namespace {

struct EmbedFlags : EmbedOptions {
  bool json = false;
};

Status embed(const EmbedFlags& flags) {
  const auto released = release_embeddings(flags, print_notice);
  if (!released) return with_renamed_flag(released.error(), "split");
  const EmbeddingFiles& files = *released;
  if (files.truncated > 0 && !flags.json) {
    std::cerr << fmt::format(
        "{} notes were longer than {} tokens and were truncated (this count is not part of the "
        "release)\n",
        files.truncated, flags.tokens);
  }
  // The metadata is part of the release, so it must not gain notices, which count patients.
  if (flags.json) print_json(std::cout, files.metadata);
  if (!flags.json) std::cout << files.summary;
  return {};
}

void add_mechanism_flags(CLI::App& command, EmbedFlags& flags) {
  add_defaulted(command, "--tokens", flags.tokens,
                "Sequence length: every note is truncated or padded to this many tokens")
      ->check(CLI::Range(std::size_t{1}, std::size_t{1} << 20));
  add_defaulted(command, "--clip", flags.clip,
                "Clipping bound on the Frobenius norm of a note's embedding matrix");
  auto* epsilon = add_defaulted(
      command, "--epsilon", flags.epsilon,
      "Privacy loss (epsilon) of this release, for any pair of notes; lower is more private");
  command
      .add_option("--noise-multiplier", flags.noise_multiplier,
                  "Instead of --epsilon: standard deviation of the noise over the sensitivity "
                  "2·clip")
      ->excludes(epsilon);
  add_defaulted(command, "--delta", flags.delta, "Delta of the (epsilon, delta) guarantee");
  command.add_option("--budget", flags.budget,
                     "Privacy budget (epsilon) for all releases that share notes or patients with "
                     "this one; default: no limit");
}

}  // namespace

void add_embed(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("embed", "Release noisy embeddings of notes (DP-Forward, local DP)");
  auto& flags = set_work<EmbedFlags>(command, embed, exit_code);
  add_required(command, "--model", flags.model, model_help);
  add_required(command, "--notes", flags.notes, "Notes in any format that `notes check` reads");
  add_required(command, "-o,--output,--out", flags.out, "Folder to create for the release")
      ->type_name("DIR");
  add_choice(command, "--split", flags.split, "Split of the notes to release",
             {"train", "heldout"});
  add_mechanism_flags(command, flags);
  command.add_option("--ledger", flags.ledger,
                     "Privacy ledger to charge; default: NOTES.ledger.sqlite");
  auto* seed_file =
      command.add_option("--seed-file", flags.seed_file,
                         "File with the secret seed of the noise; default: NOTES.dp_forward.seed");
  command
      .add_flag("--forget-seed", flags.forget_seed,
                "Do not store the seed: the next release has new noise and is charged again")
      ->excludes(seed_file);
  command.add_option(
      "--hospital", flags.hospital,
      "Hospital whose patient IDs these are; by default, the ledger names the note file");
  command.add_flag("--json", flags.json, "Print the release's metadata.json");
  add_note_flags(command, flags.reading);
  command.footer(
      "The release is (epsilon, delta)-locally private by note, for any pair of notes. This says\n"
      "nothing about adapters trained on it, or about patients: k notes of one patient compose.\n"
      "Example:\n"
      "  hippocrypt embed --model data/model --notes notes.jsonl --epsilon 8 -o release");
}

}  // namespace hippocrypt::cli
