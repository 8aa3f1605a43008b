#pragma once
// The part of `plan` that says where to multiply.

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "app/planning/placement/choice.hpp"

namespace hippocrypt::app {

/// What the user says about a line and a server that cannot be measured.
struct AssumedServer {
  double megabits = 0;  ///< of one more row; 0: none
  double speed = 10;    ///< times that of this machine
};

struct PlacementTable {
  struct Row {
    double megabits = 0;
    bool is_measured = false;
    federation::Placement home, server;  ///< `home` has as few blocks at the server as possible
    federation::Placement chosen;        ///< by "auto"
  };
  std::vector<Row> rows;
  std::size_t blocks = 0, server_blocks = 0;  ///< of the model, and of the run as it is configured
  bool is_automatic = false;
  std::optional<double> break_even_megabits;
  std::string assumptions;
};

PlacementTable placement_table(const federation::FederationConfig& config,
                               const model::ModelConfig& shape, const Survey& found,
                               AssumedServer assumed);
/// The table's times assume patients of the greatest length. Beside a measured time they would be a
/// second forecast, so with `is_relative` they are shown as multiples of the first local one.
std::string placement_text(const PlacementTable& table, bool is_relative);
nlohmann::ordered_json placement_json(const PlacementTable& table);

}  // namespace hippocrypt::app
