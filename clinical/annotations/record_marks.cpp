#include "clinical/annotations/record_marks.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "base/characters.hpp"
#include "base/parse.hpp"
#include "base/utf8.hpp"
#include "clinical/annotations/converter.hpp"
#include "clinical/annotations/label_fields.hpp"
#include "clinical/annotations/label_studio.hpp"
#include "clinical/annotations/mark_links.hpp"
#include "clinical/annotations/phrase_rows.hpp"
#include "clinical/annotations/tokens.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/suggestions.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::string_view span_fields =
    "spans entities ents annotations annotation mentions denotations";
/// Rows that differ in one of these are different answers, whose labels never add up.
constexpr std::string_view author_fields =
    "annotator annotatorid annotatorname annotatedby completedby rater raterid labeler reviewer "
    "coder question fromname";
constexpr std::string_view row_starts = "start begin startoffset startchar";
/// A field with 1 counts only beside one with 2.
constexpr std::pair<std::string_view, int> annotation_signs[] = {
    {span_fields, 3},
    {token_fields, 3},
    {"cats accept answer relations completions predictions nertags annotationid data taskhash", 3},
    {author_fields, 1},
    {row_starts, 1},
    {"attributes assertions", 1},
    {"label labels kind entity entitytype entitygroup nerlabel type tag class category", 2}};

bool is_annotation_field(std::string_view name) {
  return look_up_word<annotation_signs>(simplified(name)) == 3;
}

constexpr Finding joined_tokens{"joined_tokens", "texts joined from their tokens"};
constexpr Finding doubtful_rows{
    "doubtful_row_spans",
    "rows whose start and end were ignored (if they mark a span, use --offsets exact)", true};
constexpr Finding unused_predictions{"predictions",
                                     "tasks with a model's predictions, which are not used"};

/// Returns a column of tags, or none if the field is something else. Errors: invalid_config.
Result<std::vector<std::string>> tags_in(const JsonField& field, bool is_label, std::size_t tokens,
                                         const NoteSource& source) {
  static const RE2 named{"(ner|bio|iob2?|entity|token|word)?(tags?|labels?)(ids?)?|ner|bio|iob2?"};
  static const RE2 unrelated{"^[ux]?pos|chunk|^dep|pred|lemma"};
  const std::string name = simplified(field.name);
  std::vector<std::string> tags = words_in(field);
  const bool is_list = parsed_cell(field).is_nested(), fits = tags.size() == tokens;
  if (!is_label && fits && is_list &&
      source.clinical->annotations().meanings().is_attribute(field.name)) {
    for (std::string& tag : tags) {
      if (tag.size() > 2 && is_token_tag(tag)) tag.erase(0, 2);
      if (!tag.empty() && !has_word("O _ -", tag)) tag.insert(0, shown(field.name) + '=');
    }
    return tags;
  }
  const bool is_named = is_label || RE2::FullMatch(name, named);
  if (is_named && source.options().label.empty()) HIPPOCRYPT_TRY_VOID(refuse_shortened(field));
  const bool are_tags = std::ranges::all_of(tags, is_token_tag) && (is_list || tags.size() > 1);
  const auto is_number = [](const std::string& tag) { return parse_number<int>(tag).has_value(); };
  const bool are_kinds =
      fits && is_named && (is_list || tokens > 1) &&
      (!is_label || std::ranges::count(tags, "O") > 0 || std::ranges::all_of(tags, is_number));
  const bool is_wanted =
      is_label || (source.options().label.empty() && !RE2::PartialMatch(name, unrelated));
  if (!is_wanted ||
      !(are_kinds || name == "nertags" || (are_tags && (fits || (is_named && !is_label)))))
    tags.clear();
  const std::vector<std::string> names = label_names_of(source.options());
  for (std::string& tag : tags) {
    if (!is_number(tag)) continue;
    const std::size_t number = parse_number<std::size_t>(tag).value_or(names.size());
    if (number >= names.size()) {
      return Error{Errc::invalid_config, "the tags in '" + shown(field.name) +
                                             "' are numbers without names; list all names in their "
                                             "order, as the data set's features do, with " +
                                             how_to_set("label_names", "O,B-Drug,I-Drug")};
    }
    tag = names[number];
  }
  return tags;
}

}  // namespace

Error table_of_results() {
  return Error{Errc::malformed,
               "this is a table of results, whose column 'note' holds IDs; give the notes that it "
               "was made of, or name a column of texts with " +
                   how_to_set("text", "NAME")};
}

void AnnotationNames::add(std::string_view name) {
  signs_ |= look_up_word<annotation_signs>(simplified(name));
}

FieldRole RecordMarks::role_of(const JsonField& field) const {
  if (roles_.size() > max_columns) roles_.clear();
  const auto [known, is_new] = roles_.try_emplace(field.name);
  if (is_new) known->second = source_->catalogue.finder().role_of(field.name);
  return known->second;
}

bool RecordMarks::has_role(const JsonField& field) const {
  return role_of(field) != FieldRole::other;
}

Status RecordMarks::read_tokens(std::vector<JsonField>& fields, Marks& marks) {
  const auto text = std::ranges::find_if(
      fields, [this](const JsonField& f) { return role_of(f) >= FieldRole::text; });
  const JsonField* tokens = first_field(fields, token_fields);
  if (tokens == nullptr && first_field(fields, "nertags") == nullptr) return {};
  if (text != fields.end() && role_of(*text) != FieldRole::text) return {};
  if (tokens == nullptr && text == fields.end()) return {};
  if (tokens == nullptr) tokens = &*text;
  const bool is_text = text == fields.end() || (tokens == &*text && parsed_cell(*text).is_nested());
  if (is_text) HIPPOCRYPT_TRY_VOID(refuse_shortened(*tokens));
  marks.tokens = words_in(*tokens);
  // A cell with a number counts the tokens.
  if (!is_text && tokens != &*text && !parsed_cell(*tokens).is_nested() && marks.tokens.size() < 2)
    marks.tokens.clear();
  if (marks.tokens.empty() && !(is_text && tokens->value == "[]")) return {};
  std::vector<JsonField> others;
  Status numbered;  // It does not matter beside the same tags with names.
  for (const JsonField& field : fields) {
    const bool is_label = role_of(field) == FieldRole::label;
    Result<std::vector<std::string>> tags = std::vector<std::string>{};
    if (&field != tokens && (is_label || !has_role(field)) && source_->options().label != "none")
      tags = tags_in(field, is_label, marks.tokens.size(), *source_);
    // Without B, I or O, "tags" are parts of speech beside entities, and topics beside keywords.
    if (has_word("tag tags", lower(field.name)) && !is_label &&
        !(tags && std::ranges::any_of(*tags, is_token_tag)) &&
        (first_field(fields, "nertags nertag ner entities") != nullptr ||
         !(is_text || spell_text(marks.tokens, text->value))))
      tags = std::vector<std::string>{};
    if (!tags) {
      numbered = tags.error();
    } else if (!tags->empty() && marks.tags.size() < max_tag_columns) {
      marks.tags.push_back(std::move(*tags));
      source_->name_fields({.label = field.name});
    } else if (&field != tokens || !is_text) {
      others.push_back(field);
    }
  }
  const bool are_counts = marks.tags.empty() && numbered && tokens->value != "[]" &&
                          std::ranges::none_of(tokens->value, is_letter);
  if (text == fields.end() && are_counts && first_field(fields, "nertags tags tag") == nullptr)
    return {};
  if (is_text) {
    others.push_back(
        {text == fields.end() ? "text" : text->name, JsonType::string, join_tokens(marks.tokens)});
    source_->name_fields({.text = tokens->name});
    source_->report.count(joined_tokens);
    marks.offsets = "tokens";
  }
  fields = std::move(others);
  return marks.tags.empty() && !source_->options().is_verbatim ? numbered : Status{};
}

/// Reads a record that is one span of its text. Times, and the place of the text in a longer one,
/// also have a start and an end.
Status RecordMarks::read_row_span(std::vector<JsonField>& fields, Marks& marks) {
  const auto is_start = [](const JsonField& f) { return has_word(row_starts, simplified(f.name)); };
  if (!marks.mentions.empty() || !marks.tags.empty() || std::ranges::none_of(fields, is_start))
    return {};
  std::vector<JsonField> own;
  std::size_t size = 0;
  for (const JsonField& field : fields) {
    if (role_of(field) == FieldRole::text) size = count_characters(field.value);
    if (!field.value.empty() && (!has_role(field) || role_of(field) == FieldRole::label))
      own.push_back(field);
  }
  Marks row;
  HIPPOCRYPT_TRY(const bool is_span,
                 read_span(own, source_->clinical->annotations().meanings(), row, true));
  const Stretch place = is_span ? row.mentions.front().pieces.front() : Stretch{};
  if (!is_span || place.end > size || place.end - place.begin == size) {
    marks.is_broken |=
        is_span || first_field(own, "start begin end label kind entity type") != nullptr;
    return {};
  }
  // The turns of a transcript have a type or a category too.
  constexpr auto signs =
      "label labels kind tag entity entitytype entitygroup nerlabel cui startoffset startchar";
  if ((source_->has_times || first_field(own, signs) == nullptr) && row.mentions[0].quote.empty() &&
      source_->options().offsets.empty()) {
    source_->report.count(doubtful_rows);
    return {};
  }
  marks.mentions = std::move(row.mentions);
  source_->name_fields({.label = "the span in each row"});
  std::erase_if(fields, [&](const JsonField& f) {
    return role_of(f) == FieldRole::label || is_start(f) || f.name == "end";
  });
  return {};
}

void RecordMarks::read_class_columns(std::vector<JsonField>& fields, Marks& marks) {
  for (const std::string& name : label_names_of(source_->options())) {
    const auto is_set = class_in_cell(value_named(fields, name), source_->report);
    marks.has_class_cells |= is_set.has_value();
    if (is_set == true) {
      marks.labels.push_back(name);
      marks.questions.insert("the named columns");
    }
    if (!has_role({name}) &&
        std::erase_if(fields, [&](const JsonField& f) { return f.name == name; }) > 0)
      source_->name_fields({.label = "the named columns"});
  }
}

Result<bool> RecordMarks::read_field(const JsonField& cell, bool may_hold_spans, Marks& marks) {
  if (cell.name == "links" && cell.is_nested() && read_mark_links(cell, marks)) return true;
  if (!may_hold_spans && !is_annotation_field(cell.name)) return false;
  const bool is_first = source_->options().has_first_rules();
  const bool is_for_spans = is_first ? has_word("spans entities ents annotations", cell.name)
                                     : has_word(span_fields, simplified(cell.name));
  const JsonField field = is_first ? cell : parsed_cell(cell);
  if (has_role(field)) return false;
  marks.is_broken |= is_for_spans && !field.is_nested() && field.value.starts_with('[');
  if (!field.is_nested()) return false;
  if (field.name == "relations") {
    HIPPOCRYPT_TRY(const std::vector<JsonField> relations, split_json(field.value));
    source_->report.count(marked_relations, relations.size());
    read_mark_links(field, marks);
    for (const JsonField& relation : relations) {
      const std::vector<JsonField> parts = entries_of(relation);
      const JsonField* type = first_field(parts, "label type pred relation");
      marks.relations.insert(type == nullptr ? "" : type->value);
    }
    return true;
  }
  if (!source_->options().label.empty()) return false;
  if (field.name == "cats" || field.name == "accept") {
    HIPPOCRYPT_TRY_VOID(read_label_cell(field.value, marks, *source_, field.name));
  } else {
    if (!is_for_spans && !may_hold_spans) return false;
    if (field.value == "[]") return is_for_spans;
    HIPPOCRYPT_TRY(const bool has_spans,
                   read_spans(field, source_->clinical->annotations().meanings(), marks));
    marks.is_broken |=
        !has_spans && (is_for_spans || field.value.find("\"start\"") != field.value.npos);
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
                 read_task_annotations(list, is_control_found, marks, *source_));
  if (control.empty() || is_control_found) {
    source_->name_fields({.label = control.empty() ? "annotations" : control});
  }
  // A label among the data was imported with the text, and the annotators have corrected it.
  std::erase_if(fields, [&](const JsonField& field) {
    if (is_annotation_field(field.name)) return !has_role(field);
    return control.empty() && role_of(field) == FieldRole::label;
  });
  return is_kept;
}

Result<bool> RecordMarks::read_flat_task(std::vector<JsonField>& fields, Marks& marks) {
  if (source_->report.format < NoteFormat::table) source_->report.format = NoteFormat::label_studio;
  const std::string task{value_named(fields, "id")};
  const std::string annotation{value_named(fields, "annotation_id")};
  const bool is_further = !task.empty() && task == last_task_ && annotation != last_annotation_;
  last_task_ = task;
  last_annotation_ = annotation;
  // Otherwise they are compared with the first once all notes are read.
  if (is_further && (source_->options().is_verbatim || source_->options().has_first_rules())) {
    source_->report.count(further_annotators);
    return false;
  }
  source_->report.count(short_export);
  marks.is_done = !annotation.empty();
  marks.annotator = annotation;
  HIPPOCRYPT_TRY_VOID(read_fields(fields, true, marks));
  const auto has_regions = [](const JsonField& field) { return field.value.starts_with("[{"); };
  if (marks.mentions.empty() && std::ranges::none_of(fields, has_regions)) return true;
  for (const JsonField& field : fields) {
    if (has_role(field)) continue;
    HIPPOCRYPT_TRY_VOID(refuse_choices_without_region(parsed_cell(field),
                                                      source_->clinical->annotations().meanings()));
  }
  return true;
}

Result<bool> RecordMarks::read_lists(std::vector<JsonField>& fields, bool is_task, Marks& marks) {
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
  // Prodigy's annotators answer for each text whether its annotations are right.
  const std::string_view answer = value_named(fields, "answer");
  const bool is_refused = answer == "reject" || answer == "ignore";
  marks.is_done = answer == "accept";
  if (marks.is_done) marks.annotator.append("/").append(value_named(fields, "_session_id"));
  if (is_refused && has_list("spans")) {
    source_->report.count(skipped_tasks);
    return false;
  }
  marks.is_rejection = answer == "reject" && value_named(fields, "_view_id") == "classification" &&
                       !source_->options().has_first_rules() && !source_->options().is_verbatim;
  if (is_refused && !marks.is_rejection) {
    std::erase_if(fields, [](const JsonField& field) { return field.name == "label"; });
    marks.is_broken = true;
    marks.tags.clear();
    return true;
  }
  HIPPOCRYPT_TRY_VOID(read_fields(fields, false, marks));
  return true;
}

Result<bool> RecordMarks::read(std::vector<JsonField>& fields, bool is_task, Marks& marks) {
  if (source_->options().has_first_rules()) return read_lists(fields, is_task, marks);
  for (std::string_view names = author_fields; !names.empty();) {
    if (const auto* name = first_field(fields, cut_at(names, ' ')))
      marks.annotator += name->value + '/';
  }
  if (first_field(fields, "innote") != nullptr && source_->options().text.empty())
    return table_of_results();
  read_class_columns(fields, marks);
  HIPPOCRYPT_TRY_VOID(read_tokens(fields, marks));
  const bool is_predicted = is_task && !value_named(fields, "annotations").empty() &&
                            value_named(fields, "predictions").size() > 2;
  if (is_predicted) source_->report.origins.emplace(predictions_mark);
  HIPPOCRYPT_TRY(const bool is_kept, read_lists(fields, is_task, marks));
  // Labels from a named column or file do not wait for an annotator.
  const auto is_label = [this](const JsonField& f) { return role_of(f) == FieldRole::label; };
  const bool is_suggested = !value_named(fields, suggesting_model_field).empty() ||
                            (is_predicted && source_->options().label_file.empty() &&
                             std::ranges::none_of(fields, is_label));
  if (is_kept && !marks.is_done && is_suggested && source_->options().label != "none" &&
      !source_->options().is_verbatim) {
    source_->report.count(unreviewed_suggestions);
    return false;
  }
  if (source_->options().label.empty() && !is_task)
    HIPPOCRYPT_TRY_VOID(read_row_span(fields, marks));
  if (is_kept && !is_task && !read_marked_phrase(fields, marks, *source_)) return false;
  // The spans of a named field must be there before their attributes are.
  for (JsonField& field : fields) {
    if (role_of(field) != FieldRole::label || !field.is_nested() || !is_kept) continue;
    HIPPOCRYPT_TRY(const bool has_spans,
                   read_spans(field, source_->clinical->annotations().meanings(), marks));
    if (has_spans) field.value = "[]";
  }
  for (const JsonField& field : fields) {
    if ((is_task || marks.is_done) && role_of(field) == FieldRole::text)
      HIPPOCRYPT_TRY_VOID(refuse_linked_text(field.value));
    if (!marks.mentions.empty() && !has_role(field))
      add_detached_attributes(field, source_->clinical->annotations().meanings(), marks);
  }
  return is_kept;
}

}  // namespace hippocrypt::notes
