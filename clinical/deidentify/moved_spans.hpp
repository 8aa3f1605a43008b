// Keeps the annotations of a JSON line valid when its text is masked.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "clinical/deidentify/replace.hpp"

namespace hippocrypt::privacy {

/// Annotation tools keep offsets in these.
inline constexpr std::string_view offset_fields[] = {"spans",  "entities",    "label",
                                                     "labels", "annotations", "tokens"};

/// Returns the names of lists such as [[14, 23, "Drug"]].
std::vector<std::string> fields_with_offsets(const nlohmann::ordered_json& note);

/// Moves the spans in the field `name` of `note` to their places in `masked`, which was `text`.
/// `before` is the line before masking. Quotations in the spans, and the facts of a completion,
/// become what the masked text has there. Returns false, and changes nothing, unless each span
/// counts characters as [start, end, ...] or as an object with such fields.
bool move_spans(const nlohmann::ordered_json& before, const std::string& name,
                std::string_view text, const NoteText& masked, nlohmann::ordered_json& note);

}  // namespace hippocrypt::privacy
