#include "clinical/registry/label_columns.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "clinical/annotations/label_fields.hpp"
#include "clinical/registry/case_columns.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/fields.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

/// Takes a field and its column off a list. The name of a column may hold commas and '=' too.
NamePair take_label_column(std::string_view& rest, std::span<const std::string> names) {
  std::size_t longest = 0;
  for (const std::string& name : names) longest = std::max(longest, name.size());
  const std::size_t first = std::min(rest.find(','), rest.size());
  for (std::size_t end = std::min(rest.size(), first + longest);; --end) {
    if (end < rest.size() && rest[end] != ',') continue;
    const std::string_view part = rest.substr(0, end);
    NamePair pair{part};
    if (place_of_field(names, part)) {
      pair.left = pair.right = without_outer_spaces(part);
      std::ranges::replace(pair.left, '=', '_');
    } else if (end > first && (part.find('=') > first || !place_of_field(names, pair.right))) {
      continue;
    }
    rest.remove_prefix(std::min(end + 1, rest.size()));
    return pair;
  }
}

/// Takes a cell without labels in a coded row. Only that row decides, and no other patient's.
bool means_none(const ReadOptions& options, const std::string& field, std::string_view cell) {
  return is_in_record(cell) && (cell.empty() || has_word("na n/a nan null .", lower(cell))) &&
         !is_not_recorded(options, field, "") &&
         std::ranges::count(options.asked.unknown_blanks, field) == 0;
}

}  // namespace

LabelColumns::LabelColumns(std::string_view label, const ReadOptions& options,
                           std::span<const std::string> names) {
  const auto add = [&](const std::string& column, const std::string& owner) {
    const auto first = place_of_field(names, column);
    for (std::size_t i = 0; first && i < names.size(); ++i) {
      if (i != *first && (names[i] != names[*first] || reads_by_note(options))) continue;
      places.push_back(i);
      owners_.push_back(owner);
    }
    return first.has_value();
  };
  const std::vector<std::string>& asked = options.asked.fields;
  are_classes_ = label.empty() && asked.empty();
  if (are_classes_) {
    for (const std::string& name : label_names_of(options)) {
      if (!add(name, name)) missing_ = name;
    }
    if (places.empty()) missing_.reset();  // The names are those of numbered classes.
  }
  while (!label.empty()) {
    auto [field, column] = take_label_column(label, names);
    if (const auto known = place_of_field(asked, field)) field = asked[*known];
    if (field.empty() || !add(column, field)) missing_ = column;
    if (std::ranges::count(fields, field) == 0) fields.push_back(field);
  }
  for (const std::string& field : asked) {
    if (std::ranges::count(fields, field) == 0 && add(field, field)) fields.push_back(field);
  }
  for (const std::string& rule : options.not_recorded) {
    const std::string field = rule.substr(0, rule.find('='));
    if (field != rule && !place_of_field(fields, field) && !place_of_field(asked, field) &&
        !place_of_field(names, field))
      missing_ = field;
  }
  if (fields.size() != 1 || !asked.empty()) return;
  fields.clear();
  std::ranges::fill(owners_, "");
}

void LabelColumns::read(const Cells& cells, const ReadOptions& options, CaseLabels& labels,
                        NoteFileReport& report) const {
  std::vector<std::size_t> blanks;
  bool is_coded = false;
  for (std::size_t i = 0; i < places.size(); ++i) {
    const std::string_view cell = cells[places[i]];
    const std::string& owner = owners_[i];
    if (are_classes_) {
      if (const auto is_set = class_in_cell(cell, report))
        labels.add("", *is_set ? CaseValue{std::vector{owner}} : CaseValue::none());
    } else if (is_not_recorded(options, owner, cell)) {
      continue;
    } else if (auto values =
                   labels_in_cell(cell, options, report, owner.empty() ? "" : owner + '=')) {
      labels.add(owner, CaseValue{std::move(*values)});
      is_coded = true;
    } else if (means_none(options, owner, cell)) {
      blanks.push_back(i);
    }
  }
  if (!is_coded) return;
  for (const std::size_t i : blanks) labels.add(owners_[i], CaseValue::none());
}

Status LabelColumns::check(std::span<const std::string> names) const {
  if (!missing_) return {};
  return Error{Errc::invalid_config,
               fmt::format("there is no column {}; the columns are {}{}", shown(*missing_),
                           list_names(names, 40),
                           fields.empty() ? ""
                                          : "; if a hospital lacks this field, list the fields "
                                            "with --fields or task.fields instead of --label")};
}

bool names_label_column(const ReadOptions& options, std::string_view name) {
  return lists_column(options.label, name) || place_of_field(options.asked.fields, name);
}

void drop_repeated_labels(std::vector<std::string>& labels) {
  if (labels.size() < 2) return;
  std::set<std::string> seen;
  std::erase_if(labels, [&seen](const std::string& label) {
    return seen.size() > max_case_labels || !seen.insert(label).second;
  });
}

}  // namespace hippocrypt::notes
