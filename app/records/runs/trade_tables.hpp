#pragma once
// Words the lists "answered" and "in_use" of an evaluation for the terminal, the report and the
// console.

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace hippocrypt::app {

struct TradeTable {
  std::vector<std::vector<std::string>> rows;  ///< the first is the header
  std::string caption;
};

/// Throws nlohmann's exceptions if the document is damaged.
std::vector<TradeTable> trade_tables(const nlohmann::json& document);

}  // namespace hippocrypt::app
