#pragma once
// What `eval` and the console say about the predictions for notes with known answers.

#include <fmt/format.h>
#include <functional>
#include <nlohmann/json.hpp>
#include "task/prediction.hpp"
#include "task/scoring/prediction_table.hpp"
#include "task/scoring/task_measure.hpp"

namespace hippocrypt::task {

/// Holds what one model is asked, and then its answers.
struct ScoredModel {
  Request request;
  Documents documents;
  Predictions predictions = {};
  std::string name = {};
};

/// Describes the findings that a user wants counted in written answers.
struct ListedFindings {
  std::shared_ptr<const TermList> terms;
  /// Returns the code that a match shares with its synonyms, or an empty text.
  std::function<std::string(const notes::Mention&)> code_of;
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
  std::optional<ListedFindings> findings = {};

  /// Returns a text such as "80 notes of 20 held-out patients".
  std::string scope(std::size_t notes, std::size_t patients) const {
    return fmt::format("{} notes of {} {}patients", notes, patients,
                       scored.are_heldout ? "held-out " : "");
  }
};

struct Report {
  nlohmann::ordered_json json;
  std::string text = {};
  /// Has one for each model if the report has computed all that a verdict needs, and else none.
  std::vector<TaskMeasure> measures = {};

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
