#pragma once
// A note as an example of a task: its document, and the answer that annotators gave.

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/config/label_fields.hpp"
#include "task/config/task_config.hpp"
#include "task/notes/fact_place.hpp"
#include "task/notes/facts.hpp"
#include "task/notes/note.hpp"

namespace hippocrypt::task {

/// Returns the part of `note` that the task is about: its document, or else its prompt or the last
/// message of the user. Unless the note is plain, the words of the task's template or of a default
/// one are removed if they are there. The view points into the note.
std::string_view document_of(const notes::Note& note, const TaskConfig& task);

using notes::text_at;

inline bool is_blank_at(std::string_view document, notes::TextPlace place) {
  return text_at(document, place).find_first_not_of(" \t\r\n") == std::string_view::npos;
}

/// Returns the note's completion or the assistant's last message; empty for a plain note.
std::string completion_of(const notes::Note& note);

struct NoteLabels {
  std::vector<std::size_t> known;  ///< places in task.labels, ascending and each once
  std::size_t outside = 0;         ///< values that are not in the list

  /// The note can be learned from or scored: a field has exactly one label of the list, or it is
  /// coded and allows any number.
  bool is_usable = false;
  bool is_blank = false;  ///< The field is known to have no value.
};

/// Returns the note's labels. Without any, its completion is taken as its label.
NoteLabels labels_of(const notes::Note& note, const TaskConfig& task);

/// Does the same for one field, and counts the places from its first label.
NoteLabels labels_of(const notes::Note& note, const TaskConfig& task, const LabelField& field);

/// Leaves the mentions that the note is annotated for, without their other assertions.
void keep_annotated(const notes::Note& note, std::vector<notes::Mention>& mentions);

struct NoteFacts {
  std::vector<notes::Mention> facts;  ///< of the task's kinds; all, if it lists none
  /// The marked mentions of these kinds, in bytes of document_of(); empty if there are only facts.
  std::vector<notes::Mention> spans;
  std::size_t outside = 0;  ///< facts of other kinds
};

/// Returns the facts of a document, or those that a free prompt or a conversation has as its answer
/// in JSON; otherwise nothing. Like labels_of(), it leaves out what the note is not annotated for.
std::optional<NoteFacts> facts_of(const notes::Note& note, const TaskConfig& task);

std::string_view after_byte_order_mark(std::string_view text);

}  // namespace hippocrypt::task
