#pragma once
// Rows of the table NOTE_NLP in version 5.4 of the OMOP Common Data Model.

#include <array>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "app/inference/pipeline/pipeline.hpp"

namespace hippocrypt::app {

inline constexpr std::array note_nlp_columns{
    "note_nlp_id",   "note_id",         "section_concept_id",  "snippet",
    "offset",        "lexical_variant", "note_nlp_concept_id", "note_nlp_source_concept_id",
    "nlp_system",    "nlp_date",        "nlp_datetime",        "term_exists",
    "term_temporal", "term_modifiers"};

/// Holds what all rows of a job have in common.
struct NlpSource {
  std::string system;             ///< see nlp_system
  task::TaskConfig learned = {};  ///< by all models together; nothing else is claimed
  bool has_concepts = false;      ///< the mentions were looked up among OMOP's concepts
  std::string mark = {};  ///< of a model that is not private, which term_modifiers then carries
};

/// Returns the model's version with an ending that tells apart jobs which ask it different things.
std::string nlp_system(const Pipeline& pipeline, const std::string& model_version);

/// Returns the end of nlp_system. It is empty unless an earlier release wrote other rows for this
/// job. The beginning cannot say so, because all releases recognise a model's output by it.
std::string_view changed_rows_suffix(const Pipeline& pipeline);

NlpSource nlp_source(const Pipeline& pipeline, const std::string& model_version);

/// Holds null, a whole number or a text for each of note_nlp_columns.
using NoteNlpRow = std::array<nlohmann::ordered_json, note_nlp_columns.size()>;

/// Returns a row for each mention or label, numbered from `first_id`.
std::vector<NoteNlpRow> note_nlp_rows(const NoteResult& note, std::int64_t note_id,
                                      std::uint64_t first_id, const NlpSource& source,
                                      std::int64_t unix_time_s);

}  // namespace hippocrypt::app
