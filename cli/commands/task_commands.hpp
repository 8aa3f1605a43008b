#pragma once
// What the commands of all tasks share.

#include "app/inference/scoring/evaluation.hpp"
#include "app/inference/tables/note_table.hpp"
#include "cli/support/flags.hpp"

namespace hippocrypt::cli {

struct TableFlags {
  ModelOptions model;
  TableOptions table;
  task::Request request;  ///< flags.type names the task
};

void add_assertion_flag(CLI::App& command, std::string& run);
/// Adds --assertion and the flags of terms and codes.
void add_mention_flags(CLI::App& command, ModelOptions& options);

/// Adds --accuracy and the other flags of answering only when sure.
void add_review_flags(CLI::App& command, app::ReviewOptions& options);

/// Adds the notes, --output, --format, --keep, --batch, --restart and the flags for reading notes.
/// Call it after the command's own flags, as add_note_flags.
void add_table_flags(CLI::App& command, TableOptions& options);
/// Adds those of them that every table has, which are --output, --state, --keep and --restart.
void add_output_flags(CLI::App& command, TableOptions& options);

CLI::Option* add_instruction_flag(CLI::App& command, task::TaskConfig& flags);

/// Adds --instruction and --window, which say how a decoder is asked for a written answer.
void add_answer_flags(CLI::App& command, task::TaskConfig& flags);

/// Writes or continues the table of a task's predictions, and prints its summary.
Status write_task_table(const TableFlags& flags);

/// Adds the flags that choose models and notes. The flags for reading notes are left to the caller.
EvaluationOptions& add_task_eval_flags(CLI::App& command, int& exit_code);

}  // namespace hippocrypt::cli
