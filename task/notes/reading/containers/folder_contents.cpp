#include "task/notes/reading/containers/folder_contents.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/containers/path_names.hpp"
#include "task/notes/reading/containers/unpack_limits.hpp"
#include "task/notes/reading/file_formats.hpp"
#include "task/notes/reading/foreign_formats.hpp"
#include "task/notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding unreadable_files{"unreadable_files",
                                   "files left out, as they are PDFs or otherwise no text", true};
constexpr Finding exports_among_texts{
    "exports_among_texts", "exports and archives left out, as they lie among single texts", true};
constexpr Finding packed_twins{
    "packed_twins", "packed files left out, as a file or folder of their name lies beside them",
    true};
constexpr Finding texts_without_ann{"texts_without_ann",
                                    "texts left out, as they have no .ann file", true};
constexpr Finding dangling_links{"broken_links",
                                 "links left out, as they lead to no file of the archive", true};
constexpr Finding auxiliary_files{
    "auxiliary_files", "files among the notes that are none, such as a README", false, true};
constexpr Finding newly_read_texts{"packed_or_html_texts",
                                   "texts read from compressed files or web pages", false, true};

enum class FileUse : std::uint8_t {
  auxiliary,   // a README
  unreadable,  // a PDF
  picture,
  twin,  // packed, and also there unpacked
  blank,
  text,
  packed_text,
  web_page,
  archive,
  plain_export,  // is an error among texts
  named_export,  // only by its name; is left out among texts
  other_export,  // packed, a workbook or XML; is left out among texts
};

struct SortedFile {
  FileUse use = FileUse::auxiliary;
  NoteFormat format = NoteFormat::table;  // of an export
};

bool is_text_use(FileUse use) {
  return use == FileUse::text || use == FileUse::packed_text || use == FileUse::web_page;
}
bool is_export_use(FileUse use) { return use >= FileUse::plain_export; }

std::string_view file_name_of(std::string_view path) { return path.substr(path.rfind('/') + 1); }

bool has_annotations(const FileTree& tree, const TreeFile& file) {
  return file.path.ends_with(".txt") && tree.find(annotations_path(file.path)) != nullptr;
}

FolderContents find_annotated_texts(const FileTree& tree, NoteSource& source) {
  FolderContents contents{FolderContents::Kind::annotated_texts};
  for (std::size_t i = 0; i < tree.files().size(); ++i) {
    const TreeFile& file = tree.files()[i];
    const std::string_view path = file.path;
    if (has_annotations(tree, file)) {
      contents.files.push_back(i);
    } else if (!path.ends_with(".ann") ||
               tree.find(fmt::format("{}txt", path.substr(0, path.size() - 3))) == nullptr) {
      source.report.ignored_files.push_back(file.path);
      if (path.ends_with(".txt") && !is_auxiliary_file(file_name_of(path))) {
        source.report.count(texts_without_ann);
      }
    }
  }
  return contents;
}

/// Finds out what each file of a tree is, and then which of them are read.
class FileSorter {
 public:
  FileSorter(FileTree& tree, NoteSource& source) : tree_{tree}, source_{source} {}

  Status sort_files() {
    for (std::size_t i = 0; i < tree_.files().size(); ++i) {
      HIPPOCRYPT_TRY(const SortedFile file, sort_file(i));
      files_.push_back(file);
    }
    return {};
  }

  /// Returns none where single texts lie beside them.
  std::vector<FileTree::InnerArchive> archives_to_unpack() const {
    std::vector<FileTree::InnerArchive> archives;
    if (count(FileUse::text) + count(FileUse::packed_text) > 0) return archives;
    for (std::size_t i = 0; i < files_.size(); ++i) {
      if (files_[i].use == FileUse::archive) archives.push_back({i, name_of(i)});
    }
    return archives;
  }

  bool has_exports() const { return count_if(is_export_use) > 0; }

  Result<FolderContents> choose() {
    const std::size_t exports = count_if(is_export_use), texts = count_if(is_text_use);
    // Systems write a web page beside each C-CDA document, for people to read.
    const bool are_renderings = exports >= texts && exports > 0 &&
                                texts == count(FileUse::web_page) &&
                                files_[first(is_export_use)].format == NoteFormat::cda;
    const bool are_exports = exports > 0 && (texts == 0 || are_renderings);
    HIPPOCRYPT_TRY_VOID(are_exports ? check_one_format() : check_no_mix(texts));
    FolderContents contents{are_exports ? FolderContents::Kind::exports
                                        : FolderContents::Kind::texts};
    for (std::size_t i = 0; i < files_.size(); ++i) {
      const FileUse use = files_[i].use;
      if (are_exports ? is_export_use(use) : is_text_use(use) || use == FileUse::blank) {
        contents.files.push_back(i);
      } else {
        source_.report.ignored_files.push_back(tree_.files()[i].path);
      }
    }
    if (contents.files.empty()) return why_no_notes();
    count_findings(contents);
    return contents;
  }

 private:
  std::filesystem::path name_of(std::size_t i) const {
    return name_in_messages(source_, tree_.files()[i].path, i + 1);
  }
  std::size_t count(FileUse use) const {
    return static_cast<std::size_t>(std::ranges::count(files_, use, &SortedFile::use));
  }
  std::size_t count_if(bool (*is)(FileUse)) const {
    return static_cast<std::size_t>(std::ranges::count_if(files_, is, &SortedFile::use));
  }
  std::size_t first(bool (*is)(FileUse)) const {
    return static_cast<std::size_t>(std::ranges::find_if(files_, is, &SortedFile::use) -
                                    files_.begin());
  }

  Result<SortedFile> sort_file(std::size_t i) {
    const TreeFile& file = tree_.files()[i];
    if (is_auxiliary_file(file_name_of(file.path))) return SortedFile{FileUse::auxiliary};
    if (tree_.has_unpacked_twin(file)) return SortedFile{FileUse::twin};
    HIPPOCRYPT_TRY(const InputFile input, tree_.open(file, name_of(i)));
    const Result<Unwrapped> inner = unwrap(input);
    if (!inner) {
      if (inner.error().code != Errc::unsupported) return inner.error();
      if (!first_refusal_) first_refusal_ = inner.error();
      HIPPOCRYPT_TRY(const std::string start, input.read_start());
      return SortedFile{is_picture(start) ? FileUse::picture : FileUse::unreadable};
    }
    if (inner->content == Unwrapped::Content::archive) return SortedFile{FileUse::archive};
    if (file.depth > 0) HIPPOCRYPT_TRY_VOID(tree_.count_unpacked(*inner));
    if (inner->content == Unwrapped::Content::workbook) {
      return SortedFile{FileUse::other_export, NoteFormat::workbook};
    }
    return sort_text_file(*inner, file_name_of(file.path));
  }

  Result<SortedFile> sort_text_file(const Unwrapped& input, std::string_view file_name) {
    HIPPOCRYPT_TRY(const FileSurvey survey, survey_file(input.file, source_.options()));
    switch (survey.kind) {
      case FileSurvey::Kind::blank:
        return SortedFile{FileUse::blank};
      case FileSurvey::Kind::web_page:
        return SortedFile{FileUse::web_page};
      case FileSurvey::Kind::other_xml:
        if (!first_refusal_) first_refusal_ = refuse_markup(input.file.name(), "<?xml").error();
        return SortedFile{FileUse::unreadable};
      case FileSurvey::Kind::notes: {
        const bool is_plain = !input.is_compressed && survey.format != NoteFormat::cda;
        return SortedFile{is_plain ? FileUse::plain_export : FileUse::other_export, survey.format};
      }
      case FileSurvey::Kind::text:
        break;
    }
    if (is_named_as_export(file_name)) return SortedFile{FileUse::named_export, survey.format};
    return SortedFile{input.is_compressed ? FileUse::packed_text : FileUse::text};
  }

  /// An export would become one long note. A workbook or a backup among many texts is left out.
  Status check_no_mix(std::size_t texts) const {
    const auto is_no_text = [](FileUse use) { return use >= FileUse::archive; };
    const auto is_plain = [](FileUse use) { return use == FileUse::plain_export; };
    const std::size_t others = count_if(is_no_text);
    const bool has_plain_export = count_if(is_plain) > 0;
    if (others == 0 || (others < texts && !has_plain_export)) return {};
    if (others > texts) {
      return in_file(name_of(first(is_text_use)),
                     {Errc::malformed,
                      "is a single text, but lies among exports or archives; move it elsewhere"});
    }
    return in_file(name_of(has_plain_export ? first(is_plain) : first(is_no_text)),
                   {Errc::malformed,
                    "holds many notes, but lies in a folder of texts; name this file itself"});
  }

  /// Two formats are often the same notes twice, and under other ids.
  Status check_one_format() const {
    const auto family = [](NoteFormat format) {
      return format == NoteFormat::json_list ? NoteFormat::json_lines : format;
    };
    const NoteFormat format = files_[first(is_export_use)].format;
    for (std::size_t i = 0; i < files_.size(); ++i) {
      if (!is_export_use(files_[i].use) || family(files_[i].format) == family(format)) continue;
      return in_file(name_of(i),
                     {Errc::malformed,
                      fmt::format("has the format {}, but lies among exports of the format {}; "
                                  "name one file, or keep one format in the folder",
                                  to_string(files_[i].format), to_string(format))});
    }
    return {};
  }

  Error why_no_notes() const {
    if (first_refusal_) {
      return {first_refusal_->code, fmt::format("{}: no notes; no file in it can be read: {}",
                                                source_.path.string(), first_refusal_->detail)};
    }
    source_.is_empty = tree_.broken_links() == 0 && count(FileUse::picture) == 0;
    const char* const cause =
        !files_.empty() ? "it holds only files that accompany notes, such as a README or .ann files"
        : tree_.broken_links() > 0 ? "it holds only links to files outside it"
                                   : "it is empty, or holds only folders and hidden files";
    return in_file(source_.path, {Errc::malformed, fmt::format("no notes; {}", cause)});
  }

  void count_findings(const FolderContents& contents) const {
    NoteFileReport& report = source_.report;
    report.count(unreadable_files, count(FileUse::unreadable) + count(FileUse::picture));
    report.count(packed_twins, count(FileUse::twin));
    if (contents.kind == FolderContents::Kind::exports) return;
    report.count(exports_among_texts, count_if(is_export_use) + count(FileUse::archive));
    report.count(newly_read_texts, count(FileUse::packed_text) + count(FileUse::web_page));
    // Release 522d9b0 took such files for notes, unless they lay beside the patients' folders.
    const auto is_in_folder = [this](std::size_t i) {
      return tree_.files()[i].path.find('/') != std::string::npos;
    };
    const bool has_folders = std::ranges::any_of(contents.files, is_in_folder);
    for (std::size_t i = 0; i < files_.size(); ++i) {
      const FileUse use = files_[i].use;
      const bool was_note =
          use == FileUse::auxiliary || use == FileUse::picture || use == FileUse::named_export;
      if (was_note && (is_in_folder(i) || !has_folders) &&
          lower(file_name_of(tree_.files()[i].path)) != "thumbs.db") {
        report.count(auxiliary_files);
      }
    }
  }

  FileTree& tree_;
  NoteSource& source_;
  std::vector<SortedFile> files_;
  std::optional<Error> first_refusal_;
};

}  // namespace

Result<FolderContents> find_contents(FileTree& tree, NoteSource& source) {
  // The tree refuses archives beyond max_archive_depth, which ends the loop.
  for (bool has_exports = false;;) {
    const auto is_annotated = [&tree](const TreeFile& file) { return has_annotations(tree, file); };
    if (std::ranges::any_of(tree.files(), is_annotated)) {
      if (has_exports) {
        return in_file(
            source.path,
            {Errc::malformed,
             "holds exports beside an archive of annotated texts; name one of the files"});
      }
      source.report.count(dangling_links, tree.broken_links());
      return find_annotated_texts(tree, source);
    }
    FileSorter sorter{tree, source};
    HIPPOCRYPT_TRY_VOID(sorter.sort_files());
    const std::vector<FileTree::InnerArchive> archives = sorter.archives_to_unpack();
    if (archives.empty()) {
      source.report.count(dangling_links, tree.broken_links());
      return sorter.choose();
    }
    has_exports = sorter.has_exports();
    HIPPOCRYPT_TRY_VOID(tree.unpack(archives));
  }
}

std::filesystem::path name_in_messages(const NoteSource& source, std::string_view path,
                                       std::size_t number) {
  if (source.file_names == FileNames::shown) return source.path / shown(path, max_entry_name_bytes);
  return fmt::format("{}, text {} in the order of the paths (`hippocrypt notes check` names it)",
                     source.path.string(), number);
}

std::string annotations_path(std::string_view text_path) {
  return fmt::format("{}.ann", text_path.substr(0, text_path.rfind('.')));
}

}  // namespace hippocrypt::notes
