#pragma once
// Decides who is one person. Readers report identifiers, references and links. A certain link
// joins two patients, and any other becomes a doubt that ReadOptions::similar_ids settles.

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace hippocrypt::notes {

/// What an identifier is. Of several, the earliest kind names the patient.
enum class IdentifierKind : std::uint8_t {
  resource,  ///< the id of a FHIR resource
  medical_record,
  other,
  social_security,
  shared,  ///< may stand for several people: an account, a visit, an insurance
};

/// Returns the kind for a code of HL7's table of identifier types, such as "MR", and an authority.
IdentifierKind kind_of_identifier(std::string_view type_code, std::string_view authority);

struct PatientIdentifier {
  IdentifierKind kind = IdentifierKind::other;
  std::string authority = {};  ///< the server, system or OID that assigned it; may be empty
  std::string value = {};
  auto operator<=>(const PatientIdentifier&) const = default;  ///< puts the better one first
};

/// The position of an identifier in a PatientIndex.
using PatientKey = std::uint32_t;
inline constexpr PatientKey unknown_patient = 0;
inline constexpr PatientKey not_a_patient = 1;  ///< a group, a device, or several patients

/// Why the patients of an export are not certain.
struct PatientDoubt {
  std::string cause;
  bool may_be_same = true;  ///< "same" is an answer, as "different" always is
};

class PatientSets;

class PatientIndex {
 public:
  explicit PatientIndex(bool has_first_rules) : has_first_rules_{has_first_rules} {}

  /// Returns the key of an identifier. With a `scope` other than 0, it has a meaning of its own in
  /// that FHIR Bundle, and otherwise the one that it has everywhere.
  PatientKey add(const PatientIdentifier& identifier, std::uint32_t scope = 0);
  /// Returns the key of the best of one person's identifiers, whatever their order.
  PatientKey choose(const std::vector<PatientIdentifier>& identifiers);
  /// Records that `from` is a reference to `to`.
  void refer(PatientKey from, PatientKey to);
  /// Records evidence that two keys are one person. ReadOptions::rules before `since` ignore it.
  void link(PatientKey first, PatientKey second, bool is_certain, int since = 2);
  /// Records that a patient has an identifier, which links all who have it.
  void identify(PatientKey patient, const PatientIdentifier& identifier, int since = 2);
  /// Records that a link of this patient was taken back, so that none of theirs is certain.
  void dispute(PatientKey patient) { disputed_.push_back(patient); }
  /// Records that all identifiers of this FHIR patient are known.
  void mark_described(PatientKey patient) { entries_[patient].is_described = true; }

  /// Gives IDs to the patients that have notes, and returns the doubts that `similar_ids` leaves.
  std::vector<PatientDoubt> settle(const std::vector<PatientKey>& with_notes,
                                   std::string_view similar_ids);
  /// Returns the key at the end of the references that begin at `key`.
  PatientKey resolve(PatientKey key) const;
  /// Returns the ID for a resolved key after `settle`; it is empty if the patient is unknown.
  std::string id_of(PatientKey key) const;
  PatientKey person_of(PatientKey key) const;  ///< is equal for all keys of one person
  std::size_t joined_ids() const { return joined_ids_; }

 private:
  struct Entry {
    PatientIdentifier identifier = {};
    PatientKey target = unknown_patient;    // of a reference
    PatientKey fallback = unknown_patient;  // the same identifier outside its Bundle
    PatientKey named_by = unknown_patient;  // whose value is the ID, if not its own
    bool is_ambiguous = false, is_described = false;
  };
  struct Link {
    PatientKey first = unknown_patient, second = unknown_patient;
    bool is_certain = false;
  };

  void link_spellings(const std::vector<PatientKey>& patients);
  void doubt_large_groups(const std::vector<PatientKey>& patients);
  std::size_t join_equal_values(const std::vector<PatientKey>& patients, PatientSets& sets);
  void name_groups(const std::vector<PatientKey>& patients, PatientSets& sets);
  bool mixes_references_and_identifiers(const std::vector<PatientKey>& patients) const;

  std::vector<Entry> entries_ = std::vector<Entry>(not_a_patient + 1);
  std::unordered_map<std::string, PatientKey> keys_;
  std::vector<Link> links_;
  std::vector<PatientKey> disputed_;
  std::size_t joined_ids_ = 0;
  bool has_first_rules_, shows_authority_ = false;
};

}  // namespace hippocrypt::notes
