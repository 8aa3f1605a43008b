// hippocrypt deidentify FILE: where the masked notes go, and the summary.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iostream>
#include <memory>
#include <optional>

#include "app/common/interrupt.hpp"
#include "app/inference/writers/table_format.hpp"
#include "base/random.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "cli/support/text_output.hpp"
#include "clinical/commands/deidentify.hpp"
#include "clinical/deidentify/files/deidentify_file.hpp"

namespace hippocrypt::cli {
namespace {

constexpr const char* patient_field = "patient_id";

Result<privacy::ReplaceOptions> options_of(const DeidentifyFlags& flags) {
  privacy::ReplaceOptions options;
  options.day_first = flags.day_first;
  options.mask_residuals = flags.strict;
  options.mode = flags.mode == "mask"        ? privacy::Replacement::mask
                 : flags.mode == "surrogate" ? privacy::Replacement::surrogate
                                             : privacy::Replacement::tag;
  if (options.mode != privacy::Replacement::surrogate) {
    if (flags.key.empty()) return options;
    return Error{Errc::invalid_config, "--key is only for --mode surrogate"};
  }
  if (flags.key.empty()) {
    return Error{
        Errc::invalid_config,
        "--mode surrogate needs --key FILE, the secret key from which surrogates are derived"};
  }
  SystemRandom random;
  HIPPOCRYPT_TRY(SecretBytes key, privacy::read_or_create_surrogate_key(flags.key, random));
  options.key = std::make_shared<const SecretBytes>(std::move(key));
  return options;
}

/// Says which IDs or labels seem to hold names, and what to do.
void warn_of_names(std::set<std::string> fields) {
  if (fields.erase(patient_field) > 0) {
    print_notice(
        Notice::warning("names_left", "patient_id holds names; put numbers in their place"));
  }
  if (fields.empty()) return;
  print_notice(Notice::warning(
      "names_left", fmt::format("{} {} names and {} not searched; to mask them, add --fields {}",
                                fmt::join(fields, ", "), fields.size() == 1 ? "holds" : "hold",
                                fields.size() == 1 ? "was" : "were", fmt::join(fields, ","))));
}

void warn_of_language(const privacy::ReplaceOptions& options, privacy::LanguageCounts languages) {
  const auto warning = languages.warning();
  const bool has_english_rules =
      options.finders.rules == privacy::RuleChoice::by_language && !warning;
  if (options.finders.rules == privacy::RuleChoice::english) {
    if (warning) print_notice(*warning);
  } else if (!options.finders.model && !has_english_rules) {
    print_notice(Notice::warning(
        "names_left", "the neutral rules find no names or places; add a model with --run NAME"));
  }
}

void print_changes(const DeidentifyTotals& totals) {
  if (totals.from_rtf + totals.from_html > 0) {
    print_notice(Notice::info(
        "notes_read",
        fmt::format("converted to plain text before masking: {} from RTF, {} from HTML",
                    totals.from_rtf, totals.from_html)));
  }
  if (totals.removed.empty()) return;
  print_notice(Notice::warning(
      "offsets_removed",
      fmt::format("{} notes lost the field {}, whose offsets could not be moved with the masked "
                  "text; run 'hippocrypt notes convert' first to keep the annotations",
                  totals.without_offsets, fmt::join(totals.removed, " or "))));
}

void print_summary(const DeidentifyFlags& flags, const DeidentifyTotals& totals) {
  print_changes(totals);
  warn_of_names(totals.named);
  if (flags.json) {
    nlohmann::ordered_json counts;
    for (const auto& row : privacy::category_table()) {
      counts[std::string{row.name}] =
          totals.identifiers.categories[static_cast<std::size_t>(row.category)];
    }
    print_result({{"notes", totals.notes},
                  {"identifiers", totals.identifiers.sum()},
                  {"categories", counts},
                  {"unexplained", totals.identifiers.residuals},
                  {"fields_with_names", totals.named},
                  {"converted", {{"rtf", totals.from_rtf}, {"html", totals.from_html}}},
                  {"removed_fields", totals.removed},
                  {"limits", deidentify_limits}});
    return;
  }
  std::string counts;
  for (const auto& row : privacy::category_table()) {
    const std::uint64_t count =
        totals.identifiers.categories[static_cast<std::size_t>(row.category)];
    if (count > 0) counts += fmt::format("{}{} {}", counts.empty() ? "" : ", ", row.name, count);
  }
  std::cerr << fmt::format(
      "{} notes: {} identifiers replaced{}{}; {} unexplained digit runs or @ {}\n", totals.notes,
      totals.identifiers.sum(), counts.empty() ? "" : ": ", counts, totals.identifiers.residuals,
      flags.strict ? "masked" : "left (see --report and --strict)");
}

/// Errors: invalid_config (a field that no note has).
Status check_fields(const DeidentifyFlags& flags, const DeidentifyTotals& totals) {
  for (const std::string& field : flags.fields) {
    if (totals.searched.contains(field)) continue;
    return Error{Errc::invalid_config,
                 fmt::format("--fields {}: no note has this field; only JSON Lines keep fields "
                             "besides those of the note",
                             field)};
  }
  return {};
}

/// Shows a progress bar, which is gone when this returns.
Result<DeidentifyTotals> deidentify_shown(const DeidentifyJob& job) {
  Progress progress{std::cerr, {progress_style_of_stderr(), terminal_columns()}};
  return deidentify_file(job, progress, interrupt_flag());
}

}  // namespace

Status deidentify_notes(const DeidentifyFlags& flags) {
  if (flags.json && flags.out == "-") {
    return Error{Errc::invalid_config,
                 "--json prints to standard output, where the notes go; name a file with --output"};
  }
  if (std::find(flags.fields.begin(), flags.fields.end(), patient_field) != flags.fields.end()) {
    return Error{Errc::invalid_config,
                 "--fields patient_id: it tells patients apart and cannot be masked; put numbers "
                 "in place of the names first"};
  }
  HIPPOCRYPT_TRY_VOID(check_json_lines_name(flags.out));
  install_interrupt_handler();
  HIPPOCRYPT_TRY(privacy::ReplaceOptions options, options_of(flags));
  Progress opening{std::cerr, Progress::for_stderr()};
  notes::OriginMarks origins;
  HIPPOCRYPT_TRY(options.finders, open_finders(flags, opening, {}, &origins));
  HIPPOCRYPT_TRY(TextOutput out, TextOutput::create(flags.out));
  std::optional<TextOutput> report;
  if (!flags.report.empty()) {
    HIPPOCRYPT_TRY(report, TextOutput::create(flags.report));
  }
  const auto write = [&](const privacy::LineResult& result) {
    return out.line(result.line) && (!report || report->line(result.report));
  };
  const DeidentifyJob job{flags.input, flags.input == "-" ? &std::cin : nullptr,
                          options,     flags.fields,
                          write,       flags.reading,
                          origins,     flags.rule_set.empty() && !options.finders.model};
  HIPPOCRYPT_TRY(const DeidentifyTotals totals, deidentify_shown(job));
  if (!out.status()) return out.status();
  if (report && !report->status()) return report->status();
  if (!out.is_unread()) {
    HIPPOCRYPT_TRY_VOID(check_fields(flags, totals));
    HIPPOCRYPT_TRY_VOID(out.commit());
    std::error_code ignored;
    const bool is_file =
        flags.out != "-" &&
        std::filesystem::is_regular_file(std::filesystem::symlink_status(flags.out, ignored));
    if (totals.account && is_file) HIPPOCRYPT_TRY_VOID(totals.account->write(flags.out));
    if (report) HIPPOCRYPT_TRY_VOID(report->commit());
  }
  warn_of_language(options, totals.identifiers.languages);
  print_summary(flags, totals);
  return {};
}

}  // namespace hippocrypt::cli
