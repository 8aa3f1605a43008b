#include "inference/writers/result_rows.hpp"

#include <fmt/ranges.h>

#include "inference/writers/link_columns.hpp"

namespace hippocrypt::app {

ResultRows::ResultRows(const Pipeline& pipeline, bool per_window)
    : task_{pipeline.task()}, per_window_{per_window} {
  if (pipeline.classifies()) {
    if (per_window) names_ = {"begin", "end", "tokens"};
    for (const task::LabelField& field : fields_) names_.push_back(field.column());
    for (const std::string& label : task_.labels) names_.push_back("p_" + label);
    return;
  }
  for (const MentionColumn& column : mention_columns()) {
    if (column.is_shown != nullptr && !column.is_shown(pipeline.models())) continue;
    of_mentions_.push_back(column);
  }
  std::ranges::move(link_columns(task_), std::back_inserter(of_mentions_));
  for (const MentionColumn& column : of_mentions_) names_.push_back(column.name);
}

bool ResultRows::remove_column(std::string_view name) {
  std::erase_if(of_mentions_, [name](const MentionColumn& column) { return column.name == name; });
  return std::erase(names_, name) > 0;
}

/// Appends the fields and the probabilities to `cells`; without probabilities, they are null.
Cells ResultRows::label_row(Cells cells, std::span<const LabelProbability> labels,
                            std::span<const double> probabilities) const {
  for (const task::LabelField& field : fields_) {
    if (probabilities.empty()) break;
    Cell chosen = Cell::array();
    for (const LabelProbability& one : labels) {
      if (one.label.starts_with(field.prefix())) chosen.push_back(field.value_of(one.label));
    }
    cells.push_back(field.multi_label ? chosen : chosen.front());
  }
  for (const double probability : probabilities) cells.emplace_back(as_in_table(probability));
  cells.resize(names_.size());
  return cells;
}

std::vector<Cells> ResultRows::rows(const NoteResult& result) const {
  std::vector<Cells> rows;
  for (const notes::Mention& mention : result.mentions) {
    Cells& cells = rows.emplace_back();
    for (const MentionColumn& column : of_mentions_) {
      Cell& cell = cells.emplace_back(column.cell(mention, result));
      if (cell.is_number_float()) cell = as_in_table(cell.get<double>());
    }
  }
  if (task_.labels.empty()) return rows;
  if (!per_window_) return {label_row({}, result.labels, result.probabilities)};
  const CharacterIndex characters{result.document};
  for (std::size_t w = 0; w < result.by_window.size(); ++w) {
    const task::WindowLabels& window = result.by_window[w];
    const notes::TextPlace place = characters_at(characters, window.place);
    rows.push_back(label_row({place.begin, place.end, window.tokens}, result.window_labels.at(w),
                             window.probabilities));
  }
  if (rows.empty()) rows.push_back(label_row({nullptr, nullptr, 0}, {}, {}));
  return rows;
}

nlohmann::ordered_json ResultRows::objects(const NoteResult& result) const {
  auto objects = nlohmann::ordered_json::array();
  for (Cells& cells : rows(result)) {
    auto& object = objects.emplace_back();
    for (std::size_t i = 0; i < cells.size(); ++i) object[names_[i]] = std::move(cells[i]);
  }
  return objects;
}

std::string cell_text(const Cell& cell) {
  if (cell.is_null()) return {};
  if (cell.is_boolean()) return cell.get<bool>() ? "yes" : "no";
  if (cell.is_number()) return cell.dump();
  if (cell.is_string()) return cell.get<std::string>();
  if (!cell.empty() && cell.front().is_object())
    return cell.dump(-1, ' ', false, Cell::error_handler_t::replace);
  return fmt::to_string(fmt::join(cell.get<std::vector<std::string>>(), "; "));
}

}  // namespace hippocrypt::app
