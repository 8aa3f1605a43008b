#pragma once
// Counts what a table holds, and words the summary of it.

#include <cstdint>
#include <map>

#include "app/inference/pipeline/pipeline.hpp"

namespace hippocrypt::app {

/// Holds the figures of a summary by name. They are stored with the rows, so that they cover the
/// whole table after an interruption too.
using TableCounts = std::map<std::string, std::uint64_t>;

/// `per` is that of TableOptions.
void count_result(const Pipeline& pipeline, const std::string& per, const NoteResult& result,
                  TableCounts& counts);

/// Returns whole lines about the finished table.
std::string table_summary(const Pipeline& pipeline, const std::string& per, TableCounts counts);

}  // namespace hippocrypt::app
