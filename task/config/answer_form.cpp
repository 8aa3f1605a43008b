#include "task/config/answer_form.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "base/placeholders.hpp"
#include "base/text_table.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "task/config/name_list.hpp"

namespace hippocrypt::task {
namespace {

constexpr std::string_view usual_answer_separator = "; ";
constexpr std::size_t most_answer_fields = 64;

/// Returns what stands between a name and its code, as it does in task.names.
std::string_view answer_code_mark() {
  static const std::string mark = fmt::format(": {}", code_mark);
  return mark;
}

struct AnswerEntry {
  std::string_view field;
  AnswerValue value;
};

/// The value's name is empty if the entry has no equals sign.
AnswerEntry parse_answer_entry(std::string_view entry) {
  const std::size_t sign = entry.find('=');
  if (sign == entry.npos) return {entry, {}};
  const std::string_view value = entry.substr(sign + 1);
  const std::size_t mark = value.rfind(answer_code_mark());
  if (mark == value.npos) return {entry.substr(0, sign), {value}};
  return {entry.substr(0, sign),
          {value.substr(0, mark), value.substr(mark + answer_code_mark().size())}};
}

std::vector<AnswerField> fields_of_template(const std::string& form) {
  const std::vector<Placeholder> places = find_placeholders(form);
  std::vector<AnswerField> fields;
  for (std::size_t i = 0; i < places.size(); ++i) {
    const std::size_t end = i + 1 < places.size() ? places[i + 1].begin : form.size();
    fields.push_back({places[i].name, form.substr(places[i].end, end - places[i].end)});
  }
  return fields;
}

/// A space does not end free text, and nothing at all ends no value.
bool can_be_split(const std::vector<AnswerField>& fields) {
  std::set<std::string_view> names;
  for (const AnswerField& field : fields) {
    if (!names.insert(field.name).second) return false;
    if (&field == &fields.back()) break;
    const bool has_only_spaces = field.after.find_first_not_of(' ') == std::string::npos;
    if (field.after.empty() || (has_only_spaces && field.values.empty())) return false;
  }
  return fields.size() <= most_answer_fields;
}

/// Returns where the field that begins `rest` ends, or npos if it has no separator.
std::size_t end_of_field(const AnswerField& field, std::string_view rest) {
  const std::string_view separator = field.separator();
  std::size_t end = rest.find(separator);
  if (field.values.empty()) return end;
  const std::size_t longest = 2 * most_task_value_bytes;
  for (std::size_t later = end; later < longest; later = rest.find(separator, later + 1)) {
    if (field.find(rest.substr(0, later)) != nullptr) end = later;
  }
  return end;
}

}  // namespace

const AnswerValue* AnswerField::find(std::string_view text) const {
  text = without_outer_spaces(text);
  if (text.empty()) return nullptr;
  const std::string key = label_key(text);
  const auto is_same = [&](std::string_view listed) {
    return listed == text || (listed.size() == key.size() && label_key(listed) == key);
  };
  // A name goes first, so that spelling an answer as listed a second time changes nothing.
  for (const auto spelling : {&AnswerValue::name, &AnswerValue::code}) {
    const auto found = std::ranges::find_if(values, is_same, spelling);
    if (found != values.end()) return &*found;
  }
  return nullptr;
}

std::string_view AnswerField::separator() const {
  const std::string_view signs = without_outer_spaces(after);
  if (signs.empty()) return after;
  const char* const begin = is_alnum(signs.front()) ? after.data() : signs.data();
  const char* const end = is_alnum(signs.back()) ? &after.back() : &signs.back();
  return {begin, end + 1};
}

bool AnswerField::has_codes() const {
  return std::ranges::any_of(values, [](const AnswerValue& one) { return !one.code.empty(); });
}

AnswerForm::AnswerForm(const TaskConfig& task)
    : entries_{task.answer_values}, answer_column_{task.answer_column} {
  const bool is_composed = !composed_columns(task.answer_column).empty();
  if (is_composed) {
    const std::string form{without_outer_spaces(typed_template(task.answer_column))};
    opening_ = form.substr(0, find_placeholders(form).front().begin);
    fields_ = fields_of_template(form);
  }
  for (const std::string& text : *entries_) {
    const AnswerEntry entry = parse_answer_entry(text);
    auto field = std::ranges::find(fields_, entry.field, &AnswerField::name);
    if (field == fields_.end()) {
      if (is_composed || fields_.size() > most_answer_fields) continue;
      if (!fields_.empty()) fields_.back().after = usual_answer_separator;
      field = fields_.insert(field, {std::string{entry.field}});
    }
    field->values.push_back(entry.value);
  }
  if (!can_be_split(fields_) || (fields_.size() < 2 && entries_->empty())) fields_.clear();
}

std::shared_ptr<const AnswerForm> AnswerForm::of(const TaskConfig& task) {
  thread_local std::shared_ptr<const AnswerForm> last;
  if (!last || last->entries_ != task.answer_values || last->answer_column_ != task.answer_column)
    last = std::make_shared<const AnswerForm>(task);
  return last;
}

bool AnswerForm::lists_every_field() const {
  const auto is_free = [](const AnswerField& field) { return field.values.empty(); };
  return !fields_.empty() && std::ranges::none_of(fields_, is_free);
}

std::string AnswerForm::joined(std::span<const std::string_view> values) const {
  std::string answer = opening_;
  for (const auto& [field, value] : std::views::zip(fields_, values))
    answer.append(value).append(field.after);
  return answer;
}

std::string AnswerForm::ending_after(std::size_t field) const {
  std::string ending;
  for (const AnswerField& later : fields_ | std::views::drop(field)) ending += later.after;
  while (!ending.empty() && is_space(ending.back())) ending.pop_back();
  return ending;
}

std::vector<AnswerPart> AnswerForm::split(std::string_view answer) const {
  std::vector<AnswerPart> parts(fields_.size());
  std::size_t begin = answer.size() - after_spaces(answer).size();
  if (const auto opening = without_outer_spaces(opening_);
      answer.substr(begin).starts_with(opening))
    begin += opening.size();
  for (const auto& [field, part] : std::views::zip(fields_, parts)) {
    std::string_view rest = answer.substr(begin);
    if (&field == &fields_.back()) {
      rest = without_outer_spaces(rest);
      if (rest.ends_with(field.separator())) rest.remove_suffix(field.separator().size());
      part = {without_outer_spaces(rest), begin};
      break;
    }
    // An answer whose first field is blank has lost the white space before that field's separator.
    const std::string_view bare = after_spaces(field.separator());
    if (after_spaces(answer.substr(0, begin)).empty() && !bare.empty() && rest.starts_with(bare)) {
      part.begin = std::exchange(begin, begin + bare.size());
      continue;
    }
    const std::size_t end = end_of_field(field, rest);
    part = {without_outer_spaces(rest.substr(0, end)), begin};
    if (end == rest.npos) break;
    begin += end + field.separator().size();
  }
  return parts;
}

std::vector<std::size_t> AnswerForm::unlisted_fields(std::string_view answer) const {
  const std::vector<AnswerPart> parts = split(answer);
  std::vector<std::size_t> places;
  for (std::size_t f = 0; f < parts.size(); ++f) {
    const bool may_be_listed = !fields_[f].values.empty() && !parts[f].text.empty();
    if (may_be_listed && fields_[f].find(parts[f].text) == nullptr) places.push_back(f);
  }
  return places;
}

std::string AnswerForm::as_listed(std::string_view answer) const { return respelled(answer, true); }

std::string AnswerForm::as_learned(std::string_view answer) const {
  return std::string{without_outer_spaces(respelled(answer, false))};
}

std::string AnswerForm::respelled(std::string_view answer, bool keeps_unlisted) const {
  if (!entries_->empty() && has_formula_guard(answer)) answer.remove_prefix(1);
  std::string text;
  std::size_t copied = 0;
  const std::vector<AnswerPart> parts = split(answer);
  for (const auto& [field, part] : std::views::zip(fields_, parts)) {
    const AnswerValue* const value = field.find(part.text);
    if (value == nullptr && (keeps_unlisted || field.values.empty() || part.text.empty())) continue;
    const auto begin = static_cast<std::size_t>(part.text.data() - answer.data());
    text.append(answer.substr(copied, begin - copied));
    if (value != nullptr) text.append(value->name);
    copied = begin + part.text.size();
  }
  return text.append(answer.substr(copied));
}

std::vector<UnlistedAnswers> unlisted_answers(
    const AnswerForm& form, const std::map<std::string, std::size_t>& notes_of_answer) {
  std::size_t all = 0;
  std::vector<std::size_t> counts(form.fields().size());
  for (const auto& [answer, notes] : notes_of_answer) {
    all += notes;
    for (const std::size_t field : form.unlisted_fields(answer)) counts[field] += notes;
  }
  std::vector<UnlistedAnswers> unlisted;
  for (const auto& [field, count] : std::views::zip(form.fields(), counts)) {
    if (count > 0) unlisted.push_back({field.name, count, 2 * count > all});
  }
  return unlisted;
}

std::vector<std::string> composed_columns(const std::string& answer_column) {
  std::vector<std::string> names;
  for (const Placeholder& one : find_placeholders(typed_template(answer_column))) {
    if (one.end - one.begin < answer_column.size()) names.push_back(one.name);
  }
  return names;
}

std::string answer_value_entry(std::string_view field, AnswerValue value) {
  return fmt::format("{}={}{}{}", field, value.name, value.code.empty() ? "" : answer_code_mark(),
                     value.code);
}

std::string answer_value_fault(const TaskConfig& task) {
  if (task.answer_values->empty()) return {};
  if (task.answer_values->size() > most_head_labels)
    return fmt::format("must have at most {} values", most_head_labels);
  const std::vector<std::string> columns = composed_columns(task.answer_column);
  for (const std::string& text : *task.answer_values) {
    const auto [field, value] = parse_answer_entry(text);
    if (!is_task_value(field) || !is_task_value(value.name) ||
        value.name != without_outer_spaces(value.name) ||
        (!value.code.empty() && !is_task_value(value.code)))
      return fmt::format("has '{}'; write FIELD=VALUE, or FIELD=VALUE: code=CODE", shown(text));
    if (!columns.empty() && !std::ranges::contains(columns, field)) {
      return fmt::format("lists the field '{}', which the answer lacks; name it as the answer does",
                         shown(field));
    }
  }
  if (!AnswerForm{task}.fields().empty()) return {};
  return fmt::format(
      "needs an answer with at most {} fields that can be told apart; name each once, with a sign "
      "such as ';' between them",
      most_answer_fields);
}

}  // namespace hippocrypt::task
