#pragma once
// A file that is written in pieces beside its place, and can be continued after any interruption.
// OUT.partial holds the pieces. OUT.progress says what they were made of, and has a line with the
// size and the hash of each, so that a piece which was cut off or changed is written again.

#include <cstdint>
#include <filesystem>
#include <iosfwd>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/descriptor.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Returns whether `path` is `place` or lies below it. Neither has to exist.
bool lies_within(const std::filesystem::path& path, const std::filesystem::path& place);

class ResumableFile {
 public:
  using Counts = std::map<std::string, std::uint64_t>;
  struct Options {
    std::filesystem::path path;
    /// Holds a digest of each thing that the content depends on, by its name in messages.
    std::map<std::string, std::string> sources;
    std::vector<std::filesystem::path> inputs;  ///< are never written over
    bool restart = false;
    /// Identifies what the file must cover. If the pieces have other sources but the same scope,
    /// they are written again instead of being refused. Empty: they are always refused.
    std::string scope = {};
  };

  /// Locks the file and finds the pieces that are whole. Errors: io; unavailable (another process
  /// writes it); mismatch (the pieces have other sources, or the files are not ours); unsupported.
  static Result<std::unique_ptr<ResumableFile>> open(const Options& options);
  ResumableFile(const ResumableFile&) = delete;
  ResumableFile& operator=(const ResumableFile&) = delete;
  /// Removes the two files if they hold no piece.
  ~ResumableFile();

  /// Returns the counts that came with the last piece; nothing if there is no piece.
  const Counts& counts() const { return counts_; }
  const std::filesystem::path& partial_path() const { return partial_path_; }
  /// `counts` must not be empty. Errors: io, after which nothing more may be appended.
  Status append(std::string_view piece, const Counts& counts);
  /// Gives the file its name; the last call. Errors: io.
  Status finish();
  /// Lets the destructor remove the pieces; the last call.
  void discard() { counts_.clear(); }

 private:
  explicit ResumableFile(const Options& options);
  Status lock();
  Status resume(const Options& options);
  /// Reads the rest of the log, and moves the ends behind each piece that is whole.
  void replay(std::istream& log);
  Status open_side_file(const std::filesystem::path& path, std::optional<Descriptor>& file) const;

  std::filesystem::path path_, partial_path_, log_path_;
  std::optional<Descriptor> log_, partial_;
  std::uint64_t log_end_ = 0, partial_end_ = 0;
  Counts counts_;
  bool owns_files_ = false;
};

}  // namespace hippocrypt::app
