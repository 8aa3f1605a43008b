#pragma once
// Shows a count of patients as a table, as a chart and in a terminal.

#include <string>

#include "app/records/result/passage_formats.hpp"
#include "federation/evaluation/evaluation_result.hpp"

namespace hippocrypt::app {

Passage count_passage(const federation::EvaluationResult& result);

/// Returns an HTML section with a bar and an interval for each count.
std::string count_chart(const federation::EvaluationResult& result);

/// Returns the table, the statement's `sharing` line, and last the verdict.
std::string count_lines(const federation::EvaluationResult& result, const std::string& sharing);

/// Returns only the table of those lines.
std::string count_table(const federation::EvaluationResult& result);

}  // namespace hippocrypt::app
