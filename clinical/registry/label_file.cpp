#include "clinical/registry/label_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <unordered_map>

#include "base/utf8.hpp"
#include "clinical/annotations/label_fields.hpp"
#include "clinical/registry/case_columns.hpp"
#include "clinical/registry/label_join.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/fields.hpp"
#include "task/notes/reading/gathering/null_markers.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/reading/patient_id.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding notes_without_row{
    "without_label_row", "notes without labels, as the label file has no row for them", true};
constexpr Finding rows_without_note{"unused_label_rows", "rows of the label file without a note"};
constexpr Finding undated_rows{"undated_rows",
                               "rows of the label file without a date such as 2024-03-31", true};
constexpr Finding undated_notes{"undated_notes", "notes without a date such as 2024-03-31", true};
constexpr Finding contested_notes{
    "notes_in_two_windows", "notes within the days of several cases, given to the nearest", true};
constexpr Finding undecided_notes{
    "notes_of_partial_dates",
    "notes without labels, as a date lacks the day that would decide their case", true};

bool is_icd_version(std::string_view name) { return simplified(name) == "icdversion"; }

/// Numbers keys in their order. They share one buffer, because the nodes of a map miss the cache.
class KeyNumbers {
 public:
  /// Returns no_number for an unknown key.
  std::uint32_t find(std::string_view key) const { return slots_[slot_of(key)]; }

  std::uint32_t add(std::string_view key) {
    if (const std::uint32_t known = find(key); known != no_number) return known;
    const auto number = static_cast<std::uint32_t>(starts_.size() - 1);
    starts_.push_back(keys_.append(key).size());
    if (2 * starts_.size() > slots_.size()) {
      slots_.assign(4 * slots_.size(), no_number);
      for (std::uint32_t i = 0; i < number; ++i) slots_[slot_of(key_at(i))] = i;
    }
    return slots_[slot_of(key)] = number;
  }

 private:
  std::string_view key_at(std::size_t i) const {
    return std::string_view{keys_}.substr(starts_[i], starts_[i + 1] - starts_[i]);
  }
  std::size_t slot_of(std::string_view key) const {
    for (std::size_t slot = std::hash<std::string_view>{}(key);; ++slot) {
      slot &= slots_.size() - 1;
      if (slots_[slot] == no_number || key_at(slots_[slot]) == key) return slot;
    }
  }

  std::string keys_;
  std::vector<std::size_t> starts_{0};
  std::vector<std::uint32_t> slots_{no_number};
};

}  // namespace

/// Groups the rows by their keys, and finds the group of each note.
struct LabelFile::Matcher {
  struct Group {
    std::size_t first_row;
    std::string id;  // of a case that is found by its date
  };

  LabelFile& file;
  LabelJoin join;
  NoteFileReport& report;
  const ReadOptions& options = file.options_;
  const std::vector<std::string>& names = file.columns_.names();
  JoinedLabels joined = {};
  std::vector<Group> groups = {};
  KeyNumbers by_key = {};
  std::unordered_map<std::string, CaseCalendar> calendars = {};
  std::set<std::string> merged_columns = {};
  std::map<std::string_view, std::vector<std::size_t>> first_lines = {};

  void count(const Finding& finding, std::size_t line) {
    report.count(finding);
    if (line > 0 && first_lines[finding.words].size() < 5)
      first_lines[finding.words].push_back(line);
  }

  std::string patient_key(std::string_view patient) const {
    const std::string key = plain_id(patient);
    return options.similar_ids == "same" ? canonical_id(key, report.format == NoteFormat::fhir)
                                         : key;
  }

  /// Returns an empty key if an ID is missing.
  std::string key_of(std::string_view patient, std::string_view note, std::string ids) const {
    if ((join.patient && patient.empty()) || (join.note && note.empty()) ||
        (!join.keys.empty() && ids.empty()))
      return {};
    if (options.similar_ids == "same") ids = canonical_id(ids, false);
    return (join.patient ? patient_key(patient) : "") + '\n' + (join.note ? plain_id(note) : ids);
  }

  void add_row(std::size_t index, const Cells& cells, const std::string& key) {
    Row& row = file.rows_[index];
    std::optional<DaySpan> day;
    std::string id;
    if (join.dates) {
      calendars.try_emplace(key);  // The patient is listed, even if the date is unknown.
      day = join.dates->of_rows.days_of(cells[join.dates->of_rows.place]);
      if (!day) return count(undated_rows, row.line);
      id = joined_ids(cells, join.own_ids);
      if (id.empty()) id = iso_date(*day);
    }
    row.group = by_key.add(day ? key + '\n' + id : key);
    const bool is_new = row.group == groups.size();
    if (day) calendars[key].add(*day, id, row.group);
    if (is_new) {
      groups.push_back({index, id});
      joined.groups.emplace_back().labels.reserve(join.labels.fields.size());
    }
    join.labels.read(cells, options, joined.groups[row.group], report);
    if (is_new || join.unused.empty()) return;
    const Cells first = file.cells_of(groups[row.group].first_row);
    for (const std::size_t column : join.unused) {
      if (first[column] != cells[column]) merged_columns.insert(names[column]);
    }
  }

  void group_rows() {
    // Only a column that is named like the notes' field holds the same long form of the ID.
    const bool has_pattern = !options.patient_pattern.empty() && join.patient &&
                             simplified(names[*join.patient]) == simplified(report.fields.patient);
    const RE2 pattern{options.patient_pattern, RE2::Quiet};
    for (std::size_t i = 0; i < file.rows_.size(); ++i) {
      const Cells cells = file.cells_of(i);
      const auto id_in = [&](std::optional<std::size_t> place) {
        return place && !is_null_marker(cells[*place], ValueKind::id) ? cells[*place] : "";
      };
      std::string_view patient = id_in(join.patient);
      if (has_pattern) patient = id_by_pattern(pattern, patient).value_or(patient);
      const std::string key = key_of(patient, id_in(join.note), joined_ids(cells, join.keys));
      if (!key.empty()) add_row(i, cells, key);
    }
    std::ranges::for_each(joined.groups, drop_repeated_labels, &CaseLabels::labels);
  }

  /// Returns the number of the notes' patients that a column has.
  std::size_t patients_found(std::size_t column, const std::set<std::string>& of_notes) const {
    std::set<std::string> found;
    for (std::size_t i = 0; i < file.rows_.size(); ++i) {
      std::string key = patient_key(file.cells_of(i)[column]);
      if (of_notes.contains(key)) found.insert(std::move(key));
    }
    return found.size();
  }

  /// The values may stop the reading, but never choose the column, because one patient could then
  /// change the labels of all.
  Status check_other_patients(std::span<const Note> notes) const {
    if (!join.patient || join.other_patients.empty()) return {};
    std::set<std::string> of_notes;
    for (const Note& note : notes) of_notes.insert(patient_key(note.patient_id));
    const std::size_t own = patients_found(*join.patient, of_notes);
    for (const std::size_t column : join.other_patients) {
      const std::size_t other = patients_found(column, of_notes);
      if (other == 0 || (join.is_patient_alike ? other <= own : 2 * other < own) ||
          are_equal_columns(*join.patient, column))
        continue;
      const std::string name = shown(report.fields.patient);
      return Error{Errc::invalid_config,
                   fmt::format("the notes' '{}' may be its '{}', which has {} of their patients, "
                               "or its '{}', which has {}; name both columns, as with {}",
                               name, shown(names[*join.patient]), own, shown(names[column]), other,
                               how_to_set("patient", name + '=' + shown(names[column])))};
    }
    return {};
  }

  bool are_equal_columns(std::size_t first, std::size_t second) const {
    for (std::size_t i = 0; i < file.rows_.size(); ++i) {
      const Cells cells = file.cells_of(i);
      if (patient_key(cells[first]) != patient_key(cells[second])) return false;
    }
    return true;
  }

  void doubt_icd_versions() const {
    const auto column = std::ranges::find_if(names, is_icd_version);
    std::set<std::string> versions;
    for (std::size_t i = 0; column != names.end() && i < file.rows_.size() && versions.size() < 2;
         ++i) {
      const std::string version =
          plain_id(file.cells_of(i)[static_cast<std::size_t>(column - names.begin())]);
      if (!version.empty()) versions.insert(shown(version));
    }
    if (versions.size() < 2) return;
    doubt_labels(
        report,
        fmt::format(
            "the label file has codes of the ICD versions {}, so one disease has two "
            "labels, and a code such as E872 two meanings; keep only the rows of one version",
            fmt::join(versions, " and ")));
  }

  std::uint32_t match(Note& note, const Cells& cells, std::size_t line) {
    const std::string ids = joined_ids(cells, join.keys_of_notes);
    note.case_id = join.note || !join.keys.empty() ? ids : note.patient_id;
    if (join.dates) {
      const auto calendar = calendars.find(key_of(note.patient_id, note.note_id, ids));
      if (calendar == calendars.end()) return no_number;
      const auto day = join.dates->of_notes.days_of(cells[join.dates->of_notes.place]);
      if (!day) count(undated_notes, line);
      const auto [group, is_contested, is_undecided] =
          day ? calendar->second.find(*day, join.dates->window) : CaseCalendar::Match{};
      if (is_contested) count(contested_notes, line);
      if (is_undecided) count(undecided_notes, line);
      if (group == no_number) note.case_id = outside_every_case;
      if (group != no_number && !join.note)
        note.case_id = (ids.empty() ? "" : ids + '|') + groups[group].id;
      return group;
    }
    auto found = by_key.find(key_of(note.patient_id, note.note_id, ids));
    if (report.format == NoteFormat::folder) {
      const std::filesystem::path path{note.note_id};
      for (const auto& name : {path.filename(), path.stem()}) {
        if (found == no_number) found = by_key.find(key_of(note.patient_id, name.string(), ids));
      }
    }
    return found;
  }

  void describe(const CellColumns& of_notes) {
    const auto listed = [](const auto& all, const auto& places, const char* between) {
      std::string text;
      for (const std::size_t place : places) text += (text.empty() ? "" : between) + all[place];
      return text;
    };
    report.cases.fields = join.labels.fields;
    report.cases.case_field = join.note ? "note" : "patient";
    if (!join.keys.empty())
      report.cases.case_field = listed(of_notes.names(), join.keys_of_notes, ",");
    if (!report.fields.label.empty()) {
      report.remarks.push_back(fmt::format("labels come from the label file, and not from '{}'",
                                           shown(report.fields.label)));
    }
    report.fields.label = shown(listed(names, join.labels.places, ", "), 200);
    for (const auto& [words, lines] : first_lines) {
      report.named_remarks.push_back(
          fmt::format("first lines of the {}: {}", words, fmt::join(lines, ", ")));
    }
    const auto is_of_model = [](const std::string& name) {
      return name.ends_with("evidence_begin") ||
             (name.starts_with("p_") && name.find('=') != name.npos);
    };
    const auto is_probability = [](const std::string& name) { return name.starts_with("p_"); };
    if (std::ranges::any_of(names, is_of_model) ||
        (place_of_field(names, "label") && std::ranges::count_if(names, is_probability) > 1)) {
      warn(report,
           Notice::warning("model_labels",
                           "the label file has the columns that `classify` writes; its labels are "
                           "a model's answers, unless people have checked every row"));
    }
    if (merged_columns.empty()) return;
    warn(report,
         Notice::warning(
             "doubtful_join",
             fmt::format("rows of the label file that differ in {} were merged into one case; join "
                         "on such an ID with --case NOTES_COLUMN=TABLE_COLUMN or on dates with "
                         "--within DAYS, or confirm the join with {}",
                         list_names(std::vector(merged_columns.begin(), merged_columns.end())),
                         how_to_set("case", shown(report.cases.case_field)))));
  }
};

bool LabelFile::wants(std::string_view name) {
  if (const auto known = is_wanted_.find(name); known != is_wanted_.end()) return known->second;
  const bool is_wanted = (options_.label.empty() && options_.asked.fields.empty()) ||
                         names_label_column(options_, name) || may_join_on(options_, name) ||
                         lists_column(options_.patient + ',' + options_.note, name) ||
                         is_numbering_name(name) ||
                         rank_date_name(name) + rank_plain_id_name(name) > 0 ||
                         rank_id_name(name).kind != IdName::none || is_icd_version(name) ||
                         simplified(name).starts_with("sequence");
  if (is_wanted_.size() < max_columns) is_wanted_.emplace(name, is_wanted);
  return is_wanted;
}

Status LabelFile::add(std::span<const std::string> names, std::span<const std::string> values,
                      std::size_t line) {
  if (rows_.size() == max_notes) {
    return Error{Errc::limit_exceeded, fmt::format("more than {} rows; split the file", max_notes)};
  }
  cells_ += columns_.pack(names, values, [this](std::string_view name) { return wants(name); });
  rows_.push_back({cells_.size(), static_cast<std::uint32_t>(line)});
  return {};
}

bool LabelFile::has_plain_ids() const { return has_only_plain_ids(columns_, options_); }

Cells LabelFile::cells_of(std::size_t row) const {
  const std::size_t begin = row == 0 ? 0 : rows_[row - 1].end;
  return columns_.unpack(std::string_view{cells_}.substr(begin, rows_[row].end - begin));
}

Result<JoinedLabels> LabelFile::join(GatheredNotes& gathered, const CellColumns& of_notes,
                                     NoteFileReport& report) {
  if (rows_.empty())
    return Error{
        Errc::invalid_config,
        "no labels; it needs a row of column names and rows below it, or in NAACCR XML a tumour"};
  report.cases.rows = rows_.size();
  HIPPOCRYPT_TRY(LabelJoin chosen, choose_join(columns_, of_notes, options_, report));
  if (chosen.dates) {
    DateColumn &rows = chosen.dates->of_rows, &notes = chosen.dates->of_notes;
    for (std::size_t i = 0; i < rows_.size(); ++i)
      rows.inspect(cells_of(i)[rows.place], rows_[i].line);
    for (const NoteOrigin& origin : gathered.origins)
      notes.inspect(of_notes.unpack(origin.cells)[notes.place], origin.line);
    for (const DateColumn* dates : {&rows, &notes}) HIPPOCRYPT_TRY_VOID(dates->check_order());
  }
  Matcher matcher{*this, std::move(chosen), report};
  HIPPOCRYPT_TRY_VOID(matcher.check_other_patients(gathered.notes));
  matcher.doubt_icd_versions();
  matcher.group_rows();
  std::string{}.swap(cells_);
  std::vector<bool> has_note(matcher.groups.size());
  for (std::size_t i = 0; i < gathered.notes.size(); ++i) {
    const NoteOrigin& origin = gathered.origins[i];
    const auto group = matcher.match(gathered.notes[i], of_notes.unpack(origin.cells), origin.line);
    matcher.joined.group_of_note.push_back(group);
    if (group == no_number) matcher.count(notes_without_row, origin.line);
    if (group != no_number) has_note[group] = true;
  }
  for (const Row& row : std::exchange(rows_, {})) {
    if (row.group == no_number || !has_note[row.group]) matcher.count(rows_without_note, row.line);
  }
  CaseReport& cases = report.cases;
  cases.notes_without_row = report.count_of(notes_without_row.key);
  cases.rows_without_note = report.count_of(rows_without_note.key);
  if (cases.rows_without_note == cases.rows && !gathered.notes.empty()) {
    return Error{Errc::invalid_config,
                 fmt::format("none of its {} rows matches a note in {}; check that both files "
                             "spell IDs alike{}, and see the options --case, --patient, --note, "
                             "--patient-pattern and --similar-ids",
                             cases.rows, list_names(cases.keys),
                             matcher.join.dates ? " and have dates such as 2024-03-31" : "")};
  }
  matcher.describe(of_notes);
  return std::move(matcher.joined);
}

}  // namespace hippocrypt::notes
