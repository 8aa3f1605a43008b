#pragma once
// Shows a scored model at work: some notes with their mentions, and all its errors.

#include <span>
#include <string>

#include "app/inference/pipeline/pipeline.hpp"
#include "app/inference/writers/table_format.hpp"
#include "app/records/runs/model_examples.hpp"
#include "task/scoring/report.hpp"

namespace hippocrypt::app {

/// The model's documents point into `notes`. Without `keys`, the notes are numbered. Those of
/// patients who have withdrawn are left out. Errors: those of withdrawn_for_run.
Result<ModelExamples> examples_of(const PipelineModels& models, const task::ScoredModel& model,
                                  std::span<const notes::Note> notes,
                                  std::span<const task::NoteKey> keys = {});

/// Returns a row for each error. The column `offset` counts the characters of `passage` before it.
std::string error_table(const ModelExamples& examples, const TableFormat& format,
                        const std::string& mark);

/// Writes the notes that have errors for an annotation tool, each with the model's suggestions and
/// the field "errors". Errors: those of withdrawn_for_run, Pipeline::for_task and
/// write_note_table.
Status write_error_tasks(const PipelineModels& models, const task::ScoredModel& model,
                         const task::ScoredNotes& scored, const std::string& file,
                         const std::string& format, const std::atomic<bool>& stop);

/// Returns the first examples of the task generation, with the model's answers as `after`. It
/// passes over the documents that are `withdrawn`.
std::vector<ComparedAnswer> compared_answers(const task::ScoredModel& model,
                                             const std::vector<bool>& withdrawn = {});

/// Adds an earlier model's answers to the same examples as `before`.
void add_answers_before(std::span<const ComparedAnswer> earlier, ModelExamples& examples);

}  // namespace hippocrypt::app
