#pragma once
// hippocrypt deidentify: what its two halves share.

#include <cstdint>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"
#include "notes/read_options.hpp"

namespace hippocrypt::cli {

struct DeidentifyFlags {
  std::string input;
  std::string out = "-";
  std::string mode = "tag";
  std::string key;
  std::string report;
  std::vector<std::string> fields;  ///< searched besides the texts
  notes::ReadOptions reading;
  bool strict = false;
  bool day_first = false;
  bool json = false;

  bool evaluate = false;  ///< The fields below are for the evaluation.
  std::uint64_t seed = 1;
  std::size_t note_count = 2000;
  std::string part = "heldout";
  std::string i2b2;  ///< a folder of i2b2 2014 XML files instead of the synthetic corpus
  bool misses = false;
};

/// Replaces the identifiers of a note file, which leaves as JSON Lines. Errors: invalid_config, io,
/// and those of deidentify_file.
Status deidentify_notes(const DeidentifyFlags& flags);

/// Searches a corpus with known identifiers and prints recall and precision a category. Errors:
/// those of the corpus; cancelled.
Status evaluate_deidentify(const DeidentifyFlags& flags);

/// What the command does not promise; printed by --help and beside every figure.
extern const char* const deidentify_limits;

}  // namespace hippocrypt::cli
