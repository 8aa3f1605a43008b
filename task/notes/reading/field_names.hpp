#pragma once
// What the name of a field says about whether it identifies a patient.

#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace hippocrypt::notes {

/// Returns a name in lower case and without spaces, '_', '-' and '.'.
std::string simplified(std::string_view name);

/// Returns whether an option says that the file has no such field.
bool is_switched_off(std::string_view option);

/// Of two fields that name the patient, the one with the earlier kind is taken.
enum class IdName : std::uint8_t {
  listed,    ///< patient_id, mrn: the names that every release has known
  composed,  ///< PatientExternalId, pat_mrn
  registry,  ///< EMPI, NHS number
  weak,      ///< patient, subject and pid, which may hold something else
  personal,  ///< patient_filename, member_id: never taken, but proposed
  other_id,  ///< an ID of nothing that is known to be shared by patients: study_no
  none,
};

struct IdNameRank {
  IdName kind = IdName::none;
  std::uint8_t place = 0;  ///< among the listed names, or among the weak ones

  bool names_patient() const { return kind <= IdName::weak; }
  auto operator<=>(const IdNameRank&) const = default;
};

IdNameRank rank_id_name(std::string_view name);

// These rank the names of fields without a role. A higher rank is better, and 0 is none.
int rank_label_name(std::string_view name);     ///< condition_label, class, category
int rank_plain_id_name(std::string_view name);  ///< id, record_id, filename

/// Returns whether a field with this name is the text where no other is: "medical_abstract".
bool is_abstract_name(std::string_view name);

/// Returns whether a field is part of an input with its answer where no other field is the text.
bool is_pair_name(std::string_view name);

/// Returns the place of the name with the highest rank, unless several have it.
std::optional<std::size_t> best_name(std::span<const std::string> names,
                                     int (*rank)(std::string_view));

/// Returns the place of the field that a user means: spelled exactly so, or else similarly.
std::optional<std::size_t> place_of_field(std::span<const std::string> names,
                                          std::string_view given);

}  // namespace hippocrypt::notes
