// Any bytes as a compressed file or an archive: an error, or notes that agree with their report.

#include <cstdint>
#include <cstdlib>
#include <sstream>

#include "task/notes/note_file.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::istringstream pipe{std::string{reinterpret_cast<const char*>(data), size}};
  const auto file = hippocrypt::notes::read_notes(pipe, "input", {.needs_patients = false});
  if (!file.has_value()) {
    if (file.error().detail.empty()) std::abort();
    return 0;
  }
  if (file->notes.empty() || file->notes.size() != file->report.notes) std::abort();
  for (const auto& note : file->notes) {
    if (note.patient_id.empty() || note.note_id.empty()) std::abort();
  }
  return 0;
}
