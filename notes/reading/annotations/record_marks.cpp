#include "notes/reading/annotations/record_marks.hpp"

#include <algorithm>
#include <utility>

#include "notes/reading/annotations/label_fields.hpp"
#include "notes/reading/annotations/label_studio.hpp"
#include "notes/reading/sources.hpp"
#include "notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::string_view span_fields[] = {"spans", "entities", "ents", "annotations"};
constexpr std::string_view class_fields[] = {"cats", "accept"};
constexpr std::string_view further_fields[] = {"answer", "relations", "completions", "predictions"};

constexpr Finding unused_predictions{"predictions",
                                     "tasks with a model's predictions, which are not used"};

/// Returns the value of a field, and an empty text if there is none.
std::string_view value_named(const std::vector<JsonField>& fields, std::string_view name) {
  const auto found = std::ranges::find(fields, name, &JsonField::name);
  if (found == fields.end() || found->type == JsonType::null) return {};
  return found->value;
}

}  // namespace

bool is_annotation_field(std::string_view name) {
  return is_among(span_fields, name) || is_among(class_fields, name) ||
         is_among(further_fields, name);
}

bool may_be_flat_task(std::string_view json) {
  return json.find("\"annotation_id\"") != std::string_view::npos &&
         json.find("\"annotator\"") != std::string_view::npos;
}

bool RecordMarks::has_role(const JsonField& field) const {
  return source_->catalogue.finder().role_of(field.name) != FieldRole::other;
}

Result<bool> RecordMarks::read_field(const JsonField& field, bool may_hold_spans, Marks& marks) {
  if (!field.is_nested() || !(may_hold_spans || is_annotation_field(field.name))) return false;
  if (has_role(field)) return false;
  if (field.name == "relations") {
    HIPPOCRYPT_TRY(const std::vector<JsonField> relations, split_json(field.value));
    source_->report.count(unused_relations, relations.size());
    return true;
  }
  if (!source_->options().label.empty()) return false;
  if (is_among(class_fields, field.name)) {
    read_labels(field.value, marks, source_->report);
  } else {
    const bool is_for_spans = is_among(span_fields, field.name);
    if (is_for_spans && field.value == "[]") return true;
    if (!is_for_spans && !may_hold_spans) return false;
    HIPPOCRYPT_TRY(const bool has_spans,
                   read_spans(field.value, source_->annotations.meanings(), marks));
    if (!has_spans) return false;
  }
  source_->name_fields({.label = field.name});
  return true;
}

Status RecordMarks::read_fields(std::vector<JsonField>& fields, bool is_flat_task, Marks& marks) {
  std::vector<JsonField> others;
  others.reserve(fields.size());
  for (JsonField& field : fields) {
    HIPPOCRYPT_TRY(const bool is_used, read_field(field, is_flat_task, marks));
    if (!is_used) others.push_back(std::move(field));
  }
  fields = std::move(others);
  return {};
}

Result<bool> RecordMarks::read_task(std::vector<JsonField>& fields, Marks& marks) {
  source_->report.format = NoteFormat::label_studio;
  const std::string_view predictions = value_named(fields, "predictions");
  if (predictions.size() > 2) source_->report.count(unused_predictions);
  std::string_view list = value_named(fields, "annotations");
  if (list.empty()) list = value_named(fields, "completions");
  const std::string& control = source_->options().label;
  bool is_control_found = false;
  HIPPOCRYPT_TRY(const bool is_kept,
                 read_task_annotations(list, control, is_control_found, marks, source_->report));
  if (!is_kept) source_->report.count(skipped_tasks);
  if (control.empty() || is_control_found) {
    source_->name_fields({.label = control.empty() ? "annotations" : control});
  }
  // A label among the data was imported with the text, and the annotators have corrected it.
  std::erase_if(fields, [&](const JsonField& field) {
    return is_annotation_field(field.name)
               ? !has_role(field)
               : control.empty() &&
                     source_->catalogue.finder().role_of(field.name) == FieldRole::label;
  });
  return is_kept;
}

Result<bool> RecordMarks::read_flat_task(std::vector<JsonField>& fields, Marks& marks) {
  source_->report.format = NoteFormat::label_studio;
  const std::string task{value_named(fields, "id")};
  const std::string annotation{value_named(fields, "annotation_id")};
  const bool is_further = !task.empty() && task == last_task_ && annotation != last_annotation_;
  last_task_ = task;
  last_annotation_ = annotation;
  if (is_further) {
    source_->report.count(further_annotators);
    return false;
  }
  marks.is_done = !annotation.empty();
  HIPPOCRYPT_TRY_VOID(read_fields(fields, true, marks));
  const auto has_regions = [](const JsonField& field) { return field.value.starts_with("[{"); };
  if (marks.mentions.empty() && std::ranges::none_of(fields, has_regions)) return true;
  for (const JsonField& field : fields) {
    if (has_role(field)) continue;
    HIPPOCRYPT_TRY_VOID(refuse_choices_without_region(field, source_->annotations.meanings()));
  }
  return true;
}

Result<bool> RecordMarks::read(std::vector<JsonField>& fields, bool is_task, Marks& marks) {
  if (source_->options().label == "none") return true;
  const auto has = [&fields](std::string_view name) {
    return std::ranges::find(fields, name, &JsonField::name) != fields.end();
  };
  const auto has_list = [&fields](std::string_view name) {
    return value_named(fields, name).starts_with('[');
  };
  if (is_task && (has_list("annotations") || has_list("completions"))) {
    return read_task(fields, marks);
  }
  if (has("annotation_id") && has("annotator")) return read_flat_task(fields, marks);
  if (std::ranges::none_of(fields, is_annotation_field, &JsonField::name)) return true;
  // Prodigy's annotators answer for each text whether its annotations are right.
  const std::string_view answer = value_named(fields, "answer");
  const bool is_refused = answer == "reject" || answer == "ignore";
  marks.is_done = answer == "accept";
  if (is_refused && has_list("spans")) {
    source_->report.count(skipped_tasks);
    return false;
  }
  if (is_refused) {
    std::erase_if(fields, [](const JsonField& field) { return field.name == "label"; });
    return true;
  }
  HIPPOCRYPT_TRY_VOID(read_fields(fields, false, marks));
  return true;
}

}  // namespace hippocrypt::notes
