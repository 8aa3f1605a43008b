#include "task/notes/note_file.hpp"

#include <functional>
#include <ranges>
#include <string>
#include <utility>

#include "base/placeholders.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/containers/unwrap.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/file_formats.hpp"
#include "task/notes/reading/folder_notes.hpp"
#include "task/notes/reading/foreign_formats.hpp"
#include "task/notes/reading/gathering/note_batches.hpp"
#include "task/notes/reading/json_record.hpp"
#include "task/notes/reading/markup.hpp"
#include "task/notes/reading/readers.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/report_warnings.hpp"
#include "task/notes/suggestions.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding labelled_notes{"labelled", "notes with labels, for the task classification"};

/// Hands the records of a file, an archive or a folder to `source`.
using ReadRecords = std::function<Status(NoteSource& source)>;

/// Reads what is inside a file of `packed_bytes`. Errors: those of read_notes.
Status read_unwrapped(const Unwrapped& input, std::uint64_t packed_bytes, NoteSource& source) {
  source.report.container = input.container;
  if (input.content != Unwrapped::Content::archive) return read_export(input, source);
  HIPPOCRYPT_TRY(FileTree tree, FileTree::of_archive(input.file, packed_bytes));
  return read_folder_notes(std::move(tree), source);
}

Status read_input_records(const InputFile& file, NoteSource& source) {
  HIPPOCRYPT_TRY(const Unwrapped input, unwrap(file));
  return read_unwrapped(input, file.size().value_or(0), source);
}

/// Reads the source's path as the training split, and then the held-out files of its options.
Status read_with_split_files(const ReadRecords& read_records, NoteSource& source) {
  const ReadOptions& options = source.options();
  if (!options.has_split_files()) return read_records(source);
  const std::filesystem::path training = source.path;
  source.split_of_path = "train";
  source.begin_file({});
  HIPPOCRYPT_TRY_VOID(read_records(source));
  for (const auto& [split, path] :
       {std::pair{"dev", options.validation_file}, {"test", options.test_file}}) {
    if (path.empty()) continue;
    source.path = path;
    source.split_of_path = split;
    source.begin_file({});
    HIPPOCRYPT_TRY_VOID(read_path_records(source));
  }
  source.path = training;
  return {};
}

Result<NoteFile> gather_notes(const std::filesystem::path& name, const ReadOptions& options,
                              FileNames file_names, const ReadRecords& read_records,
                              bool may_be_empty = false, NoteBatches* batches = nullptr) {
  HIPPOCRYPT_TRY_VOID(check_encoding(decoding_of(options)));
  const auto gather_unreviewed = [&](ReadOptions given) -> Result<NoteFile> {
    index_asked_labels(given.asked);
    ReadOptions own = given;
    if (reads_label_file(given)) own.label.clear();
    NoteSource source{name, own};
    source.file_names = file_names;
    source.batches = batches;
    HIPPOCRYPT_TRY_VOID(source.clinical->read_side_tables(given));
    const Status read = read_with_split_files(read_records, source);
    Result<NoteFile> file = read ? source.finish() : Result<NoteFile>{read.error()};
    if (!file && may_be_empty && source.is_empty) return NoteFile{};
    if (file) declare_annotated(file->notes, given.annotated);
    return file;
  };
  HIPPOCRYPT_TRY(NoteFile file, read_with_reviews(options, gather_unreviewed));
  for (const Note& note : file.notes) {
    if (has_unreviewed_label(note.known().labels) && !options.is_verbatim) {
      return in_file(name, {Errc::malformed,
                            "some labels are suggestions that nobody has reviewed; give the "
                            "annotation tool's own export as the notes"});
    }
    if (!note.known().labels.empty()) file.report.count(labelled_notes);
  }
  return file;
}

Result<std::vector<std::string>> read_one_document(const InputFile& file,
                                                   const ReadOptions& options) {
  const bool converts_markup = options.markup != "keep";
  NoteFileReport report;
  HIPPOCRYPT_TRY(std::string text, read_single_text(file, decoding_of(options), max_text_file_bytes,
                                                    converts_markup, report));
  if (converts_markup && report.findings.empty()) {
    HIPPOCRYPT_TRY_VOID(in_file(file.name(), convert_markup(text, report)));
  }
  if (text.empty()) return in_file(file.name(), {Errc::malformed, "no text"});
  std::vector<std::string> texts;
  texts.push_back(std::move(text));
  return texts;
}

std::vector<std::string> names_in_first_record(const std::filesystem::path& path,
                                               ReadOptions options) {
  // Asked for a text that is not there, a reader stops at the first record with all of its names.
  options.text = "a column that no file has";
  options.answer.clear();
  options.pairs = {};
  NoteSource first_record{path, options};
  first_record.keeps_texts = false;
  (void)read_path_records(first_record);
  return first_record.catalogue.ignored();
}

}  // namespace

Status read_path_records(NoteSource& source) {
  std::error_code failure;
  if (!std::filesystem::is_directory(source.path, failure)) {
    HIPPOCRYPT_TRY(const InputFile file, InputFile::from_path(source.path));
    return read_input_records(file, source);
  }
  source.report.container = "folder";
  HIPPOCRYPT_TRY(FileTree tree, FileTree::of_folder(source.path));
  return read_folder_notes(std::move(tree), source);
}

bool is_own_format(const std::filesystem::path& path) {
  std::error_code failure;
  if (std::filesystem::is_directory(path, failure)) return false;
  if (!std::filesystem::is_regular_file(path, failure)) return true;  // a pipe is read once
  const Result<InputFile> input = InputFile::from_path(path);
  if (!input) return true;
  const Result<Unwrapped> inner = unwrap(*input);
  if (!inner) return inner.error().code == Errc::io;
  if (inner->is_compressed || inner->content != Unwrapped::Content::text) return false;
  const Result<TextFile> file = TextFile::open(*input);
  if (!file) return file.error().code == Errc::io || file.error().code == Errc::limit_exceeded;
  return !file->is_decoded() && find_format(*file) == NoteFormat::json_lines &&
         refuse_markup(path, file->start()).has_value() && has_own_fields(*file);
}

Result<NoteFile> read_notes(const std::filesystem::path& path, const ReadOptions& options,
                            FileNames file_names) {
  return gather_notes(path, options, file_names, read_path_records);
}

Result<NoteFile> read_notes(std::istream& pipe, const std::filesystem::path& name,
                            const ReadOptions& options) {
  HIPPOCRYPT_TRY(const InputFile file, InputFile::from_pipe(pipe, name));
  return gather_notes(name, options, FileNames::hidden,
                      [&file](NoteSource& source) { return read_input_records(file, source); });
}

Result<NoteFile> read_record(std::string_view json, const std::string& name,
                             const ReadOptions& options) {
  return gather_notes(name, options, FileNames::hidden, [json](NoteSource& source) {
    return source.at(0, FieldRecords{source}.add_object(json, 1));
  });
}

Result<NoteFile> survey_notes(const std::filesystem::path& path, const ReadOptions& options) {
  std::error_code failure;
  if (names_reviews(options)) return read_notes(path, options, FileNames::shown);
  bool needs_texts = false;
  auto file = gather_notes(path, options, FileNames::shown, [&](NoteSource& source) {
    // A pipe cannot be read again.
    source.keeps_texts = options.label_file.empty() || std::filesystem::is_other(path, failure) ||
                         std::filesystem::is_other(options.label_file, failure);
    Status read = read_path_records(source);
    needs_texts = !source.keeps_texts && source.depends_on_texts();
    return read;
  });
  if (needs_texts) return read_notes(path, options, FileNames::shown);
  return file;
}

Result<NoteFile> read_in_batches(const std::filesystem::path& path, const ReadOptions& options,
                                 NoteBatches* batches) {
  return gather_notes(path, options, FileNames::hidden, read_path_records, options.is_verbatim,
                      batches);
}

bool has_column(const std::filesystem::path& path, ReadOptions options, const std::string& name) {
  std::error_code failure;
  if (!std::filesystem::is_regular_file(path, failure)) return false;  // A pipe is read only once.
  const std::vector<std::string> wanted = columns_named_by(name);
  options.patient = wanted.front();  // A reader recognises the header by a name that has a role.
  const std::vector<std::string> names = names_in_first_record(path, options);
  return std::ranges::all_of(
      wanted, [&names](const std::string& one) { return place_of_field(names, one).has_value(); });
}

NoteColumns columns_of_notes(const std::filesystem::path& path, ReadOptions options) {
  // A source keeps the names that its reader has seen, whether or not that fails.
  NoteSource usual{path, options};
  (void)read_path_records(usual);
  NoteColumns columns{usual.catalogue.last_names(), usual.catalogue.last_names().empty()};
  std::erase(columns.names, "");
  if (usual.report.format == NoteFormat::table || usual.report.format == NoteFormat::workbook) {
    if (!columns.needs_text) return columns;
    // A reader recognises the header by a name that has a role.
    options.patient = usual.first_column.name();
  }
  columns.names = names_in_first_record(path, options);
  return columns;
}

Result<std::vector<std::string>> read_texts(const std::filesystem::path& path,
                                            std::vector<Notice>* warnings,
                                            const ReadOptions& options,
                                            const InspectNotes& inspect) {
  ReadOptions for_texts = options;
  for_texts.needs_patients = false;
  const auto texts_of = [&](Result<NoteFile> notes) -> Result<std::vector<std::string>> {
    if (!notes) return notes.error();
    if (inspect) HIPPOCRYPT_TRY_VOID(inspect(*notes));
    if (warnings != nullptr) *warnings = reading_warnings(notes->report, path.string());
    const auto take_text = [](Note& note) { return whole_text(std::exchange(note, {})); };
    return notes->notes | std::views::transform(take_text) | std::ranges::to<std::vector>();
  };
  std::error_code failure;
  if (std::filesystem::is_directory(path, failure)) return texts_of(read_notes(path, for_texts));
  HIPPOCRYPT_TRY(const InputFile file, InputFile::from_path(path));
  HIPPOCRYPT_TRY(const Unwrapped input, unwrap(file));
  const auto read = [&](NoteSource& source) {
    return read_unwrapped(input, file.size().value_or(0), source);
  };
  // Whoever names the field with the text has an export.
  if (input.content == Unwrapped::Content::text && options.text.empty()) {
    const std::string name = path.filename().string();
    HIPPOCRYPT_TRY(const FileSurvey survey, survey_file(input.file, options));
    if (survey.kind != FileSurvey::Kind::notes && !is_named_as_export(name)) {
      if (inspect) {  // The rules for notes may divide or clean the document.
        if (const auto notes = gather_notes(path, for_texts, FileNames::hidden, read))
          HIPPOCRYPT_TRY_VOID(inspect(*notes));
      }
      return read_one_document(input.file, options);
    }
  }
  return texts_of(gather_notes(path, for_texts, FileNames::hidden, read));
}

}  // namespace hippocrypt::notes
