#pragma once

#include <memory>

#include "federation/client/data/run_notes.hpp"
#include "federation/client/training/work_report.hpp"

namespace hippocrypt::federation {

/// Holds what a run lends to its hospitals besides the configuration. Each member may be empty.
struct HospitalResources {
  std::shared_ptr<RunNotes> notes = {};         ///< null: the configuration's files are read
  std::shared_ptr<GradientEngine> engine = {};  ///< the external one, if it is running
  task::TokenMemo* tokens = nullptr;            ///< shared with other runs of this model
  UnitScorer scorer = {};  ///< without one, updates lack the counts of [evaluation]
  WorkListener on_work = {};
  bool pairs_losses = false;    ///< The verdict will need Hospital::patient_losses.
  BeforeStep before_step = {};  ///< also precedes each private evaluation
};

}  // namespace hippocrypt::federation
