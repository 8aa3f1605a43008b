#pragma once
// Keeps the generation engine to the answers that task/config/answer_grammar.hpp describes.

#include "model/inference/byte_automaton.hpp"
#include "task/config/answer_form.hpp"

namespace hippocrypt::task {

/// The form must have fields.
model::ByteAutomaton answer_automaton(const AnswerForm& form);

}  // namespace hippocrypt::task
