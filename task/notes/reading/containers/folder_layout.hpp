#pragma once
// What the paths in a folder or an archive say about the split and the patient of each file.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

class NoteSource;

struct FilePlace {
  std::string split = {}, patient = {}, note_id = {};  ///< empty: none
};

class FolderLayout {
 public:
  struct Contents {
    /// Of the files with notes; at least one. They must outlive the layout.
    std::span<const std::string_view> paths;
    bool are_exports = false;  ///< which name their patients themselves
    bool is_packed = false;    ///< folders around everything then only wrap it
  };

  /// Puts its doubts, its hints and the patient's field into the report. Errors: invalid_config
  /// (the option names a level that is not there), malformed (an export's name gives two splits).
  static Result<FolderLayout> find(const Contents& contents, NoteSource& source);

  FilePlace place_of(std::string_view path) const;

 private:
  /// A path without the folders that wrap everything.
  struct Parts {
    std::string_view path;
    std::string split = {};
    std::vector<std::string_view> levels = {};  ///< its folders, but for that of the split
    std::string_view file = {};
  };
  enum class SplitNames : std::uint8_t { none, outermost, any };

  explicit FolderLayout(const Contents& contents) : contents_{contents} {}
  Parts parts_of(std::string_view path) const;
  Status find_splits(NoteSource& source);
  Status choose_patient(NoteSource& source);
  void choose_patient_unasked(NoteSource& source);
  /// Returns the folders' names at this level, from 1, once for each file that has it, sorted.
  std::vector<std::string_view> names_at(std::size_t level) const;
  void doubt_level(NoteSource& source) const;
  void add_hints(NoteSource& source) const;

  Contents contents_;
  std::size_t wrapper_bytes_ = 0;  // that every path begins with
  SplitNames split_names_ = SplitNames::none;
  std::size_t depth_ = 0;          // the most levels that a file has
  std::size_t patient_level_ = 0;  // from 1; 0: no folder is the patient
  bool is_file_patient_ = false;
  bool merges_patients_ = false;  // so that a note's id needs the patient's folder
};

}  // namespace hippocrypt::notes
