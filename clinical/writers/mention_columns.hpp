#pragma once
// The columns about each mention. A row of this list reaches the tables of `extract`, the answers
// and the schema of `serve`, Python, the console and the C++ API.

#include <nlohmann/json.hpp>

#include "app/inference/pipeline/note_result.hpp"
#include "app/inference/pipeline/pipeline_models.hpp"

namespace hippocrypt::app {

using Cell = nlohmann::ordered_json;

struct MentionColumn {
  std::string name;
  const char* schema;  ///< in OpenAPI 3.0
  std::function<Cell(const notes::Mention&, const NoteResult&)> cell;
  /// Returns whether a table has the column; null: all have it.
  bool (*is_shown)(const PipelineModels&) = nullptr;
};

/// Returns the columns in their order. A program may append its own before it opens a model.
std::vector<MentionColumn>& mention_columns();

}  // namespace hippocrypt::app
