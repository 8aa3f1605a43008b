#include "app/inference/writers/result_rows.hpp"

#include <fmt/ranges.h>

#include "app/inference/writers/answer_columns.hpp"
#include "clinical/writers/link_columns.hpp"
#include "task/notes/origin_marks.hpp"

namespace hippocrypt::app {

ResultRows::ResultRows(const Pipeline& pipeline, RowOptions options)
    : task_{pipeline.task()},
      per_window_{options.per_window},
      triage_{pipeline.models().triage},
      mark_{options.mark.value_or(pipeline.models().row_mark())} {
  if (pipeline.writer() != nullptr) {
    of_answers_ = answer_columns(task_);
    if (pipeline.request().json_schema.empty()) add_answer_fields(task_, of_answers_);
    for (const LabelColumn& column : of_answers_) names_.push_back(column.name);
  } else if (pipeline.classifies()) {
    if (per_window_) names_ = {"begin", "end", "tokens"};
    if (!per_window_) of_labels_ = label_columns(task_, triage_ != nullptr, options.kept_fields);
    for (const task::LabelField& field : fields_) {
      names_.push_back(field.column());
      if (is_too_wide(task_, field) && !per_window_ && !options.has_all_probabilities) continue;
      for (std::size_t i = 0; i < field.size; ++i) shown_labels_.push_back(field.first + i);
    }
    for (const LabelColumn& column : of_labels_) names_.push_back(column.name);
    for (const std::size_t label : shown_labels_) names_.push_back("p_" + task_.labels[label]);
  } else {
    for (const MentionColumn& column : mention_columns()) {
      if (column.is_shown != nullptr && !column.is_shown(pipeline.models())) continue;
      of_mentions_.push_back(column);
    }
    std::ranges::move(link_columns(task_), std::back_inserter(of_mentions_));
    for (const MentionColumn& column : of_mentions_) names_.push_back(column.name);
  }
  if (!mark_.empty()) names_.emplace_back(notes::origin_field);
}

/// Appends all columns about labels to `cells`; without probabilities, it appends none.
Cells ResultRows::label_row(Cells cells, const NoteResult& result,
                            std::span<const LabelProbability> labels,
                            std::span<const double> probabilities) const {
  if (probabilities.empty()) return cells;
  for (std::size_t index = 0; const task::LabelField& field : fields_) {
    Cell chosen = Cell::array();
    for (const LabelProbability& one : labels) {
      if (one.label.starts_with(field.prefix())) chosen.push_back(field.value_of(one.label));
    }
    const bool is_undecided = result.is_open(index) && !result.reviewed.contains(index);
    const bool is_blank = is_undecided || (chosen.empty() && !field.multi_label);
    ++index;
    cells.push_back(is_blank ? Cell{} : field.multi_label ? chosen : chosen.front());
  }
  for (const LabelColumn& column : of_labels_) cells.push_back(column.cell(result));
  for (const std::size_t i : shown_labels_) cells.emplace_back(as_in_table(probabilities[i]));
  return cells;
}

std::vector<Cells> ResultRows::unmarked_rows(const NoteResult& result) const {
  std::vector<Cells> rows;
  if (!of_answers_.empty()) {
    Cells& cells = rows.emplace_back();
    for (const LabelColumn& column : of_answers_) cells.push_back(column.cell(result));
  }
  for (const notes::Mention& mention : result.mentions) {
    Cells& cells = rows.emplace_back();
    for (const MentionColumn& column : of_mentions_) {
      Cell& cell = cells.emplace_back(column.cell(mention, result));
      if (cell.is_number_float()) cell = as_in_table(cell.get<double>());
    }
  }
  if (task_.labels.empty()) return rows;
  if (!per_window_) {
    rows.push_back(label_row({}, result, result.labels, result.probabilities));
    return rows;
  }
  const CharacterIndex characters{result.document};
  for (std::size_t w = 0; w < result.by_window.size(); ++w) {
    const task::WindowLabels& window = result.by_window[w];
    const notes::TextPlace place = characters_at(characters, window.place);
    rows.push_back(label_row({place.begin, place.end, window.tokens}, result,
                             result.window_labels.at(w), window.probabilities));
  }
  if (rows.empty()) rows.push_back(label_row({nullptr, nullptr, 0}, result, {}, {}));
  return rows;
}

std::vector<Cells> ResultRows::rows(const NoteResult& result) const {
  std::vector<Cells> all = unmarked_rows(result);
  for (Cells& cells : all) {
    cells.resize(names_.size());
    if (!mark_.empty()) cells.back() = mark_;
  }
  return all;
}

nlohmann::ordered_json ResultRows::objects(const NoteResult& result) const {
  auto objects = nlohmann::ordered_json::array();
  for (Cells& cells : rows(result)) objects.push_back(row_object(names_, std::move(cells)));
  return objects;
}

nlohmann::ordered_json row_object(std::span<const std::string> names, Cells cells) {
  // An object's operator[] would search all earlier keys, of which there may be thousands.
  Cell::object_t object;
  object.reserve(cells.size());
  for (std::size_t i = 0; i < cells.size(); ++i) object.emplace_back(names[i], std::move(cells[i]));
  return object;
}

std::string cell_text(const Cell& cell) {
  if (cell.is_null()) return {};
  if (cell.is_boolean()) return cell.get<bool>() ? "yes" : "no";
  if (cell.is_number_float() && std::isfinite(cell.get<double>())) {
    char text[32];  // This is what dump() prints, without the cost of its serializer.
    return {text, nlohmann::detail::to_chars(text, std::end(text), cell.get<double>())};
  }
  if (cell.is_number()) return cell.dump();
  if (cell.is_string()) return cell.get<std::string>();
  if (!cell.empty() && cell.front().is_object())
    return cell.dump(-1, ' ', false, Cell::error_handler_t::replace);
  std::vector<std::string> texts;
  std::ranges::transform(cell, std::back_inserter(texts), cell_text);
  return fmt::to_string(fmt::join(texts, "; "));
}

}  // namespace hippocrypt::app
