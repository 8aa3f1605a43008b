#pragma once
// What is measured of one model's answers, and what a verdict is made from.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "hippocrypt/notice.hpp"
#include "task/answers/answer_kind.hpp"
#include "task/config/estimate.hpp"

namespace hippocrypt::task {

/// Holds what is measured of written answers besides the measure that judges them.
struct AnswerContent {
  Estimate score = {};        ///< is an F1 of words or items, in which rare ones count most
  double against_others = 0;  ///< is that score against other patients' references
  std::size_t exact_matches = 0;
  std::optional<std::size_t> valid_json = {};  ///< is set if all references are JSON
  AnswerKind kind = AnswerKind::prose;
  double rouge = 0;  ///< is the mean ROUGE-L, whatever the kind
  std::size_t blank_references = 0;
};

struct FieldMeasure {
  std::string field, name;  ///< "accuracy", or with multi_label "micro F1"
  double value = 0;
};

/// Holds the measure on some of the patients, such as those of one hospital.
struct GroupScore {
  double value = 0;
  std::size_t cases = 0;
};

/// Here the interval is the 95 % confidence interval over patients.
struct TaskMeasure : Estimate {
  std::size_t notes = 0, patients = 0;  ///< that were scored
  double chance = 0;  ///< what guessing the same labels would score; set by task_measure
  /// Holds the measure on each draw of patients, which are the same for every model.
  std::vector<double> draws = {};
  std::size_t cases = 0;
  std::vector<FieldMeasure> fields = {};  ///< that are known in any of them
  std::string model = {};                 ///< is the name of what was scored, if it has one
  /// task_measure sets these two from Task::baselines and Task::measure_warning.
  std::vector<TaskMeasure> baselines = {};
  std::optional<Notice> warning = {};
  /// Counts the blanks and unlisted values. They are errors in `fields`, but not in `value`.
  std::size_t unlisted = 0;
  std::optional<AnswerContent> content = {};      ///< task_measure sets it from Task::content.
  std::map<std::string, GroupScore> groups = {};  ///< task_measure sets them if it is given any.
};

}  // namespace hippocrypt::task
