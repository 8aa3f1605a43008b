#pragma once
// Turns the history of a model into a mark for its outputs, and marks back into histories.

#include <span>

#include "hippocrypt/model.hpp"
#include "privacy/statement/dependencies.hpp"
#include "task/notes/origin_marks.hpp"

namespace hippocrypt::app {

/// Returns the history of the base and the adapter that with_base_model has found. Weights without
/// any statement are named as an unknown model. Errors: those of statement_of_adapter.
Result<privacy::ModelHistory> history_of_model(const ModelOptions& model);

/// Returns the mark for the outputs of these models, of which the first has this version. Errors:
/// those of history_of_model.
Result<std::string> mark_of_models(std::span<const ModelOptions> models,
                                   const std::string& version = {});

/// Returns a mark that is short enough for every row of a table, and says only that the history
/// lacks noise. It is empty for any other history.
std::string not_private_mark(const privacy::ModelHistory& history);
/// Returns the same for a model, or a damaged mark if its statement cannot be read.
std::string not_private_mark(const ModelOptions& model);

/// Keeps a mark in the ledger home, for exports that have nothing but the version. Errors: io,
/// those of ledger_home.
Status remember_model_mark(const std::string& version, const std::string& mark);

/// Returns the models that have touched the notes in `file`. One whose mark is damaged has an
/// unknown origin.
std::vector<privacy::Dependency> models_of_marks(const notes::OriginMarks& marks,
                                                 const std::string& file);

}  // namespace hippocrypt::app
