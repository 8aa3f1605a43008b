// hippocrypt cipher: keys for token ids, and notes as substituted ids. Obfuscation only.

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <fstream>
#include <iostream>

#include "app/common/shipped_files.hpp"
#include "app/inference/text/note_tokens.hpp"
#include "base/file.hpp"
#include "base/text.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/read_input.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/notices.hpp"
#include "cli/support/standard_output.hpp"
#include "model/tokenizer/tokenizer_json.hpp"
#include "privacy/token_cipher/cipher_key.hpp"
#include "task/notes/note_file.hpp"
#include "task/notes/report_warnings.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::size_t max_cipher_file_bytes = std::size_t{1} << 30;
constexpr const char* honest =
    "This is obfuscation, not encryption or de-identification, and it lowers no epsilon; "
    "'hippocrypt attack token-cipher' shows how it breaks.";

struct CipherFlags {
  std::string tokenizer = "data/model/tokenizer.json";
  std::string key, notes, in, out;
  std::string variant = "permutation";
  std::vector<std::string> frequencies;
  std::size_t substitutes = 2;
  hippocrypt::notes::ReadOptions reading;
};

Result<privacy::CipherPlan> plan_of(const CipherFlags& flags, const model::Tokenizer& tokenizer) {
  if (flags.variant == "permutation") {
    return privacy::permutation_plan(tokenizer.vocab_size(), special_ids(tokenizer));
  }
  if (flags.frequencies.empty()) {
    return Error{Errc::invalid_config,
                 "the homophonic variant needs --frequencies: note files that show how often each "
                 "token occurs"};
  }
  std::vector<notes::Note> notes;
  for (const std::string& path : flags.frequencies) {
    HIPPOCRYPT_TRY(auto file, read_input_notes(path, flags.reading));
    std::move(file.notes.begin(), file.notes.end(), std::back_inserter(notes));
  }
  HIPPOCRYPT_TRY(const auto frequencies, token_frequencies(tokenizer, notes));
  return privacy::homophonic_plan(frequencies, flags.substitutes * tokenizer.vocab_size(),
                                  special_ids(tokenizer));
}

Status make_key(const CipherFlags& flags) {
  HIPPOCRYPT_TRY(const auto tokenizer, model::read_tokenizer_json(own_or_shipped(flags.tokenizer)));
  HIPPOCRYPT_TRY(auto plan, plan_of(flags, tokenizer));
  const std::size_t substitutes = plan.cipher_vocabulary();
  SystemRandom random;
  HIPPOCRYPT_TRY_VOID(
      save_cipher_key(flags.key, privacy::CipherKey::generate(std::move(plan), random)));
  std::cout << fmt::format("{}: a {} cipher of {} ids with {} substitutes\n", flags.key,
                           flags.variant, tokenizer.vocab_size(), substitutes);
  std::cerr << honest << '\n';
  return {};
}

struct OpenedCipher {
  model::Tokenizer tokenizer;
  privacy::TokenCipher cipher;
};

Result<OpenedCipher> open(const CipherFlags& flags) {
  HIPPOCRYPT_TRY(auto tokenizer, model::read_tokenizer_json(own_or_shipped(flags.tokenizer)));
  HIPPOCRYPT_TRY(const auto key, privacy::load_cipher_key(flags.key));
  HIPPOCRYPT_TRY(auto cipher, key.cipher());
  if (cipher.plain_vocabulary() != tokenizer.vocab_size()) {
    return Error{Errc::mismatch,
                 fmt::format("{} is for a vocabulary of {} tokens, but {} has {}", flags.key,
                             cipher.plain_vocabulary(), flags.tokenizer, tokenizer.vocab_size())};
  }
  return OpenedCipher{std::move(tokenizer), std::move(cipher)};
}

Status encode(const CipherFlags& flags) {
  HIPPOCRYPT_TRY(const OpenedCipher opened, open(flags));
  HIPPOCRYPT_TRY(const auto file, notes::read_notes(flags.notes, flags.reading));
  print_notices(notes::reading_warnings(file.report, flags.notes));
  SystemRandom random;
  std::string lines;
  for (const auto& note : file.notes) {
    HIPPOCRYPT_TRY(const NoteTokens ids, note_tokens(opened.tokenizer, note));
    HIPPOCRYPT_TRY(const auto ciphered, opened.cipher.encode(ids, random));
    const nlohmann::ordered_json line{{"patient_id", note.patient_id},
                                      {"note_id", note.note_id},
                                      {"speciality", note.speciality},
                                      {"split", to_string(note.split)},
                                      {"tokens", ciphered}};
    lines += line.dump() + '\n';
  }
  HIPPOCRYPT_TRY_VOID(write_file_atomically(flags.out, as_bytes(lines), Readers::owner));
  std::cout << fmt::format("{}: {} notes as substituted ids\n", flags.out, file.notes.size());
  std::cerr << honest << '\n';
  return {};
}

Result<notes::Note> decoded(const OpenedCipher& opened, std::string_view line,
                            const std::string& place) {
  const auto json = nlohmann::json::parse(line, nullptr, false);
  const auto malformed = [&] {
    return Error{Errc::malformed,
                 place +
                     ": not a line that 'hippocrypt cipher encode' writes (an object with "
                     "patient_id, note_id, speciality, split and tokens)"};
  };
  if (!json.is_object()) return malformed();
  notes::Note note;
  const auto text = [&](const char* name, std::string& value) {
    const auto found = json.find(name);
    if (found == json.end() || !found->is_string()) return false;
    value = found->get<std::string>();
    return true;
  };
  std::string split;
  const auto tokens = json.find("tokens");
  if (!text("patient_id", note.patient_id) || !text("note_id", note.note_id) ||
      !text("speciality", note.speciality) || !text("split", split) || tokens == json.end() ||
      !tokens->is_array() || (split != "train" && split != "heldout")) {
    return malformed();
  }
  note.split = split == "train" ? notes::Split::train : notes::Split::heldout;
  std::vector<std::uint32_t> ids;
  for (const auto& id : *tokens) {
    if (!id.is_number_unsigned() || id.get<std::uint64_t>() > UINT32_MAX) return malformed();
    ids.push_back(id.get<std::uint32_t>());
  }
  const auto named = [&](const Error& error) {
    return error.with_detail(place + ": " + error.detail);
  };
  const auto plain = opened.cipher.decode(ids);
  if (!plain) return named(plain.error());
  auto decoded_text = opened.tokenizer.decode(*plain);
  if (!decoded_text) return named(decoded_text.error());
  note.text = *std::move(decoded_text);
  return note;
}

Status decode(const CipherFlags& flags) {
  HIPPOCRYPT_TRY(const OpenedCipher opened, open(flags));
  HIPPOCRYPT_TRY(const std::string lines, read_text_file(flags.in, max_cipher_file_bytes));
  std::vector<notes::Note> notes;
  std::size_t number = 0;
  for (std::string_view rest = lines; !rest.empty();) {
    const std::string_view line = cut_at(rest, '\n');
    ++number;
    if (line.empty()) continue;
    HIPPOCRYPT_TRY(auto note, decoded(opened, line, fmt::format("{}:{}", flags.in, number)));
    notes.push_back(std::move(note));
  }
  HIPPOCRYPT_TRY_VOID(notes::write_notes(flags.out, notes));
  std::cout << fmt::format("{}: {} notes\n", flags.out, notes.size());
  return {};
}

/// As set_work, and adds the flags that every part has.
CipherFlags& set_cipher_work(CLI::App& part, Status (*work)(const CipherFlags&), int& exit_code) {
  auto& flags = set_work(part, work, exit_code);
  add_defaulted(part, "--tokenizer", flags.tokenizer, "Tokenizer file (tokenizer.json)");
  add_required(part, "--key", flags.key, "File that holds the secret substitution table");
  return flags;
}

}  // namespace

void add_cipher(CLI::App& app, int& exit_code) {
  CLI::App& command =
      add_group(app, "cipher", "Obfuscate notes by substituting token IDs (not encryption)");
  CLI::App& keygen = *command.add_subcommand("keygen", "Create a key file");
  auto& of_keygen = set_cipher_work(keygen, make_key, exit_code);
  add_choice(keygen, "--variant", of_keygen.variant,
             "One substitute per token ID (permutation) or several (homophonic)",
             {"permutation", "homophonic"});
  add_defaulted(keygen, "--substitutes", of_keygen.substitutes,
                "Mean number of substitutes per token ID in the homophonic variant")
      ->check(CLI::Range(std::size_t{1}, std::size_t{16}));
  keygen.add_option("--frequencies", of_keygen.frequencies,
                    "Note files from which token frequencies are counted; repeatable");
  add_note_flags(keygen, of_keygen.reading);

  CLI::App& encoding = *command.add_subcommand("encode", "Convert notes to substituted token IDs");
  auto& of_encoding = set_cipher_work(encoding, encode, exit_code);
  add_required(encoding, "--notes", of_encoding.notes, "Note file to encode");
  allow_standard_output(add_required(encoding, "-o,--output,--out", of_encoding.out,
                                     "File to write the substituted token IDs to"));
  add_note_flags(encoding, of_encoding.reading);

  CLI::App& decoding =
      *command.add_subcommand("decode", "Convert substituted token IDs back to notes");
  auto& of_decoding = set_cipher_work(decoding, decode, exit_code);
  add_required(decoding, "--in", of_decoding.in, "File that `cipher encode` wrote");
  allow_standard_output(
      add_required(decoding, "-o,--output,--out", of_decoding.out, "Note file to write"));

  command.footer(
      "`hippocrypt attack token-cipher` shows how easily this obfuscation is broken.\n"
      "Examples:\n"
      "  hippocrypt cipher keygen --key cipher.key\n"
      "  hippocrypt cipher encode --key cipher.key --notes notes.jsonl --out ids.jsonl");
}

}  // namespace hippocrypt::cli
