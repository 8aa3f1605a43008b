// Any bytes as a table, as the XML of a workbook, as JSON records or as annotations. The first byte
// chooses the reader by its three low bits and the options by the others.

#include <cstdlib>
#include <map>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/readers.hpp"
#include "task/notes/reading/tables/workbook.hpp"

namespace hippocrypt::notes {
namespace {

ReadOptions fuzzed_options(unsigned bits) {
  constexpr const char* quotes[] = {"", "doubled", "backslash", "none"};
  ReadOptions options;
  options.quotes = quotes[bits & 3];
  options.needs_patients = (bits & 4) == 0;
  if ((bits & 8) != 0) options.kinds = {"*=x"};
  if ((bits & 16) != 0) options.empty_annotations = "keep";
  return options;
}

/// Zero bytes separate the parts.
Status read_fuzzed_workbook(std::string_view bytes, NoteSource& source) {
  std::map<std::string, std::string_view> parts;
  for (const char* name :
       {"_rels/workbook.xml.rels", "workbook.xml", "strings.xml", "styles.xml", "a.xml", "b.xml"}) {
    parts[std::string{"xl/"} + name] = cut_at(bytes, '\0');
  }
  const auto open = [&parts](const std::string& name) -> Result<std::unique_ptr<ByteStream>> {
    if (parts[name].empty()) return Error{Errc::not_found, "no such part"};
    return InputFile::from_bytes("book", std::string{parts[name]}).open();
  };
  return read_workbook_parts(open, source);
}

/// A zero byte separates the text from its annotations.
Status read_fuzzed_brat(std::string_view bytes, NoteSource& source) {
  BratDocument document;
  document.note.text = replace_invalid_utf8(cut_at(bytes, '\0')).text;
  const std::string annotations = replace_invalid_utf8(bytes).text;
  document.annotations = annotations;
  return take_brat_document(std::move(document), source);
}

Status read_fuzzed(unsigned reader, std::string_view bytes, NoteSource& source) {
  if (reader == 1) return read_fuzzed_workbook(bytes, source);
  if (reader == 2) return read_fuzzed_brat(bytes, source);
  HIPPOCRYPT_TRY(TextFile file, TextFile::open(InputFile::from_bytes("notes", std::string{bytes}),
                                               {.is_lenient = true}));
  const std::string_view start = after_spaces(file.start());
  if (reader == 3) return read_json_notes(file, source);
  if (reader == 4 && begins_conll(start)) return read_conll_notes(file, source);
  return read_table_notes(file, source);
}

void check_fuzzed(unsigned choice, std::string_view bytes) {
  NoteSource source{"notes", fuzzed_options(choice >> 3)};
  if (!read_fuzzed(choice & 7, bytes, source)) return;
  const Result<NoteFile> file = source.finish();
  if (!file) return;
  for (const Note& note : file->notes) {
    const std::string text = note.patient_id + whole_text(note);
    if (note.patient_id.empty() || valid_utf8_prefix(text) != text.size()) std::abort();
    if (!note.known().mentions.empty() && !note.known().has_valid_mentions(note.text)) std::abort();
  }
}

}  // namespace
}  // namespace hippocrypt::notes

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  hippocrypt::notes::check_fuzzed(data[0], {reinterpret_cast<const char*>(data) + 1, size - 1});
  return 0;
}
