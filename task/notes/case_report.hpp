#pragma once
// Describes the cases of notes, and the join with their label file.

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "task/notes/note_file.hpp"

namespace hippocrypt::notes {

/// Is the case ID of a listed patient's notes that lie within the days of none of their cases.
inline constexpr std::string_view outside_every_case = "(no case)";
/// Is the remedy for what a task without cases reads doubtfully.
inline constexpr std::string_view enable_cases =
    "set task.case = \"note\" in a new run, which enables cases";

/// Returns sentences about the keys, the cases, what has no partner, and commas in labels. There
/// are none for notes that have neither cases nor a label file.
std::vector<std::string> describe_join(const NoteFileReport& report);

inline void warn(NoteFileReport& report, const Notice& warning) {
  report.cases.warnings.emplace_back(warning.code, warning.text);
}

/// Records that the labels may be wrong, with an explicit way to settle that. Reading goes on, so
/// that stored runs resume and can be scored, but check_labels_are_settled refuses a new run.
void doubt_labels(NoteFileReport& report, const std::string& text);

/// Errors: invalid_config (the first doubt of doubt_labels, behind the `name` of the notes).
Status check_labels_are_settled(const NoteFileReport& report, const std::string& name);

/// Returns for each note the position of the first note of its case.
std::vector<std::uint32_t> first_notes_of_cases(std::span<const Note> notes);

struct FieldCounts {
  std::string name;
  std::map<std::string, std::size_t> values = {};  ///< with their numbers of cases
  std::size_t blank = 0, several = 0;              ///< cases

  std::string describe() const;
};
void to_json(nlohmann::ordered_json& json, const FieldCounts& field);
/// Counts the values of each field, or of a label file's only column.
std::vector<FieldCounts> count_fields(const NoteFile& file);

/// Returns the columns of the label file of the notes at `path`, or none if it cannot be read.
std::vector<std::string> columns_of_label_file(const std::filesystem::path& path,
                                               const ReadOptions& options);

/// Reads as read_notes does with FileNames::shown, but replaces texts by short digests wherever
/// that leaves the report the same.
Result<NoteFile> survey_notes(const std::filesystem::path& path, const ReadOptions& options);
std::string digest_of_text(std::string_view text);
/// Returns the size of a note's whole text, also where a digest has replaced it.
std::size_t surveyed_bytes(const Note& note);

}  // namespace hippocrypt::notes
