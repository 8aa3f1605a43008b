#pragma once
// What every party knows about a type of task. It needs neither notes nor a tokenizer, so the
// aggregator links it too.

#include <string>
#include <string_view>
#include <vector>
#include "task/config/counts.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::task {

/// Describes the public list of values that a task asks about.
struct ValueList {
  const char* key = nullptr;  ///< in [task], and as a flag; null: the task has no list
  std::vector<std::string> TaskConfig::*values = nullptr;
  const char* title = "";    ///< asks a user for it
  const char* example = "";  ///< follows the message that the key is missing
};

/// Holds what the lengths of sequences are derived from, in tokens.
struct SequenceLengths {
  std::size_t window = 0;  ///< the default; 0: a window fills a sequence
  std::size_t copies = 1;  ///< of the window in a sequence; 2 where the answer quotes it
  std::size_t answer = 0;  ///< besides quotations and the names of labels
};

/// Holds what the recipe takes from the task. Released values never change.
struct RecipeValues {
  double clip = 0.1;
  const char* clip_reason = "below most gradients' norms, so that patients weigh the same";
  double step_share = 1;
  bool gains_from_more_steps = false;  ///< where there are many patients
  // From version 5 on:
  bool has_answer_rules = false;  ///< A decoder may get a measured factor, and more steps.
  bool weighs_answers = false;    ///< A frequent answer counts less once it is learned.
};

struct TaskType {
  std::string name;
  /// Returns what the model learns, as in "to extract drugs".
  std::string (*purpose)(const TaskConfig&) = nullptr;
  /// Returns the same for a model card, as in "information extraction of drugs".
  std::string (*description)(const TaskConfig&) = nullptr;
  CountLayout (*counts)(const TaskConfig&) = nullptr;
  bool has_answers = true;  ///< false: the notes themselves are learned, and scored by their loss
  /// A long note is divided into windows. Otherwise it is shortened, and stays one example.
  bool has_windows = true;
  bool has_free_answers = false;  ///< An answer is any text, and no labels or facts.
  std::string_view default_template = text_placeholder;
  std::vector<const char*> keys = {};  ///< of [task], besides those that all types have
  ValueList list = {};
  SequenceLengths lengths = {};
  RecipeValues recipe = {};
  const char* command = "";  ///< writes the task's table
  /// Says why no note can be learned from, and the remedy.
  const char* no_answers = "no note has an answer; annotate the notes";
  /// Continues "some notes are left out, because they have".
  const char* missing_answer = "no answer; annotate them";

  bool has_key(std::string_view key) const;
};

const TaskType& text_type();
const TaskType& extraction_type();
const TaskType& classification_type();
const TaskType& assertion_type();
const TaskType& generation_type();

/// Returns these five, and those that add_task has appended.
std::vector<const TaskType*>& task_types();
std::vector<std::string> type_names();

/// Returns null for an unknown name.
const TaskType* find_type(std::string_view name);

/// Returns the text type if no task is declared.
const TaskType& type_of(const TaskConfig& task);

/// Returns the declared type, or else the first whose list is filled, or else an empty text.
std::string implied_type(const TaskConfig& task);

inline CountLayout count_layout(const TaskConfig& task) { return type_of(task).counts(task); }

}  // namespace hippocrypt::task
