#include "task/notes/reading/foreign_formats.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <deque>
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
constexpr const char* an_arrow_file =
    "is an Arrow file; convert it with to_json() of datasets or pandas";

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
    {"\x78\x9C",
     "is zlib data, such as a spaCy DocBin; write json.dumps(doc.to_json()) for each of its docs "
     "into a line"},
    {"ARROW1", an_arrow_file},
    {"\xFF\xFF\xFF\xFF", an_arrow_file},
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

/// Each start is a regular expression.
constexpr Signature annotation_signatures[] = {
    {R"(#FORMAT=WebAnno|<.*<xmi:XMI|\{.*"(%TYPES|%FEATURE_STRUCTURES|_referenced_fss)\"\s*:)",
     "is WebAnno TSV or a UIMA CAS; export it from INCEpTION as CoNLL 2002 or BioC, or convert it "
     "to JSON Lines with 'text' and 'spans', for example with dkpro-cassis"},
    {R"((#[^\n]*\n)*1(-2)?(\t[^\t\n]+){2}\t([A-Z]+|_)(\t[^\t\n]+){2}\t(\d+|_)(\t[^\t\n]+){3}\n)",
     "is CoNLL-U without a column of entity tags; convert it to a token and a tag such as B-Drug "
     "in each line"},
    {R"([cm]="[^\n]*" \d+:\d+ \d+:\d+\|\||)"
     R"(<.*(</TEXT>\s*<TAGS>|<annotations textSource|<GateDocument))",
     "holds annotations of i2b2, Knowtator or GATE; convert them to brat's .txt and .ann files, or "
     "to JSON Lines with 'text' and 'spans'"},
    {"__label__", "has fastText's format; export it as CSV or JSON Lines with 'text' and 'label'"},
    {R"(T\d+\t\S+ \d+ \d+[\t;])",
     "holds brat's annotations; name the folder that has NAME.txt beside NAME.ann"},
    {R"(\{\s*"projects"\s*:\s*\[)",
     "is a MedCATtrainer export; convert it with: jq -c '.projects[].documents[]'"},
    {R"(\[\s*\[\s*".*"entities"\s*:)",
     "is a list of spaCy's training pairs; convert it with: jq -c '.[] | {text: .[0]} + .[1]'"},
    {R"(\[.*"paragraphs"\s*:.*"orth"\s*:)",
     "is training data of spaCy 2; run 'spacy convert', and write json.dumps(doc.to_json()) for "
     "each doc into a line"},
    {R"([\[{].*("fields"\s*:\s*\{.*"responses"\s*:|\.responses"\s*:))",
     "is an Argilla export; write it with records.to_json(), and convert one question with: jq -c "
     "'.[] | .fields + .metadata + (.responses.QUESTION[]? | {label: .value, annotator: "
     ".user_id})'"},
    {R"([\[{].*"passages"\s*:.*"offsets"\s*:)",
     "has BigBio's schema; use the corpus's own BioC, PubTator or brat files, or convert it to "
     "JSON Lines with 'text' and 'spans'"},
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

Status refuse_annotations(const std::filesystem::path& path, std::string_view start) {
  static const auto patterns = [] {
    std::deque<RE2> all;
    for (const Signature& s : annotation_signatures)
      all.emplace_back("(?s)^\\s*(?:" + std::string{s.start} + ')');
    return all;
  }();
  for (std::size_t i = 0; i < patterns.size(); ++i) {
    if (RE2::PartialMatch({start.data(), start.size()}, patterns[i]))
      return refused(path, annotation_signatures[i].what);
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
