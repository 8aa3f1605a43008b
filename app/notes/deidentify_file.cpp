#include "app/notes/deidentify_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <fstream>
#include <memory>
#include <sstream>

#include "notes/note_file.hpp"
#include "notes/note_line.hpp"
#include "notes/reading/text_file.hpp"

namespace hippocrypt::app {
namespace {

static_assert(privacy::max_deidentify_line_bytes == notes::max_note_line_bytes);

/// Calls `visit(line, number)` for every line that is not blank, until it says false. Errors: those
/// of `visit` with the place; cancelled.
template <class Visit>
Status for_each_note_line(std::istream& in, const std::string& name, const std::atomic<bool>& stop,
                          Visit visit) {
  notes::LineSplitter lines{[&in](std::string& text) -> Result<bool> {
    if (notes::append_piece(in, text)) return true;
    if (in.bad()) return Error{Errc::io, "the input could not be read"};
    return false;
  }};
  std::uint64_t number = 1;
  const auto here = [&](const Error& error, const char* way_out = "") {
    return Error{error.code, fmt::format("{}:{}: {}{}", name, number, error.detail, way_out)};
  };
  for (;; ++number) {
    if (stop.load()) return Error{Errc::cancelled, "interrupted"};
    const Result<bool> is_line = lines.next();
    if (!is_line) {
      return here(is_line.error(), is_line.error().code == Errc::io ? "" : "; split it");
    }
    if (!*is_line) return {};
    if (lines.line().find_first_not_of(" \t") == std::string_view::npos) continue;
    const Result<bool> goes_on = visit(lines.line(), lines.number());
    if (!goes_on) return here(goes_on.error());
    if (!*goes_on) return {};
  }
}

struct NoteLines {
  std::unique_ptr<std::istream> in;
  bool is_lasting = true;  ///< can be read again; a pipe cannot
};

/// Notes as the lines that write_notes would write.
Result<NoteLines> as_lines(const std::string& path, notes::NoteFile read,
                           ProgressListener& progress) {
  progress.note(fmt::format("{}: {}", path, fmt::join(describe(read.report), "; ")));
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
Result<NoteLines> open_pipe(const std::string& path, std::unique_ptr<std::istream> in,
                            ProgressListener& progress) {
  constexpr int byte_order_mark = 0xEF;
  if (in->peek() == byte_order_mark) in->ignore(3);
  constexpr std::string_view starts_of_lines = "{ \t\r\n";
  const int first = in->peek();
  if (in->eof() || starts_of_lines.find(static_cast<char>(first)) != std::string_view::npos) {
    in->clear();
    return NoteLines{std::move(in), false};
  }
  HIPPOCRYPT_TRY(notes::NoteFile read, notes::read_notes(*in, path));
  return as_lines(path, std::move(read), progress);
}

/// JSON Lines as they are, with all of their fields; notes of any other format as lines. Errors:
/// those of read_notes.
Result<NoteLines> open_notes(const DeidentifyJob& job, ProgressListener& progress) {
  const std::string& path = job.input;
  if (job.pipe != nullptr)
    return open_pipe(path, std::make_unique<std::istream>(job.pipe->rdbuf()), progress);
  if (!notes::is_own_format(path)) {
    HIPPOCRYPT_TRY(notes::NoteFile read, notes::read_notes(path));
    return as_lines(path, std::move(read), progress);
  }
  auto file = std::make_unique<std::ifstream>(path, std::ios::binary);
  if (!*file) return Error{Errc::not_found, path + ": cannot be opened"};
  std::error_code failure;
  if (!std::filesystem::is_regular_file(path, failure))
    return open_pipe(path, std::move(file), progress);
  return NoteLines{std::move(file)};
}

}  // namespace

Result<DeidentifyTotals> deidentify_file(const DeidentifyJob& job, ProgressListener& progress,
                                         const std::atomic<bool>& stop) {
  HIPPOCRYPT_TRY(const NoteLines lines, open_notes(job, progress));
  std::uint64_t expected = 0;  // notes of the first reading; 0: unknown
  const privacy::TextTraversal learn = [&](const privacy::TextVisitor& visitor) -> Status {
    const auto learn_one = [&](std::string_view line, std::uint64_t) -> Result<bool> {
      HIPPOCRYPT_TRY_VOID(privacy::learn_line(line, visitor, job.fields));
      ++expected;
      return true;
    };
    HIPPOCRYPT_TRY_VOID(for_each_note_line(*lines.in, job.input, stop, learn_one));
    lines.in->clear();
    lines.in->seekg(0);
    if (expected > 0) progress.begin("replacing", expected);
    return {};
  };
  DeidentifyTotals totals;
  const privacy::TextTraversal replace = [&](const privacy::TextVisitor& visitor) {
    const auto replace_one = [&](std::string_view line, std::uint64_t number) -> Result<bool> {
      HIPPOCRYPT_TRY(const auto result,
                     privacy::deidentify_line(line, number, visitor, job.fields));
      ++totals.notes;
      totals.searched.insert(result.searched.begin(), result.searched.end());
      totals.named.insert(result.named.begin(), result.named.end());
      if (expected > 0) progress.advance();
      return job.write(result);
    };
    return for_each_note_line(*lines.in, job.input, stop, replace_one);
  };
  HIPPOCRYPT_TRY(totals.identifiers,
                 privacy::deidentify_texts(
                     job.replace, lines.is_lasting ? learn : privacy::TextTraversal{}, replace));
  if (expected > 0 && totals.notes == expected) progress.end(fmt::format("{} lines", expected));
  return totals;
}

}  // namespace hippocrypt::app
