#pragma once
// What a model says about one note, gathered from that note's rows of a task's table.

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "task/codes/terminology.hpp"
#include "task/config/assertions.hpp"
#include "task/table.hpp"

namespace hippocrypt::app {

/// Holds a task's table, with what the formats must know about the models behind it.
struct NoteWork : task::TableWork {
  task::TaskConfig learned = {};  ///< by all models together, whichever kinds are asked for
  std::string details = {};       ///< see MentionDetails::digest
};

struct NoteMention {
  std::string kind, value;
  std::size_t begin = 0, end = 0;  ///< characters of the note; equal if the value is not in it
  double confidence = 0;
  task::AssertionSet decided = 0;  ///< the assertions that a model could have given it
  std::optional<task::CodeMatch> code = {};
  std::vector<std::string> attributes = {};  ///< see make_attributes

  /// Moves the prefixes of the kind into `attributes`.
  void make_attributes();
};

struct NoteLabel {
  std::string name;
  double probability = 0;
};

struct NoteResult {
  std::vector<NoteMention> mentions = {};
  std::vector<NoteLabel> labels = {};  ///< the chosen ones
  /// The confidence of the least certain mention or decision about a label; 1 without any.
  double confidence = 1;
  std::string task_suffix = {};  ///< see nlp_system_suffix
  bool has_concepts = false;     ///< the mentions were looked up among OMOP's concepts
};

/// Returns the end of nlp_system, which tells apart jobs that ask one model for different things.
std::string nlp_system_suffix(const NoteWork& work);

/// Returns the task as annotators see it. With a head for assertions, these are attributes and no
/// kind has a prefix, because all combinations would be too many to choose from.
task::TaskConfig task_for_annotators(task::TaskConfig task);

/// `rows` are all rows of one note, from a table of facts or from one of labels per note.
NoteResult note_result(const NoteWork& work, std::span<const task::TableRow> rows);

}  // namespace hippocrypt::app
