#pragma once
// hippocrypt deidentify: what its two halves share.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/support/progress.hpp"
#include "clinical/deidentify/files/identifier_model.hpp"
#include "hippocrypt/model.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/origin_marks.hpp"
#include "task/notes/read_options.hpp"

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

  ModelOptions model;
  std::string rule_set;  ///< empty: neutral with a model, otherwise english
  std::optional<double> threshold;
  std::vector<std::string> categories;

  bool evaluate = false;  ///< The fields below are for the evaluation.
  std::uint64_t seed = 1;
  std::size_t note_count = 2000;
  std::string part = "heldout";
  std::string i2b2;  ///< a folder of i2b2 2014 XML files instead of the synthetic corpus
  bool misses = false;
};

/// Opens the model, if the flags name one; `progress` must outlive it. `kinds` are those of the
/// annotated notes. Errors: invalid_config, and those of the model.
Result<privacy::Finders> open_finders(const DeidentifyFlags& flags, Progress& progress,
                                      std::set<std::string> kinds = {},
                                      notes::OriginMarks* origins = nullptr);

/// Lists the values of --rule-set in the order of RuleChoice.
inline constexpr std::array<std::string_view, 4> rule_set_names{"english", "neutral", "none",
                                                                "auto"};

/// Replaces the identifiers of a note file, which leaves as JSON Lines. Errors: invalid_config, io,
/// and those of deidentify_file.
Status deidentify_notes(const DeidentifyFlags& flags);

/// Searches a corpus with known identifiers and prints recall and precision a category. Errors:
/// those of the corpus; cancelled.
Status evaluate_deidentify(const DeidentifyFlags& flags);

/// What the command does not promise; printed by --help and beside every figure.
extern const char* const deidentify_limits;

}  // namespace hippocrypt::cli
