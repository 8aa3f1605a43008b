#include "notes/note_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "base/file.hpp"
#include "base/text.hpp"
#include "notes/reading/foreign_formats.hpp"
#include "notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

bool begins_a_list(std::string_view start) { return start.starts_with('['); }

/// More blank lines than the start holds come from no table.
bool begins_an_object(std::string_view start) { return start.empty() || start.starts_with('{'); }

struct FormatRow {
  NoteFormat format;
  std::string_view key;    ///< in JSON
  std::string_view words;  ///< in a sentence
  /// Whether a file has the format, by its first characters after white space.
  bool (*begins)(std::string_view start);
  Status (*read)(TextFile& file, NoteSource& source);
};

/// The first row that knows the start of a file reads it; a table may begin with anything.
constexpr FormatRow format_rows[] = {
    {NoteFormat::json_lines, "json-lines", "JSON Lines", begins_an_object, read_json_notes},
    {NoteFormat::json_list, "json-list", "a JSON list", begins_a_list, read_json_notes},
    {NoteFormat::table, "table", "a table", [](std::string_view) { return true; },
     read_table_notes},
    {NoteFormat::folder, "folder", "a folder of texts", nullptr, nullptr},
    {NoteFormat::supplied, "supplied", "a note source", nullptr, nullptr},
};

/// Reads a file, not a folder. Errors: those of read_notes.
Result<NoteFile> read_note_text(TextFile& file, const std::filesystem::path& name,
                                const ReadOptions& fields) {
  const FormatRow* row = format_rows;
  while (!row->begins(after_spaces(file.start()))) ++row;
  NoteSource source{name, fields};
  source.report.format = row->format;
  source.report.encoding = file.encoding();
  HIPPOCRYPT_TRY_VOID(row->read(file, source));
  return source.finish();
}

Result<std::vector<std::string>> whole_texts(const Result<NoteFile>& file,
                                             std::vector<std::string>* warnings) {
  if (!file) return file.error();
  if (warnings != nullptr) *warnings = describe_losses(file->report);
  std::vector<std::string> texts;
  texts.reserve(file->notes.size());
  for (const Note& note : file->notes) texts.push_back(whole_text(note));
  return texts;
}

bool is_named_as_notes(const std::filesystem::path& path) {
  const std::string end = lower(path.extension().string());
  return end == ".jsonl" || end == ".ndjson" || end == ".json" || end == ".csv" || end == ".tsv";
}

/// Returns a file that is no export of notes but still a text, such as HTML, or else `refusal`.
Result<std::vector<std::string>> read_markup(const std::filesystem::path& path,
                                             const Error& refusal) {
  std::error_code failure;
  if (refusal.code != Errc::unsupported || !std::filesystem::is_regular_file(path, failure)) {
    return refusal;
  }
  HIPPOCRYPT_TRY(std::string text, read_text_file(path, max_text_file_bytes));
  HIPPOCRYPT_TRY_VOID(refuse_binary(path, text));
  return std::vector{std::move(text)};
}

}  // namespace

bool is_own_format(const std::filesystem::path& path) {
  std::error_code failure;
  if (std::filesystem::is_directory(path, failure)) return false;
  if (!std::filesystem::is_regular_file(path, failure)) return true;  // a pipe is read once
  const auto file = TextFile::open(path, max_note_file_bytes);
  if (!file) return file.error().code != Errc::unsupported;
  return file.value().encoding() == Encoding::utf8 && has_own_fields(file.value());
}

Result<NoteFile> read_notes(const std::filesystem::path& path, const ReadOptions& fields,
                            FileNames file_names) {
  std::error_code failure;
  if (std::filesystem::is_directory(path, failure)) {
    NoteSource source{path, fields};
    source.report.format = NoteFormat::folder;
    source.file_names = file_names;
    HIPPOCRYPT_TRY_VOID(read_folder_notes(source));
    return source.finish();
  }
  HIPPOCRYPT_TRY(TextFile text, TextFile::open(path, max_note_file_bytes));
  return read_note_text(text, path, fields);
}

Result<NoteFile> read_notes(std::istream& pipe, const std::filesystem::path& name,
                            const ReadOptions& fields) {
  HIPPOCRYPT_TRY(TextFile text, TextFile::from_pipe(pipe, name));
  return read_note_text(text, name, fields);
}

Result<std::vector<std::string>> read_texts(const std::filesystem::path& path,
                                            std::vector<std::string>* warnings,
                                            const ReadOptions& /*options*/) {
  std::error_code failure;
  if (is_named_as_notes(path) || std::filesystem::is_directory(path, failure)) {
    return whole_texts(read_notes(path), warnings);
  }
  Result<TextFile> file = TextFile::open(path, max_text_file_bytes);
  if (!file) return read_markup(path, file.error());
  std::string bytes;
  for (bool is_more = true; is_more;) {
    HIPPOCRYPT_TRY(is_more, file->read_piece(bytes));
  }
  if (bytes.empty()) return in_file(path, {Errc::malformed, "no text"});
  if (holds_many_notes(*file, bytes)) {
    HIPPOCRYPT_TRY_VOID(file->rewind());
    return whole_texts(read_note_text(*file, path, {}), warnings);
  }
  Utf8Repairer repairer{file->encoding()};
  HIPPOCRYPT_TRY(const std::string_view text, repairer.repair(bytes));
  return std::vector{std::string{text}};
}

}  // namespace hippocrypt::notes
