#include "notes/reading/foreign_formats.hpp"

#include <algorithm>
#include <string>

#include "base/text.hpp"

namespace hippocrypt::notes {
namespace {

struct Signature {
  std::string_view start;
  const char* what;  // it is, and the way out
};

constexpr const char* a_web_page =
    "is a web page, perhaps one that asks you to log in; download the file itself, or put notes in "
    "HTML into one folder for each patient";
constexpr const char* an_xml_file =
    "is an XML file, but no C-CDA document; export the notes as CSV or JSON";

constexpr Signature binary_signatures[] = {
    {"%PDF-",
     "is a PDF; turn it into text with 'pdftotext', and put the texts into one folder for each "
     "patient"},
    {"\xD0\xCF\x11\xE0",
     "is an old Excel or Word document, or one with a password; open it and save it as .xlsx "
     "without a password, as CSV or as text"},
    {"7z\xBC\xAF", "is a 7-Zip archive; unpack it, or pack it as zip or tar"},
    {"Rar!\x1A\x07", "is a RAR archive; unpack it, or pack it as zip or tar"},
    {"\x04\x22\x4D\x18", "is compressed with LZ4; unpack it with 'unlz4'"},
    {"\x1F\x9D", "is compressed with compress; unpack it with 'uncompress'"},
    {"PAR1",
     "is a Parquet file, which the Python module reads; pass it as notes= there, or convert it "
     "with: python3 -m hippocrypt.parquet FILE -o notes.jsonl (needs pyarrow)"},
    {"SQLite format 3", "is an SQLite database; export the table with the notes as CSV"},
    {"version https://git-lfs",
     "is a Git LFS pointer, not the file itself; fetch the file with 'git lfs pull'"},
};

constexpr Signature zip_signatures[] = {
    {"word/document.xml",
     "is a Word document; save it as plain text or RTF, and put the texts into one folder for each "
     "patient"},
    {"xl/workbook.bin", "is a binary Excel workbook (.xlsb); open it and save it as .xlsx or CSV"},
    {"ppt/presentation.xml", "is a PowerPoint presentation; save its notes as plain text"},
    {"meta-inf/manifest.xml",
     "is an OpenDocument file (.ods, .odt); open it and save it as .xlsx, as CSV or as text"},
};

constexpr Signature text_signatures[] = {
    {"<!doctype html", a_web_page},
    {"<html", a_web_page},
    {"<?xml", an_xml_file},
    {"{\\rtf", "is a single rich text document; put such notes into one folder for each patient"},
};

Error refused(const std::filesystem::path& path, const char* what) {
  return Error{Errc::unsupported, path.string() + ": this " + what};
}

}  // namespace

bool is_picture(std::string_view first_bytes) {
  constexpr std::string_view starts[] = {"\x89PNG", "\xFF\xD8\xFF", "GIF87a",
                                         "GIF89a",  {"II*\0", 4},   {"MM\0*", 4}};
  constexpr std::size_t dicom_preamble = 128;
  const bool is_dicom = first_bytes.starts_with('\0') && first_bytes.size() > dicom_preamble &&
                        first_bytes.substr(dicom_preamble).starts_with("DICM");
  return is_dicom || std::ranges::any_of(starts, [first_bytes](std::string_view start) {
           return first_bytes.starts_with(start);
         });
}

Status refuse_binary(const std::filesystem::path& path, std::string_view first_bytes) {
  for (const Signature& signature : binary_signatures) {
    if (first_bytes.starts_with(signature.start)) return refused(path, signature.what);
  }
  if (!is_picture(first_bytes)) return {};
  return refused(path, "is a picture; turn scanned notes into text with OCR, such as 'tesseract'");
}

Status refuse_zip_document(const std::filesystem::path& path, std::string_view entry_name) {
  for (const Signature& signature : zip_signatures) {
    if (entry_name == signature.start) return refused(path, signature.what);
  }
  return {};
}

Status refuse_markup(const std::filesystem::path& path, std::string_view start) {
  const std::string first = lower(after_spaces(start).substr(0, signature_bytes));
  for (const Signature& signature : text_signatures) {
    if (first.starts_with(signature.start)) return refused(path, signature.what);
  }
  if (first.starts_with('<') && first.find("xmlns") < first.find('>')) {
    return refused(path, an_xml_file);
  }
  return {};
}

}  // namespace hippocrypt::notes
