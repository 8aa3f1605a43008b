#include "clinical/deidentify/files/deidentify_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <sstream>

#include "base/characters.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "federation/client/state/known_notes.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/registry/account_list.hpp"
#include "task/notes/case_lines.hpp"
#include "task/notes/note_stream.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/file_formats.hpp"
#include "task/notes/reading/markup.hpp"
#include "task/notes/reading/readers.hpp"
#include "task/notes/reading/text_file.hpp"
#include "task/notes/report_warnings.hpp"

namespace hippocrypt::app {
namespace {

static_assert(privacy::max_deidentify_line_bytes == notes::max_note_line_bytes);

constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";

/// Appends the next piece of the stream to `text`; false at the end, and where the stream is bad.
bool append_piece(std::istream& in, std::string& text) {
  const std::size_t before = text.size();
  text.resize(before + notes::piece_bytes);
  in.read(text.data() + before, static_cast<std::streamsize>(notes::piece_bytes));
  text.resize(before + static_cast<std::size_t>(in.gcount()));
  return text.size() > before;
}

/// Calls `visit(line, number)` for every line that is not blank, until it says false. Errors: those
/// of `visit` with the place; cancelled.
template <class Visit>
Status for_each_note_line(std::istream& in, const std::string& name, const std::atomic<bool>& stop,
                          Visit visit) {
  notes::LineReader lines{[&in](std::string& text) -> Result<bool> {
    if (append_piece(in, text)) return true;
    if (in.bad()) return Error{Errc::io, "the input could not be read"};
    return false;
  }};
  std::uint64_t number = 1;
  const auto here = [&](const Error& error, const char* way_out = "") {
    return error.with_detail(fmt::format("{}:{}: {}{}", name, number, error.detail, way_out));
  };
  for (;; ++number) {
    if (stop.load()) return Error{Errc::cancelled, "interrupted"};
    const Result<bool> is_line = lines.next();
    if (!is_line) {
      return here(is_line.error(), is_line.error().code == Errc::io ? "" : "; split it");
    }
    if (!*is_line) return {};
    std::string_view line = lines.line();
    if (number == 1 && line.starts_with(byte_order_mark))
      line.remove_prefix(byte_order_mark.size());
    if (line.find_first_not_of(" \t") == std::string_view::npos) continue;
    const Result<bool> goes_on = visit(line, lines.number());
    if (!goes_on) return here(goes_on.error());
    if (!*goes_on) return {};
  }
}

/// Holds JSON Lines as they are, or notes that become the lines that write_notes would write.
struct NoteLines {
  using Visit = std::function<Result<bool>(std::string_view line, std::uint64_t number)>;

  std::unique_ptr<std::istream> in;
  notes::NoteFileReport report = {};  ///< counts the markup that was converted
  std::optional<notes::NoteStream> stream = {};
  bool drops_labels = false;

  /// Visits the lines from the first, as for_each_note_line does.
  Status for_each(const std::string& name, const std::atomic<bool>& stop, const Visit& visit) {
    if (!stream) {
      in->clear();
      in->seekg(0);
      return for_each_note_line(*in, name, stop, visit);
    }
    std::uint64_t number = 0;
    bool goes_on = true;
    notes::CaseLines lines{report.cases};
    const Status read = stream->for_each_batch([&](std::span<const notes::Note> batch) -> Status {
      for (notes::Note note : batch) {
        if (drops_labels && note.prompt.empty() && !note.has_facts()) note.annotations.reset();
        if (!report.has_patients) note.patient_id.clear();
        HIPPOCRYPT_TRY(const std::string line, lines.print(note));
        const Result<bool> taken = visit(line, ++number);
        if (!taken) {
          return taken.error().with_detail(
              fmt::format("{}:{}: {}", name, number, taken.error().detail));
        }
        goes_on = *taken;
        if (!goes_on || stop) return Error{Errc::cancelled, "interrupted"};
      }
      return {};
    });
    return goes_on ? read : Status{};
  }
};

NoteLines as_lines(const DeidentifyJob& job, notes::NoteStream read, ProgressListener& progress) {
  notes::NoteFileReport report = read.report();
  progress.note(Notice::info("notes_read",
                             fmt::format("{}: {}", job.input, fmt::join(describe(report), "; "))));
  for (const Notice& warning : notes::case_warnings(report, job.input)) progress.note(warning);
  // A column that was only guessed to hold labels may hold names, and labels are not masked.
  const std::string column = report.fields.label;
  const bool drops_labels = job.reading.label.empty() && job.reading.label_file.empty() &&
                            notes::simplified(column) != "label" &&
                            notes::simplified(column) != "labels" &&
                            notes::rank_label_name(column) > 0;
  return {nullptr, std::move(report), std::move(read), drops_labels};
}

bool has_reading_options(notes::ReadOptions options) {
  options.markup.clear();
  return options != notes::ReadOptions{};
}

bool holds_own_lines(std::string_view text) {
  if (valid_utf8_prefix(text) < text.size()) return false;
  text = text.substr(0, character_start(text, notes::piece_bytes));
  const auto file = notes::TextFile::open(notes::InputFile::from_bytes({}, std::string{text}));
  return file && notes::find_format(*file) == notes::NoteFormat::json_lines &&
         notes::has_own_fields(*file);
}

/// Keeps a pipe in memory, because a name that a later note reveals is masked in earlier ones too.
Result<NoteLines> open_pipe(const DeidentifyJob& job, std::istream& pipe,
                            ProgressListener& progress, const std::atomic<bool>& stop) {
  constexpr std::size_t most_pipe_bytes = std::size_t{1} << 30;
  std::string text;
  while (!stop && append_piece(pipe, text)) {
    if (text.size() <= most_pipe_bytes) continue;
    return Error{Errc::limit_exceeded,
                 job.input + ": a pipe may hold at most 1 GiB; write it to a file, and name that"};
  }
  if (stop) return Error{Errc::cancelled, "interrupted"};
  if (pipe.bad()) return Error{Errc::io, job.input + ": the input could not be read"};
  const bool has_own_lines = !has_reading_options(job.reading) && holds_own_lines(text);
  auto kept = std::make_unique<std::istringstream>(std::move(text));
  if (has_own_lines) return NoteLines{std::move(kept)};
  HIPPOCRYPT_TRY(notes::NoteFile read, notes::read_notes(*kept, job.input, job.reading));
  return as_lines(job, notes::NoteStream{std::move(read)}, progress);
}

/// JSON Lines as they are, with all of their fields; notes of any other format as lines. Errors:
/// those of read_notes.
Result<NoteLines> open_notes(const DeidentifyJob& job, ProgressListener& progress,
                             const std::atomic<bool>& stop) {
  const std::string& path = job.input;
  if (job.pipe != nullptr) return open_pipe(job, *job.pipe, progress, stop);
  std::error_code failure;
  const bool is_pipe = std::filesystem::is_other(path, failure);
  const bool is_missing = !std::filesystem::exists(path, failure);
  if (!is_pipe && !is_missing &&
      (has_reading_options(job.reading) || !notes::is_own_format(path))) {
    HIPPOCRYPT_TRY(auto read, notes::NoteStream::open(path, job.reading, stop));
    return as_lines(job, std::move(read), progress);
  }
  auto file = std::make_unique<std::ifstream>(path, std::ios::binary);
  if (!*file) return Error{Errc::not_found, path + ": cannot be opened"};
  if (!is_pipe) return NoteLines{std::move(file)};
  return open_pipe(job, *file, progress, stop);
}

privacy::TextPreparer markup_converter(notes::NoteFileReport& report) {
  return [&report](std::string& text) { return notes::convert_markup(text, report); };
}

Status check_english(std::span<const privacy::NoteText> texts) {
  if (std::ranges::none_of(texts, privacy::shows_other_language, &privacy::NoteText::text))
    return {};
  return Error{Errc::invalid_config,
               "this note does not seem to be in English, so the rules would miss its names; add a "
               "trained model with --run NAME, or accept that with --rule-set english"};
}

/// Shows all notes to the visitor, and returns their number.
Result<std::uint64_t> preview_lines(const DeidentifyJob& job, NoteLines& lines,
                                    const privacy::TextVisitor& visitor, ProgressListener& progress,
                                    const std::atomic<bool>& stop) {
  notes::NoteFileReport uncounted;  // The last reading converts the same texts.
  std::uint64_t count = 0;
  const auto check = [&](const std::string& patient, std::span<privacy::NoteText> texts) -> Status {
    if (job.needs_english) HIPPOCRYPT_TRY_VOID(check_english(texts));
    return visitor(patient, texts);
  };
  const auto show = [&](std::string_view line, std::uint64_t) -> Result<bool> {
    HIPPOCRYPT_TRY_VOID(privacy::learn_line(line, check, job.fields, markup_converter(uncounted)));
    ++count;
    progress.advance_tokens(1, 0);
    return true;
  };
  HIPPOCRYPT_TRY_VOID(lines.for_each(job.input, stop, show));
  return count;
}

using KnownAccount = std::optional<privacy::NotesMarker>;

/// Lines that training could not read belong to no account.
Result<KnownAccount> account_of_piece(const std::string& lines) {
  std::istringstream in{lines.substr(0, lines.rfind('\n'))};
  const auto file = notes::read_notes(in, "notes", {.needs_patients = false});
  return file ? federation::account_of_notes(file->notes) : KnownAccount{};
}

/// Finds the account by the marker beside the input, or else by the texts.
Result<KnownAccount> account_of_input(const DeidentifyJob& job, NoteLines& lines,
                                      const std::atomic<bool>& stop) {
  HIPPOCRYPT_TRY(KnownAccount account, privacy::NotesMarker::read(job.input));
  const auto home = federation::ledger_home({});
  if (account || !home || privacy::account_names(*home).empty()) return account;
  constexpr std::size_t piece_bytes = std::size_t{16} << 20;
  std::string piece;
  const auto gather = [&](std::string_view line, std::uint64_t) -> Result<bool> {
    piece.append(line).push_back('\n');
    if (piece.size() < piece_bytes) return true;
    HIPPOCRYPT_TRY(account, account_of_piece(std::exchange(piece, {})));
    return !account;
  };
  HIPPOCRYPT_TRY_VOID(lines.for_each(job.input, stop, gather));
  return account ? account : account_of_piece(piece);
}

bool is_id_field(std::string_view name) {
  return name == notes::written_case_field ||
         notes::rank_id_name(name).kind != notes::IdName::none ||
         notes::rank_plain_id_name(name) > 0;
}

void add_line(const privacy::LineResult& line, DeidentifyTotals& totals) {
  ++totals.notes;
  totals.searched.insert(line.searched.begin(), line.searched.end());
  totals.named.insert(line.named.begin(), line.named.end());
  totals.removed.insert(line.removed.begin(), line.removed.end());
  if (!line.removed.empty()) ++totals.without_offsets;
}

}  // namespace

Result<DeidentifyTotals> deidentify_file(const DeidentifyJob& job, ProgressListener& progress,
                                         const std::atomic<bool>& stop) {
  if (job.reading.markup == "keep") {
    return Error{Errc::invalid_config,
                 "--markup keep: RTF and HTML would hide parts of names, so they are always "
                 "converted before masking; leave the flag out"};
  }
  HIPPOCRYPT_TRY(NoteLines lines, open_notes(job, progress, stop));
  DeidentifyTotals totals;
  HIPPOCRYPT_TRY(totals.account, account_of_input(job, lines, stop));
  notes::OriginMarks origins = job.origins;
  origins.merge(lines.report.origins);
  if (totals.account) origins.insert(notes::account_mark(totals.account->digest()));
  std::uint64_t expected = 0;  // notes of the first reading; 0: unknown
  const privacy::TextTraversal learn = [&](const privacy::TextVisitor& visitor) -> Status {
    ProgressListener silent;
    if (job.replace.finders.model) {
      // A model is slow, so the lines are checked and counted before it begins.
      const auto skip = [](const std::string&, std::span<privacy::NoteText>) { return Status{}; };
      HIPPOCRYPT_TRY(expected, preview_lines(job, lines, skip, silent, stop));
    }
    if (expected > 0) progress.begin("searching", expected);
    HIPPOCRYPT_TRY(expected,
                   preview_lines(job, lines, visitor, expected > 0 ? progress : silent, stop));
    if (expected > 0) progress.begin("replacing", expected);
    return {};
  };
  const privacy::TextTraversal replace = [&](const privacy::TextVisitor& visitor) {
    const auto replace_one = [&](std::string_view line, std::uint64_t number) -> Result<bool> {
      HIPPOCRYPT_TRY(auto result,
                     privacy::deidentify_line(line, number, visitor, job.fields,
                                              markup_converter(lines.report), is_id_field));
      result.line = notes::with_origin_marks(std::move(result.line), origins);
      add_line(result, totals);
      if (expected > 0) progress.advance_tokens(1, 0);
      return job.write(result);
    };
    return lines.for_each(job.input, stop, replace_one);
  };
  HIPPOCRYPT_TRY(totals.identifiers, privacy::deidentify_texts(job.replace, learn, replace));
  if (expected > 0 && totals.notes == expected) progress.end(fmt::format("{} lines", expected));
  totals.from_rtf = lines.report.count_of(notes::rtf_finding.key);
  totals.from_html = lines.report.count_of(notes::html_finding.key);
  return totals;
}

}  // namespace hippocrypt::app
