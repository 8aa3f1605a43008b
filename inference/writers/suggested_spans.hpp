#pragma once
// Suggestions for doccano and brat. Neither tool exports whether somebody has read a text, so each
// text gets the mark notes::unreviewed_mark, which its annotator deletes.

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "inference/pipeline/note_result.hpp"

namespace hippocrypt::app {

/// Returns doccano's list "label" for a text that is not blank. Its spans count UTF-16 units.
nlohmann::ordered_json doccano_labels(const NoteResult& note, std::string_view text,
                                      bool has_spans);

/// Returns the .ann file for a text that is not blank.
std::string brat_annotations(const NoteResult& note, std::string_view text);

/// Replaces what brat does not allow in the name of a type by '_'.
std::string brat_name(std::string name);

}  // namespace hippocrypt::app
