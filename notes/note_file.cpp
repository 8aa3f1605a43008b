#include "notes/note_file.hpp"

#include <string>
#include <utility>

#include "notes/reading/containers/unwrap.hpp"
#include "notes/reading/file_formats.hpp"
#include "notes/reading/folder_notes.hpp"
#include "notes/reading/foreign_formats.hpp"
#include "notes/reading/markup.hpp"
#include "notes/reading/readers.hpp"
#include "notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

/// Reads what is inside a file of `packed_bytes`. Errors: those of read_notes.
Result<NoteFile> read_unwrapped(const Unwrapped& input, std::uint64_t packed_bytes,
                                const ReadOptions& options, FileNames file_names) {
  NoteSource source{input.file.name(), options};
  source.file_names = file_names;
  source.report.container = input.container;
  if (input.content == Unwrapped::Content::archive) {
    HIPPOCRYPT_TRY(FileTree tree, FileTree::of_archive(input.file, packed_bytes));
    HIPPOCRYPT_TRY_VOID(read_folder_notes(std::move(tree), source));
  } else {
    HIPPOCRYPT_TRY_VOID(read_export(input, source));
  }
  return source.finish();
}

Result<NoteFile> read_input_notes(const InputFile& file, const ReadOptions& options,
                                  FileNames file_names) {
  HIPPOCRYPT_TRY(const Unwrapped input, unwrap(file));
  return read_unwrapped(input, file.size().value_or(0), options, file_names);
}

Result<std::vector<std::string>> whole_texts(Result<NoteFile> file,
                                             std::vector<std::string>* warnings) {
  if (!file) return file.error();
  if (warnings != nullptr) {
    *warnings = describe_losses(file->report);
    warnings->insert(warnings->end(), file->report.doubts.begin(), file->report.doubts.end());
  }
  std::vector<std::string> texts;
  texts.reserve(file->notes.size());
  for (Note& note : file->notes) texts.push_back(whole_text(std::exchange(note, {})));
  return texts;
}

Result<std::vector<std::string>> read_one_document(const InputFile& file,
                                                   const ReadOptions& options) {
  const bool converts_markup = options.markup != "keep";
  NoteFileReport report;
  HIPPOCRYPT_TRY(std::string text,
                 read_single_text(file, max_text_file_bytes, converts_markup, report));
  if (converts_markup && report.findings.empty()) {
    const Status converted = convert_markup(text, report);
    if (!converted) return in_file(file.name(), converted.error());
  }
  if (text.empty()) return in_file(file.name(), {Errc::malformed, "no text"});
  std::vector<std::string> texts;
  texts.push_back(std::move(text));
  return texts;
}

}  // namespace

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
  if (!file) return file.error().code != Errc::unsupported;
  return file->encoding() == Encoding::utf8 && find_format(*file) == NoteFormat::json_lines &&
         refuse_markup(path, file->start()).has_value() && has_own_fields(*file);
}

Result<NoteFile> read_notes(const std::filesystem::path& path, const ReadOptions& options,
                            FileNames file_names) {
  std::error_code failure;
  if (!std::filesystem::is_directory(path, failure)) {
    HIPPOCRYPT_TRY(const InputFile file, InputFile::from_path(path));
    return read_input_notes(file, options, file_names);
  }
  NoteSource source{path, options};
  source.file_names = file_names;
  source.report.container = "folder";
  HIPPOCRYPT_TRY(FileTree tree, FileTree::of_folder(path));
  HIPPOCRYPT_TRY_VOID(read_folder_notes(std::move(tree), source));
  return source.finish();
}

Result<NoteFile> read_notes(std::istream& pipe, const std::filesystem::path& name,
                            const ReadOptions& options) {
  HIPPOCRYPT_TRY(const InputFile file, InputFile::from_pipe(pipe, name));
  return read_input_notes(file, options, FileNames::hidden);
}

Result<std::vector<std::string>> read_texts(const std::filesystem::path& path,
                                            std::vector<std::string>* warnings,
                                            const ReadOptions& options) {
  ReadOptions for_texts = options;
  for_texts.needs_patients = false;
  std::error_code failure;
  if (std::filesystem::is_directory(path, failure)) {
    return whole_texts(read_notes(path, for_texts), warnings);
  }
  HIPPOCRYPT_TRY(const InputFile file, InputFile::from_path(path));
  HIPPOCRYPT_TRY(const Unwrapped input, unwrap(file));
  // Whoever names the field with the text has an export.
  if (input.content == Unwrapped::Content::text && options.text.empty()) {
    const std::string name = path.filename().string();
    HIPPOCRYPT_TRY(const FileSurvey survey, survey_file(input.file));
    if (survey.kind != FileSurvey::Kind::notes && !is_named_as_export(name)) {
      return read_one_document(input.file, options);
    }
  }
  return whole_texts(read_unwrapped(input, file.size().value_or(0), for_texts, FileNames::hidden),
                     warnings);
}

}  // namespace hippocrypt::notes
