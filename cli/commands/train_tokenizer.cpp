// hippocrypt train-tokenizer: a byte-pair vocabulary from the training notes of note files.

#include <fmt/format.h>

#include <string_view>

#include "cli/commands/commands.hpp"
#include "cli/commands/read_input.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/output.hpp"
#include "cli/support/standard_output.hpp"
#include "model/tokenizer/bpe_trainer.hpp"
#include "model/tokenizer/tokenizer_json.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::size_t byte_values = 256;

struct TokenizerFlags {
  std::vector<std::string> notes;
  hippocrypt::notes::ReadOptions reading;
  std::vector<std::string> special = {"<|bos|>", "<|eos|>"};
  std::size_t vocab = 2048;
  std::string out;
  bool json = false;
};

Status train_tokenizer(const TokenizerFlags& flags) {
  std::vector<std::string> texts;
  for (const std::string& path : flags.notes) {
    HIPPOCRYPT_TRY(const notes::NoteFile file, read_input_notes(path, flags.reading));
    // A vocabulary that has seen the held-out notes would flatter the evaluation.
    for (const notes::Note& note : file.notes)
      if (note.split == notes::Split::train) texts.push_back(notes::whole_text(note));
  }
  const std::vector<std::string_view> views(texts.begin(), texts.end());
  Result<model::Tokenizer> tokenizer = model::train_bpe(views, flags.vocab, flags.special);
  if (!tokenizer.has_value()) {
    const bool from_flags = tokenizer.error().code != Errc::limit_exceeded;
    return Error{from_flags ? Errc::invalid_config : tokenizer.error().code,
                 tokenizer.error().detail};
  }
  HIPPOCRYPT_TRY_VOID(model::write_tokenizer_json(tokenizer.value(), flags.out));
  print_either(
      flags.json,
      {{"path", flags.out}, {"vocab_size", tokenizer->vocab_size()}, {"notes", texts.size()}},
      fmt::format("{}: {} tokens from {} notes\n", flags.out, tokenizer->vocab_size(),
                  texts.size()));
  return {};
}

}  // namespace

void add_train_tokenizer(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("train-tokenizer", "Train a byte-pair (BPE) tokenizer on notes");
  auto& flags = set_work<TokenizerFlags>(command, train_tokenizer, exit_code);
  add_required(command, "--notes", flags.notes,
               "Notes in any format that `notes check` reads; repeatable");
  add_defaulted(command, "--vocab", flags.vocab,
                "Vocabulary size, including special tokens and bytes")
      ->check(CLI::Range(byte_values, model::max_vocab_size));
  add_defaulted(command, "--special", flags.special,
                "Special token; IDs are assigned from 0; repeatable");
  allow_standard_output(add_required(command, "-o,--output,--out", flags.out,
                                     "Tokenizer file (tokenizer.json) to write"));
  command.add_flag("--json", flags.json, "Print the result as JSON");
  add_note_flags(command, flags.reading);
  command.footer(
      "Held-out notes are left out. The vocabulary reveals words of the notes and has no privacy\n"
      "guarantee: use public or synthetic notes only.\n"
      "Example:\n"
      "  hippocrypt train-tokenizer --notes a.jsonl --notes b.jsonl --vocab 2048 \\\n"
      "    --out model/tokenizer.json");
}

}  // namespace hippocrypt::cli
