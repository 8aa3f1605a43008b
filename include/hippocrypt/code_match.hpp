#pragma once
// The code that a terminology has for a mention.

#include <cstdint>
#include <string>

namespace hippocrypt {

/// The term that fits a mention best, and its code.
struct CodeMatch {
  std::string code = {};
  std::string term = {};  ///< as the terminology spells it
  double score = 0;       ///< 1 if only case, accents, punctuation and word order differ
  std::string vocabulary = {};
  std::string domain = {};
  std::int64_t concept_id = 0;           ///< 0 unless the terminology has OMOP's concept IDs
  bool standard = false;                 ///< whether OMOP allows the concept in note_nlp_concept_id
  std::int64_t source_concept_id = 0;    ///< the concept that has the term, before any mapping
  std::int64_t standard_concept_id = 0;  ///< the standard concept that it is or maps to; 0: none
};

}  // namespace hippocrypt
