#pragma once
// Reads notes in which identifiers are annotated, to score de-identification on them.

#include "base/progress_listener.hpp"
#include "clinical/deidentify/corpus/generate.hpp"
#include "clinical/deidentify/kinds.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::app {

struct MarkedIdentifiers {
  std::vector<privacy::GoldNote> notes = {};
  std::set<std::string> kinds = {};  ///< also those that are kept
};

/// Returns the held-out notes, or all if the file has no split. Errors: those of
/// read_scored_notes; invalid_config (nothing is annotated).
Result<MarkedIdentifiers> read_marked_identifiers(const std::string& path,
                                                  notes::ReadOptions reading,
                                                  const privacy::KindCategories& categories,
                                                  ProgressListener& progress);

}  // namespace hippocrypt::app
