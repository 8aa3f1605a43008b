#include "clinical/registry/case_columns.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "base/trim.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

// Only these things are cases, so that the IDs of providers, wards and rows never join.
constexpr std::pair<std::string_view, int> case_words[] = {
    {"hadm adm admit admission stay hospitalization hospitalisation enc encounter enccsn "
     "encountercsn csn contactserial visit visitoccurrence fall aufenthalt sejour",
     1},
    {"accession acc", 2},
    {"tumor tumour tumorrecord tumourrecord cancer neoplasm lesion", 3},
    {"case", 4},
    {"specimen sample biopsy", 5},
    {"study exam examination", 6},
    {"episode spell", 7},
    {"account acct har fin", 8},
    {"claim", 9},
    {"icustay unitstay", 10},
    {"surgery operation", 11},
    {"pregnancy", 12}};

}  // namespace

bool reads_by_note(const ReadOptions& options) {
  return options.asked.is_by_note && options.case_field.empty() && options.within.empty() &&
         options.date.empty() && options.uncoded.empty() && options.where.empty();
}

int case_id_kind(std::string_view name) {
  static const RE2 qualifier{"^(pathology|path|patient|pat|hospital|hosp|hsp|inpatient)"};
  static const RE2 id{"([a-z]+?)(?:identifier|uid|id|number|nummer|num|nbr|no|nr|key|#)"};
  const std::string simple = simplified(name);
  std::string word = simple.starts_with("id") ? simple.substr(2) : "";
  if (has_word("accession csn encounter hadm stay visit case episode", simple)) word = simple;
  if (word.empty() && !RE2::FullMatch(simple, id, &word)) return 0;
  if (look_up_word<case_words>(word) == 0) RE2::Replace(&word, qualifier, "");
  return look_up_word<case_words>(word);
}

std::optional<std::size_t> place_of_case_id(std::span<const std::string> names,
                                            std::string_view name) {
  if (const auto place = place_of_field(names, name)) return place;
  const int kind = case_id_kind(name);
  if (kind == 0 || std::ranges::count(names, kind, case_id_kind) != 1) return {};
  return static_cast<std::size_t>(std::ranges::find(names, kind, case_id_kind) - names.begin());
}

PatientIdKind patient_id_kind(std::string_view name) {
  static const RE2 record{"mrn|medicalrecord|medrec|^ipp$"}, master{"empi|^mpi|masterpatient"};
  static const RE2 national{"nhs|^chi|^nhi|ssn|socialsecurity|personnummer"};
  const std::string simple = simplified(name);
  if (RE2::PartialMatch(simple, record)) return PatientIdKind::record_number;
  if (RE2::PartialMatch(simple, master)) return PatientIdKind::master_index;
  return RE2::PartialMatch(simple, national) ? PatientIdKind::national : PatientIdKind::unspecified;
}

bool is_numbering_name(std::string_view name) {
  static const RE2 ending{".(id|no|nr|num|nbr|number|nummer|key|seq|#)$"};
  return RE2::PartialMatch(simplified(name), ending);
}

int rank_date_name(std::string_view name) {
  static const RE2 date{"^(date|datum|fecha)|(date|datum|time|timestamp|dttm|dt)$|^diagnosed"};
  static const RE2 unrelated{"birth|geburt|death|last|update|modif|export|extract|store|surviv"};
  static const RE2 usual{"^date$|note|chart|report|document|service|diagnos|dx|incidence|index"};
  const std::string simple = simplified(name);
  if (simple == "dateofdiagnosis") return 4;  // A registry has many other dates.
  if (!RE2::PartialMatch(simple, date) || RE2::PartialMatch(simple, unrelated)) return 0;
  return !RE2::PartialMatch(simple, usual) ? 1 : simple.ends_with("time") ? 2 : 3;
}

NamePair::NamePair(std::string_view text)
    : left{without_outer_spaces(text.substr(0, text.find('=')))},
      right{without_outer_spaces(text.substr(text.find('=') + 1))} {}

std::vector<NamePair> case_columns(std::string_view case_field) {
  std::vector<NamePair> columns;
  if (has_word("note patient", case_field)) return columns;
  while (!case_field.empty()) columns.emplace_back(cut_at(case_field, ','));
  return columns;
}

bool lists_column(std::string_view option, std::string_view name) {
  const auto spaced = [](std::string_view text) {
    std::string words = ' ' + simplified(text) + ' ';
    std::ranges::replace_if(
        words, [](char c) { return c == ',' || c == '=' || c == ':'; }, ' ');
    return words;
  };
  return !option.empty() && spaced(option).find(spaced(name)) != std::string::npos;
}

bool may_join_on(const ReadOptions& options, std::string_view name) {
  const std::string& cases =
      options.case_field.empty() ? options.asked.case_field : options.case_field;
  const bool has_columns = !cases.empty() && !has_word("note patient", cases);
  if (!has_columns && options.label_file.empty()) return false;
  return (has_columns && lists_column(cases, name)) || lists_column(options.date, name) ||
         case_id_kind(name) > 0 || (!options.within.empty() && rank_date_name(name) > 0);
}

}  // namespace hippocrypt::notes
