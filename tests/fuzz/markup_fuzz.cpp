// Any bytes as RTF, as HTML and as a note: the text is UTF-8, and its size is bounded by theirs.

#include <cstdint>
#include <cstdlib>
#include <string>

#include "base/utf8.hpp"
#include "task/notes/reading/encoding.hpp"
#include "task/notes/reading/markup.hpp"

namespace {

void check_text(const hippocrypt::Result<std::string>& text, std::size_t input_size) {
  if (!text) return;
  if (hippocrypt::valid_utf8_prefix(*text) != text->size()) std::abort();
  if (text->size() > 4 * input_size) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace notes = hippocrypt::notes;
  const std::string input{reinterpret_cast<const char*>(data), size};
  check_text(notes::rtf_to_text(input), size);
  const std::string text = hippocrypt::replace_invalid_utf8(input).text;
  check_text(notes::html_to_text(text), text.size());
  for (const char* const charset : {"", "UTF-16", "Shift_JIS", "windows-1258"}) {
    check_text(notes::to_utf8(input, charset), size);
  }
  std::string note = text;
  notes::NoteFileReport report;
  if (!notes::convert_markup(note, report)) return 0;
  if (!report.findings.empty()) {
    check_text(note, 2 * text.size());  // JSON escapes some characters.
  } else if (note != text) {
    std::abort();
  }
  return 0;
}
