// Keeps what few patients have out of a task that was found in real notes.

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text_table.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "task/config/task_type.hpp"
#include "task/survey.hpp"

namespace hippocrypt::task {

std::map<std::string, std::string> TaskSurvey::common_labels() const {
  std::map<std::string, std::map<std::string, ValueTally>> spellings_by_key;
  for (const auto& [cell, tally] : cells()) {
    for (const std::string& value : cell) {
      spellings_by_key[label_key(value)][std::string{without_outer_spaces(value)}].add(tally);
    }
  }
  std::map<std::string, std::string> common;
  for (const auto& [key, spellings] : spellings_by_key) {
    ValueTally all;
    for (const auto& [spelling, tally] : spellings) all.add(tally);
    if (all.is_rare()) continue;
    const auto usual = std::ranges::max_element(
        spellings, {}, [](const auto& one) { return one.second.patients.size(); });
    common[key] = usual->second.is_rare() ? key : usual->first;
  }
  return common;
}

Result<std::string> TaskSurvey::leave_out_rare(TaskConfig& task, const TaskConfig& given) const {
  std::vector<std::string> rare;
  if (given.assertions.empty()) {
    for (const std::string& name : std::exchange(task.assertions, {}))
      (assertions_.at(name).is_rare() ? rare : task.assertions).push_back(name);
  }
  if (rare.empty()) return leave_out_rare_values(task, given);
  const std::string text = fmt::format(
      "fewer than {} patients have a mention that is {}, and such assertions are left out because "
      "they can identify a patient, so these mentions are learned as present; give --assertions if "
      "a list was agreed on without looking at "
      "the notes",
      few_patients, word_list(rare, "or"));
  if (task.assertions.empty() && task.kinds.empty()) return Error{Errc::invalid_config, text};
  HIPPOCRYPT_TRY(const std::string others, leave_out_rare_values(task, given));
  return others.empty() ? text : others + "; " + text;
}

Result<std::string> TaskSurvey::leave_out_rare_values(TaskConfig& task,
                                                      const TaskConfig& given) const {
  if (!task.fields.empty()) return leave_out_rare_of_fields(task, given);
  const auto& list = type_of(task).list;
  if (list.key == nullptr || task.type == assertion_type().name) return std::string{};
  const bool has_labels = task.type == classification_type().name;
  std::vector<std::string>& values = task.*list.values;
  std::vector<std::string> rare;
  if ((given.*list.values).empty()) {
    const auto labels = common_labels();
    const auto& kinds = kinds_for(task);
    for (const std::string& value : std::exchange(values, {})) {
      if (is_listed(value)) {
        values.push_back(value);
      } else if (has_labels ? !labels.contains(label_key(value))
                            : !kinds.contains(value) || kinds.at(value).is_rare()) {
        rare.push_back(value);
      } else {
        values.push_back(has_labels ? labels.at(label_key(value)) : value);
      }
    }
  }
  if (task.multi_label && !given.multi_label) task.multi_label = !with_several(task).is_rare();
  if (rare.empty()) return std::string{};
  const bool suffices = values.size() >= (has_labels && !task.multi_label ? 2U : 1U);
  std::string text = fmt::format(
      "fewer than {0} patients have {1}, and such {2} are left out because they can identify a "
      "patient{3}; give --{2} if a list was agreed on without looking at the notes",
      few_patients, quoted_values(rare), list.key, suffices ? "" : ", so too few remain");
  if (suffices) return text;
  return Error{Errc::invalid_config, text + ", or --task text"};
}

}  // namespace hippocrypt::task
