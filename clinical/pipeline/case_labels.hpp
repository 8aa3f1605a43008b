#pragma once
// Chooses labels, and classifies cases and patients by all their notes together.

#include "app/inference/pipeline/pipeline.hpp"

namespace hippocrypt::app {

/// Fills in the labels of a result and of its windows, and its confidence.
void choose_labels(const task::TaskConfig& task, NoteResult& result);

/// Returns the result of several notes together (task::combine_notes).
NoteResult combine_results(const task::TaskConfig& task, std::span<const NoteResult> results,
                           bool are_one_case = true);

/// Returns a result for each group, and advances `progress` by one for each. A patient's notes need
/// not be one case. Errors: those of Pipeline::run.
Result<std::vector<NoteResult>> classify_groups(const Pipeline& pipeline,
                                                std::span<const NoteList> groups, bool are_cases,
                                                ProgressListener& progress);

/// Advances a stage whose steps are groups, as their notes are read.
class GroupProgress final : public ProgressListener {
 public:
  GroupProgress(ProgressListener& stage, std::size_t groups, std::size_t notes)
      : stage_{stage}, groups_{groups}, notes_{notes} {}
  void advance_tokens(std::uint64_t count, std::uint64_t tokens) override {
    const std::uint64_t before = done_ * groups_ / notes_;
    done_ += count;
    stage_.advance_tokens(done_ * groups_ / notes_ - before, tokens);
  }

 private:
  ProgressListener& stage_;
  std::uint64_t groups_, notes_, done_ = 0;
};

}  // namespace hippocrypt::app
