// hippocrypt deidentify --evaluate: recall and precision on notes whose identifiers are known.

#include <fmt/format.h>

#include <chrono>
#include <iostream>

#include "base/text_table.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "clinical/commands/deidentify.hpp"
#include "clinical/deidentify/corpus/evaluate.hpp"
#include "clinical/deidentify/files/marked_identifiers.hpp"
#include "clinical/deidentify/i2b2.hpp"
#include "clinical/deidentify/language.hpp"

namespace hippocrypt::cli {
namespace {

using privacy::CategoryScore;
using privacy::EvaluationReport;
using privacy::Share;

std::string share_text(const Share& share) {
  if (share.of == 0) return "-";
  return fmt::format("{:.4f} [{:.4f}, {:.4f}]", share.value(), share.low(), share.high());
}

nlohmann::ordered_json share_json(const Share& share) {
  nlohmann::ordered_json json{{"count", share.count}, {"of", share.of}};
  if (share.of > 0) {
    json["value"] = share.value();
    json["low"] = share.low();
    json["high"] = share.high();
  }
  return json;
}

nlohmann::ordered_json score_json(const CategoryScore& score) {
  return {{"recall", share_json(score.recall)},
          {"typed_recall", share_json(score.typed)},
          {"precision", share_json(score.precision)},
          {"word_recall", share_json(score.word_recall)},
          {"word_precision", share_json(score.word_precision)}};
}

struct ScoredFinders {
  privacy::Finders finders;
  EvaluationReport report = {};

  std::string rule_set() const {
    return std::string{rule_set_names.at(static_cast<std::size_t>(finders.rules))};
  }
};

/// Returns the chosen finders, followed by those with which a model is compared.
std::vector<ScoredFinders> finders_to_score(const privacy::Finders& chosen) {
  using enum privacy::RuleChoice;
  std::vector<ScoredFinders> all{{chosen}};
  if (!chosen.model) return all;
  for (const auto rules : {english, neutral}) all.push_back({{rules}});
  for (const auto rules : {none, neutral, english}) {
    if (rules != chosen.rules) all.push_back({{rules, chosen.model, chosen.threshold}});
  }
  for (const double threshold : app::compared_thresholds) {
    if (threshold != chosen.threshold) all.push_back({{chosen.rules, chosen.model, threshold}});
  }
  return all;
}

void print_masking_json(const DeidentifyFlags& flags, std::span<const ScoredFinders> scored,
                        double seconds) {
  const EvaluationReport& report = scored.front().report;
  nlohmann::ordered_json categories, compared;
  for (const auto& row : privacy::category_table()) {
    categories[std::string{row.name}] =
        score_json(report.categories[static_cast<std::size_t>(row.category)]);
  }
  for (const ScoredFinders& one : scored) {
    compared.push_back({{"rule_set", one.rule_set()},
                        {"threshold", nullptr},
                        {"all", score_json(one.report.all)},
                        {"clean_notes", share_json(one.report.clean_notes)}});
    if (one.finders.model) compared.back()["threshold"] = one.finders.threshold;
  }
  const std::string& path = flags.i2b2.empty() ? flags.input : flags.i2b2;
  print_result({{"corpus", path.empty() ? flags.part : path},
                {"seed", flags.seed},
                {"notes", report.notes},
                {"categories", categories},
                {"all", score_json(report.all)},
                {"f2", report.f2()},
                {"clean_notes", share_json(report.clean_notes)},
                {"masked_characters", share_json(report.characters)},
                {"compared", compared},
                {"megabytes_per_second", static_cast<double>(report.work.bytes) / 1e6 / seconds},
                {"limits", deidentify_limits}});
}

std::string finders_table(std::span<const ScoredFinders> scored) {
  TextTable table{{{"rules", Align::left},
                   {"model's threshold", Align::left},
                   {"word recall", Align::right},
                   {"word precision", Align::right},
                   {"mention recall", Align::right},
                   {"mention precision", Align::right}}};
  for (const ScoredFinders& one : scored) {
    const CategoryScore& all = one.report.all;
    std::vector row{one.rule_set(),
                    one.finders.model ? fmt::format("{}", one.finders.threshold) : "no model"};
    if (&one == scored.data()) row.back() += " (above)";
    for (const Share& share : {all.word_recall, all.word_precision, all.recall, all.precision})
      row.push_back(share.of == 0 ? "-" : fmt::format("{:.4f}", share.value()));
    table.add_row(std::move(row));
  }
  return table.str();
}

void print_masking_tables(std::span<const ScoredFinders> scored, double seconds) {
  const EvaluationReport& report = scored.front().report;
  const double megabytes = static_cast<double>(report.work.bytes) / 1e6;
  TextTable table{{{"", Align::left},
                   {"category", Align::left},
                   {"identifiers", Align::right},
                   {"recall [95 %]", Align::right},
                   {"right category", Align::right},
                   {"found", Align::right},
                   {"precision [95 %]", Align::right}}};
  const auto add = [&table](std::string letter, std::string name, const CategoryScore& score) {
    table.add_row({std::move(letter), std::move(name), std::to_string(score.recall.of),
                   share_text(score.recall),
                   score.typed.of == 0 ? "-" : fmt::format("{:.4f}", score.typed.value()),
                   std::to_string(score.precision.of), share_text(score.precision)});
  };
  for (const auto& row : privacy::category_table()) {
    add(std::string(1, row.letter), std::string{row.name},
        report.categories[static_cast<std::size_t>(row.category)]);
  }
  add("", "all", report.all);
  std::cout << table.str() << '\n'
            << finders_table(scored)
            << fmt::format(
                   "\n{} notes, {:.2f} MB; F2 {:.4f}; notes without any leak {}; masked characters "
                   "that had to be masked {}\n{:.2g} MB/s\n\n{}\n",
                   report.notes, megabytes, report.f2(), share_text(report.clean_notes),
                   share_text(report.characters), megabytes / seconds, deidentify_limits);
}

Result<std::vector<privacy::GoldNote>> corpus_of(const DeidentifyFlags& flags) {
  if (!flags.i2b2.empty()) return privacy::read_i2b2(flags.i2b2);
  const auto part =
      flags.part == "development" ? privacy::PhiPart::development : privacy::PhiPart::heldout;
  return privacy::generate_phi(privacy::shipped_templates(part), {flags.seed, flags.note_count});
}

Result<app::MarkedIdentifiers> marked_notes_of(const DeidentifyFlags& flags, Progress& progress) {
  if (flags.input.empty() || !flags.i2b2.empty()) {
    HIPPOCRYPT_TRY(auto corpus, corpus_of(flags));
    return app::MarkedIdentifiers{std::move(corpus)};
  }
  HIPPOCRYPT_TRY(const auto categories, privacy::KindCategories::parse(flags.categories));
  const std::string path = flags.input == "-" ? "/dev/stdin" : flags.input;
  return app::read_marked_identifiers(path, flags.reading, categories, progress);
}

void print_misses(const std::vector<privacy::Miss>& misses) {
  for (const auto& miss : misses) {
    std::string around = miss.around;
    for (char& c : around) c = c == '\n' ? '/' : c;
    std::cerr << fmt::format("{} {} [{}] {} :: {}\n", miss.is_leak ? "LEAK" : "EXTRA",
                             to_string(miss.category), without_controls(miss.text), miss.rule,
                             without_controls(around));
  }
}

}  // namespace

Status evaluate_deidentify(const DeidentifyFlags& flags) {
  if (flags.misses &&
      ((flags.input.empty() && flags.part != "development") || !flags.i2b2.empty())) {
    return Error{Errc::invalid_config,
                 "--misses shows the development part only: figures of the held-out part would "
                 "say nothing if rules were tuned on it"};
  }
  Progress progress{std::cerr, {progress_style_of_stderr(), terminal_columns()}};
  HIPPOCRYPT_TRY(const auto marked, marked_notes_of(flags, progress));
  HIPPOCRYPT_TRY(const privacy::Finders finders, open_finders(flags, progress, marked.kinds));
  if (finders.rules == privacy::RuleChoice::english) {
    privacy::LanguageCounts languages;
    for (const privacy::GoldNote& note : marked.notes) languages.add(note.text);
    if (const auto warning = languages.warning()) progress.note(*warning);
  }
  std::vector<ScoredFinders> scored = finders_to_score(finders);
  std::vector<privacy::Miss> misses;
  // The patterns are compiled once in a program, not in the time of the notes.
  HIPPOCRYPT_TRY_VOID(privacy::find_identifiers("warm up"));
  progress.begin("searching", marked.notes.size());
  const auto start = std::chrono::steady_clock::now();
  HIPPOCRYPT_TRY(scored.front().report,
                 privacy::evaluate(marked.notes, [&progress] { progress.advance(); },
                                   flags.misses ? &misses : nullptr, {flags.strict, finders}));
  const std::chrono::duration<double> seconds = std::chrono::steady_clock::now() - start;
  for (ScoredFinders& one : std::span{scored}.subspan(1)) {
    HIPPOCRYPT_TRY(one.report,
                   privacy::evaluate(marked.notes, {}, nullptr, {flags.strict, one.finders}));
  }
  progress.end(fmt::format("{} notes", marked.notes.size()));
  if (flags.json) {
    print_masking_json(flags, scored, seconds.count());
  } else {
    print_masking_tables(scored, seconds.count());
  }
  print_misses(misses);
  return {};
}

}  // namespace hippocrypt::cli
