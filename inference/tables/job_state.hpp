#pragma once
// Remembers which notes a recurring job has processed, and how. A table and its state change
// together: the new state waits as STATE.next, and counts once the table has got its name.

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <utility>

#include "base/file_lock.hpp"
#include "hippocrypt/result.hpp"
#include "inference/tables/resumable_file.hpp"

namespace hippocrypt::app {

/// Holds the IDs of a patient and a note. In OMOP, the second alone names a note.
using JobNoteKey = std::pair<std::string, std::string>;

struct ProcessedNote {
  std::string content;  ///< a digest of the text and the kept values
  std::string method;   ///< a digest of the model and the options
  std::string model_version;
};

class JobState {
 public:
  /// Locks and reads the state; without a file, it is empty. `table` names the command and its
  /// layout. Errors: io; malformed; unsupported; unavailable (in use); mismatch (of another table).
  static Result<JobState> open(const std::filesystem::path& path, const std::string& table);

  /// Finishes `table` and stores the state; the last call. Errors: io.
  Status commit(ResumableFile& table) const;

  std::map<JobNoteKey, ProcessedNote> notes;
  std::uint64_t next_id = 1;  ///< of NOTE_NLP

 private:
  JobState(std::filesystem::path path, std::string table, FileLock lock)
      : path_{std::move(path)}, table_{std::move(table)}, lock_{std::move(lock)} {}
  std::filesystem::path next_path() const { return path_.string() + ".next"; }
  /// Puts a waiting state in place if its table was finished, and else removes it.
  Status settle() const;
  Status read();

  std::filesystem::path path_;
  std::string table_;
  FileLock lock_;
};

}  // namespace hippocrypt::app
