#pragma once
// Suggestions for doccano and brat. Neither tool exports whether somebody has read a text, so each
// text gets the mark notes::unreviewed_mark, which its annotator deletes.

#include <nlohmann/json.hpp>
#include <string>

#include "app/inference/pipeline/note_result.hpp"

namespace hippocrypt::app {

/// Returns the task as annotators see it. With a head for assertions, these are attributes and no
/// kind has a prefix, because all combinations would be too many to choose from.
task::TaskConfig task_for_annotators(task::TaskConfig task);

/// Returns doccano's list "label" for a text that is not blank. Its spans count UTF-16 units.
nlohmann::ordered_json doccano_labels(const NoteResult& note, bool has_spans);

/// Returns the fields "entities" and "relations", which a project with relations imports instead.
nlohmann::ordered_json doccano_relations(const NoteResult& note);

/// Returns the .ann file for a text that is not blank. `has_attributes` turns the prefixes of kinds
/// into attributes.
std::string brat_annotations(const NoteResult& note, bool has_attributes);

/// Replaces what brat does not allow in the name of a type by '_'.
std::string brat_name(std::string name);

}  // namespace hippocrypt::app
