#include "task/notes/reading/json_record.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/chat_messages.hpp"
#include "task/notes/reading/chat_record.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/reading/patient_id.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/suggestions.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding nested_patients{.key = "nested_patient",
                                  .words = "notes whose patient stands among their metadata",
                                  .changes_reading = true};
constexpr Finding structured_inputs{.key = "structured_input",
                                    .words = "notes whose input is JSON, which the prompt keeps",
                                    .changes_reading = true};
constexpr Finding numbers_as_text{.key = "numbers_as_text",
                                  .words = "numbers and booleans that are read as text",
                                  .differs_in_earlier_run = true};

bool is_metadata_field(std::string_view name) {
  return name == "meta" || name == "metadata" || name == "data" || name == "_";
}

bool has_json_field(const std::vector<JsonField>& fields, std::string_view name) {
  return std::ranges::find(fields, name, &JsonField::name) != fields.end();
}

/// Returns whether a field has one of the roles from `first` to `last`.
bool has_json_role(const std::vector<JsonField>& fields, const FieldCatalogue& catalogue,
                   FieldRole first, FieldRole last) {
  return std::ranges::any_of(fields, [&](const JsonField& field) {
    const FieldRole role = catalogue.finder().role_of(field.name);
    return role >= first && role <= last;
  });
}

/// A record without a text of its own may have it under "data": as an object with all fields in
/// Label Studio's tasks, and as a string in doccano's older exports. Returns true for a task.
Result<bool> lift_data(std::vector<JsonField>& fields, NoteSource& source) {
  FieldCatalogue& catalogue = source.catalogue;
  const auto data = std::ranges::find(fields, "data", &JsonField::name);
  if (data == fields.end()) return false;
  if (has_json_role(fields, catalogue, FieldRole::text, FieldRole::messages)) return false;
  if (data->type == JsonType::string && source.options().text.empty() &&
      (has_json_field(fields, "label") || has_json_field(fields, "labels") ||
       has_json_field(fields, "entities"))) {
    source.name_fields({.text = std::exchange(data->name, "text")});
    return false;
  }
  if (data->type != JsonType::object) return false;
  HIPPOCRYPT_TRY(std::vector<JsonField> inner, split_json(data->value));
  fields.erase(data);
  // The ids of a task are the tool's own, and say nothing about patients.
  std::erase_if(fields, [&](const JsonField& field) {
    return !field.is_nested() && catalogue.finder().role_of(field.name) == FieldRole::other;
  });
  const auto outer = static_cast<std::ptrdiff_t>(std::min<std::size_t>(fields.size(), max_columns));
  for (JsonField& field : inner) {
    const auto end = fields.begin() + outer;
    if (std::ranges::find(fields.begin(), end, field.name, &JsonField::name) == end) {
      fields.push_back(std::move(field));
    }
  }
  return true;
}

/// Adds the fields among the metadata that name the patient, may do so, or are named by the user.
Status lift_metadata(std::vector<JsonField>& fields, NoteSource& source) {
  const auto is_metadata = [&source](const JsonField& field) {
    return field.type == JsonType::object && is_metadata_field(field.name) &&
           (field.name != "_" || !source.options().has_first_rules());
  };
  if (std::ranges::none_of(fields, is_metadata)) return {};
  FieldCatalogue& catalogue = source.catalogue;
  const ReadOptions& options = source.options();
  const bool has_patient = has_json_role(fields, catalogue, FieldRole::patient, FieldRole::patient);
  const auto is_named = [&options](const std::string& name) {
    return name == options.patient || name == options.note || name == options.split ||
           name == options.label;
  };
  constexpr std::size_t most_lifted = 16;
  std::vector<JsonField> lifted;
  for (const JsonField& outer : fields) {
    if (!is_metadata(outer)) continue;
    HIPPOCRYPT_TRY(std::vector<JsonField> inner, split_json(outer.value));
    for (JsonField& field : inner) {
      if (field.name.empty() || lifted.size() == most_lifted) continue;
      if (is_named(outer.name + '.' + field.name)) field.name.insert(0, outer.name + '.');
      const FieldRole role = catalogue.finder().role_of(field.name);
      const bool may_name_patient =
          role == FieldRole::patient ||
          (role == FieldRole::other && rank_id_name(field.name).kind != IdName::none);
      if (!is_named(field.name) && (has_patient || !may_name_patient)) continue;
      if (has_json_field(lifted, field.name)) continue;
      lifted.push_back(std::move(field));
    }
  }
  for (JsonField& field : lifted) {
    if (has_json_field(fields, field.name)) continue;
    const bool is_patient = catalogue.role_of(field.name) == FieldRole::patient;
    if (is_patient && field.type != JsonType::null) source.report.count(nested_patients);
    fields.push_back(std::move(field));
  }
  return {};
}

/// Takes an abstract for the text of a record that has no other.
void lift_abstract(std::vector<JsonField>& fields, NoteSource& source) {
  const auto is_abstract = [](const JsonField& field) { return is_abstract_name(field.name); };
  if (std::ranges::count_if(fields, is_abstract) != 1 || !source.options().text.empty()) return;
  if (has_json_role(fields, source.catalogue, FieldRole::text, FieldRole::messages)) return;
  const auto found = std::ranges::find_if(fields, is_abstract);
  if (source.catalogue.finder().wants(found->name)) return;
  source.name_fields({.text = std::exchange(found->name, "text")});
}

/// Holds fields as a table's row does.
struct JsonCells {
  std::vector<std::string> names, values;

  void add(std::string name, const JsonField& field) {
    names.push_back(std::move(name));
    values.push_back(field.type == JsonType::null ? "" : field.value);
  }
};

/// A field among the metadata can be kept as "NAME" or as "meta.NAME".
Result<SideValues> read_side_fields(const std::vector<JsonField>& fields, NoteSource& source) {
  SideFields& side = source.side_fields;
  JsonCells cells;
  for (const JsonField& field : fields) {
    if (side.wants(field.name)) cells.add(field.name, field);
  }
  for (const std::string& kept : source.options().kept_fields) {
    for (const JsonField& outer : fields) {
      if (outer.type != JsonType::object || !is_metadata_field(outer.name)) continue;
      if (place_of_field(cells.names, kept)) break;
      const auto is_kept = [&](const std::string& name) {
        return name == kept || outer.name + '.' + name == kept;
      };
      HIPPOCRYPT_TRY(const std::vector<JsonField> inner, split_json(outer.value, is_kept));
      if (!inner.empty()) cells.add(kept, inner.front());
    }
  }
  return side.read(cells.names, cells.values, source.file().path);
}

Status take_label_object(std::string_view json, std::size_t line, NoteSource& source) {
  HIPPOCRYPT_TRY(const std::vector<JsonField> fields, split_json(json));
  JsonCells cells;
  for (const JsonField& field : fields) cells.add(field.name, field);
  count_short_export(cells.names, source.report);
  return source.clinical->add_label_row(cells.names, cells.values, line);
}

/// Gathers the fields of an object as a record.
class RecordBuilder {
 public:
  RecordBuilder(NoteSource& source, Marks marks, SideValues side) : source_{&source} {
    record_.side = std::move(side);
    record_.marks = std::move(marks);
  }

  /// Errors: malformed (a field given twice).
  Status add(JsonField field);
  /// Errors: those of FieldCatalogue::choose and NoteSource::take.
  Status take(std::size_t line);

 private:
  void keep(JsonField field) {
    record_.names.push_back(std::move(field.name));
    record_.values.push_back(std::move(field.value));
  }
  void note_problem(std::string what) {
    if (problem_.empty()) problem_ = std::move(what);
  }
  void note_wrong_type(const JsonField& field, FieldRole role);
  void add_messages(JsonField field);
  void add_part(JsonField field, FieldRole role);
  bool has(FieldRole role) const { return (roles_ >> static_cast<unsigned>(role) & 1U) != 0; }

  NoteSource* source_;
  Record record_;
  std::uint32_t roles_ = 0;            // a bit for each role of the text's parts that are kept
  std::vector<JsonField> structures_;  // parts of a text that are no strings
  std::size_t watched_ = 0;
  bool has_number_as_patient_ = false, has_null_answer_ = false;
  std::string null_text_;  // the name of a field for the text that is there, but null
  std::string problem_;    // why a field for the text could not be used
};

void RecordBuilder::note_wrong_type(const JsonField& field, FieldRole role) {
  note_problem(fmt::format("field '{}' is {}; it must be {}{}", shown(field.name),
                           to_string(field.type),
                           role == FieldRole::messages ? "a list" : "a string",
                           field.is_nested() ? ", and a list of notes the whole file" : ""));
}

void RecordBuilder::add_messages(JsonField field) {
  const bool is_named = simplified(field.name) == simplified(source_->options().text) ||
                        source_->catalogue.finder().is_trained_column(field.name);
  if (is_named && field.type == JsonType::string) return keep(std::move(field));
  // A table that was read from CSV has its lists as strings.
  if (field.type == JsonType::string) {
    const Result<bool> is_printed = convert_python_messages(field.value, *source_);
    if (!is_printed) return note_problem(is_printed.error().detail);
    if (*is_printed || begins_with_message(field.value, source_->options()))
      field.type = JsonType::array;
  }
  if (field.type != JsonType::array) return note_wrong_type(field, FieldRole::messages);
  auto turns = read_messages(field.value, *source_);
  if (!turns) return note_problem(turns.error().detail);
  record_.turns = std::move(*turns);
  roles_ |= 1U << static_cast<unsigned>(FieldRole::messages);
  keep({.name = std::move(field.name)});
}

void RecordBuilder::add_part(JsonField field, FieldRole role) {
  if (field.type == JsonType::null) {
    has_null_answer_ |= is_answer_role(role);
    if (null_text_.empty()) null_text_ = std::move(field.name);
  } else if (role == FieldRole::messages) {
    add_messages(std::move(field));
  } else if (field.type == JsonType::string) {
    roles_ |= 1U << static_cast<unsigned>(role);
    keep(std::move(field));
  } else if (role == FieldRole::text ||
             (!field.is_nested() && source_->options().is_of_earlier_run)) {
    note_wrong_type(field, role);
  } else if (role != FieldRole::input || (field.value != "[]" && field.value != "{}")) {
    structures_.push_back(std::move(field));
  }
}

Status RecordBuilder::add(JsonField field) {
  constexpr std::size_t most_fields = 64, most_watched = 16;
  const FieldRole role = source_->catalogue.role_of(field.name);
  const FieldFinder& finder = source_->catalogue.finder();
  const bool is_of_pair = role == FieldRole::other
                              ? finder.wants(field.name)
                              : role != FieldRole::patient && (finder.is_in_template(field.name) ||
                                                               finder.is_answer_part(field.name));
  if (role == FieldRole::other && !is_of_pair && !source_->catalogue.is_watched(field.name))
    return {};
  const bool is_repeated = std::ranges::find(record_.names, field.name) != record_.names.end() ||
                           has_json_field(structures_, field.name);
  const bool is_word = field.type == JsonType::string || field.type == JsonType::number;
  const bool is_aside = role >= FieldRole::line && role < FieldRole::text;
  if (is_of_pair) {
    if (field.type == JsonType::null) field.value.clear();
    if (!place_of_field(record_.names, field.name)) keep(std::move(field));
    return {};
  }
  if (field.type == JsonType::number && role < FieldRole::text) field.value = plain_id(field.value);
  if (role == FieldRole::other) {
    if (is_word && !is_repeated && watched_++ < most_watched) keep(std::move(field));
    return {};
  }
  if (is_repeated && is_aside) return {};
  if (is_repeated) {
    return Error{Errc::malformed, fmt::format("field '{}' is given twice", shown(field.name))};
  }
  if (record_.names.size() + structures_.size() >= most_fields + most_watched) {
    return Error{Errc::malformed, "too many fields that could be the text"};
  }
  has_number_as_patient_ |= role == FieldRole::patient && field.type == JsonType::number;
  if (role >= FieldRole::text) {
    add_part(std::move(field), role);
  } else if (field.type == JsonType::null) {
    if (role == FieldRole::patient) keep({.name = std::move(field.name)});
  } else if (role == FieldRole::system || role == FieldRole::history) {
    if (field.type == JsonType::string || field.is_nested()) keep(std::move(field));
  } else if (is_word || role == FieldRole::label) {
    keep(std::move(field));
  } else {
    note_wrong_type(field, role);
  }
  return {};
}

Status RecordBuilder::take(std::size_t line) {
  FieldCatalogue& catalogue = source_->catalogue;
  // Where strings make a whole note, values of other types beside them are other fields.
  const bool is_alpaca = has(FieldRole::instruction) && has(FieldRole::output);
  const bool is_whole = is_alpaca || has(FieldRole::text) || has(FieldRole::messages) ||
                        (has(FieldRole::prompt) && has(FieldRole::completion));
  const std::size_t first_structure = record_.names.size();
  for (JsonField& field : structures_) {
    const bool is_input = catalogue.role_of(field.name) == FieldRole::input;
    if (is_input && is_alpaca && field.is_nested()) source_->report.count(structured_inputs);
    const bool is_answer = simplified(field.name) == simplified(source_->options().answer);
    if (is_whole && !is_input && !is_answer && !catalogue.finder().is_trained_column(field.name))
      continue;
    if (!field.is_nested()) {
      // Beside an answer, a number under "output" is something else, such as a score.
      if (!is_input && !is_answer &&
          (place_of_field(record_.names, "answer") || place_of_field(record_.names, "response")))
        continue;
      source_->report.count(numbers_as_text);
    }
    keep(std::move(field));
  }
  const auto is_label = [&](const std::string& name) {
    return catalogue.role_of(name) == FieldRole::label;
  };
  // doccano exports a record even if its text is gone.
  const bool has_only_labels =
      roles_ == 0 && structures_.empty() && !catalogue.used().text.empty() &&
      (!record_.marks.mentions.empty() || std::ranges::any_of(record_.names, is_label));
  auto choice = catalogue.choose(record_.names);
  if (choice && (*choice)[FieldRole::text] && !has(FieldRole::text) && has_null_answer_)
    choice = Error{Errc::malformed, "the input has no answer; fill in its field, or remove that"};
  if (!choice && !problem_.empty()) return Error{Errc::malformed, problem_};
  if (!choice && !null_text_.empty() && source_->options().is_verbatim) {
    keep({.name = null_text_});
    choice = catalogue.choose(record_.names);
  }
  if (has_number_as_patient_) source_->unify_ids();
  if (!choice) {
    HIPPOCRYPT_TRY(const bool is_taken,
                   source_->take_without_answer(record_, line, choice.error()));
    if (is_taken) return {};
  }
  if (!choice && (!null_text_.empty() || has_only_labels)) {
    ++source_->report.without_text;
    return {};
  }
  if (!choice) return choice.error();
  for (std::size_t i = 0; i < record_.names.size() && !record_.turns.empty(); ++i) {
    if (catalogue.role_of(record_.names[i]) == FieldRole::messages && !choice->uses(i))
      record_.turns.clear();
  }
  if (!has_cells(source_->report.format))
    HIPPOCRYPT_TRY_VOID(read_nested_pair(*choice, first_structure, record_, *source_));
  return source_->take(*choice, record_, line);
}

}  // namespace

Status FieldRecords::add_object(std::string_view json, std::size_t line) {
  NoteSource& source = *source_;
  if (after_spaces(json).starts_with('[')) {
    return Error{Errc::malformed, "an array, not a JSON object"};
  }
  find_origin_marks(json, source.report.origins);
  if (source.label_rows != nullptr) return take_label_object(json, line, source);
  ++source.row;
  FieldCatalogue& catalogue = source.catalogue;
  // The catalogue lists all names that it meets as ignored, so it meets these only if they are.
  AnnotationNames names;
  if (!source.options().label.empty()) names.add("label");
  bool has_marks = !source.options().label_names.empty();
  const auto is_wanted = [&](const std::string& name) {
    names.add(name);
    has_marks |= names.are_found() || name == "phrase" ||
                 (name == "sentence" && source.options().text.empty());
    return has_marks || is_metadata_field(name) || is_abstract_name(name) ||
           catalogue.finder().wants(name) || catalogue.role_of(name) != FieldRole::other ||
           catalogue.is_watched(name) || source.side_fields.wants(name);
  };
  HIPPOCRYPT_TRY(std::vector<JsonField> fields, split_json(json, is_wanted));
  if (!has_marks) return take_fields(std::move(fields), line, source);
  HIPPOCRYPT_TRY(fields, split_json(json));
  return annotated_->add(std::move(fields), line);
}

Status take_fields(std::vector<JsonField> fields, std::size_t line, NoteSource& source,
                   const ReadMarks& read_marks) {
  HIPPOCRYPT_TRY(SideValues side, read_side_fields(fields, source));
  HIPPOCRYPT_TRY(const bool is_task, lift_data(fields, source));
  if (is_task) side.label.clear();  // the annotators have corrected it
  lift_abstract(fields, source);
  HIPPOCRYPT_TRY_VOID(lift_metadata(fields, source));
  Marks marks;
  HIPPOCRYPT_TRY(const bool is_kept,
                 read_marks ? read_marks(fields, is_task, marks) : Result<bool>{true});
  if (!is_kept) return {};
  RecordBuilder builder{source, std::move(marks), std::move(side)};
  for (JsonField& field : fields) HIPPOCRYPT_TRY_VOID(builder.add(std::move(field)));
  return builder.take(line);
}

}  // namespace hippocrypt::notes
