#pragma once
// The files of a folder or an archive, in the order of their paths. An archive is read once, in its
// own order, and its files wait in memory; the large ones wait compressed.

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "task/notes/reading/containers/unwrap.hpp"

namespace hippocrypt::notes {

struct TreeFile {
  std::string path;                               ///< below the root, with '/' between its parts
  std::shared_ptr<const std::string> bytes = {};  ///< null: on disk
  std::uint64_t size = 0;                         ///< of a file in memory, unpacked
  bool is_compressed = false;                     ///< in memory
  std::uint8_t depth = 0;                         ///< how many archives are around it
};

/// Hidden files and folders, and links to folders, are passed over.
class FileTree {
 public:
  /// Errors: io, limit_exceeded.
  static Result<FileTree> of_folder(const std::filesystem::path& folder);
  /// `packed_bytes` is the size of the file that the user has named. Errors: those of
  /// ArchiveReader; malformed (two different files with one path).
  static Result<FileTree> of_archive(const InputFile& archive, std::uint64_t packed_bytes);

  const std::vector<TreeFile>& files() const { return files_; }
  /// Returns null if there is no such file.
  const TreeFile* find(std::string_view path) const;
  /// Returns whether what this compressed file or archive holds also lies unpacked beside it.
  bool has_unpacked_twin(const TreeFile& file) const;
  /// Returns the number of links that lead to no file of their archive.
  std::size_t broken_links() const { return broken_links_; }

  /// Messages call the file `name`. Errors: io, not_found.
  Result<InputFile> open(const TreeFile& file, const std::filesystem::path& name) const;
  /// Frees the memory of a file that has been read.
  void release(std::size_t index) { files_[index].bytes.reset(); }

  /// Counts what a compressed file or a workbook in an archive unpacks to, because the limits hold
  /// for all of them together. Errors: those of ByteStream::read.
  Status count_unpacked(const Unwrapped& inner);

  struct InnerArchive {
    std::size_t index;
    std::filesystem::path name;  ///< in messages
  };
  /// Replaces each of these archives by a folder of its name. Errors: those of of_archive.
  Status unpack(const std::vector<InnerArchive>& archives);

 private:
  explicit FileTree(std::filesystem::path root) : root_{std::move(root)} {}
  Status count_bytes(std::uint64_t bytes);
  Result<TreeFile> hold(ByteStream& in);
  Result<std::vector<TreeFile>> read_archive(const InputFile& archive, std::uint8_t depth);

  std::filesystem::path root_;
  std::vector<TreeFile> files_;
  std::uint64_t packed_ = 0, unpacked_ = 0;
  std::size_t entries_ = 0, broken_links_ = 0;
};

}  // namespace hippocrypt::notes
