#include "task/notes/reading/file_formats.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/foreign_formats.hpp"
#include "task/notes/reading/markup.hpp"
#include "task/notes/reading/readers.hpp"
#include "task/notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

bool begins_a_list(std::string_view start) { return start.starts_with('['); }

/// More blank lines than the start holds come from no table.
bool begins_an_object(std::string_view start) { return start.empty() || start.starts_with('{'); }

struct FormatRow {
  NoteFormat format;
  /// Whether a file has the format, by its first characters after white space.
  bool (*begins)(std::string_view start);
  Status (*read)(TextFile& file, NoteSource& source);
  bool is_certain;  ///< no single text begins like this
};

/// The first row that knows the start of a file reads it.
constexpr FormatRow format_rows[] = {
    {NoteFormat::fhir, begins_fhir, read_fhir_notes, true},
    {NoteFormat::hl7v2, begins_hl7, read_hl7_notes, true},
    {NoteFormat::cda, begins_cda, read_cda_notes, true},
    {NoteFormat::pubtator, begins_pubtator, read_pubtator_notes, true},
    {NoteFormat::bioc, begins_bioc, read_bioc_notes, true},
    {NoteFormat::conll, begins_conll, read_conll_notes, true},
    {NoteFormat::json_lines, begins_an_object, read_json_notes, false},
    {NoteFormat::json_list, begins_a_list, read_json_notes, false},
    {NoteFormat::table, [](std::string_view) { return true; }, read_table_notes, false},
};

const FormatRow& format_row_of(const TextFile& file, bool has_first_rules = false) {
  const std::string_view start = after_spaces(file.start());
  return *std::ranges::find_if(format_rows, [&](const auto& row) {
    return !(has_first_rules && row.format > NoteFormat::conll) && row.begins(start);
  });
}

/// Returns whether a text that is too long to be parsed here begins as JSON records do.
bool begins_json_records(std::string_view start) {
  if (start.starts_with('[')) start = after_spaces(start.substr(1));
  return start.starts_with('{') && after_spaces(start.substr(1)).starts_with('"');
}

Result<std::string> read_all_pieces(TextFile& file) {
  std::string text;
  for (bool is_more = true; is_more;) {
    HIPPOCRYPT_TRY(is_more, file.read_piece(text));
  }
  return text;
}

void report_encoding(const TextFile& file, NoteFileReport& report) {
  if (!file.is_decoded()) return;
  report.encoding = file.encoding().starts_with("UTF-16") ? "UTF-16" : file.encoding();
}

bool begins_rtf(std::string_view start) { return find_markup(start) == Markup::rtf; }

}  // namespace

NoteFormat find_format(const TextFile& file) { return format_row_of(file).format; }

Status read_export(const Unwrapped& input, NoteSource& source) {
  if (input.content == Unwrapped::Content::workbook) {
    source.report.format = NoteFormat::workbook;
    return read_workbook_notes(input.file, source);
  }
  const ReadOptions& options = source.options();
  const auto is_hl7 = [](std::string_view start) { return begins_hl7(after_spaces(start)); };
  HIPPOCRYPT_TRY(TextFile file,
                 TextFile::open(input.file, decoding_of(options), max_note_file_bytes, is_hl7));
  // It holds no notes, and so has no row among their formats.
  if (begins_naaccr(file.start())) return read_naaccr_rows(file, source);
  const FormatRow& row = format_row_of(file, options.has_first_rules());
  if (!row.is_certain && !options.has_first_rules() && options.label != "none")
    HIPPOCRYPT_TRY_VOID(refuse_annotations(input.file.name(), file.start()));
  if (!row.is_certain) HIPPOCRYPT_TRY_VOID(refuse_markup(input.file.name(), file.start()));
  source.report.format = row.format;
  report_encoding(file, source.report);
  return row.read(file, source);
}

bool is_named_as_export(std::string_view file_name) {
  const std::string name = lower(without_container_endings(file_name));
  return std::ranges::any_of(
      std::initializer_list<std::string_view>{".jsonl", ".ndjson", ".json", ".csv", ".tsv"},
      [&name](std::string_view ending) { return name.ends_with(ending); });
}

Result<FileSurvey> survey_file(const InputFile& input, const ReadOptions& options) {
  using Kind = FileSurvey::Kind;
  const bool has_first_rules = options.has_first_rules();
  HIPPOCRYPT_TRY(std::string bytes, input.read_start(max_note_line_bytes + 1));
  const bool is_whole = bytes.size() <= max_note_line_bytes;
  HIPPOCRYPT_TRY(TextFile file,
                 TextFile::open(InputFile::from_bytes(input.name(), std::move(bytes)),
                                {decoding_of(options).encoding, true}));
  const FormatRow& row = format_row_of(file, has_first_rules);
  if (row.is_certain) return FileSurvey{Kind::notes, row.format};
  if (!has_first_rules && !file.start().starts_with('{'))
    HIPPOCRYPT_TRY_VOID(refuse_annotations(input.name(), file.start()));
  HIPPOCRYPT_TRY(const std::string text, read_all_pieces(file));
  const std::string_view start = after_spaces(text);
  if (start.empty() && is_whole) return FileSurvey{Kind::blank};
  if (!refuse_markup({}, start)) {
    if (start.starts_with('{')) return FileSurvey{Kind::text};  // RTF
    const std::string head = lower(start.substr(0, 4 * signature_bytes));
    const bool is_html =
        head.find("<html") != std::string::npos || head.find("<!doctype html") != std::string::npos;
    return FileSurvey{is_html ? Kind::web_page : Kind::other_xml};
  }
  if (text.size() > piece_bytes) {  // a table's header is sought only at the start
    HIPPOCRYPT_TRY(file,
                   TextFile::open(InputFile::from_bytes(input.name(), file.start()), {"UTF-8"}));
  }
  const bool has_notes = (!is_whole && begins_json_records(start)) || holds_many_notes(file, text);
  return FileSurvey{has_notes ? Kind::notes : Kind::text, row.format};
}

Result<std::string> read_single_text(const InputFile& input, const Decoding& decoding,
                                     std::size_t limit_bytes, bool converts_markup,
                                     NoteFileReport& report) {
  HIPPOCRYPT_TRY(TextFile file, TextFile::open(input, decoding, limit_bytes,
                                               converts_markup ? begins_rtf : nullptr));
  HIPPOCRYPT_TRY(std::string text, read_all_pieces(file));
  if (file.encoding().empty())
    HIPPOCRYPT_TRY_VOID(in_file(input.name(), convert_markup(text, report)));
  report_encoding(file, report);
  return text;
}

}  // namespace hippocrypt::notes
