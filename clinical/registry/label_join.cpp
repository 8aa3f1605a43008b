#include "clinical/registry/label_join.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <utility>

#include "base/parse.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "clinical/registry/case_columns.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/fields.hpp"
#include "task/notes/reading/option_help.hpp"

namespace hippocrypt::notes {
namespace {

Error unclear_join(std::string detail) { return {Errc::invalid_config, std::move(detail)}; }

int rank_patient_column(std::string_view name) {
  const IdNameRank rank = rank_id_name(name);
  if (rank.kind > IdName::personal) return 0;
  return 1000 - 100 * static_cast<int>(rank.kind) - rank.place;
}

int rank_note_column(std::string_view name) {
  if (FieldFinder{}.role_of(name) != FieldRole::note || simplified(name) == "orderid") return 0;
  return simplified(name) == "rowid" ? 1 : 2;
}

int rank_label_column(std::string_view name) {
  if (const int rank = rank_label_name(name); rank > 0)
    return FieldFinder{}.role_of(name) == FieldRole::label ? 100 : 2 + rank;
  if (name.empty()) return 0;
  const bool places_row = case_id_kind(name) > 0 || rank_date_name(name) > 0 ||
                          FieldFinder{}.role_of(name) == FieldRole::line;
  return places_row ? 1 : 2;
}

/// Gives the label file's columns their uses, one step after another.
struct JoinChooser {
  const CellColumns& table;
  const ReadOptions& options;
  const std::vector<std::string>& names = table.names();
  std::vector<std::string> free = names;  // A column that has a use loses its name here.
  LabelJoin join = {};
  std::optional<std::size_t> plain = {}, sequence_number = {};
  bool are_keys_inferred = false;

  /// Takes the column that is named as the notes' field is, or else one with a usual name.
  std::optional<std::size_t> take_id(const std::string& given, const std::string& of_notes,
                                     int (*rank)(std::string_view)) {
    if (is_switched_off(given)) return {};
    const bool may_follow = !reads_by_note(options) && rank(of_notes) > 1;
    const std::string& name = given.empty() && may_follow ? of_notes : given;
    auto place = name.empty() ? std::nullopt : place_of_field(free, name);
    if (!place) place = best_name(free, rank);
    if (place) free[*place].clear();
    return place;
  }

  /// Prefers the column with the name of the notes' ID, and then one of its kind.
  void take_patient(const std::string& of_notes) {
    const NamePair given{options.patient};
    const PatientIdKind kind = patient_id_kind(of_notes);
    const auto is_alike = [kind](const std::string& name) {
      return rank_id_name(name).names_patient() && patient_id_kind(name) == kind;
    };
    std::vector<std::string> alike = free;
    std::ranges::replace_if(alike, std::not_fn(is_alike), "");
    const bool is_named =
        place_of_field(free, given.right.empty() ? of_notes : given.right).has_value();
    const bool is_open =
        !reads_by_note(options) && !of_notes.empty() && !is_switched_off(given.right);
    const auto of_kind =
        is_open && !is_named ? best_name(alike, rank_patient_column) : std::nullopt;
    join.patient = take_id(of_kind ? names[*of_kind] : given.right, of_notes, rank_patient_column);
    join.is_patient_alike = is_named || (of_kind && kind != PatientIdKind::unspecified);
    if (!is_open || !join.patient || given.left != given.right ||
        (is_named && !given.right.empty()))
      return;
    for (std::size_t i = 0; i < free.size(); ++i) {
      if (rank_id_name(free[i]).names_patient()) join.other_patients.push_back(i);
    }
  }

  /// Refuses a missing column that the user has named, and IDs of two different kinds.
  Status check_ids(const FieldNames& of_notes) const {
    for (const NamePair& given : {NamePair{options.patient}, NamePair{options.note}}) {
      if (given.left == given.right || place_of_field(names, given.right)) continue;
      return unclear_join(fmt::format("there is no column {}; the columns are {}",
                                      shown(given.right), list_names(names)));
    }
    if (!join.patient || reads_by_note(options) || options.patient.find('=') != std::string::npos)
      return {};
    const std::string& name = names[*join.patient];
    const auto [low, high] =
        std::minmax({patient_id_kind(of_notes.patient), patient_id_kind(name)});
    if (low == high || low == PatientIdKind::unspecified) return {};
    return unclear_join(
        fmt::format("its '{}' and the notes' '{}' are different kinds of ID; export the same one "
                    "in both files, or confirm the join with {}",
                    shown(name), shown(of_notes.patient),
                    how_to_set("patient", shown(of_notes.patient + '=' + name))));
  }

  /// A cancer registry numbers a patient's tumours in sequence. Its accession number then names the
  /// patient, and not a specimen as a laboratory's does.
  void take_sequence_number(const std::vector<std::string>& of_notes) {
    static const RE2 sequence{"seq(?:uence)?(?:number|num|nbr|no)(hospital|hosp|central)?"};
    const auto accession = place_of_case_id(free, "accession");
    for (std::size_t i = 0; i < free.size() && join.patient && !sequence_number; ++i) {
      std::string owner;
      if (!RE2::FullMatch(simplified(free[i]), sequence, &owner) || (owner.empty() && !accession) ||
          place_of_field(of_notes, free[i]))
        continue;
      sequence_number = i;
      if (accession) free[*accession].clear();
    }
  }

  void take_ids(const FieldNames& of_notes) {
    // The labels' own column names nobody, even if it is called patient_outcome.
    join.labels = LabelColumns{options.label, options, names};
    for (const std::size_t place : join.labels.places) free[place].clear();
    std::ranges::replace(free, origin_field, "");
    take_patient(of_notes.patient);
    join.note = take_id(NamePair{options.note}.right, of_notes.note, rank_note_column);
    if (!join.patient && !join.note) plain = best_name(free, rank_plain_id_name);
  }

  void add_key(std::size_t place, std::size_t of_notes) {
    join.keys.push_back(place);
    join.keys_of_notes.push_back(of_notes);
    free[place].clear();
  }

  Status take_named_keys(const std::vector<std::string>& of_notes) {
    for (const auto& [left, right] : case_columns(options.case_field)) {
      const auto own = place_of_case_id(of_notes, left), place = place_of_case_id(names, right);
      if (own && place) add_key(*place, *own);
      if (place || left == right) continue;
      return unclear_join(fmt::format("there is no column {}; the columns are {}", shown(right),
                                      list_names(names)));
    }
    return {};
  }

  /// Pairs the IDs of cases that find each other, by their name or as its only synonym.
  void take_shared_keys(const std::vector<std::string>& of_notes) {
    for (std::size_t own = 0; own < of_notes.size(); ++own) {
      if (case_id_kind(of_notes[own]) == 0) continue;
      const auto place = place_of_case_id(names, of_notes[own]);
      if (place && !free[*place].empty() && place_of_case_id(of_notes, names[*place]) == own)
        add_key(*place, own);
    }
  }

  Status take_keys(const std::vector<std::string>& of_notes, NoteFileReport& report) {
    HIPPOCRYPT_TRY_VOID(take_named_keys(of_notes));
    if (!join.keys.empty() || (options.case_field == "patient" && join.patient)) {
      join.note.reset();
      return {};
    }
    // Each table of a database may number its own rows.
    const bool is_row_id =
        join.note && options.note.empty() && rank_note_column(names[*join.note]) == 1;
    if (join.note && !is_row_id) return {};
    if (!reads_by_note(options)) take_sequence_number(of_notes);
    take_shared_keys(of_notes);
    are_keys_inferred = true;
    if (reads_by_note(options) && !join.keys.empty()) {
      if (join.keys.front() != plain) {
        doubt_labels(report, fmt::format("the label file is not joined on '{}', so notes may get "
                                         "the labels of another case; {}",
                                         shown(names[join.keys.front()]), enable_cases));
      }
      join.keys = join.keys_of_notes = {};
    } else if (!join.keys.empty()) {
      join.note.reset();
    } else if (is_row_id && join.patient) {
      doubt_labels(report,
                   fmt::format("the label file's '{0}' may name a note, or only number its own "
                               "rows; say the first with --note {0}, and the second with {1}",
                               shown(names[*join.note]), how_to_set("case", "patient")));
    }
    return {};
  }

  /// Leaves only the IDs that the notes have too.
  Status settle_ids(const NoteFileReport& report) {
    const bool is_folder = report.format == NoteFormat::folder;
    const bool has_ids = is_folder || !report.fields.note.empty();
    if (plain && join.keys.empty()) {
      free[*plain].clear();
      const std::string name = simplified(names[*plain]);
      const bool is_note =
          name == simplified(report.fields.note) || (is_folder && name.starts_with("file"));
      if (!is_note && has_ids == report.has_patients) {
        return unclear_join(fmt::format(
            "it is unclear what the column '{}' names; give it the name of the notes' field for "
            "the patient or the note",
            shown(names[*plain])));
      }
      (has_ids ? join.note : join.patient) = plain;
    }
    if (join.note && !has_ids) {
      return unclear_join(fmt::format(
          "the column '{}' names notes, but the notes have no IDs; name their field, or \"none\" "
          "to label patients, with {}",
          shown(names[*join.note]), how_to_set("note", "NAME")));
    }
    const bool labels_patients = join.patient.has_value();
    if (!report.has_patients) join.patient.reset();
    if (join.patient || join.note || !join.keys.empty()) return {};
    return unclear_join(
        labels_patients ? "it labels patients, but the notes name none; name their field with " +
                              how_to_set("patient", "NAME")
                        : "no column names the patient or the note; call it patient_id or "
                          "note_id, or name an ID that both files have with " +
                              how_to_set("case", "NOTES_COLUMN=TABLE_COLUMN"));
  }

  Status take_dates(const std::vector<std::string>& of_notes) {
    const std::string_view within = options.within;
    const std::size_t comma = within.find(',');
    const auto before = parse_number<std::uint16_t>(within.substr(0, comma));
    const auto after = parse_number<std::uint16_t>(without_outer_spaces(within.substr(comma + 1)));
    if (!before || !after) {
      return unclear_join(fmt::format(
          "--within must be a number of days, or those before and after such as 7,90, not '{}'",
          shown(within)));
    }
    auto [left, right] = NamePair{options.date};
    // A single name is that of whichever side has it.
    if (left == right && !place_of_field(of_notes, DateColumn::name_in(left))) left.clear();
    if (left == right && !place_of_field(names, DateColumn::name_in(right))) right.clear();
    HIPPOCRYPT_TRY(DateColumn own, DateColumn::find(of_notes, left, "the notes"));
    HIPPOCRYPT_TRY(DateColumn rows, DateColumn::find(names, right, "the label file"));
    free[rows.place].clear();
    join.dates = {std::move(own), std::move(rows), {*before, *after}};
    return {};
  }

  Status guess_labels() {
    std::vector<std::string> others = free;
    std::erase(others, "");
    auto place = options.asked.fields.empty() ? best_name(free, rank_label_column) : std::nullopt;
    // JSON objects may differ in their fields, and a missing label must not be guessed.
    if (place && others.size() > 1 && table.is_partial(*place)) place.reset();
    if (options.is_verbatim && (!place || rank_label_column(names[*place]) == 1)) return {};
    if (place) {
      join.labels = LabelColumns{std::exchange(free[*place], {}), options, names};
      return {};
    }
    if (others.empty())
      return unclear_join("there is no column of labels; the columns are " + list_names(names));
    const std::string field = options.asked.fields.empty() ? "" : options.asked.fields[0] + '=';
    return unclear_join(fmt::format(
        "the labels may be in the columns {}; name one with {}; repeat --label for several "
        "fields, or list columns of 0 and 1 with --label-name",
        list_names(others), how_to_set("label", shown(field + others.front()))));
  }

  /// JSON records may differ in their fields. One with a further ID or date may stop the reading,
  /// but must not change how the others are joined.
  Status check_records(const CellColumns& notes) const {
    const std::vector<std::string>& of_notes = notes.names();
    const auto may_pair = [](const std::string& name, const std::vector<std::string>& others) {
      return case_id_kind(name) > 0 &&
             std::ranges::count(others, case_id_kind(name), case_id_kind) > 0;
    };
    const auto is_rival_date = [&](std::size_t i, const std::vector<std::string>& all) {
      return !lists_column(options.date, all[i]) && std::ranges::count_if(all, rank_date_name) > 1;
    };
    for (std::size_t i = 0; i < of_notes.size(); ++i) {
      if ((are_keys_inferred && may_pair(of_notes[i], names)) ||
          (join.dates && join.dates->of_notes.place == i && is_rival_date(i, of_notes)))
        HIPPOCRYPT_TRY_VOID(notes.check_complete(i, "the notes"));
    }
    for (std::size_t i = 0; i < names.size(); ++i) {
      if ((are_keys_inferred && may_pair(names[i], of_notes)) ||
          std::ranges::count(join.keys, i) > 0 || rank_note_column(names[i]) > 0 ||
          join.note == i || join.patient == i ||
          (join.dates && join.dates->of_rows.place == i && is_rival_date(i, names)))
        HIPPOCRYPT_TRY_VOID(table.check_complete(i, "the label file"));
    }
    return {};
  }

  void sort_other_columns(const std::vector<std::string>& of_notes) {
    const bool is_by_patient = join.keys.empty() && !join.dates;
    for (std::size_t i = 0; i < free.size() && !join.note; ++i) {
      if (case_id_kind(free[i]) > 0 || i == sequence_number) {
        (join.dates ? join.own_ids : join.unused).push_back(i);
      } else if ((is_by_patient && rank_date_name(free[i]) > 0) ||
                 (is_numbering_name(free[i]) && place_of_field(of_notes, free[i]))) {
        join.unused.push_back(i);
      }
    }
    if (options.case_field == "patient" || !case_columns(options.case_field).empty())
      join.unused.clear();
  }
};

}  // namespace

bool has_only_plain_ids(const CellColumns& table, const ReadOptions& options) {
  JoinChooser chooser{table, options};
  chooser.take_ids({});
  return chooser.plain &&
         (reads_by_note(options) || !may_join_on(options, table.names()[*chooser.plain]));
}

Result<LabelJoin> choose_join(const CellColumns& table, const CellColumns& notes,
                              const ReadOptions& options, NoteFileReport& report) {
  JoinChooser chooser{table, options};
  LabelJoin& join = chooser.join;
  chooser.take_ids(report.fields);
  HIPPOCRYPT_TRY_VOID(chooser.check_ids(report.fields));
  if (!options.is_verbatim) HIPPOCRYPT_TRY_VOID(join.labels.check(table.names()));
  HIPPOCRYPT_TRY_VOID(chooser.take_keys(notes.names(), report));
  HIPPOCRYPT_TRY_VOID(chooser.settle_ids(report));
  if (!options.within.empty()) HIPPOCRYPT_TRY_VOID(chooser.take_dates(notes.names()));
  if (join.labels.places.empty()) HIPPOCRYPT_TRY_VOID(chooser.guess_labels());
  if (!options.is_verbatim && !reads_by_note(options))
    HIPPOCRYPT_TRY_VOID(chooser.check_records(notes));
  chooser.sort_other_columns(report.ignored);
  const auto add_key = [&](const std::string& own, std::size_t place) {
    const std::string& name = table.names()[place];
    const bool is_same = own.empty() || simplified(own) == simplified(name);
    report.cases.keys.push_back(is_same ? name : own + '=' + name);
  };
  if (join.patient) add_key(report.fields.patient, *join.patient);
  if (join.note) add_key(report.fields.note, *join.note);
  for (std::size_t i = 0; i < join.keys.size(); ++i)
    add_key(notes.names()[join.keys_of_notes[i]], join.keys[i]);
  if (join.dates) add_key(join.dates->of_notes.name, join.dates->of_rows.place);
  return std::move(join);
}

}  // namespace hippocrypt::notes
