#pragma once
// Text with its identifiers replaced, patient by patient.

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "clinical/deidentify/engine.hpp"
#include "clinical/deidentify/surrogates.hpp"

namespace hippocrypt::privacy {

enum class Replacement : std::uint8_t {
  tag,        ///< [NAME], [DATE 2021], [LOCATION 441]
  surrogate,  ///< invented values, dates moved by the patient's offset
  mask,       ///< * for every letter and digit
};

struct ReplaceOptions {
  Replacement mode = Replacement::tag;
  bool day_first = false;  ///< Notes in other languages than English are always read so.
  bool mask_residuals = false;
  /// Needed for surrogates.
  std::shared_ptr<const SecretBytes> key = {};
  Finders finders = {};
};

/// Holds one of the texts of a note, such as its prompt.
struct NoteText {
  std::string text;
  /// If this is false, the text only loses what is found in the note's other texts.
  bool is_searched = true;
  Finding finding = {};  ///< what was replaced
  /// A model misreads words without their sentence, so only rules search such a text.
  bool is_quotation = false;
  std::vector<Span> replacements = {};  ///< one for each span of `finding`, in the new text

  /// Returns where a byte is now. One inside an identifier goes to that side of its replacement.
  std::size_t moved(std::size_t at, std::size_t Span::*side) const;
};

/// Keeps what is known of every patient: names, surrogates. Not safe to share between threads.
class Deidentifier {
 public:
  static constexpr std::size_t max_patients = 200000;

  explicit Deidentifier(ReplaceOptions options);
  /// Learns the names in `text` without replacing anything: done for all notes of a patient first,
  /// a name that only the last one reveals is masked in the first, too. Errors: limit_exceeded.
  Status learn(const std::string& patient_id, std::string_view text);
  /// Replaces what is found in any text of a note in all of them. Errors: limit_exceeded
  /// (max_deidentify_bytes, max_patients).
  Status replace_note(const std::string& patient_id, std::span<NoteText> texts);

 private:
  struct Patient {
    KnownNames names;
    std::unique_ptr<PatientSurrogates> surrogates;
    const Language* language = date_languages().data();  ///< of the current note
    bool is_day_first = false;                           ///< likewise
  };
  Result<Patient*> patient(const std::string& patient_id);
  std::string replacement(Patient& patient, const Span& span, std::string_view value,
                          int latest) const;
  std::string rewritten(Patient& patient, NoteText& text, int latest, bool is_json) const;

  ReplaceOptions options_;
  std::map<std::string, Patient> patients_;
  LanguageCounts languages_;  ///< of the learned texts, for notes that are too short to tell
};

}  // namespace hippocrypt::privacy
