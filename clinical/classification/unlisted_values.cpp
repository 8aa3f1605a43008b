#include "clinical/classification/unlisted_values.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "clinical/classification/cases.hpp"
#include "clinical/terms/term_stems.hpp"
#include "clinical/terms/term_words.hpp"
#include "task/notes/case_value.hpp"

namespace hippocrypt::task {
namespace {

/// Each proposal is compared with all values of its field, so only so many are made.
constexpr std::size_t most_proposals = 500;

/// Holds a value's letters and numbers, so that "pT2a" is "pt 2 a", and "Grade II" is "grad 2".
struct ValueWords {
  explicit ValueWords(std::string_view value) : stems{term_stems(fold_term(value))} {
    for (const std::string& stem : stems) joined += stem;
    std::erase(joined, '.');
  }
  std::vector<std::string> stems;
  std::string joined;
};

bool is_number(const std::string& stem) { return is_digit(stem.front()); }

/// Returns how much of `value` the spelling has; 0 means that it does not look like it.
std::size_t likeness(const ValueWords& spelling, const ValueWords& value) {
  const std::string &own = spelling.joined, &other = value.joined;
  if (own.empty() || other.empty()) return 0;
  if (own == other) return SIZE_MAX;
  if (std::ranges::any_of(spelling.stems, is_negated_stem) !=
      std::ranges::any_of(value.stems, is_negated_stem))
    return 0;
  // It adds letters before or words around, as "pT2a" and "left side" do.
  const auto is_same = [&value](const std::string& written, const std::string& listed) {
    const bool may_have_prefix = &listed == value.stems.data() && value.stems.size() > 1 &&
                                 !is_number(listed) && written.size() <= listed.size() + 2;
    return may_have_prefix ? written.ends_with(listed) : written == listed;
  };
  if (std::search(spelling.stems.begin(), spelling.stems.end(), value.stems.begin(),
                  value.stems.end(), is_same) != spelling.stems.end())
    return 2 + other.size();
  // It is a code below a category, as C509 is below C50.
  if (other.size() >= 3 && is_digit(other.back()) && own.starts_with(other))
    return 2 + other.size();
  // It is only the number, as "2a" is for T2, or only the beginning, as "L" is for left.
  if (!is_number(spelling.stems.front())) return other.starts_with(own) ? 1 : 0;
  return value.stems.back() == spelling.stems.front() ? 1 : 0;
}

std::string likeliest_value(std::string_view spelling, std::span<const std::string> values,
                            std::span<const ValueWords> words) {
  const ValueWords own{spelling};
  std::string best;
  std::size_t highest = 0;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const std::size_t score = values[i] == no_value ? 0 : likeness(own, words[i]);
    if (score == highest) best.clear();
    if (score > highest) best = values[i];
    highest = std::max(highest, score);
  }
  return best;
}

std::vector<notes::ValueSpelling> proposals(const std::map<std::string, std::size_t>& counts,
                                            const std::string& field,
                                            std::span<const std::string> values) {
  std::vector<notes::ValueSpelling> rows;
  rows.reserve(counts.size());
  for (const auto& [spelling, cases] : counts) rows.push_back({field, spelling, {}, cases});
  std::ranges::stable_sort(rows, std::greater{}, &notes::ValueSpelling::cases);
  const std::vector<ValueWords> words(values.begin(), values.end());
  for (notes::ValueSpelling& row : std::span{rows}.first(std::min(rows.size(), most_proposals)))
    row.value = likeliest_value(row.spelling, values, words);
  return rows;
}

UnlistedValues unlisted_in_field(std::span<const Document> cases, const TaskConfig& task,
                                 const LabelField& field) {
  UnlistedValues found{field};
  std::vector<std::string> values;
  std::set<std::string> listed;
  for (const std::string& label : field.of(task.labels))
    listed.insert(label_key(values.emplace_back(field.value_of(label))));
  std::map<std::string, std::size_t> counts, lost;  // A lost case counts for its first value.
  for (const Document& one : cases) {
    const NoteLabels labels = labels_of(*one.note, task, field);
    if (!one.note->annotated().empty() || labels.is_blank ||
        labels.outside + labels.known.size() == 0)
      continue;
    ++found.cases;
    if (labels.outside == 0) continue;
    ++found.affected;
    std::vector<std::string> own = value_of_field(*one.note, field.name).values();
    std::erase_if(own, [&listed](const auto& value) { return listed.contains(label_key(value)); });
    for (const std::string& value : own) ++counts[value];
    if (labels.known.empty() && !own.empty()) ++lost[own.front()];
  }
  found.spellings = proposals(counts, field.name, values);
  for (const notes::ValueSpelling& row : found.spellings) {
    found.lost += lost[row.spelling];
    if (!row.value.empty()) found.misspelled += lost[row.spelling];
  }
  return found;
}

}  // namespace

std::string UnlistedValues::describe() const {
  constexpr std::size_t most_shown = 5;
  std::vector<std::string> first;
  for (const notes::ValueSpelling& row :
       std::span{spellings}.first(std::min(spellings.size(), most_shown))) {
    first.push_back(fmt::format("'{}'{}", shown(row.spelling),
                                row.value.empty() ? "" : " for '" + shown(row.value) + "'"));
  }
  return fmt::format("{} of {} cases have a value{} that task.labels does not list{}{}", affected,
                     cases, field.name.empty() ? "" : " of " + field.name,
                     first.empty() ? "" : ", such as ", fmt::join(first, ", "));
}

std::vector<UnlistedValues> unlisted_values(std::span<const notes::Note> notes,
                                            const TaskConfig& task) {
  if (task.labels.empty()) return {};
  const Documents cases = case_documents(notes, task);
  std::vector<UnlistedValues> all;
  for (const LabelField& field : label_fields(task)) {
    UnlistedValues own = unlisted_in_field(cases, task, field);
    if (own.affected > 0) all.push_back(std::move(own));
  }
  return all;
}

}  // namespace hippocrypt::task
