// Any bytes as FHIR, HL7 v2 or CDA: the result is an error, or notes in UTF-8 with their IDs.

#include <cstdlib>
#include <string>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/sources.hpp"

namespace notes = hippocrypt::notes;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes{reinterpret_cast<const char*>(data), size};
  auto file =
      notes::TextFile::open(notes::InputFile::from_bytes("export", bytes), {.is_lenient = true});
  if (!file) return 0;
  const std::string_view start = hippocrypt::after_spaces(file->start());
  auto* read = notes::read_fhir_notes;
  if (!notes::begins_fhir(start)) {
    if (notes::begins_hl7(start)) read = notes::read_hl7_notes;
    if (notes::begins_cda(start)) read = notes::read_cda_notes;
  }
  constexpr const char* similar_ids[] = {"", "same", "different"};
  const notes::ReadOptions options{.similar_ids = similar_ids[size % 3]};
  notes::NoteSource source{"export", options};
  if (!read(*file, source)) return 0;
  const auto result = source.finish();
  if (!result) return 0;
  for (const notes::Note& note : result->notes) {
    if (note.patient_id.empty() || note.note_id.empty() || note.text.empty()) std::abort();
    if (hippocrypt::valid_utf8_prefix(note.text) < note.text.size()) std::abort();
  }
  return 0;
}
