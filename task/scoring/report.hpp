#pragma once
// What `eval` and the console say about the predictions for notes with known answers.

#include <fmt/format.h>
#include <nlohmann/json.hpp>
#include "task/prediction.hpp"
#include "task/scoring/prediction_table.hpp"

namespace hippocrypt::task {

/// Holds what one model is asked, and then its answers.
struct ScoredModel {
  Request request;
  Documents documents;
  Predictions predictions = {};
  std::string name = {};
};

struct ReportInput {
  const ScoredNotes& scored;
  Request request;
  ProgressListener& progress;  ///< hears warnings
  std::vector<ScoredModel> models = {};
  std::optional<PredictionTable> table = {};  ///< is scored in place of models
  std::size_t detailed = 0;                   ///< the model whose details are shown
  bool is_brief = false;                      ///< the text has only the main tables
  bool has_filtered_kinds = false;            ///< the notes were read without some kinds of fact

  /// Returns a text such as "80 notes of 20 held-out patients".
  std::string scope(std::size_t notes, std::size_t patients) const {
    return fmt::format("{} notes of {} {}patients", notes, patients,
                       scored.are_heldout ? "held-out " : "");
  }
};

struct Report {
  nlohmann::ordered_json json;
  std::string text = {};

  void remark(std::size_t count, const char* what) {
    if (count > 0) text += fmt::format("{} {}\n", count, what);
  }
};

struct Mistake {
  /// Is "missed", "spurious", "wrong boundary", "wrong kind", "wrong assertion", "wrong label",
  /// "missed link", "spurious link", "different answer", "cut answer" or "new number".
  std::string error;
  std::string kind = {}, value = {};  ///< of the annotated mention, or else of the predicted one
  std::string expected = {}, predicted = {};  ///< what differs: words, kinds or labels
  notes::TextPlace place = {};                ///< of `value`; empty: the whole document
};

/// Is the version of the JSON of a Report, which a run keeps as TYPE.json.
inline constexpr std::uint64_t report_version = 1;
inline constexpr std::uint64_t field_report_version = 2;  ///< of a task with named fields

}  // namespace hippocrypt::task
