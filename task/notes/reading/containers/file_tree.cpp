#include "task/notes/reading/containers/file_tree.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "task/notes/limits.hpp"
#include "task/notes/reading/archive.hpp"
#include "task/notes/reading/containers/compression.hpp"
#include "task/notes/reading/containers/unpack_limits.hpp"
#include "task/notes/reading/foreign_formats.hpp"

namespace hippocrypt::notes {
namespace {

/// Compares part by part, as std::filesystem::path does.
bool is_earlier_path(std::string_view a, std::string_view b) {
  const auto rank = [](char c) { return c == '/' ? 0 : static_cast<unsigned char>(c) + 1; };
  return std::ranges::lexicographical_compare(a, b, {}, rank, rank);
}

std::vector<TreeFile>::const_iterator first_tree_file_from(const std::vector<TreeFile>& files,
                                                           std::string_view path) {
  return std::ranges::lower_bound(files, path, is_earlier_path, &TreeFile::path);
}

const TreeFile* find_tree_file(const std::vector<TreeFile>& files, std::string_view path) {
  const auto file = first_tree_file_from(files, path);
  return file != files.end() && file->path == path ? &*file : nullptr;
}

/// Sorts the files and keeps one of those that are stored twice. Errors: malformed.
Status sort_tree_files(std::vector<TreeFile>& files, const std::filesystem::path& name) {
  std::ranges::sort(files, is_earlier_path, &TreeFile::path);
  const auto contradicts = [](const TreeFile& a, const TreeFile& b) {
    return a.path == b.path && (!a.bytes || !b.bytes || *a.bytes != *b.bytes);
  };
  if (std::ranges::adjacent_find(files, contradicts) != files.end()) {
    return Error{Errc::malformed,
                 name.string() +
                     ": holds two different files with one path; unpack it, keep the right "
                     "one, and name the folder"};
  }
  files.erase(std::ranges::unique(files, {}, &TreeFile::path).begin(), files.end());
  return {};
}

/// Returns the path that an entry has once it is unpacked, which never leaves the archive.
std::string plain_entry_path(const std::string& name) {
  std::string path = std::filesystem::path{'/' + name}.lexically_normal().relative_path();
  if (path.ends_with('/')) path.pop_back();
  return path;
}

/// This also covers the "._" files that macOS adds, in "__MACOSX" or beside each file.
bool is_hidden_path(std::string_view path) {
  return path.empty() || path.starts_with('.') || path.find("/.") != std::string_view::npos;
}

/// Returns an empty path for a link that leaves the archive.
std::string link_target_path(const std::string& path, const ArchiveEntry& link) {
  if (link.type == ArchiveEntry::Type::hard_link) return plain_entry_path(link.target);
  const std::filesystem::path target =
      (std::filesystem::path{path}.parent_path() / link.target).lexically_normal();
  if (target.empty() || target.is_absolute() || *target.begin() == "..") return {};
  return target.string();
}

const TreeFile* follow_links(const std::vector<TreeFile>& files,
                             const std::map<std::string, std::string>& links,
                             const std::string& target) {
  constexpr int longest_chain = 8;
  const std::string* path = &target;
  for (int step = 0; step < longest_chain; ++step) {
    if (const TreeFile* file = find_tree_file(files, *path)) return file;
    const auto link = links.find(*path);
    if (link == links.end()) break;
    path = &link->second;
  }
  return nullptr;
}

/// "in/P1.zip" becomes the folder "in/P1", whether it holds "a.txt" or "P1/a.txt".
void move_below_archive(std::vector<TreeFile>& files, std::string_view archive_path) {
  std::string folder = std::string{without_container_endings(archive_path)} + '/';
  const std::string own = folder.substr(folder.rfind('/', folder.size() - 2) + 1);
  if (std::ranges::all_of(files, [&](const TreeFile& f) { return f.path.starts_with(own); })) {
    folder.resize(folder.size() - own.size());
  }
  for (TreeFile& file : files) file.path.insert(0, folder);
}

}  // namespace

Result<FileTree> FileTree::of_folder(const std::filesystem::path& folder) {
  FileTree tree{folder};
  std::error_code failure;
  std::filesystem::recursive_directory_iterator entry{folder, failure};
  for (; !failure && entry != std::filesystem::end(entry); entry.increment(failure)) {
    std::error_code unknown;  // as of a link that leads nowhere
    const bool is_hidden = entry->path().filename().string().starts_with('.');
    if (is_hidden) entry.disable_recursion_pending();
    if (is_hidden || !entry->is_regular_file(unknown)) continue;
    if (tree.files_.size() == max_notes) {
      return Error{Errc::limit_exceeded,
                   fmt::format("{}: more than {} files", folder.string(), max_notes)};
    }
    tree.files_.push_back({entry->path().lexically_relative(folder).string()});
  }
  if (failure) return Error{Errc::io, folder.string() + ": cannot be read: " + failure.message()};
  HIPPOCRYPT_TRY_VOID(sort_tree_files(tree.files_, folder));
  return tree;
}

Result<FileTree> FileTree::of_archive(const InputFile& archive, std::uint64_t packed_bytes) {
  FileTree tree{archive.name()};
  tree.packed_ = packed_bytes;
  HIPPOCRYPT_TRY(tree.files_, tree.read_archive(archive, 1));
  return tree;
}

const TreeFile* FileTree::find(std::string_view path) const { return find_tree_file(files_, path); }

bool FileTree::has_unpacked_twin(const TreeFile& file) const {
  const std::string plain{without_container_endings(file.path)};
  if (plain == file.path) return false;
  const auto twin = first_tree_file_from(files_, plain);
  return twin != files_.end() && (twin->path == plain || twin->path.starts_with(plain + '/'));
}

Result<InputFile> FileTree::open(const TreeFile& file, const std::filesystem::path& name) const {
  if (file.depth == 0) return InputFile::from_path(root_ / file.path, name);
  HIPPOCRYPT_CHECK(file.bytes != nullptr, "a file is opened after its release");
  InputFile held = InputFile::from_shared_bytes(name, file.bytes);
  if (!file.is_compressed) return held;
  return decompressed(held, Compression::zstd, file.size);
}

Status FileTree::count_bytes(std::uint64_t bytes) {
  unpacked_ += bytes;
  return check_unpacked(root_, packed_, unpacked_);
}

Status FileTree::count_unpacked(const Unwrapped& inner) {
  if (inner.content == Unwrapped::Content::workbook) return count_bytes(inner.declared_bytes);
  if (!inner.is_compressed) return {};
  HIPPOCRYPT_TRY(const auto in, inner.file.open());
  for (std::string piece;; piece.clear()) {
    HIPPOCRYPT_TRY(const bool is_more, in->read_piece(piece));
    if (!is_more) return {};
    HIPPOCRYPT_TRY_VOID(count_bytes(piece.size()));
  }
}

Result<TreeFile> FileTree::hold(ByteStream& in) {
  TreeFile file;
  std::string bytes;
  for (std::string piece;; piece.clear()) {
    HIPPOCRYPT_TRY(const bool is_more, in.read_piece(piece));
    if (!is_more) break;
    HIPPOCRYPT_TRY_VOID(count_bytes(piece.size()));
    file.size += piece.size();
    if (bytes.empty() && !refuse_binary({}, piece)) {
      // Its first bytes are enough to refuse a PDF or a picture again later.
      bytes = piece.substr(0, signature_bytes);
      break;
    }
    file.is_compressed = file.size >= piece_bytes;
    bytes += file.is_compressed ? zstd_frame(piece) : piece;
  }
  bytes.shrink_to_fit();
  file.bytes = std::make_shared<const std::string>(std::move(bytes));
  return file;
}

Result<std::vector<TreeFile>> FileTree::read_archive(const InputFile& archive, std::uint8_t depth) {
  HIPPOCRYPT_TRY(const auto reader, ArchiveReader::open(archive));
  std::vector<TreeFile> files;
  std::map<std::string, std::string> links;
  while (true) {
    HIPPOCRYPT_TRY(const bool is_entry, reader->next());
    if (!is_entry) break;
    if (++entries_ > max_archive_entries) {
      return Error{Errc::limit_exceeded, fmt::format("{}: more than {} entries; split the export",
                                                     root_.string(), max_archive_entries)};
    }
    const ArchiveEntry& entry = reader->entry();
    std::string path = plain_entry_path(entry.name);
    if (is_hidden_path(path)) continue;
    if (entry.type == ArchiveEntry::Type::file) {
      HIPPOCRYPT_TRY_VOID(check_unpacked(root_, packed_, unpacked_ + entry.size));
      HIPPOCRYPT_TRY(TreeFile file, hold(*reader));
      file.path = std::move(path);
      file.depth = depth;
      files.push_back(std::move(file));
    } else if (!entry.target.empty()) {
      links[path] = link_target_path(path, entry);
    }
  }
  HIPPOCRYPT_TRY_VOID(sort_tree_files(files, archive.name()));
  std::vector<TreeFile> linked;
  for (const auto& [path, target] : links) {
    if (const TreeFile* file = follow_links(files, links, target)) {
      HIPPOCRYPT_TRY_VOID(count_bytes(file->size));
      linked.emplace_back(*file).path = path;
    }
  }
  broken_links_ += links.size() - linked.size();
  files.append_range(linked);
  if (!links.empty()) HIPPOCRYPT_TRY_VOID(sort_tree_files(files, archive.name()));
  return files;
}

Status FileTree::unpack(const std::vector<InnerArchive>& archives) {
  for (const auto& [index, name] : archives) {
    const TreeFile archive = std::exchange(files_[index], {});
    if (archive.depth == max_archive_depth) {
      return Error{
          Errc::limit_exceeded,
          name.string() + ": is an archive in an archive in an archive; unpack the outer one"};
    }
    HIPPOCRYPT_TRY(const InputFile input, open(archive, name));
    if (archive.depth == 0) packed_ += input.size().value_or(0);
    HIPPOCRYPT_TRY(const Unwrapped inner, unwrap(input));
    if (archive.depth > 0) HIPPOCRYPT_TRY_VOID(count_unpacked(inner));
    HIPPOCRYPT_TRY(std::vector<TreeFile> files,
                   read_archive(inner.file, static_cast<std::uint8_t>(archive.depth + 1)));
    move_below_archive(files, archive.path);
    files_.append_range(files);
  }
  std::erase_if(files_, [](const TreeFile& file) { return file.path.empty(); });
  return sort_tree_files(files_, root_);
}

}  // namespace hippocrypt::notes
