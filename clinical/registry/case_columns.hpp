#pragma once
// What the names of columns, and the options that list them, say about cases.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "task/notes/read_options.hpp"
#include "task/notes/reading/clinical_readers.hpp"

namespace hippocrypt::notes {

/// Returns whether labels are read and joined as in release 0.2, which knew no cases.
bool reads_by_note(const ReadOptions& options);

/// Returns the column with this name, or else the only one with a synonym of it.
std::optional<std::size_t> place_of_case_id(std::span<const std::string> names,
                                            std::string_view name);

/// IDs of different kinds may have the same values for different patients.
enum class PatientIdKind : std::uint8_t { unspecified, record_number, master_index, national };
/// Takes the name of a column that identifies patients.
PatientIdKind patient_id_kind(std::string_view name);

/// Returns whether a name ends as those of IDs do, whatever it identifies.
bool is_numbering_name(std::string_view name);
/// A higher rank is more likely the date of a note or a case, and 0 is no such date.
int rank_date_name(std::string_view name);

/// Holds "LEFT=RIGHT". A single name stands on both sides.
struct NamePair {
  explicit NamePair(std::string_view text);
  std::string left, right;
};
/// Returns the notes' and the label file's columns in a ReadOptions::case_field, which are none for
/// "note" and "patient".
std::vector<NamePair> case_columns(std::string_view case_field);

/// Returns whether an option such as "a,b=c" has this name between its separators.
bool lists_column(std::string_view option, std::string_view name);
/// Returns whether a column may take part in forming cases or in joining them.
bool may_join_on(const ReadOptions& options, std::string_view name);

}  // namespace hippocrypt::notes
