#pragma once
// Identifies the model behind a table.

#include <string>

#include "hippocrypt/result.hpp"
#include "inference/session/model_session.hpp"

namespace hippocrypt::app {

/// Hashes what the model computes for one text. That covers its weights, the adapter and the
/// backend, wherever their files lie. Errors: those of the model.
Result<std::string> digest_of_table_model(ModelSession& session);

/// Returns "Hippocrypt", the version of its rows and twelve digits that change with the adapter,
/// for other programs to store beside a result. Errors: those of the model.
Result<std::string> model_version(ModelSession& session);

}  // namespace hippocrypt::app
