#pragma once
// A case is what has labels: a note, or several notes of one patient.

#include "task/prediction.hpp"

namespace hippocrypt::task {

/// Returns a document for each case; without labels, each note is one. It is the first note with a
/// text, if there is any.
Documents case_documents(std::span<const notes::Note> notes, const TaskConfig& task);

/// Returns a document for each note of these cases, in order.
Documents documents_of_notes(std::span<const Document> cases, const TaskConfig& task);

/// Returns the labels' probabilities for all these notes together. If they `are_one_case`, a
/// trained head gives what it computes for that case in training.
Prediction combine_notes(const TaskConfig& task, std::span<const Prediction> notes,
                         bool are_one_case);

}  // namespace hippocrypt::task
