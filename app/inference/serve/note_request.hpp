#pragma once
// Reads the notes of a request, within its limits.

#include <cstddef>
#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "app/inference/writers/result_rows.hpp"

namespace hippocrypt::app {

inline constexpr std::size_t most_served_body_bytes = std::size_t{4} << 20;
inline constexpr std::size_t most_served_notes = 1000;
inline constexpr std::size_t most_served_note_characters = 200'000;
inline constexpr std::size_t most_served_values = 150'000;  ///< in the JSON of a request
inline constexpr std::size_t most_served_id_characters = 200;

/// Holds what a request asks the model, and how the answers become its reply.
struct NoteRequest {
  std::vector<notes::Note> input = {};
  std::function<Result<nlohmann::ordered_json>(const std::vector<NoteResult>&)> reply = {};
  std::string version = {};  ///< of the reply; empty: the service's own
  std::string warning = {};  ///< for the log

  /// Errors: out_of_range (too many notes), limit_exceeded (too long a note).
  Status add(const std::string& text);
};

/// Returns null unless `object` is an object that has the field.
const nlohmann::json& request_field(const nlohmann::json& object, const std::string& name);

/// Reads one note or {"notes": [...]}. The reply has the rows of `table`, which must outlive it.
/// Errors: malformed, those of NoteRequest::add.
Result<NoteRequest> read_table_request(const nlohmann::json& body, const ResultRows& table,
                                       bool keeps_markup);

}  // namespace hippocrypt::app
