#pragma once
// What a user asks of a model that answers only when it is sure.

#include <string>

#include "task/notes/note_file.hpp"

namespace hippocrypt::app {

/// Repeats the internal run in a folder on other notes, and returns the adapter that it has written
/// below `scratch`.
using TrainFold = Result<std::filesystem::path> (*)(const std::filesystem::path& run,
                                                    notes::NoteFile notes,
                                                    const std::filesystem::path& scratch);

struct ReviewOptions {
  std::string accuracy = {};       ///< a list of FRACTION, FIELD=FRACTION and FIELD=none
  std::string recall = {};         ///< "LABEL=FRACTION"
  std::string file = {};           ///< of the ReviewQueue; empty: that in the run's folder
  double sampling_rate = 0.05;     ///< the share of all cases that are checked
  TrainFold train_fold = nullptr;  ///< null: there is no cross-validation

  bool has_target() const { return !accuracy.empty() || !recall.empty(); }
};

}  // namespace hippocrypt::app
