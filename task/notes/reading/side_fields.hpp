#pragma once
// Reads the fields of a record that have no role, and so change nothing about its text or patient:
// the fields to keep, a plain ID, and a label under a name such as "category".

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/notes/note_report.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/fields.hpp"

namespace hippocrypt::notes {

struct SideValues {
  std::string id = {}, label = {};
  std::string id_field = {}, label_field = {};  ///< their names
  std::vector<std::string> kept = {};           ///< one for each of ReadOptions::kept_fields
  std::string cells = {};                       ///< for NoteOrigin::cells
};

class SideFields {
 public:
  /// Both must outlive this.
  SideFields(const FieldFinder& finder, ClinicalReader& cases);

  /// Lets a field such as "id" name the notes that have no ID. Verbatim reading always does.
  void use_plain_ids() { uses_plain_ids_ = options().note.empty(); }
  bool wants(std::string_view name) const;
  /// `path` is that of the record's file within a folder, and can be kept as the field "file".
  SideValues read(std::span<const std::string> names, std::span<const std::string> values,
                  const std::string& path);
  /// Errors: invalid_config (no record had one of the fields to keep).
  Status check_kept(const NoteFileReport& report) const;

 private:
  const ReadOptions& options() const { return finder_->names(); }
  void find_places(std::span<const std::string> names);

  const FieldFinder* finder_;
  ClinicalReader* cases_;
  bool uses_plain_ids_ = false, has_paths_ = false;
  std::vector<bool> is_kept_found_;
  std::vector<std::string> last_names_;  // which the places refer to
  std::optional<std::size_t> id_, label_;
  std::vector<std::optional<std::size_t>> kept_;
};

}  // namespace hippocrypt::notes
