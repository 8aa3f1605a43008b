// Keeps the annotations of a JSON line valid when its text is masked.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "clinical/deidentify/replace.hpp"

namespace hippocrypt::privacy {

/// Moves the spans in the field `name` of `note` to their places in `masked`, which was `text`.
/// `before` is the line before masking. Quotations in the spans, and the facts of a completion,
/// become what the masked text has there. Returns false, and changes nothing, unless each span
/// counts characters as [start, end, ...] or as an object with such fields.
bool move_spans(const nlohmann::ordered_json& before, const std::string& name,
                std::string_view text, const NoteText& masked, nlohmann::ordered_json& note);

}  // namespace hippocrypt::privacy
