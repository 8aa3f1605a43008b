#include "clinical/registry/case_reader.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/utf8.hpp"
#include "clinical/annotations/label_fields.hpp"
#include "clinical/registry/case_columns.hpp"
#include "task/notes/case_lines.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/reading/patient_id.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding unchosen_notes{"unchosen_notes", "notes that --where does not choose"};
constexpr Finding mapped_cases{"mapped_values",
                               "cases with a spelling that the value map replaces"};
constexpr Finding beyond_64_labels{
    "labels_cut", "notes that lost their labels beyond 64, as the task has no 'case'", true};
constexpr Finding beyond_most_labels{"labels_cut", "cases that lost their labels beyond 2,000",
                                     true};

void replace_labels(Note& note, std::vector<std::string> labels) {
  if (note.known().labels == labels) return;
  Annotations known = note.known();
  known.labels = std::move(labels);
  note.annotate(std::move(known));
}

void add_missing(std::vector<std::string>& names, const std::string& name) {
  if (names.size() < max_columns && std::ranges::count(names, name) == 0) names.push_back(name);
}

}  // namespace

bool CaseReader::may_have_own_fields() const {
  return !label_file && !is_switched_off(options_.label) &&
         (!options_.asked.fields.empty() ||
          options_.label.find_first_of(",=") != std::string::npos);
}

const std::string& CaseReader::case_field() const {
  const bool is_given = !options_.case_field.empty() || label_file;
  return is_given ? options_.case_field : options_.asked.case_field;
}

bool CaseReader::wants(std::string_view name) const {
  const auto chooses = [name](const std::string& rule) {
    return simplified(NamePair{rule}.left) == simplified(name);
  };
  return name == written_case_field || may_join_on(options_, name) ||
         std::ranges::any_of(options_.where, chooses) ||
         (may_have_own_fields() && names_label_column(options_, name));
}

std::string CaseReader::pack(std::span<const std::string> names,
                             std::span<const std::string> values) {
  const std::vector<std::string>& all = columns_.names();
  const std::size_t known = all.size();
  std::string cells = columns_.pack(names, values, [this](auto name) { return wants(name); });
  if ((known == 0 || known < all.size()) && may_have_own_fields()) {
    own_labels_.emplace(options_.label, options_, all);
    if (options_.asked.fields.empty() && place_of_field(all, options_.label)) own_labels_.reset();
  }
  return cells;
}

void CaseReader::take(Note& note, NoteOrigin& origin) {
  if (origin.cells.empty() && !own_labels_) return;
  Cells cells = columns_.unpack(origin.cells);
  if (own_labels_) {
    CaseLabels own;
    // A single column may hold qualified labels, as `notes convert` writes them.
    for (const std::string& label : note.known().labels) {
      const std::string field = label.substr(0, label.find('='));
      if (field == label || std::ranges::count(options_.asked.fields, field) == 0) continue;
      own.labels.push_back(label);
      add_missing(report_.cases.fields, field);
    }
    own_labels_->read(cells, options_, own, report_);
    replace_labels(note, std::move(own.labels));
    origin.has_side_labels = false;
    origin.is_coded = own.is_coded;
    for (const std::size_t place : own_labels_->places) cells[place] = {};
  }
  // Until the cases are named, this keeps the equal texts of two cases from being merged.
  std::erase(cells, "");
  if (note.note_id.empty() && !reads_by_note(options_))
    note.case_id = fmt::to_string(fmt::join(cells, "|"));
}

std::string CaseReader::own_label_names() const {
  if (!own_labels_) return {};
  std::vector<std::string> names;
  for (const std::size_t place : own_labels_->places) names.push_back(columns_.names()[place]);
  return names.empty() ? options_.label : list_names(names);
}

std::optional<std::vector<std::size_t>> CaseReader::case_places() const {
  if (case_field() == "patient" && !report_.has_patients) return {};
  std::vector<std::size_t> places;
  for (const NamePair& column : case_columns(case_field())) {
    const auto place = place_of_case_id(columns_.names(), column.left);
    if (!place) return {};
    places.push_back(*place);
  }
  return places;
}

Status CaseReader::check() const {
  const auto refuse = [](std::string detail) {
    return Error{Errc::invalid_config, std::move(detail)};
  };
  if (!is_among({"", "unknown", "none"}, options_.uncoded))
    return refuse("the setting 'uncoded' must be 'unknown' or 'none'");
  if (!options_.date.empty() && options_.within.empty())
    return refuse("--date needs the days around a case's date; add " + how_to_set("within", "30"));
  if (!options_.within.empty() && options_.label_file.empty())
    return refuse("--within needs a table with the cases' dates; name it with --label-file");
  std::vector<std::string> names = columns_.names();
  for (const std::string& name : report_.ignored) add_missing(names, name);
  for (const std::string& rule : options_.where) {
    if (rule.find('=') != rule.npos && place_of_field(columns_.names(), NamePair{rule}.left))
      continue;
    return refuse(fmt::format("--where {} must be COLUMN=VALUE, and the notes' columns are {}",
                              shown(NamePair{rule}.left), list_names(names, 40)));
  }
  if (!options_.case_field.empty() && !case_places()) {
    return refuse(fmt::format("--case {}: the notes have no such column; theirs are {}",
                              shown(options_.case_field), list_names(names, 40)));
  }
  // A rare synonym would replace, or make ambiguous, the column that the other records have.
  for (const NamePair& column : case_columns(case_field())) {
    const int kind = case_id_kind(column.left);
    if (kind == 0 || std::ranges::count(names, kind, case_id_kind) < 2) continue;
    const auto named = place_of_field(columns_.names(), column.left);
    for (std::size_t i = 0; i < columns_.names().size() && !options_.is_verbatim; ++i) {
      if (named ? named == i : case_id_kind(names[i]) == kind)
        HIPPOCRYPT_TRY_VOID(columns_.check_complete(i, "the notes"));
    }
  }
  return own_labels_ && !options_.is_verbatim ? own_labels_->check(names) : Status{};
}

/// A note must have one of the values that are given for each column.
void CaseReader::choose_notes(GatheredNotes& gathered) {
  std::map<std::optional<std::size_t>, std::set<std::string>> rules;
  for (const std::string& rule : options_.where) {
    const auto [column, value] = NamePair{rule};
    rules[place_of_field(columns_.names(), column)].insert(lower(plain_id(value)));
  }
  report_.count(unchosen_notes, gathered.filter([&](std::size_t i) {
    const Cells cells = columns_.unpack(gathered.origins[i].cells);
    return std::ranges::all_of(rules, [&](const auto& rule) {
      return rule.second.contains(rule.first ? lower(plain_id(cells[*rule.first])) : "");
    });
  }));
}

void CaseReader::restore_cases(GatheredNotes& gathered) {
  const auto place = place_of_field(columns_.names(), written_case_field);
  for (std::size_t i = 0; place && i < gathered.notes.size(); ++i) {
    NoteOrigin& origin = gathered.origins[i];
    const auto written = split_json(columns_.unpack(origin.cells)[*place]);
    if (!written) continue;
    has_written_cases_ = origin.has_written_case = true;
    Note& note = gathered.notes[i];
    const std::string_view by = value_named(*written, "by"), id = value_named(*written, "id");
    if (!by.empty()) report_.cases.case_field = by;
    note.case_id = id == "patient" ? note.patient_id : std::string{id};
    note.is_uncoded = value_named(*written, "uncoded") == "true";
    origin.is_coded = !note.is_uncoded;
    const JsonField* fields = first_field(*written, "fields");
    if (fields == nullptr || !options_.label.empty()) continue;
    for (const JsonField& field : entries_of(*fields)) {
      if (!own_labels_ || std::ranges::count(options_.asked.fields, field.value) > 0)
        add_missing(report_.cases.fields, field.value);
    }
  }
}

/// Overrides the cases of a join or of a converted file, and gives the task's to all other notes.
void CaseReader::name_cases(GatheredNotes& gathered) {
  const bool is_given = !options_.case_field.empty() || reads_by_note(options_);
  if (label_file && (!is_given || (!options_.within.empty() && case_field() != "note"))) return;
  const auto places = case_places();
  if (!places || (case_field().empty() && !is_given)) return;
  const bool is_patient = case_field() == "patient";
  for (std::size_t i = 0; i < gathered.notes.size(); ++i) {
    Note& note = gathered.notes[i];
    const NoteOrigin& origin = gathered.origins[i];
    if (note.case_id == outside_every_case || (origin.has_written_case && !is_given)) continue;
    note.case_id =
        is_patient ? note.patient_id : joined_ids(columns_.unpack(origin.cells), *places);
  }
  if (has_written_cases_ && !is_given) return;
  std::string& name = report_.cases.case_field = is_patient ? "patient" : "note";
  for (const std::size_t& place : *places)
    name = (&place == places->data() ? "" : name + ',') + columns_.names()[place];
}

bool CaseReader::settle_labels(CaseLabels& all, bool is_blank_unknown) {
  std::vector<std::string>& labels = all.labels;
  const auto is_unknown = [this](const std::string& one) {
    return is_not_recorded(options_, "", one);
  };
  const bool has_fields = !report_.cases.fields.empty();
  const bool is_mapped = value_map.apply(labels, has_fields);
  if (is_mapped) report_.count(mapped_cases);
  if (!has_fields && (std::erase_if(labels, is_unknown) > 0 || is_mapped) && labels.empty()) {
    all.is_coded = false;
    is_blank_unknown = true;
  }
  const bool is_by_note = reads_by_note(options_), is_uncoded = !all.is_coded;
  std::erase(labels, "");  // A list may have blank entries.
  if (!is_by_note) drop_repeated_labels(labels);
  if (const std::size_t most = is_by_note ? max_mention_parts : max_case_labels;
      labels.size() > most) {
    labels.resize(most);
    report_.count(is_by_note ? beyond_64_labels : beyond_most_labels);
  }
  has_labels_ |= !labels.empty();
  has_several_ |= report_.cases.fields.empty() && labels.size() > 1;
  const CaseValue blank = options_.uncoded == "none" ? CaseValue::none() : CaseValue::unknown();
  for (const std::string& field : report_.cases.fields) {
    const std::size_t values = all.settle(field, blank);
    has_several_ |= values > 1;
    if (values > 0) {
      has_value_[field] = true;
    } else if (!has_value_.contains(field) && value_of_field(labels, field).is_known()) {
      has_value_[field] = false;
    }
  }
  ++report_.cases.cases;
  if (is_uncoded) ++report_.cases.uncoded;
  return is_uncoded && !is_by_note &&
         (options_.uncoded.empty() ? is_blank_unknown : options_.uncoded == "unknown");
}

void CaseReader::label_cases(GatheredNotes& gathered, JoinedLabels joined) {
  std::vector<Note>& notes = gathered.notes;
  const std::vector<std::uint32_t> firsts = first_notes_of_cases(notes);
  std::vector<CaseLabels> labels(notes.size());
  for (std::size_t i = 0; i < notes.size(); ++i) {
    CaseLabels& all = labels[firsts[i]];
    if (!label_file) {
      all.add({notes[i].known().labels});
      all.is_coded |= gathered.origins[i].is_coded;
    } else if (const std::uint32_t group = joined.group_of_note[i];
               group != no_number && (firsts[i] == i || group != joined.group_of_note[firsts[i]])) {
      all.add(joined.groups[group]);
    }
    if (all.labels.size() > 2 * max_case_labels) drop_repeated_labels(all.labels);
  }
  joined = {};
  if (options_.asked.labels.empty()) settle_commas(labels, report_);
  for (std::size_t i = 0; i < notes.size(); ++i) {
    Note& note = notes[i];
    const Note& first = notes[firsts[i]];
    if (&first == &note) {
      const bool is_blank_unknown = label_file || own_labels_ || note.is_uncoded;
      note.is_uncoded =
          note.case_id == outside_every_case || settle_labels(labels[i], is_blank_unknown);
      replace_labels(note, std::move(labels[i].labels));
    } else if (note.has_facts() || first.has_facts()) {
      replace_labels(note, first.known().labels);
    } else {
      note.annotations = first.annotations;
    }
    note.is_uncoded = first.is_uncoded;
    has_joint_notes_ |= &first != &note;
  }
}

Status CaseReader::settle(GatheredNotes& gathered) {
  for (Note& note : gathered.notes) note.case_id.clear();
  if (!options_.where.empty()) choose_notes(gathered);
  JoinedLabels joined;
  if (label_file) {
    Result<JoinedLabels> result = label_file->join(gathered, columns_, report_);
    if (!result) return in_file(options_.label_file, result.error());
    joined = std::move(*result);
  } else if (!reads_by_note(options_)) {
    restore_cases(gathered);
  }
  if (own_labels_) {
    for (const std::string& field : own_labels_->fields) add_missing(report_.cases.fields, field);
  }
  name_cases(gathered);
  label_cases(gathered, std::move(joined));
  return {};
}

void CaseReader::warn_of_uncoded() {
  const CaseReport& cases = report_.cases;
  const bool may_be_none =
      options_.asked.labels.empty() ? has_several_ : options_.asked.multi_label;
  if (cases.uncoded == 0 || !options_.uncoded.empty() || !may_be_none) return;
  const bool is_by_note = reads_by_note(options_);
  const bool are_unknown = !is_by_note && (label_file || own_labels_ || has_written_cases_);
  warn(report_,
       Notice::warning(
           "uncoded_cases",
           fmt::format("{} of {} cases have no label, and are {}; say that they are not coded yet "
                       "with --uncoded unknown, or that no code applies with {}{}",
                       cases.uncoded, cases.cases,
                       are_unknown ? "left out of training and scores" : "taught as having none",
                       how_to_set("uncoded", "none"),
                       is_by_note && label_file ? fmt::format("; or {}", enable_cases) : "")));
}

void CaseReader::warn_of_other_cases() {
  const std::string &asked = options_.asked.case_field, &found = report_.cases.case_field;
  if (!label_file || asked.empty() || asked == found || !has_joint_notes_ ||
      !options_.case_field.empty())
    return;
  const auto is_same = [this](const NamePair& a, const NamePair& b) {
    return place_of_case_id(columns_.names(), a.left) == place_of_case_id(columns_.names(), b.left);
  };
  const std::vector<NamePair> columns = case_columns(asked);
  if (!columns.empty() && std::ranges::is_permutation(columns, case_columns(found), is_same))
    return;
  warn(report_,
       Notice::warning("doubtful_join",
                       fmt::format("the label file gives cases by {0}, but task.case is '{1}', so "
                                   "classify will group notes differently unless it gets --case "
                                   "{0}; change task.case, or confirm the cases with {2}",
                                   shown(found), shown(asked), how_to_set("case", shown(found)))));
}

void CaseReader::doubt_blank_field(const std::string& field) {
  constexpr std::size_t least_cases = 10;  // Fewer may all lack a value by chance.
  const CaseReport& cases = report_.cases;
  if (cases.cases - cases.uncoded < least_cases || options_.uncoded == "none") return;
  doubt_labels(report_,
               fmt::format("the field '{}' is blank in every row, which teaches that no case has a "
                           "value for it; say that it is unknown instead with {}",
                           shown(field), how_to_set("not_recorded", shown(field) + '=')));
}

void CaseReader::warn_of_missing_fields() {
  for (const std::string& field : options_.asked.fields) {
    const auto known = has_value_.find(field);
    if (std::ranges::count(report_.cases.fields, field) == 0) {
      warn(report_, Notice::warning(
                        "field_missing",
                        fmt::format("no column holds the field '{}', so it is unknown in every "
                                    "case; name the column with {}",
                                    shown(field), how_to_set("label", shown(field) + "=COLUMN"))));
    } else if (known != has_value_.end() && !known->second) {
      doubt_blank_field(field);
    }
  }
}

void CaseReader::finish() {
  CaseReport& cases = report_.cases;
  std::erase_if(report_.ignored, [&](const std::string& name) {
    const auto lists = [&](const std::string& option) { return lists_column(option, name); };
    return name == written_case_field || (own_labels_ && names_label_column(options_, name)) ||
           (wants(name) && (lists(cases.case_field) || std::ranges::any_of(cases.keys, lists) ||
                            std::ranges::any_of(options_.where, lists)));
  });
  if (!case_places() && !has_written_cases_) {
    warn(report_, Notice::warning("case_missing",
                                  fmt::format("the task's cases are named by '{}', which the notes "
                                              "lack, so each note is a case of its own; name the "
                                              "column with {}",
                                              shown(case_field()), how_to_set("case", "NAME"))));
  }
  if (report_.notes == 0)
    warn(report_, Notice::warning("notes_left_out", std::string{no_chosen_note}));
  if (!has_labels_ && !label_file) cases.uncoded = 0;
  if (const auto join = describe_join(report_); !join.empty()) report_.remarks.push_back(join[0]);
  if (options_.is_verbatim || is_switched_off(options_.label)) return;
  warn_of_uncoded();
  warn_of_other_cases();
  warn_of_missing_fields();
}

}  // namespace hippocrypt::notes
