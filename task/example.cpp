#include "task/example.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/trim.hpp"
#include "task/config/annotated.hpp"
#include "task/config/assertions.hpp"
#include "task/config/label_spellings.hpp"
#include "task/config/task_type.hpp"
#include "task/notes/case_value.hpp"
#include "task/notes/prompt_pair.hpp"

namespace hippocrypt::task {
namespace {

std::string_view last_turn_of(const notes::Note& note, notes::Role role) {
  const auto turn = std::find_if(note.turns.rbegin(), note.turns.rend(),
                                 [role](const notes::Turn& one) { return one.role == role; });
  return turn == note.turns.rend() ? std::string_view{} : std::string_view{turn->text};
}

/// Returns what stands in the place of the document, if `prompt` has the template's own words.
std::optional<std::string_view> inside_template(std::string_view prompt, std::string_view form) {
  const std::size_t at = form.find(text_placeholder);
  const std::string_view before = form.substr(0, at);
  const std::string_view after = form.substr(at + text_placeholder.size());
  const std::size_t own = before.size() + after.size();
  if (own == 0 || prompt.size() < own) return {};
  if (!prompt.starts_with(before) || !prompt.ends_with(after)) return {};
  return prompt.substr(before.size(), prompt.size() - own);
}

/// A template may have words before and behind a document with facts, if it ends like their
/// question.
std::string_view annotated_document(std::string_view text, std::string_view form) {
  const std::size_t behind = form.size() - form.find(text_placeholder) - text_placeholder.size();
  const std::size_t kept = form.size() - std::min(behind, notes::facts_question.size());
  if (!notes::facts_question.ends_with(form.substr(kept))) return text;
  return inside_template(text, form.substr(0, kept)).value_or(text);
}

/// Returns the field's size if the value is not among its labels.
std::size_t place_of_value(std::string_view value, const TaskConfig& task,
                           const LabelField& field) {
  const auto labels = field.of(task.labels);
  const auto value_of = [skipped = field.prefix().size()](std::string_view label) {
    return label.substr(skipped);
  };
  // Nearly all values are spelled as in the list, which may have thousands.
  auto found = std::ranges::find(labels, value, value_of);
  if (found == labels.end()) {
    if (const std::size_t place = place_of_other_spelling(value, task, field); place < field.size)
      return place;
    found = std::ranges::find(labels, label_key(value),
                              [&](std::string_view label) { return label_key(value_of(label)); });
  }
  return static_cast<std::size_t>(found - labels.begin());
}

}  // namespace

std::string_view after_byte_order_mark(std::string_view text) {
  constexpr std::string_view mark = "\xEF\xBB\xBF";
  return text.substr(text.starts_with(mark) ? mark.size() : 0);
}

std::string_view document_of(const notes::Note& note, const TaskConfig& task) {
  if (note.is_plain()) return after_byte_order_mark(note.text);
  if (note.has_facts())
    return annotated_document(after_byte_order_mark(note.text), template_of(task));
  const std::string_view prompt = after_byte_order_mark(
      note.turns.empty() ? std::string_view{note.prompt} : last_turn_of(note, notes::Role::user));
  if (const auto document = inside_template(prompt, template_of(task))) return *document;
  for (const TaskType* type : task_types()) {
    if (const auto document = inside_template(prompt, type->default_template)) return *document;
  }
  return prompt;
}

std::string completion_of(const notes::Note& note) {
  if (!note.turns.empty()) return std::string{last_turn_of(note, notes::Role::assistant)};
  return note.is_plain() ? std::string{} : notes::prompt_pair(note).completion;
}

NoteLabels labels_of(const notes::Note& note, const TaskConfig& task, const LabelField& field) {
  NoteLabels labels;
  const auto is_taken = [&](std::string_view value) {
    const std::size_t place = place_of_value(value, task, field);
    if (place == field.size) return after_spaces(value).empty();
    if (!is_annotated(note.annotated(), task, task.labels[field.first + place])) return false;
    labels.known.push_back(place);
    return true;
  };
  const notes::CaseValue stated = value_of_field(note, field.name);
  if (!stated.is_known()) return labels;
  const auto values =
      note.known().labels.empty() ? std::vector{completion_of(note)} : stated.values();
  // The only column is also blank in notes that nobody has labelled, so its task must opt in.
  labels.is_blank = values.empty() || (values.size() == 1 && values.front().empty() &&
                                       place_of_value(no_value, task, field) < field.size);
  if (labels.is_blank) is_taken(no_value);
  // The reader may divide "Carcinoma, ductal" at its comma, but the list may have it as one label.
  if (values.size() == 1 || !is_taken(fmt::format("{}", fmt::join(values, ", ")))) {
    for (const std::string& value : values) labels.outside += is_taken(value) ? 0U : 1U;
  }
  std::sort(labels.known.begin(), labels.known.end());
  labels.known.erase(std::unique(labels.known.begin(), labels.known.end()), labels.known.end());
  const auto is_taught = [&](const auto& label) {
    return is_annotated(note.annotated(), task, label);
  };
  labels.is_usable = field.multi_label
                         ? std::ranges::any_of(field.of(task.labels), is_taught)
                         : labels.known.size() == 1 && (field.name.empty() || labels.outside == 0);
  return labels;
}

NoteLabels labels_of(const notes::Note& note, const TaskConfig& task) {
  NoteLabels all;
  for (const LabelField& field : label_fields(task)) {
    const NoteLabels own = labels_of(note, task, field);
    for (const std::size_t place : own.known) all.known.push_back(field.first + place);
    all.outside += own.outside;
    all.is_usable |= own.is_usable;
  }
  return all;
}

void keep_annotated(const notes::Note& note, std::vector<notes::Mention>& mentions) {
  if (note.annotated().empty()) return;
  for (notes::Mention& one : std::exchange(mentions, {})) {
    auto kind = annotated_kind(note.annotated(), one.kind);
    if (kind) mentions.emplace_back(std::move(one)).kind = std::move(*kind);
  }
}

std::optional<NoteFacts> facts_of(const notes::Note& note, const TaskConfig& task) {
  NoteFacts found{note.known().facts, {}, 0};
  if (!note.has_facts()) {
    auto stated = notes::parse_facts(completion_of(note));
    if (!stated) return {};
    found.facts = std::move(*stated);
  }
  const auto is_outside = [&task](const notes::Mention& one) { return !has_kind(task, one.kind); };
  found.outside = std::erase_if(found.facts, is_outside);
  keep_annotated(note, found.facts);
  if (!note.turns.empty()) return found;
  const std::string_view document = document_of(note, task);
  const std::string& marked = note.has_facts() ? note.text : note.prompt;
  const auto offset = static_cast<std::size_t>(document.data() - marked.data());
  for (const notes::Mention& mention : note.known().mentions) {
    const auto [begin, end] = mention.span();
    if (is_outside(mention) || begin < offset || end > offset + document.size()) continue;
    found.spans.emplace_back(mention).place = notes::TextPlace{begin - offset, end - offset};
  }
  keep_annotated(note, found.spans);
  return found;
}

}  // namespace hippocrypt::task
