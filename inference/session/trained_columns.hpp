#pragma once
// Reads new notes by the names of the columns that a run was trained on.

#include <string>

#include "hippocrypt/model.hpp"
#include "notes/read_options.hpp"

namespace hippocrypt::app {

enum class TrainedColumns : bool { input, input_and_answer };

/// Sets these columns of `reading`, where the user has left them open, to those of the model's run.
/// That run must be on this machine, and the file must have such a column.
void take_trained_columns(const ModelOptions& model, const std::string& file, TrainedColumns wanted,
                          notes::ReadOptions& reading);

}  // namespace hippocrypt::app
