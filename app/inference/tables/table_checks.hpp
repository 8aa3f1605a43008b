#pragma once
// Finds what is wrong or doubtful about a table before it is written.

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "app/inference/tables/note_table.hpp"
#include "app/inference/writers/table_format.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::app {

/// Returns the file that accompanies the table: the list of replaced notes, or the labeling
/// interface for Label Studio. It is empty for other tables.
std::filesystem::path companion_path(const TableOptions& options);

/// Errors: invalid_config (the options do not go together).
Status check_table_options(const TableOptions& options, const task::TaskType& type, bool is_file);
/// Errors: invalid_config (the model gives nothing that this format can hold).
Status check_suggestions(const TableFormat& format, const Pipeline& pipeline);

/// Returns a warning if NOTE_NLP keeps this note's markup without having been asked to.
std::optional<Notice> markup_warning(const TableOptions& options, const notes::Note& note);
/// `unnamed` counts the notes without a patient.
std::vector<Notice> table_warnings(const TableOptions& options, const TableFormat& format,
                                   const notes::NoteFileReport& report, std::size_t unnamed,
                                   const Pipeline& pipeline);

/// Prepares the reading for the cases that the model records, and decides what a row stands for.
/// Returns a warning if the output cannot have a row for each case.
std::vector<Notice> fit_table_to_model(const ModelOptions& model, TableOptions& options);

}  // namespace hippocrypt::app
