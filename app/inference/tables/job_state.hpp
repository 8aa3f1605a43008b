#pragma once
// Remembers which notes a recurring job has processed, and how. A table and its state change
// together: the new state waits as STATE.next, and counts once the table has got its name.

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "app/inference/tables/resumable_file.hpp"
#include "base/file_lock.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct JobMethod {
  std::string digest;  ///< of the model and the options
  std::string model_version;
  bool operator==(const JobMethod&) const = default;
};

struct ProcessedNote {
  std::string key;  ///< from JobState::key_of
  /// A digest of the text and the kept values. Once a reviewer has decided the note, the revision
  /// of the decisions takes the last four bytes.
  std::array<std::uint8_t, 16> content;
  std::uint32_t method;  ///< its place in JobState::methods
};

class JobState {
 public:
  /// Locks and reads the state; without a file, it is empty. `table` names the command and its
  /// layout. Errors: io; malformed; unsupported; unavailable (in use); mismatch (of another table).
  static Result<JobState> open(const std::filesystem::path& path, const std::string& table);

  /// Finishes `table` and stores the state; the last call. Errors: io.
  Status commit(ResumableFile& table);

  /// Joins the IDs of a patient and a note. In OMOP, the second alone names a note.
  static std::string key_of(const std::string& patient, const std::string& note) {
    return patient + '\0' + note;
  }
  /// Searches the notes that the file had, and returns null if it lacked this one.
  ProcessedNote* find(const std::string& key);
  /// Returns the method's place in `methods`, which it joins if it is new.
  std::uint32_t number_of(JobMethod method);

  std::deque<ProcessedNote> notes;
  std::vector<JobMethod> methods;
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
  std::size_t stored_ = 0;  // the first of `notes`, which are sorted
};

}  // namespace hippocrypt::app
