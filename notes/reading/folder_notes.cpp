// Notes from a folder of text files.

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/text.hpp"
#include "notes/facts.hpp"
#include "notes/note_line.hpp"
#include "notes/reading/brat.hpp"
#include "notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

namespace fs = std::filesystem;

/// All files below the folder, by name; hidden ones and links to folders are passed over. Errors:
/// io, limit_exceeded.
Result<std::vector<fs::path>> files_below(const fs::path& folder) {
  std::vector<fs::path> files;
  std::error_code failure;
  fs::recursive_directory_iterator entry{folder, failure};
  for (; !failure && entry != fs::recursive_directory_iterator{}; entry.increment(failure)) {
    const bool is_hidden = entry->path().filename().string().starts_with('.');
    if (is_hidden && entry->is_directory()) entry.disable_recursion_pending();
    if (is_hidden || !entry->is_regular_file()) continue;
    if (files.size() == max_notes) {
      return Error{Errc::limit_exceeded,
                   fmt::format("{}: more than {} files", folder.string(), max_notes)};
    }
    files.push_back(entry->path().lexically_relative(folder));
  }
  if (failure) return Error{Errc::io, folder.string() + ": cannot be read: " + failure.message()};
  std::sort(files.begin(), files.end());
  return files;
}

/// A table or a list of notes would become one long note. Errors: malformed.
Status refuse_note_file(TextFile& file, const std::string& text) {
  if (holds_many_notes(file, text)) {
    return Error{Errc::malformed,
                 "holds many notes, but lies in a folder of texts; name this file itself"};
  }
  return {};
}

/// Line breaks become '\n'; those at the end are the file's and not the note's.
void clean_line_ends(std::string& text) {
  std::size_t kept = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\r' || i + 1 == text.size() || text[i + 1] != '\n') text[kept++] = text[i];
  }
  text.resize(kept);
  text.erase(std::min(text.find_last_not_of("\r\n") + 1, text.size()));
}

/// The text of a note, or of annotations that are `beside` it.
Result<std::string> read_text(const fs::path& path, NoteSource& source, bool beside = false) {
  HIPPOCRYPT_TRY(TextFile file, TextFile::open(path, max_note_line_bytes));
  std::string raw;
  while (true) {
    HIPPOCRYPT_TRY(const bool is_more, file.read_piece(raw));
    if (!is_more) break;
  }
  Utf8Repairer repairer{file.encoding()};
  HIPPOCRYPT_TRY(const std::string_view repaired, repairer.repair(raw));
  source.add(repairer.repairs());
  if (file.encoding() != Encoding::utf8) source.report.encoding = file.encoding();
  std::string text{repaired};
  const Status status = beside ? Status{} : refuse_note_file(file, text);
  if (!status) return in_file(path, status.error());
  clean_line_ends(text);
  return text;
}

/// Names a note by its file, where that is a name that a note may have.
std::string note_name(const fs::path& file, bool has_patient) {
  std::string name = file.string();
  if (has_patient) name.erase(0, file.begin()->string().size() + 1);
  Note note;
  note.note_id = name;
  return check_names(note) ? name : std::string{};
}

fs::path annotations_of(fs::path file) { return file.replace_extension(".ann"); }

/// Where texts are annotated, they become prompts, and what was annotated the completions. Errors:
/// those of read_text and read_brat_facts.
Result<std::string> read_annotated_facts(const fs::path& path, NoteSource& source) {
  HIPPOCRYPT_TRY(const std::string annotations, read_text(path, source, true));
  const auto facts = read_brat_facts(annotations);
  if (!facts) return in_file(path, facts.error());
  return print_facts(*facts);
}

/// Replaces the path that the error begins with by the number of the text that is being read.
Error without_file_name(const NoteSource& source, const fs::path& file, Error error) {
  if (source.file_names == FileNames::shown) return error;
  const std::string path = (source.path / file).string();
  const std::string cause =
      error.detail.starts_with(path) ? error.detail.substr(path.size()) : ": " + error.detail;
  error.detail =
      fmt::format("{}, text {} in the order of the paths (`hippocrypt notes check` names it){}",
                  source.path.string(), source.report.lines, cause);
  return error;
}

}  // namespace

Status read_folder_notes(NoteSource& source) {
  HIPPOCRYPT_TRY(const std::vector<fs::path> files, files_below(source.path));
  std::optional<Error> first_refused;
  const auto is_there = [&](const fs::path& file) {
    return std::binary_search(files.begin(), files.end(), file);
  };
  const auto has_annotations = [&](const fs::path& file) {
    return file.extension() == ".txt" && is_there(annotations_of(file));
  };
  const bool is_annotated = std::any_of(files.begin(), files.end(), has_annotations);
  for (const fs::path& file : files) {
    if (is_annotated && !has_annotations(file)) {
      const bool is_used =
          file.extension() == ".ann" && is_there(fs::path{file}.replace_extension(".txt"));
      if (!is_used) source.report.ignored.push_back(file.string());
      continue;
    }
    ++source.report.lines;
    auto text = read_text(source.path / file, source);
    if (!text) {
      Error error = without_file_name(source, file, text.error());
      if (error.code != Errc::unsupported) return error;
      if (!first_refused) first_refused = error;
      source.report.ignored.push_back(file.string());
      continue;
    }
    const bool has_patient = std::distance(file.begin(), file.end()) > 1;
    Record record;
    record.values = {has_patient ? file.begin()->string() : std::string{},
                     note_name(file, has_patient), std::move(text).value()};
    FieldChoice choice;
    choice.set(FieldRole::patient, 0);
    choice.set(FieldRole::note, 1);
    if (is_annotated) {
      auto facts = read_annotated_facts(source.path / annotations_of(file), source);
      if (!facts) return without_file_name(source, annotations_of(file), facts.error());
      record.values[2].append(facts_question);
      record.values.push_back(std::move(facts).value());
      choice.set(FieldRole::prompt, 2);
      choice.set(FieldRole::completion, 3);
    } else {
      choice.set(FieldRole::text, 2);
    }
    const Status status = source.take(choice, record, source.report.lines);
    if (!status)
      return without_file_name(source, file, in_file(source.path / file, status.error()));
  }
  if (source.report.ignored.size() == files.size() && first_refused) return *first_refused;
  return {};
}

}  // namespace hippocrypt::notes
