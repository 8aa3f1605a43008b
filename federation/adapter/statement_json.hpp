#pragma once
// Encodes a privacy statement and a model's history as JSON.

#include "federation/common/versioned_json.hpp"
#include "privacy/statement/statement.hpp"

namespace hippocrypt::federation {

inline constexpr JsonFormat statement_format{
    1, 64U << 20, 8, ": this privacy statement is damaged; copy it again", false, 5};
/// The document of a StudyOrigin is a history that has a second one inside.
inline constexpr JsonFormat study_origin_format{
    1,     64U << 20,
    9,     " is damaged or too old; ask the coordinator to update and restart the aggregator",
    false, statement_format.newest_version};

nlohmann::ordered_json clauses_json(const privacy::Clauses& clauses);
/// Returns the status, the headline and its figures, with which statement_json begins.
nlohmann::ordered_json headline_json(const privacy::Statement& statement);
nlohmann::ordered_json statement_json(const privacy::Statement& statement);

nlohmann::ordered_json history_json(const privacy::ModelHistory& history);
/// Reads what history_json has written. It must be called within visit_json.
privacy::ModelHistory history_in(const nlohmann::json& value);

}  // namespace hippocrypt::federation
