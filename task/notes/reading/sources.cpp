#include "task/notes/reading/sources.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include "base/placeholders.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/facts.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/prompt_pair.hpp"
#include "task/notes/reading/chat_messages.hpp"
#include "task/notes/reading/chat_record.hpp"
#include "task/notes/reading/gathering/note_rows.hpp"
#include "task/notes/reading/gathering/splits.hpp"
#include "task/notes/reading/markup.hpp"
#include "task/notes/reading/pair_notices.hpp"
#include "task/notes/reading/patient_id.hpp"

namespace hippocrypt::notes {
namespace {

Status check_source_options(const ReadOptions& options) {
  const auto refuse = [](const char* key, const char* values, const std::string& value) {
    return Error{Errc::invalid_config,
                 fmt::format("the setting '{}' must be {}, not '{}'", key, values, shown(value))};
  };
  const std::string &similar = options.similar_ids, &markup = options.markup;
  if (!similar.empty() && similar != "same" && similar != "different") {
    return refuse("similar_ids", "'same' or 'different'", similar);
  }
  if (!markup.empty() && markup != "convert" && markup != "keep") {
    return refuse("markup", "'convert' or 'keep'", markup);
  }
  const auto heldout = read_split(options.heldout);
  if (!options.heldout.empty() && heldout != GivenSplit::dev && heldout != GivenSplit::test) {
    return refuse("heldout", "'dev' or 'test'", options.heldout);
  }
  return {};
}

/// An answer stays as it is, unless it lists facts that must quote their converted document.
Status convert_answer(std::string& answer, const Note& note, const ReadOptions& options,
                      NoteFileReport& report) {
  if (options.is_of_earlier_run || note.has_facts()) return convert_markup(answer, report);
  NoteFileReport counts;
  if (std::string copy = answer; convert_markup(copy, counts) && counts.findings.empty()) return {};
  const bool writes_answers = options.asked.reads_inputs || options.pairs.has_second_rules;
  if (!writes_answers && parse_facts(answer)) return convert_markup(answer, report);
  report.count(answer_markup);
  return {};
}

Status convert_note_markup(Note& note, const ReadOptions& options, NoteFileReport& report) {
  if (note.is_plain()) return convert_markup(note.text, report);
  for (auto& [role, text, is_learned] : note.turns) {
    HIPPOCRYPT_TRY_VOID(role == Role::assistant ? convert_answer(text, note, options, report)
                                                : convert_markup(text, report));
  }
  const PromptPair given = prompt_pair(note);
  PromptPair converted = given;
  HIPPOCRYPT_TRY_VOID(convert_markup(converted.prompt, report));
  HIPPOCRYPT_TRY_VOID(convert_answer(converted.completion, note, options, report));
  if (converted != given) set_prompt_pair(note, std::move(converted));
  return {};
}

/// Keeps the note's blank answer if the user has said that it means none, and counts it.
void settle_blank_answer(Note& note, const ReadOptions& options, NoteFileReport& report) {
  note.has_blank_answer =
      options.uncoded == "none" && !options.is_of_earlier_run && !note.is_plain();
  if (note.has_blank_answer) {
    note.text.clear();
    if (!note.turns.empty()) note.turns.push_back({Role::assistant, ""});
    report.count(blank_answers);
  } else if (!options.is_verbatim && !has_answer(note.turns)) {
    report.count(options.uncoded.empty() ? unsettled_answers : unknown_answers);
  }
}

/// Keeps the field with the document where several become one prompt; see task/notes/verbatim.hpp.
void keep_own_text(const FieldChoice& choice, Record& record) {
  for (const auto role : {FieldRole::input, FieldRole::instruction, FieldRole::prompt}) {
    const auto place = choice[role];
    if (!place || is_blank(record.values[*place])) continue;
    if (role == FieldRole::input || choice[FieldRole::system] || choice[FieldRole::history]) {
      record.side.kept.push_back(record.values[*place]);
    }
    return;
  }
}

}  // namespace

Error in_file(const std::filesystem::path& path, const Error& error) {
  return error.with_detail(path.string() + ": " + error.detail);
}

bool is_split_word(std::string_view word) {
  return read_split(word).value_or(GivenSplit::none) != GivenSplit::none;
}

Status NoteSource::apply_pattern(std::string& patient) const {
  if (!pattern_ || patient.empty()) return {};
  const auto id = id_by_pattern(*pattern_, patient);
  if (!id) {
    return Error{Errc::invalid_config,
                 "the setting 'patient_pattern' finds no ID in this note's patient; correct the "
                 "pattern or the value"};
  }
  patient = std::string{*id};
  return {};
}

Result<bool> NoteSource::finish_text(Note& note) {
  if (note.known().mentions.empty()) {
    if (options().markup != "keep") {
      HIPPOCRYPT_TRY_VOID(convert_note_markup(note, options(), report));
    }
    if (note.is_plain()) null_markers_.clear(note.text, ValueKind::text);
  }
  const bool is_unanswered = note.has_blank_answer;
  if (is_unanswered) settle_blank_answer(note, options(), report);
  const bool is_empty = note.turns.empty() ? is_blank(note.text) : !has_answer(note.turns);
  if (is_empty && !note.has_facts() && !note.has_blank_answer && !options().is_verbatim) {
    if (!is_unanswered) ++report.without_text;
    return false;
  }
  count_chat_markers(note, report);
  note.text.shrink_to_fit();  // as it has grown cell by cell
  return true;
}

Result<bool> NoteSource::prepare(Note& note, std::string split_word, NoteOrigin& origin) {
  HIPPOCRYPT_TRY_VOID(option_status_);
  null_markers_.clear(split_word, ValueKind::id);
  if (is_blank(split_word))
    split_word = is_switched_off(options().split) ? split_of_path : file_.split;
  const auto split = read_split(split_word);
  if (!split && !options().is_verbatim) {
    return Error{Errc::malformed, "the split must be 'train' or 'heldout', or 'dev' or 'test'"};
  }
  origin.split = split.value_or(GivenSplit::none);
  if (!origin.is_row) {
    HIPPOCRYPT_TRY(const bool has_text, finish_text(note));
    if (!has_text) return false;
  }
  if (is_blank(note.patient_id)) {
    note.patient_id = is_switched_off(options().patient) ? "" : file_.patient;
  }
  null_markers_.clear(note.patient_id, ValueKind::id);
  null_markers_.clear(note.note_id, ValueKind::text);
  null_markers_.clear(note.speciality, ValueKind::part);
  if (note.speciality.empty()) note.speciality = "any";
  HIPPOCRYPT_TRY_VOID(apply_pattern(note.patient_id));
  return true;
}

void NoteSource::add_side_values(SideValues side, const FieldChoice& choice, Note& note,
                                 NoteOrigin& origin) {
  origin.cells = std::move(side.cells);
  if (!side.kept.empty()) {
    note.kept = std::make_shared<const std::vector<std::string>>(std::move(side.kept));
  }
  if (!side.id.empty() && !choice[FieldRole::note] && !is_null_marker(side.id, ValueKind::text)) {
    note.note_id = std::move(side.id);
    if (!check_names(note)) note.note_id.clear();
    origin.has_plain_id = true;
    if (side_names_.note.empty()) side_names_.note = side.id_field;
  }
  // Beside a prompt, such a field describes the question; the completion is the answer.
  if (side.label.empty() || choice[FieldRole::label] || !choice[FieldRole::text]) return;
  if (note.annotations || !note.prompt.empty()) return;
  auto labels = clinical->side_labels(side.label);
  origin.is_coded |= labels.has_value();
  if (labels) note.annotate({.labels = std::move(*labels)});
  if (!note.annotations) return;
  origin.has_side_labels = true;
  if (side_names_.label.empty()) side_names_.label = side.label_field;
}

Status NoteSource::keep(Note note, NoteOrigin origin) {
  HIPPOCRYPT_TRY_VOID(check_names(note));
  HIPPOCRYPT_TRY_VOID(make_room(note, origin));
  if (gathered_.origins.size() == max_notes) {
    return Error{Errc::limit_exceeded,
                 fmt::format("more than {} notes; split the file", max_notes)};
  }
  if (!std::exchange(is_file_listed_, true)) {
    gathered_.files.push_back((file_.name.empty() ? path : file_.name).string());
    if (options().is_verbatim) gathered_.paths.push_back(file_.path);
  }
  origin.file = static_cast<std::uint32_t>(gathered_.files.size() - 1);
  const bool is_whole_file = report.format == NoteFormat::folder && !file_.name.empty();
  origin.line = is_whole_file ? 0 : static_cast<std::uint32_t>(note.line);
  origin.row = static_cast<std::uint32_t>(row);
  origin.record = records_++;
  clinical->take(note, origin);
  if (!keeps_texts && !origin.is_row && note.is_plain() && !note.patient_id.empty())
    digest_of_text(note.text).swap(note.text);
  gathered_.add(std::move(note), origin);
  return {};
}

NoteSource::NoteSource(std::filesystem::path place, const ReadOptions& options, LabelFile* labels)
    : path{std::move(place)},
      catalogue{options, labels == nullptr},
      clinical{ClinicalReader::create(*this, options)},
      side_fields{catalogue.finder(), *clinical},
      label_rows{labels},
      option_status_{check_source_options(options)} {
  if (options.patient_pattern.empty()) return;
  pattern_ = std::make_unique<RE2>(options.patient_pattern, RE2::Quiet);
  if (pattern_->ok()) return;
  option_status_ =
      Error{Errc::invalid_config,
            "the setting 'patient_pattern' is no regular expression in RE2's syntax: " +
                shown(pattern_->error(), 100)};
}

NoteSource::~NoteSource() = default;

void NoteSource::begin_file(FileContext file) {
  file_ = std::move(file);
  if (file_.split.empty()) file_.split = split_of_path;
  is_file_listed_ = false;
  row = 0;
  has_times = false;
}

Error NoteSource::at(std::size_t line, const Error& error) const {
  const std::filesystem::path& name = file_.name.empty() ? path : file_.name;
  return error.with_detail(file_and_line(name.string(), line) + ": " + error.detail);
}

void NoteSource::name_fields(const FieldNames& names) {
  FieldNames& named = named_fields_;
  if (named.text.empty()) named.text = names.text;
  for (const NamedRole& role : named_roles) {
    if ((named.*role.used).empty()) named.*role.used = names.*role.used;
  }
}

Status NoteSource::compose(const std::string& form, const std::vector<std::size_t>& parts,
                           std::size_t place, Record& record, bool are_cells, bool is_input) {
  std::string text;
  std::size_t copied = 0, part = 0;
  bool has_value = false;
  const bool converts_markup =
      options().markup != "keep" && (is_input || options().is_of_earlier_run);
  for (const Placeholder& one : find_placeholders(form)) {
    std::string value = record.values[parts[part++]];
    if (are_cells) null_markers_.clear(value, ValueKind::part);
    if (converts_markup) HIPPOCRYPT_TRY_VOID(convert_markup(value, report));
    has_value |= !is_blank(value);
    text.append(form, copied, one.begin - copied).append(without_outer_spaces(value));
    copied = one.end;
    if (text.size() > max_note_line_bytes) {
      return Error{Errc::limit_exceeded,
                   fmt::format("a composed text has more than {} MiB; shorten its columns",
                               max_note_line_bytes >> 20)};
    }
  }
  record.values[place] = has_value ? text.append(form, copied) : std::string{};
  return {};
}

Status NoteSource::take(const FieldChoice& choice, Record& record, std::size_t line) {
  NoteOrigin origin;
  origin.is_cell = has_cells(report.format);
  const auto& names = record.names.empty() ? catalogue.last_names() : record.names;
  if ((options().asked.reads_inputs || options().pairs.has_second_rules) && !record.lacks_answer)
    catalogue.count_pair(choice, names);
  if (const auto prompt = choice[FieldRole::prompt]; prompt && !choice.parts.empty()) {
    HIPPOCRYPT_TRY_VOID(
        compose(options().pairs.input, choice.parts, *prompt, record, origin.is_cell, true));
  }
  if (const auto& parts = choice.answer_parts; !parts.empty()) {
    HIPPOCRYPT_TRY_VOID(compose(typed_template(options().answer), parts, parts.back(), record,
                                origin.is_cell, false));
  }
  // JSON has a null of its own, so there a part that reads "NULL" is meant.
  for (const auto role :
       {FieldRole::text, FieldRole::prompt, FieldRole::completion, FieldRole::instruction,
        FieldRole::input, FieldRole::output, FieldRole::system, FieldRole::history}) {
    const auto place = choice[role];
    if (place && origin.is_cell) null_markers_.clear(record.values[*place], ValueKind::part);
  }
  // A missing label leaves the note as it was, so it is not counted.
  const auto label = choice[FieldRole::label];
  if (label && is_null_marker(record.values[*label], ValueKind::part))
    record.values[*label].clear();
  origin.is_coded = record.marks.is_done || !choice[FieldRole::text] ||
                    (label ? !is_blank(record.values[*label]) : record.marks.has_class_cells);
  if (options().is_verbatim) keep_own_text(choice, record);
  record.marks.is_cell = origin.is_cell && choice[FieldRole::text] && !choice[FieldRole::line] &&
                         !options().is_verbatim && !options().has_first_rules();
  Note note;
  note.line = line;
  HIPPOCRYPT_TRY(const bool is_composed, compose_chat(choice, record, note, *this));
  if (!is_composed) return {};
  origin.has_broken_spans = record.marks.is_broken;
  if (const std::string& name = record.marks.annotator; !name.empty()) {
    origin.annotator = static_cast<std::uint32_t>(std::hash<std::string>{}(name)) | 1U;
  }
  note.patient_id = record.take(choice, FieldRole::patient);
  note.note_id = record.take(choice, FieldRole::note);
  note.speciality = record.take(choice, FieldRole::speciality);
  origin.is_row = choice[FieldRole::line] && note.is_plain();
  if (origin.is_row) {
    origin.number = read_row_number(record.take(choice, FieldRole::line));
    note.text.shrink_to_fit();
  }
  HIPPOCRYPT_TRY(const bool has_text, prepare(note, record.take(choice, FieldRole::split), origin));
  if (!has_text) return {};
  add_side_values(std::move(record.side), choice, note, origin);
  evidence_.add(names, record.values, choice, note.patient_id, records_, catalogue);
  if (const Status fits = check_names(note); !fits && evidence_.has_weak_name()) {
    if (!unfit_patient_) unfit_patient_ = at(line, fits.error());
    note.patient_id.clear();
  }
  return keep(std::move(note), origin);
}

Result<bool> NoteSource::take_without_answer(Record& record, std::size_t line,
                                             const Error& missing) {
  record.names.push_back(options().answer.empty() ? "output" : options().answer);
  record.values.emplace_back();
  record.lacks_answer = true;
  const auto choice = catalogue.finder().choose(record.names);
  if (!choice) return false;
  if (!missing_answer_) missing_answer_ = at(line, missing);
  if (!has_cells(report.format)) HIPPOCRYPT_TRY_VOID(read_nested_pair(*choice, 0, record, *this));
  HIPPOCRYPT_TRY_VOID(take(*choice, record, line));
  return true;
}

Status NoteSource::add_note(Note note) {
  if (is_switched_off(options().patient)) note.patient_id.clear();
  if (is_switched_off(options().note)) note.note_id.clear();
  NoteOrigin origin;
  add_side_values(side_fields.read({}, {}, file().path), {}, note, origin);
  HIPPOCRYPT_TRY(const bool has_text, prepare(note, {}, origin));
  return has_text ? keep(std::move(note), origin) : Status{};
}

}  // namespace hippocrypt::notes
