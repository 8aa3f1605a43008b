#pragma once
// What a NoteSource keeps between taking notes (sources.cpp) and completing them (finish.cpp).

#include <re2/re2.h>

#include <optional>
#include <string>

#include "notes/reading/gathering/gathered_notes.hpp"
#include "notes/reading/gathering/null_markers.hpp"
#include "notes/reading/gathering/patient_doubts.hpp"
#include "notes/reading/sources.hpp"

namespace hippocrypt::notes {

struct NoteSource::State {
  explicit State(NoteSource& owner);

  /// Settles the note's IDs and split. Returns false if it has nothing to learn, and counts that.
  Result<bool> prepare(Note& note, std::string split_word, NoteOrigin& origin);
  Status keep(Note note, NoteOrigin origin);
  void add_side_values(SideValues side, const FieldChoice& choice, Note& note, NoteOrigin& origin);
  Status apply_pattern(std::string& patient) const;
  /// Converts the markup of a whole note. Returns false if it has nothing to learn, and counts
  /// that.
  Result<bool> finish_text(Note& note);

  Status name_used_fields();
  Status settle_ids();
  Status finish_rows();
  Status settle_patients();
  Status doubt_patients(const NumberedPatients& patients);
  Status group();
  Status group_verbatim();
  Error no_notes() const;
  bool keeps_case() const { return source.report.format == NoteFormat::fhir; }

  NoteSource& source;
  Status option_status;
  std::optional<RE2> pattern;
  FileContext file;
  bool is_file_listed = false;  // in gathered.files
  GatheredNotes gathered;
  PatientEvidence evidence;
  NullMarkers null_markers;
  FieldNames named_fields;
  FieldNames side_names;  // of the first plain ID and the first label that SideFields gave
  /// The error of a value that is no ID, which stands unless its field turns out to hold prose.
  std::optional<Error> unfit_patient;
  bool are_ids_numbers = false;
};

}  // namespace hippocrypt::notes
