#include "task/notes/reading/folder_notes.hpp"

#include <algorithm>

#include "base/replace_all.hpp"
#include "base/utf8.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/containers/folder_contents.hpp"
#include "task/notes/reading/containers/folder_layout.hpp"
#include "task/notes/reading/containers/path_names.hpp"
#include "task/notes/reading/file_formats.hpp"
#include "task/notes/reading/markup.hpp"
#include "task/notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

/// Line breaks become '\n'; those at the end are the file's and not the note's.
void clean_line_ends(std::string& text) {
  text = replace_all(text, "\r\n", "\n");
  text.erase(std::min(text.find_last_not_of("\r\n") + 1, text.size()));
}

Status take_folder_text(const Unwrapped& input, Note note, NoteSource& source) {
  HIPPOCRYPT_TRY(note.text,
                 read_single_text(input.file, decoding_of(source.options()), max_note_line_bytes,
                                  source.options().markup != "keep", source.report));
  if (!source.options().is_verbatim) {
    clean_line_ends(note.text);
  } else if (!is_blank(note.text) && find_markup(note.text) == Markup::none) {
    constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";  // which offsets count
    HIPPOCRYPT_TRY(const std::string start, input.file.read_start(byte_order_mark.size()));
    if (start.starts_with(byte_order_mark)) note.text.insert(0, byte_order_mark);
  }
  return in_file(input.file.name(), source.add_note(std::move(note)));
}

Status take_annotated_text(const InputFile& file, std::string_view path, Note note,
                           const FileTree& tree, NoteSource& source) {
  const TreeFile& beside = *tree.find(annotations_path(path));
  HIPPOCRYPT_TRY(const InputFile annotations,
                 tree.open(beside, name_in_messages(source, beside.path, note.line)));
  const Decoding decoding = decoding_of(source.options());
  HIPPOCRYPT_TRY(note.text,
                 read_single_text(file, decoding, max_note_line_bytes, false, source.report));
  HIPPOCRYPT_TRY(
      const std::string lines,
      read_single_text(annotations, decoding, max_note_line_bytes, false, source.report));
  return in_file(annotations.name(), take_brat_document({std::move(note), lines}, source));
}

/// `number` stands for the file in messages.
Status take_folder_item(const TreeFile& item, std::size_t number, const FilePlace& place,
                        FolderContents::Kind kind, const FileTree& tree, NoteSource& source) {
  const std::filesystem::path name = name_in_messages(source, item.path, number);
  source.begin_file({name, place.split, place.patient, escape_non_utf8(item.path)});
  HIPPOCRYPT_TRY(const InputFile file, tree.open(item, name));
  Note note;
  note.patient_id = place.patient;
  note.note_id = place.note_id;
  note.line = number;
  if (kind == FolderContents::Kind::annotated_texts) {
    ++source.report.lines;
    return take_annotated_text(file, item.path, std::move(note), tree, source);
  }
  HIPPOCRYPT_TRY(const Unwrapped input, unwrap(file));
  if (kind == FolderContents::Kind::exports) return read_export(input, source);
  ++source.report.lines;
  return take_folder_text(input, std::move(note), source);
}

Status read_origin_files(const FileTree& tree, NoteSource& source) {
  for (const TreeFile& item : tree.files()) {
    if (file_name_of(item.path) != origin_file_name) continue;
    HIPPOCRYPT_TRY(const InputFile file, tree.open(item, source.path / origin_file_name));
    NoteFileReport unused;
    HIPPOCRYPT_TRY(const std::string text, read_single_text(file, {.is_lenient = true},
                                                            max_note_line_bytes, false, unused));
    find_origin_marks(text, source.report.origins);
  }
  std::erase_if(source.report.ignored_files,
                [](const std::string& path) { return file_name_of(path) == origin_file_name; });
  return {};
}

}  // namespace

Status read_folder_notes(FileTree tree, NoteSource& source) {
  using Kind = FolderContents::Kind;
  source.report.format = NoteFormat::folder;
  HIPPOCRYPT_TRY(const FolderContents contents, find_contents(tree, source));
  HIPPOCRYPT_TRY_VOID(read_origin_files(tree, source));
  std::vector<std::string_view> paths;
  bool is_packed = true;
  for (const std::size_t index : contents.files) {
    paths.emplace_back(tree.files()[index].path);
    is_packed = is_packed && tree.files()[index].depth > 0;
  }
  HIPPOCRYPT_TRY(const FolderLayout layout,
                 FolderLayout::find({paths, contents.kind == Kind::exports, is_packed}, source));
  for (std::size_t i = 0; i < paths.size(); ++i) {
    const std::size_t index = contents.files[i];
    const std::size_t number = (contents.kind == Kind::annotated_texts ? i : index) + 1;
    HIPPOCRYPT_TRY_VOID(take_folder_item(tree.files()[index], number, layout.place_of(paths[i]),
                                         contents.kind, tree, source));
    tree.release(index);
  }
  for (const TreeFile& item : tree.files()) {
    if (source.report.format != NoteFormat::fhir || !('/' + item.path).ends_with("/manifest.json"))
      continue;
    HIPPOCRYPT_TRY(const InputFile manifest, tree.open(item, source.path / "manifest.json"));
    HIPPOCRYPT_TRY_VOID(read_fhir_manifest(manifest, source));
  }
  source.begin_file({});
  return {};
}

}  // namespace hippocrypt::notes
