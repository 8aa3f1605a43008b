#pragma once
// Answers whether a model may leave the hospital. The answer is derived from the model's statement
// alone, and never from an account, so parties that have the same statement give the same answer.

#include <cstdint>
#include <string>
#include <string_view>

#include "privacy/statement/wording.hpp"

namespace hippocrypt::privacy {

enum class Release : std::uint8_t { yes, if_synthetic, after_review, no, no_model };
/// Returns the enumerator's name.
const char* to_string(Release release);

/// Is the only function that decides it.
Release release_of(const Statement& statement);

inline constexpr const char* release_question = "May this model leave the hospital?";
/// Answers that question in whole sentences.
const char* release_answer(Release release);
/// Returns the question, its answer, and a sentence for each kind of reservation behind that.
Passage release_passage(const Statement& statement);
/// Gives the answer in a line that ends with the path of the model's page.
std::string sharing_line(Release release, std::string_view page);

}  // namespace hippocrypt::privacy
