#pragma once
// Reads new notes by the names of the columns that a run was trained on.

#include <string>

#include "hippocrypt/model.hpp"
#include "notes/read_options.hpp"

namespace hippocrypt::app {

/// Sets an `option` of `reading` that the user has left open to the value that it had in the
/// model's run, if that run is on this machine and the file has such a column.
void take_trained_column(const ModelOptions& model, const std::string& file,
                         std::string notes::ReadOptions::*option, notes::ReadOptions& reading);

}  // namespace hippocrypt::app
