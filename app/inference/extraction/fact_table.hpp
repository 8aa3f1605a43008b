#pragma once
// The facts that a model finds in notes, as rows of CSV or JSON Lines.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "app/inference/extraction/fact_finder.hpp"
#include "notes/note.hpp"

namespace hippocrypt::app {

enum class FactFormat : std::uint8_t { csv, json_lines };

inline constexpr const char* csv_fact_header = "patient,note,kind,value,begin,end,in_note";

struct ExtractionTotals {
  std::size_t facts = 0, unplaced = 0, empty = 0, divided = 0, unanswered = 0;
};

/// Returns the rows of some notes, and adds to `totals`. Errors: those of FactFinder::find.
Result<std::vector<std::string>> fact_rows(std::span<const notes::Note> some, bool has_patients,
                                           FactFormat format, FactFinder& finder,
                                           ProgressListener& progress,
                                           const std::atomic<bool>& stop, ExtractionTotals& totals);

}  // namespace hippocrypt::app
