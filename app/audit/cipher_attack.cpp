#include "app/audit/cipher_attack.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <set>

#include "app/common/shipped_files.hpp"
#include "app/inference/text/note_tokens.hpp"
#include "base/phase_timer.hpp"
#include "base/shuffle.hpp"
#include "base/text_table.hpp"
#include "model/source/open_model.hpp"
#include "privacy/token_cipher/attack/experiment.hpp"
#include "task/notes/note_file.hpp"
#include "task/notes/synth/synthesize.hpp"

namespace hippocrypt::app {
namespace {

struct AttackTexts {
  std::vector<notes::Note> attacked, reference;
  std::string reference_name;
};

Result<std::vector<notes::Note>> read_note_files(const std::vector<std::string>& paths,
                                                 notes::ReadOptions options) {
  options.needs_patients = false;
  std::vector<notes::Note> all;
  for (const std::string& path : paths) {
    HIPPOCRYPT_TRY(auto file, notes::read_notes(own_or_shipped(path), options));
    std::move(file.notes.begin(), file.notes.end(), std::back_inserter(all));
  }
  return all;
}

/// Notes of other, invented patients; by default of the specialities that are attacked.
Result<std::vector<notes::Note>> public_notes(const CipherAttackOptions& request,
                                              AttackTexts& texts) {
  if (!request.reference.empty()) {
    texts.reference_name = fmt::format("{}", fmt::join(request.reference, ", "));
    return read_note_files(request.reference, request.reading);
  }
  notes::SynthOptions options;
  options.seed = request.seed + 1'000'003;  // no shipped notes have it
  options.patients = request.reference_patients;
  options.heldout_share = 0;
  options.specialities = request.reference_specialities;
  if (options.specialities.empty()) {
    std::set<std::string> found;
    for (const auto& note : texts.attacked) found.insert(note.speciality);
    const auto known = notes::speciality_names();
    std::copy_if(known.begin(), known.end(), std::back_inserter(options.specialities),
                 [&](const std::string& name) { return found.count(name) > 0; });
  }
  texts.reference_name = fmt::format("synthetic notes ({})", fmt::join(options.specialities, ", "));
  auto made = notes::synthesize(options);
  if (!made) return Error{Errc::invalid_config, "the reference: " + made.error().detail};
  return made;
}

Result<AttackTexts> read_attack_texts(const CipherAttackOptions& request) {
  AttackTexts texts;
  HIPPOCRYPT_TRY(texts.attacked, read_note_files(request.notes, request.reading));
  SeededSequence order{request.seed, "notes to attack"};
  shuffle_with_seed(texts.attacked, order);
  if (texts.attacked.size() > request.max_notes) texts.attacked.resize(request.max_notes);
  HIPPOCRYPT_TRY(texts.reference, public_notes(request, texts));
  // Disjoint: what is attacked may not stand in the reference.
  std::set<std::string> secret;
  for (const auto& note : texts.attacked) secret.insert(notes::whole_text(note));
  std::erase_if(texts.reference,
                [&](const auto& note) { return secret.contains(notes::whole_text(note)); });
  return texts;
}

Result<privacy::Documents> documents_of(const model::Tokenizer& tokenizer,
                                        const std::vector<notes::Note>& notes) {
  privacy::Documents documents;
  for (const auto& note : notes) {
    HIPPOCRYPT_TRY(auto ids, note_tokens(tokenizer, note));
    documents.push_back(std::move(ids));
  }
  return documents;
}

struct CipherVariant {
  std::string name;
  privacy::CipherPlan plan;
  privacy::ExperimentResult result;
  double seconds = 0;
};

Result<std::vector<CipherVariant>> cipher_variants(const CipherAttackOptions& request,
                                                   const model::Tokenizer& tokenizer,
                                                   const AttackTexts& texts) {
  std::vector<CipherVariant> variants;
  const auto fixed = special_ids(tokenizer);
  if (request.variant != "homophonic") {
    variants.push_back(
        {"permutation", privacy::permutation_plan(tokenizer.vocab_size(), fixed), {}});
  }
  if (request.variant != "permutation") {
    HIPPOCRYPT_TRY(const auto frequencies, token_frequencies(tokenizer, texts.reference));
    HIPPOCRYPT_TRY(
        auto plan,
        privacy::homophonic_plan(frequencies, request.substitutes * tokenizer.vocab_size(), fixed));
    variants.push_back({"homophonic", std::move(plan), {}});
  }
  return variants;
}

nlohmann::ordered_json attack_json(const privacy::Recovery& recovery) {
  return {{"by_token", recovery.by_token},
          {"by_type", recovery.by_type},
          {"tokens", recovery.tokens},
          {"types", recovery.types}};
}

nlohmann::ordered_json attack_json(const CipherVariant& variant) {
  nlohmann::ordered_json embeddings = nlohmann::ordered_json::array();
  for (const auto& [drift, recovery] : variant.result.embeddings) {
    embeddings.push_back({{"drift", drift}, {"recovery", attack_json(recovery)}});
  }
  return {{"variant", variant.name},
          {"cipher_vocabulary", variant.plan.cipher_vocabulary()},
          {"frequencies", attack_json(variant.result.frequencies)},
          {"hidden_markov", attack_json(variant.result.statistics)},
          {"known_plaintext", attack_json(variant.result.known_plaintext)},
          {"embeddings", std::move(embeddings)},
          {"seconds", variant.seconds}};
}

std::string attack_text(const CipherAttackOptions& request,
                        const std::vector<CipherVariant>& variants, const AttackTexts& texts,
                        std::size_t attacked_tokens, std::size_t reference_tokens) {
  const std::string heading = fmt::format(
      "attacked:  {} notes, {} tokens, a fresh key\nreference: {}: {} notes, {} tokens, no note in "
      "common\n\n",
      texts.attacked.size(), attacked_tokens, texts.reference_name, texts.reference.size(),
      reference_tokens);
  TextTable table{{{"variant"},
                   {"ids", Align::right},
                   {"attack"},
                   {"tokens recovered", Align::right},
                   {"ids recovered", Align::right}}};
  for (const CipherVariant& variant : variants) {
    const auto row = [&](std::string attack, const privacy::Recovery& recovery) {
      table.add_row({variant.name, std::to_string(variant.plan.cipher_vocabulary()),
                     std::move(attack), fmt::format("{:.1f} %", 100 * recovery.by_token),
                     fmt::format("{:.1f} %", 100 * recovery.by_type)});
    };
    row("frequencies alone", variant.result.frequencies);
    row("ciphered text and reference", variant.result.statistics);
    row(fmt::format("{} known notes, table only", request.known_notes),
        variant.result.known_plaintext);
    for (const auto& [drift, recovery] : variant.result.embeddings) {
      row(fmt::format("embedding rows, moved by {:g} %", 100 * drift), recovery);
    }
  }
  return heading + table.str() +
         "\nToken substitution is obfuscation, not encryption or de-identification, and it "
         "lowers no epsilon.\n";
}

}  // namespace

Result<CipherAttackReport> attack_cipher(const CipherAttackOptions& request,
                                         ProgressListener& progress) {
  HIPPOCRYPT_TRY(const auto bundle, model::open_model(own_or_shipped(request.model)));
  HIPPOCRYPT_TRY(const AttackTexts texts, read_attack_texts(request));
  HIPPOCRYPT_TRY(auto variants, cipher_variants(request, bundle.tokenizer, texts));
  HIPPOCRYPT_TRY(const privacy::Documents plain, documents_of(bundle.tokenizer, texts.attacked));
  HIPPOCRYPT_TRY(const privacy::Documents reference,
                 documents_of(bundle.tokenizer, texts.reference));
  SystemRandom random;
  for (CipherVariant& variant : variants) {
    privacy::ExperimentOptions options;
    options.plan = variant.plan;
    options.known_notes = request.known_notes;
    options.iterations = request.iterations;
    options.embedding = bundle.model.client.embedding.view();
    options.on_iteration = [&progress] { progress.advance(1); };
    progress.begin("attack on the " + variant.name + " cipher",
                   privacy::most_iterations(request.iterations));
    const auto begin = std::chrono::steady_clock::now();
    auto result = privacy::attack_token_cipher(plain, reference, random, std::move(options));
    if (!result && result.error().code == Errc::out_of_range) {
      return Error{Errc::invalid_config, result.error().detail};
    }
    HIPPOCRYPT_TRY(variant.result, std::move(result));
    variant.seconds = seconds_since(begin);
    progress.end(fmt::format("{:.1f} s", variant.seconds));
  }
  const std::size_t tokens = privacy::token_count(plain);
  const std::size_t reference_tokens = privacy::token_count(reference);
  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  for (const CipherVariant& variant : variants) list.push_back(attack_json(variant));
  CipherAttackReport report;
  report.json = {
      {"notes", texts.attacked.size()},       {"tokens", tokens},
      {"reference", texts.reference_name},    {"reference_notes", texts.reference.size()},
      {"reference_tokens", reference_tokens}, {"known_notes", request.known_notes},
      {"variants", std::move(list)}};
  report.text = attack_text(request, variants, texts, tokens, reference_tokens);
  return report;
}

}  // namespace hippocrypt::app
