// Points out what one hospital's notes never mark. Only a setting may act on that, because a single
// patient could otherwise decide what all the others teach.

#include <fmt/ranges.h>

#include <algorithm>

#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "task/config/links.hpp"
#include "task/example.hpp"
#include "task/survey.hpp"

namespace hippocrypt::task {

std::string quoted_values(std::vector<std::string> values) {
  for (std::string& value : values) value = '\'' + shown(value) + '\'';
  constexpr std::size_t most = 20;
  if (values.size() > most + 1) {
    values[most] = fmt::format("{} more", values.size() - most);
    values.resize(most + 1);
  }
  return word_list(values, "or");
}

bool TaskSurvey::is_in_file(const ValueTally& tally, std::size_t file) const {
  const auto first = tally.patients.lower_bound(first_patients_.at(file));
  return first != tally.patients.end() && *first < first_patients_.at(file + 1);
}

std::vector<Notice> TaskSurvey::link_warnings(std::size_t file, const TaskConfig& task,
                                              AnnotatedValues annotated) const {
  std::vector<Notice> warnings;
  for (const LinkType& type : link_types(task.links)) {
    std::set<std::string> names;  // of the links between its kinds
    for (const auto& [name, pairs] : links_) {
      for (const auto& [kinds, tally] : pairs) {
        const bool fits = (type.leads_from(kinds.first) && type.leads_to(kinds.second)) ||
                          (type.leads_from(kinds.second) && type.leads_to(kinds.first));
        if (fits && is_in_file(tally, file)) names.insert(name);
      }
    }
    if (names.contains(type.name) || !is_annotated(annotated, task, type.name)) continue;
    const std::string remedy =
        names.empty() ? "take it out of task.links and use `extract --link`, or leave it out of "
                        "the notes' option `annotated`"
                      : "they call such links " + quoted_values({names.begin(), names.end()}) +
                            ", so give that name in NAME=FROM:TO";
    warnings.push_back(Notice::warning(
        "never_marked", fmt::format("the notes never mark the link '{}' between its kinds, so they "
                                    "teach the model to link nothing; {}",
                                    type.name, remedy)));
  }
  return warnings;
}

std::vector<std::string> TaskSurvey::unmarked_values(std::size_t file,
                                                     const TaskConfig& task) const {
  std::set<std::string> marked;
  for (const auto* tallies : {&kinds_for(task), &assertions_}) {
    for (const auto& [value, tally] : *tallies) {
      if (is_in_file(tally, file)) marked.insert(value);
    }
  }
  notes::Note note;
  for (const auto& [cell, tally] : cells()) {
    if (!is_in_file(tally, file)) continue;
    note.annotate({.labels = cell});
    for (const std::size_t label : labels_of(note, task).known) marked.insert(task.labels[label]);
  }
  std::vector<std::string> values = task_values(task);
  values.resize(values.size() - link_types(task.links).size());  // See link_warnings.
  std::erase_if(values, [&marked](const std::string& value) { return marked.contains(value); });
  return values;
}

std::vector<Notice> TaskSurvey::annotation_warnings(std::size_t file, const TaskConfig& task,
                                                    AnnotatedValues annotated,
                                                    bool has_head) const {
  std::vector<Notice> warnings;
  if (file + 1 >= first_patients_.size()) return warnings;
  warnings = link_warnings(file, task, annotated);
  const std::vector<std::string> left_out = unannotated_values(annotated, task);
  if (!left_out.empty()) {
    warnings.push_back(Notice::info(
        "not_annotated", "the option `annotated` says that the notes are not annotated for " +
                             quoted_values(left_out) + ", which they neither teach nor score"));
  }
  // Where a note has exactly one label, a label that no note has is simply not true of them.
  // Nor does any hospital use all of thousands of codes, and a field that it lacks is unknown.
  if (!task.labels.empty() &&
      (!task.multi_label || !task.fields.empty() || task.labels.size() > many_labels))
    return warnings;
  std::vector<std::string> unmarked = unmarked_values(file, task), marked = task_values(task);
  std::erase_if(marked, [&](const auto& value) { return std::ranges::count(unmarked, value) > 0; });
  std::erase_if(unmarked, [&](const auto& value) { return !is_annotated(annotated, task, value); });
  if (unmarked.empty() || marked.empty()) return warnings;
  warnings.push_back(Notice::warning(
      "never_marked",
      fmt::format(
          "the notes never mark {}, so they teach the model not to find that; if they are "
          "not annotated for it, {}list what they are annotated for, as in notes = "
          "{{path = \"...\", annotated = {}}} (in `study accept`: --notes with --annotated)",
          quoted_values(unmarked), has_head ? "" : "train an encoder and ", marked)));
  return warnings;
}

}  // namespace hippocrypt::task
