#pragma once
// The content of a run's shareable result, as plain text.

#include <string>
#include <vector>

#include "federation/adapter/adapter_record.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "federation/evaluation/evaluation_result.hpp"

namespace hippocrypt::app {

/// Holds only what an adapter's folder does.
struct SharedResult {
  std::string run;
  federation::AdapterRecord record;
  federation::AdapterStatement statement;
  federation::EvaluationResult evaluation;
};

struct ResultSection {
  std::string heading;
  std::vector<std::string> paragraphs = {};
  std::vector<std::vector<std::string>> table = {};  ///< begins with the header; may be empty
  std::vector<std::string> items = {};               ///< of a list
};

std::vector<ResultSection> result_sections(const SharedResult& result);

}  // namespace hippocrypt::app
