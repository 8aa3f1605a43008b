#pragma once
// What the name of a field says about whether it identifies a patient.

#include <compare>
#include <cstdint>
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

}  // namespace hippocrypt::notes
