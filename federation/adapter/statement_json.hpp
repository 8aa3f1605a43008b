#pragma once
// Encodes a privacy statement and a model's history as JSON.

#include "federation/common/versioned_json.hpp"
#include "privacy/statement/statement.hpp"

namespace hippocrypt::federation {

inline constexpr JsonFormat statement_format{
    1, 64U << 20, 8, ": this privacy statement is damaged; copy it again", false, 5};

nlohmann::ordered_json clauses_json(const privacy::Clauses& clauses);
/// Returns the status, the headline and its figures, with which statement_json begins.
nlohmann::ordered_json headline_json(const privacy::Statement& statement);
nlohmann::ordered_json statement_json(const privacy::Statement& statement);

bool has_picked_checkpoint(const privacy::ModelHistory& history);
/// Returns the oldest version of statement_format that can hold the history.
std::uint64_t history_version(const privacy::ModelHistory& history);
nlohmann::ordered_json history_json(const privacy::ModelHistory& history);
/// Reads what history_json has written. It must be called within visit_json.
privacy::ModelHistory history_in(const nlohmann::json& value);

}  // namespace hippocrypt::federation
