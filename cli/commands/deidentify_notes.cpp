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

#include "base/file.hpp"
#include "base/random.hpp"
#include "cli/commands/deidentify.hpp"
#include "cli/support/interrupt.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "cli/support/text_output.hpp"
#include "notes/note_file.hpp"
#include "notes/note_line.hpp"
#include "privacy/deidentify/jsonl.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::size_t piece_bytes = std::size_t{1} << 16;
constexpr const char* patient_field = "patient_id";

/// Lines of at most max_deidentify_line_bytes; no more than one and a piece are held.
class Lines {
 public:
  explicit Lines(std::istream& in) : in_{in} {}

  /// Nothing at the end. Errors: limit_exceeded, io.
  Result<std::optional<std::string>> next() {
    while (true) {
      const std::size_t end = buffer_.find('\n', searched_);
      if (end != std::string::npos) return take(end);
      searched_ = buffer_.size();
      if (buffer_.size() > privacy::max_deidentify_line_bytes) {
        return Error{Errc::limit_exceeded, fmt::format("the line is longer than {} bytes; split it",
                                                       privacy::max_deidentify_line_bytes)};
      }
      if (!in_) {
        if (in_.bad()) return Error{Errc::io, "the input could not be read"};
        if (buffer_.empty()) return std::optional<std::string>{};
        return take(buffer_.size());
      }
      const std::size_t size = buffer_.size();
      buffer_.resize(size + piece_bytes);
      in_.read(buffer_.data() + size, static_cast<std::streamsize>(piece_bytes));
      buffer_.resize(size + static_cast<std::size_t>(in_.gcount()));
    }
  }

 private:
  std::optional<std::string> take(std::size_t end) {
    std::string line = buffer_.substr(0, end);
    buffer_.erase(0, std::min(end + 1, buffer_.size()));
    searched_ = 0;
    if (!line.empty() && line.back() == '\r') line.pop_back();
    return line;
  }

  std::istream& in_;
  std::string buffer_;
  std::size_t searched_ = 0;
};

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

bool is_blank(const std::string& line) {
  return line.find_first_not_of(" \t") == std::string::npos;
}

/// Calls `visit(line, number)` for every line that is not blank, until it says false. Errors: those
/// of `visit` with the place; cancelled.
template <class Visit>
Status for_each_line(std::istream& in, const std::string& name, Totals& totals, Visit visit) {
  Lines lines{in};
  totals.lines = totals.blank = 0;
  while (true) {
    if (interrupt_flag().load()) return Error{Errc::cancelled, "interrupted"};
    auto line = lines.next();
    const Result<bool> goes_on = [&]() -> Result<bool> {
      if (!line) return line.error();
      if (!line->has_value()) return false;
      if (is_blank(**line)) return true;
      return visit(**line, totals.lines + 1);
    }();
    if (!goes_on) {
      return Error{goes_on.error().code,
                   fmt::format("{}:{}: {}", name, totals.lines + 1, goes_on.error().detail)};
    }
    if (!goes_on.value()) return {};
    ++totals.lines;
    if (is_blank(**line)) ++totals.blank;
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
  const auto replace = [&](const std::string& line, std::uint64_t number) -> Result<bool> {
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
    const auto learn = [&](const std::string& line, std::uint64_t) -> Result<bool> {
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
