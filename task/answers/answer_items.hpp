#pragma once
// Reads a written answer as a value: a code, a list or JSON.

#include <string>
#include <string_view>
#include <vector>

namespace hippocrypt::task {

/// Returns whether the text is a JSON object or array. A bare number or word is no sign of JSON.
bool is_json_document(std::string_view text);

/// Returns whether two texts have the same characters, or are JSON documents of the same value.
bool is_exact_match(std::string_view reference, std::string_view answer);

/// Returns the sorted items of a text, with their repeats. Each keeps its signs, digits and case.
/// An item of JSON is a value or an element of an array, together with the keys that lead to it.
std::vector<std::string> answer_items(std::string_view text);

}  // namespace hippocrypt::task
