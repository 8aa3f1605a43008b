#pragma once
// Reads a note of any form as the messages of the task generation.

#include <string>
#include <vector>

#include "model/tokenizer/chat.hpp"
#include "task/config/task_config.hpp"
#include "task/notes/note.hpp"

namespace hippocrypt::task {

using Messages = std::vector<model::ChatMessage>;

/// Holds what a model is asked about a note, and what it should answer.
struct Exchange {
  Messages asked;              ///< all that precedes the answer, as in training
  std::string reference = {};  ///< the answer to learn and to score against
  bool has_answer = false;     ///< An empty reference is then the answer "none".
};

/// Returns the turns of a conversation, the two of a pair, or a plain text as the user's turn.
/// Their texts have line feeds, and no outer white space. Answers spell each value as its list
/// names it.
std::vector<notes::Turn> turns_of(const notes::Note& note, const TaskConfig& task);

/// Returns the note's last question with its last learned answer. `asked` is empty if the question
/// is blank.
Exchange last_exchange(const notes::Note& note, const TaskConfig& task);

/// Returns a user's message without outer white space, and without the template's own words where
/// it already has them.
std::string bare_input(std::string_view message, const TaskConfig& task);

}  // namespace hippocrypt::task
