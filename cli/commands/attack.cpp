// hippocrypt attack token-cipher: ciphers notes with a fresh key and recovers them.

#include <iostream>

#include "app/audit/cipher_attack.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "task/notes/synth/synthesize.hpp"

namespace hippocrypt::cli {
namespace {

struct AttackFlags : CipherAttackOptions {
  bool json = false;
};

Status attack(const AttackFlags& flags) {
  Progress progress{std::cerr, {progress_style_of_stderr(), terminal_columns()}};
  HIPPOCRYPT_TRY(const auto report, attack_cipher(flags, progress));
  print_either(flags.json, report.json, report.text);
  return {};
}

}  // namespace

void add_attack(CLI::App& app, int& exit_code) {
  CLI::App& group = add_group(
      app, "attack", "Measure how much text an attacker recovers from the output of `cipher`");
  CLI::App& command = *group.add_subcommand(
      "token-cipher", "Recover obfuscated notes using public text, known notes or embeddings");
  auto& flags = set_work<AttackFlags>(command, attack, exit_code);
  add_choice(command, "--variant", flags.variant,
             "Cipher to attack: one substitute per token ID (permutation) or several (homophonic)",
             {"permutation", "homophonic", "both"});
  add_defaulted(command, "--notes", flags.notes, "Note files to obfuscate and attack; repeatable");
  command.add_option("--reference", flags.reference,
                     "Note files that the attacker has as public reference text; repeatable; "
                     "default: synthetic notes");
  command.add_option("--reference-speciality", flags.reference_specialities,
                     "Speciality of the synthetic reference notes; repeatable; default: that of "
                     "the attacked notes");
  add_defaulted(command, "--reference-patients", flags.reference_patients,
                "Number of patients in the synthetic reference notes")
      ->check(CLI::Range(std::size_t{1}, notes::max_synthetic_patients));
  add_defaulted(command, "--model", flags.model,
                "The model whose tokenizer and public embedding are used");
  add_defaulted(command, "--substitutes", flags.substitutes,
                "Mean number of substitutes per token ID in the homophonic variant")
      ->check(CLI::Range(std::size_t{1}, std::size_t{16}));
  add_defaulted(command, "--max-notes", flags.max_notes, "Maximum number of notes to attack")
      ->check(positive_number());
  add_defaulted(command, "--known-notes", flags.known_notes,
                "Number of attacked notes whose plaintext the attacker knows");
  add_defaulted(command, "--iterations", flags.iterations,
                "Maximum number of iterations for learning the substitution table")
      ->check(CLI::Range(std::size_t{1}, std::size_t{1000}));
  add_defaulted(command, "--seed", flags.seed,
                "Random seed for choosing notes and reference text; the key is always new");
  command.add_flag("--json", flags.json, "Print JSON");
  add_note_flags(command, flags.reading);
  command.footer(
      "Example:\n  hippocrypt attack token-cipher --variant homophonic --max-notes 2000");
}

}  // namespace hippocrypt::cli
