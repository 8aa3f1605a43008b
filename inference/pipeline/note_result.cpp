#include "inference/pipeline/note_result.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/sha256.hpp"
#include "hippocrypt/check.hpp"
#include "task/facts/assertion.hpp"

namespace hippocrypt::app {
namespace {

/// Finds the cells of a row by their columns' names.
struct NamedCells {
  const NoteWork& work;
  const task::TableRow& row;

  bool has(const std::string& name) const {
    return std::ranges::count(work.columns, name) > 0 && !(*this)(name).is_null();
  }
  const nlohmann::ordered_json& operator()(const std::string& name) const {
    const auto column = std::ranges::find(work.columns, name);
    HIPPOCRYPT_CHECK(column != work.columns.end(), "a table of neither facts nor labels");
    return row.cells[static_cast<std::size_t>(column - work.columns.begin())];
  }
};

NoteMention mention_in_row(const NamedCells& cell) {
  const bool is_placed = cell("in_note").get<bool>();
  NoteMention mention{cell("kind").get<std::string>(), cell("value").get<std::string>(),
                      is_placed ? cell("begin").get<std::size_t>() : 0,
                      is_placed ? cell("end").get<std::size_t>() : 0,
                      task::as_in_table(cell("confidence").get<double>())};
  const task::TaskConfig& learned = cell.work.learned;
  // A head cannot judge a value that is not in the note.
  if (is_placed || learned.assertions.empty())
    mention.decided = task::assertions_taught_by(learned, mention.kind);
  if (!cell.has("code")) return mention;
  task::CodeMatch code{cell("code").get<std::string>(), cell("term").get<std::string>(),
                       task::as_in_table(cell("code_score").get<double>())};
  if (cell.has("vocabulary")) cell("vocabulary").get_to(code.vocabulary);
  if (cell.has("concept_id")) cell("concept_id").get_to(code.concept_id);
  if (cell.has("is_standard")) cell("is_standard").get_to(code.standard);
  mention.code = std::move(code);
  return mention;
}

}  // namespace

void NoteMention::make_attributes() {
  attributes = task::names_of_assertions(task::assertions_of_kind(kind));
  kind = std::string{task::bare_kind(kind)};
}

std::string nlp_system_suffix(const NoteWork& work) {
  const std::string asked = fmt::format("{}{}{}", work.task.kinds, work.task.labels, work.details);
  return '-' + to_hex(sha256(as_bytes(asked))).substr(0, 8);
}

task::TaskConfig task_for_annotators(task::TaskConfig task) {
  if (task.assertions.empty()) return task;
  task.assertions = task::names_of_assertions(task::assertions_taught_by(task));
  for (const std::string& kind : std::exchange(task.kinds, {})) {
    const std::string_view bare = task::bare_kind(kind);
    if (std::ranges::count(task.kinds, bare) == 0) task.kinds.emplace_back(bare);
  }
  return task;
}

NoteResult note_result(const NoteWork& work, std::span<const task::TableRow> rows) {
  NoteResult result{.task_suffix = nlp_system_suffix(work),
                    .has_concepts = std::ranges::count(work.columns, "concept_id") > 0};
  const auto add_confidence = [&result](double value) {
    result.confidence = std::min(result.confidence, task::as_in_table(value));
  };
  for (const task::TableRow& row : rows) {
    const NamedCells cell{work, row};
    if (work.columns.front() == "kind") {
      result.mentions.push_back(mention_in_row(cell));
      add_confidence(result.mentions.back().confidence);
      continue;
    }
    const nlohmann::ordered_json& chosen = cell("label");  // A single label is a range of one.
    if (chosen.is_null()) continue;
    for (const std::string& label : work.task.labels) {
      const auto probability = cell("p_" + label).get<double>();
      if (std::find(chosen.begin(), chosen.end(), label) != chosen.end()) {
        result.labels.push_back({label, task::as_in_table(probability)});
        add_confidence(probability);
      } else if (work.task.multi_label) {
        add_confidence(1 - probability);
      }
    }
  }
  return result;
}

}  // namespace hippocrypt::app
