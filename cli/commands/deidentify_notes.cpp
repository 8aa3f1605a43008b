// hippocrypt deidentify FILE: JSON Lines line by line, in bounded memory, and other formats as the
// same lines.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <fstream>
#include <iostream>
#include <memory>
#include <optional>
#include <set>
#include <sstream>

#include "app/common/interrupt.hpp"
#include "base/file.hpp"
#include "base/random.hpp"
#include "cli/commands/deidentify.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "cli/support/text_output.hpp"
#include "notes/note_file.hpp"
#include "notes/note_line.hpp"
#include "notes/reading/text_file.hpp"
#include "privacy/deidentify/jsonl.hpp"

namespace hippocrypt::cli {
namespace {

static_assert(privacy::max_deidentify_line_bytes == notes::max_note_line_bytes);
constexpr const char* patient_field = "patient_id";

struct Totals {
  std::uint64_t lines = 0, blank = 0, residuals = 0;
  std::array<std::uint64_t, privacy::category_count> counts{};
  std::set<std::string> searched;  ///< of --fields
  std::set<std::string> named;     ///< fields that were not searched and hold names
  std::uint64_t sum() const {
    std::uint64_t all = 0;
    for (const std::uint64_t count : counts) all += count;
    return all;
  }
};

/// Calls `visit(line, number)` for every line that is not blank, until it says false. Errors: those
/// of `visit` with the place; cancelled.
template <class Visit>
Status for_each_line(std::istream& in, const std::string& name, Totals& totals, Visit visit) {
  notes::LineSplitter lines{[&in](std::string& text) -> Result<bool> {
    if (notes::append_piece(in, text)) return true;
    if (in.bad()) return Error{Errc::io, "the input could not be read"};
    return false;
  }};
  const auto here = [&](const Error& error, const char* way_out = "") {
    return Error{error.code,
                 fmt::format("{}:{}: {}{}", name, totals.lines + 1, error.detail, way_out)};
  };
  for (totals.lines = totals.blank = 0;; ++totals.lines) {
    if (interrupt_flag().load()) return Error{Errc::cancelled, "interrupted"};
    const Result<bool> is_line = lines.next();
    if (!is_line) {
      return here(is_line.error(), is_line.error().code == Errc::io ? "" : "; split it");
    }
    if (!*is_line) return {};
    if (lines.line().find_first_not_of(" \t") == std::string_view::npos) {
      ++totals.blank;
      continue;
    }
    const Result<bool> goes_on = visit(lines.line(), lines.number());
    if (!goes_on) return here(goes_on.error());
    if (!*goes_on) return {};
  }
}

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
    return Error{Errc::invalid_config,
                 "--mode surrogate needs --key FILE, the secret that surrogates are drawn with"};
  }
  SystemRandom random;
  HIPPOCRYPT_TRY(SecretBytes key, privacy::read_or_create_surrogate_key(flags.key, random));
  options.key = std::make_shared<const SecretBytes>(std::move(key));
  return options;
}

/// Says which fields still hold names, and what to do.
void warn_of_names(std::set<std::string> fields) {
  if (fields.erase(patient_field) > 0) {
    std::cerr << "warning: patient_id holds names; put numbers in their place\n";
  }
  if (fields.empty()) return;
  std::cerr << fmt::format(
      "warning: {} {} names and {} not searched; to mask them, add --fields {}\n",
      fmt::join(fields, ", "), fields.size() == 1 ? "holds" : "hold",
      fields.size() == 1 ? "was" : "were", fmt::join(fields, ","));
}

void print_summary(const DeidentifyFlags& flags, const Totals& totals) {
  if (flags.json) {
    nlohmann::ordered_json counts;
    for (const auto& row : privacy::category_table()) {
      counts[std::string{row.name}] = totals.counts[static_cast<std::size_t>(row.category)];
    }
    print_json(std::cout, {{"notes", totals.lines - totals.blank},
                           {"identifiers", totals.sum()},
                           {"categories", counts},
                           {"unexplained", totals.residuals},
                           {"fields_with_names", totals.named},
                           {"limits", deidentify_limits}});
    return;
  }
  std::string counts;
  for (const auto& row : privacy::category_table()) {
    const std::uint64_t count = totals.counts[static_cast<std::size_t>(row.category)];
    if (count > 0) counts += fmt::format("{}{} {}", counts.empty() ? "" : ", ", row.name, count);
  }
  std::cerr << fmt::format(
      "{} notes: {} identifiers replaced{}{}; {} unexplained digit runs or @ {}\n",
      totals.lines - totals.blank, totals.sum(), counts.empty() ? "" : ": ", counts,
      totals.residuals, flags.strict ? "masked" : "left (see --report and --strict)");
  warn_of_names(totals.named);
}

/// Errors: invalid_config (a field that no note has).
Status check_fields(const DeidentifyFlags& flags, const Totals& totals) {
  for (const std::string& field : flags.fields) {
    if (totals.searched.contains(field)) continue;
    return Error{Errc::invalid_config,
                 fmt::format("--fields {}: no note has this field; only JSON Lines keep fields "
                             "besides those of the note",
                             field)};
  }
  return {};
}

Status write_masked_notes(const DeidentifyFlags& flags, privacy::Deidentifier& deidentifier,
                          std::istream& in, Totals& totals) {
  HIPPOCRYPT_TRY(TextOutput out, TextOutput::create(flags.out));
  std::optional<TextOutput> report;
  if (!flags.report.empty()) {
    HIPPOCRYPT_TRY(report, TextOutput::create(flags.report));
  }
  Progress progress{std::cerr, {progress_style_of_stderr(), terminal_columns()}};
  const std::uint64_t expected = totals.lines;  // of the first pass; 0: unknown
  if (expected > 0) progress.begin("replacing", expected);
  const auto replace = [&](std::string_view line, std::uint64_t number) -> Result<bool> {
    HIPPOCRYPT_TRY(const privacy::LineResult result,
                   privacy::deidentify_line(line, number, deidentifier, flags.fields));
    totals.searched.insert(result.searched.begin(), result.searched.end());
    totals.named.insert(result.named.begin(), result.named.end());
    for (std::size_t i = 0; i < result.counts.size(); ++i) totals.counts[i] += result.counts[i];
    totals.residuals += result.residuals;
    if (expected > 0) progress.advance();
    return out.line(result.line) && (!report || report->line(result.report));
  };
  HIPPOCRYPT_TRY_VOID(for_each_line(in, flags.input, totals, replace));
  HIPPOCRYPT_TRY_VOID(out.status());
  if (report) {
    HIPPOCRYPT_TRY_VOID(report->status());
  }
  if (out.is_unread()) return {};
  HIPPOCRYPT_TRY_VOID(check_fields(flags, totals));
  if (expected > 0) progress.end(fmt::format("{} lines", totals.lines));
  HIPPOCRYPT_TRY_VOID(out.commit());
  return report ? report->commit() : Status{};
}

struct NoteLines {
  std::unique_ptr<std::istream> in;
  bool is_lasting = true;  ///< can be read again; a pipe cannot
};

/// Notes as the lines that write_notes would write.
Result<NoteLines> as_lines(const std::string& path, notes::NoteFile read) {
  std::cerr << fmt::format("{}: {}\n", path, fmt::join(describe(read.report), "; "));
  std::string lines;
  for (notes::Note& note : read.notes) {
    if (!read.report.has_patients) note.patient_id.clear();
    HIPPOCRYPT_TRY(const std::string line, print_note_line(note));
    lines.append(line).push_back('\n');
    note = {};  // so that memory holds the texts once
  }
  return NoteLines{std::make_unique<std::istringstream>(std::move(lines))};
}

/// A pipe is read once, so that its first character says what it holds.
Result<NoteLines> open_pipe(const std::string& path, std::unique_ptr<std::istream> in) {
  constexpr int byte_order_mark = 0xEF;
  if (in->peek() == byte_order_mark) in->ignore(3);
  constexpr std::string_view starts_of_lines = "{ \t\r\n";
  const int first = in->peek();
  if (in->eof() || starts_of_lines.find(static_cast<char>(first)) != std::string_view::npos) {
    in->clear();
    return NoteLines{std::move(in), false};
  }
  HIPPOCRYPT_TRY(notes::NoteFile read, notes::read_notes(*in, path));
  return as_lines(path, std::move(read));
}

/// JSON Lines as they are, with all of their fields; notes of any other format as lines. Errors:
/// those of read_notes.
Result<NoteLines> open_notes(const std::string& path) {
  if (path == "-") return open_pipe(path, std::make_unique<std::istream>(std::cin.rdbuf()));
  if (!notes::is_own_format(path)) {
    HIPPOCRYPT_TRY(notes::NoteFile read, notes::read_notes(path));
    return as_lines(path, std::move(read));
  }
  auto file = std::make_unique<std::ifstream>(path, std::ios::binary);
  if (!*file) return Error{Errc::not_found, path + ": cannot be opened"};
  std::error_code failure;
  if (!std::filesystem::is_regular_file(path, failure)) return open_pipe(path, std::move(file));
  return NoteLines{std::move(file)};
}

}  // namespace

Status deidentify_notes(const DeidentifyFlags& flags) {
  if (flags.json && flags.out == "-") {
    return Error{Errc::invalid_config,
                 "--json prints to standard output, where the notes go; name a file with --out"};
  }
  if (std::find(flags.fields.begin(), flags.fields.end(), patient_field) != flags.fields.end()) {
    return Error{Errc::invalid_config,
                 "--fields patient_id: it tells patients apart and cannot be masked; put numbers "
                 "in place of the names first"};
  }
  install_interrupt_handler();
  HIPPOCRYPT_TRY(privacy::ReplaceOptions options, options_of(flags));
  privacy::Deidentifier deidentifier{std::move(options)};
  Totals totals;
  HIPPOCRYPT_TRY(const NoteLines lines, open_notes(flags.input));
  if (lines.is_lasting) {
    // First the names of each patient from all of their notes.
    const auto learn = [&](std::string_view line, std::uint64_t) -> Result<bool> {
      HIPPOCRYPT_TRY_VOID(privacy::learn_line(line, deidentifier, flags.fields));
      return true;
    };
    HIPPOCRYPT_TRY_VOID(for_each_line(*lines.in, flags.input, totals, learn));
    lines.in->clear();
    lines.in->seekg(0);
  }
  HIPPOCRYPT_TRY_VOID(write_masked_notes(flags, deidentifier, *lines.in, totals));
  print_summary(flags, totals);
  return {};
}

}  // namespace hippocrypt::cli
