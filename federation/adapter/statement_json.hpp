#pragma once
// Encodes a privacy statement and a model's history as JSON.

#include <nlohmann/json_fwd.hpp>

#include "privacy/statement/statement.hpp"

namespace hippocrypt::federation {

nlohmann::ordered_json clauses_json(const privacy::Clauses& clauses);
nlohmann::ordered_json statement_json(const privacy::Statement& statement);

nlohmann::ordered_json history_json(const privacy::ModelHistory& history);
/// Reads what history_json has written. It must be called within visit_json.
privacy::ModelHistory history_in(const nlohmann::json& value);

}  // namespace hippocrypt::federation
