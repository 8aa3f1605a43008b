#pragma once
// The answers that task.answer_values allows. Each field has a listed value or is blank. A field
// without a list has any text that lacks the first sign of its separator. A space may stand before
// the answer.

#include "task/config/answer_form.hpp"

namespace hippocrypt::task {

/// Holds the grammar in an adapter's folder.
inline constexpr const char* answer_grammar_file = "answer.gbnf";

/// Returns the sign that a field of free text cannot have, or 0. It is ASCII, because the bytes of
/// other characters occur in many letters.
std::uint8_t barred_character(const AnswerForm& form, std::size_t field);

/// Returns a grammar in GBNF, which llama.cpp and vLLM read. The form must have fields.
std::string answer_grammar(const AnswerForm& form);

}  // namespace hippocrypt::task
