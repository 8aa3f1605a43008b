#pragma once
// Reads new notes by the names of the columns that a run was trained on.

#include <string>
#include <vector>

#include "hippocrypt/model.hpp"
#include "task/config/task_config.hpp"
#include "task/notes/note.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::app {

enum class TrainedColumns : bool { input, input_and_answer };

/// Makes `reading` read records as a model with this task was trained on them.
void read_as_trained(const task::TaskConfig& task, notes::ReadOptions& reading);

/// Does the same for the model's task, if that reads pairs. Where the adapter records no columns,
/// those that its run has named count, if the run is on this machine and the file has them.
void take_trained_columns(const ModelOptions& model, const std::string& file, TrainedColumns wanted,
                          notes::ReadOptions& reading);

/// Lets a model without an adapter or a task read pairs by the newest rules, if `asked` reads
/// pairs.
void read_for_base_model(const ModelOptions& model, const task::TaskConfig& asked,
                         notes::ReadOptions& reading);

/// Returns the fields besides "text" that a request may give a model with this task.
std::vector<std::string> request_fields(const task::TaskConfig& task);

/// Reads the JSON object of a request as the readers of files would. `name` stands in errors, and
/// `reading` has the caller's options. Errors: those of read_notes; malformed (an unused field).
Result<notes::Note> read_asked_record(std::string_view json, const std::string& name,
                                      const task::TaskConfig& task, notes::ReadOptions reading);

}  // namespace hippocrypt::app
