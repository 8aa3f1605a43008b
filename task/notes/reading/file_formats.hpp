#pragma once
// Picks the reader for a file by its content.

#include <cstdint>
#include <string_view>

#include "task/notes/note_report.hpp"
#include "task/notes/reading/containers/unwrap.hpp"
#include "task/notes/reading/text_file.hpp"

namespace hippocrypt::notes {

class NoteSource;

/// Returns the format of an export; a table may begin with anything.
NoteFormat find_format(const TextFile& file);

/// Reads a text file or a workbook, and sets the report's format. Errors: those of read_notes.
Status read_export(const Unwrapped& input, NoteSource& source);

/// Returns whether a name such as "a.csv" or "a.jsonl.gz" says that the file is an export.
bool is_named_as_export(std::string_view file_name);

/// Tells an export from a single text, where a file may be either.
struct FileSurvey {
  enum class Kind : std::uint8_t {
    blank,
    text,
    web_page,
    other_xml,
    notes,  ///< an export
  };
  Kind kind = Kind::text;
  NoteFormat format = NoteFormat::table;  ///< of an export
};

/// Looks at as much of the file as a single note may have. Errors: those of TextFile::open.
Result<FileSurvey> survey_file(const InputFile& input, const ReadOptions& options);

/// Returns a whole file as UTF-8. RTF names the encoding of each font, so a file that is not UTF-8
/// is converted at once, if `converts_markup`. Errors: those of TextFile::open and convert_markup.
Result<std::string> read_single_text(const InputFile& input, const Decoding& decoding,
                                     std::size_t limit_bytes, bool converts_markup,
                                     NoteFileReport& report);

}  // namespace hippocrypt::notes
