#pragma once
// Checks the choice of the patient's field against the data. Names choose the field; what is found
// here can only refuse it, so that one patient's values never regroup the notes of others.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "task/notes/reading/field_catalogue.hpp"
#include "task/notes/reading/gathering/gathered_notes.hpp"
#include "task/notes/reading/patient_id.hpp"

namespace hippocrypt::notes {

/// Counts the values of a field by their shape.
class ShapeCounts {
 public:
  void add(std::string_view value) { ++counts_[static_cast<std::size_t>(shape_of_value(value))]; }
  /// Returns how many have this shape or one that resembles language more.
  std::size_t from(ValueShape shape) const;
  std::size_t all() const { return from(ValueShape::code); }
  bool are_mostly_codes() const { return 2 * from(ValueShape::words) < all(); }

 private:
  std::array<std::size_t, 4> counts_{};
};

/// What the records say about the field that was taken for the patient, and about its rivals.
class PatientEvidence {
 public:
  /// Takes the record with the position `record`, whose chosen field gave the ID `patient`.
  void add(const std::vector<std::string>& names, const std::vector<std::string>& values,
           const FieldChoice& choice, std::string_view patient, std::uint32_t record,
           FieldCatalogue& catalogue);

  /// Says that the doubts will rest on the records so far, which are the first of many.
  void end_sample() { is_sample_ = true; }

  /// Returns whether the field was taken for a name such as "subject", which may mean otherwise.
  bool has_weak_name() const { return !is_named_ && kind_ == IdName::weak; }
  /// Returns whether such a field plainly holds language.
  bool holds_prose() const;
  /// Reports why there are no patients, and which fields could name them.
  void explain_absence(const GatheredNotes& gathered, const ReadOptions& options,
                       NoteFileReport& report) const;
  /// Adds to report.doubts what speaks against the field, unless the user has named it.
  void doubt(const GatheredNotes& gathered, const NumberedPatients& patients,
             const ReadOptions& options, NoteFileReport& report) const;

 private:
  /// Another field that may identify patients. It costs eight bytes a record.
  struct Rival {
    std::string name;
    IdName kind = IdName::none;
    ShapeCounts shapes = {};
    std::vector<std::uint64_t> hashes = {};  ///< of each record's value; 0: it has none
  };
  struct Grouping {
    std::size_t notes = 0, values = 0;
    std::optional<std::pair<std::size_t, std::size_t>> shared;  ///< one value, two patients
    bool repeats() const;
  };

  void find_rivals(const std::vector<std::string>& names, const FieldChoice& choice,
                   FieldCatalogue& catalogue);
  static Grouping group_by(const Rival& rival, const GatheredNotes& gathered);
  void doubt_rivals(const GatheredNotes& gathered, const NumberedPatients& patients,
                    NoteFileReport& report) const;
  void doubt_sizes(const GatheredNotes& gathered, const NumberedPatients& patients,
                   NoteFileReport& report) const;
  std::string name_the_field() const;

  std::string field_, second_field_;  // that records have taken the patient from
  IdName kind_ = IdName::none;
  bool is_named_ = false, has_own_names_ = true, is_sample_ = false;
  ShapeCounts shapes_;
  std::vector<Rival> rivals_;
  std::vector<std::string> last_names_;
  std::vector<std::pair<std::size_t, std::size_t>> last_places_;  // of a value, and of its rival
};

/// Adds a doubt if two patients have IDs that are equal but for zeros, case or spaces.
void doubt_similar_ids(const GatheredNotes& gathered, const NumberedPatients& patients,
                       bool keeps_case, NoteFileReport& report);

}  // namespace hippocrypt::notes
