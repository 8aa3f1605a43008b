#include "notes/reading/foreign_formats.hpp"

#include <algorithm>
#include <fstream>
#include <string>

#include "base/text.hpp"

namespace hippocrypt::notes {
namespace {

struct Signature {
  std::string_view start;
  const char* what;  // it is, and the way out
};

constexpr const char* a_workbook = "is an Excel workbook; open it and save it as CSV";
constexpr const char* a_word_document =
    "is a Word document; save it as plain text, and put the texts into one folder for each patient";

constexpr Signature binary_signatures[] = {
    {"%PDF-",
     "is a PDF; turn it into text with 'pdftotext', and put the texts into one folder for each "
     "patient"},
    {"\xD0\xCF\x11\xE0", "is an old Excel or Word document; open it and save it as CSV or as text"},
    {"\x1F\x8B", "is compressed with gzip; unpack it with 'gunzip'"},
    {"BZh", "is compressed with bzip2; unpack it with 'bunzip2'"},
    {"\xFD"
     "7zXZ",
     "is compressed with xz; unpack it with 'unxz'"},
    {"\x28\xB5\x2F\xFD", "is compressed with zstd; unpack it with 'unzstd'"},
    {"7z\xBC\xAF", "is a 7-Zip archive; unpack it"},
    {"PAR1", "is a Parquet file; save the table as CSV"},
    {"SQLite format 3", "is an SQLite database; export the table with the notes as CSV"},
};

constexpr Signature text_signatures[] = {
    {"version https://git-lfs",
     "is a Git LFS pointer, not the file itself; fetch the file with 'git lfs pull'"},
    {"<!doctype html",
     "is a web page, perhaps one that asks you to log in; download the file itself"},
    {"<html", "is a web page, perhaps one that asks you to log in; download the file itself"},
    {"<?xml", "is an XML file; export the notes as CSV or JSON"},
    {"{\\rtf", "is a rich text document; save it as plain text"},
};

/// A ZIP archive names its members at its end.
std::string last_bytes(const std::filesystem::path& path) {
  constexpr std::streamoff most = 1 << 16;
  std::ifstream in{path, std::ios::binary | std::ios::ate};
  const std::streamoff size = in.tellg();
  std::string bytes(static_cast<std::size_t>(std::clamp(size, std::streamoff{0}, most)), '\0');
  in.seekg(-static_cast<std::streamoff>(bytes.size()), std::ios::end);
  in.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  return bytes;
}

const char* describe_zip(const std::filesystem::path& path, std::string_view first_bytes) {
  const std::string bytes = std::string{first_bytes} + last_bytes(path);
  const auto has = [&bytes](const char* part) { return bytes.find(part) != std::string::npos; };
  if (has("xl/workbook") || has("opendocument.spreadsheet")) return a_workbook;
  if (has("word/document") || has("opendocument.text")) return a_word_document;
  return "is a ZIP archive; unpack it";
}

Error refused(const std::filesystem::path& path, const char* what) {
  return Error{Errc::unsupported, path.string() + ": this " + what};
}

}  // namespace

Status refuse_binary(const std::filesystem::path& path, std::string_view first_bytes) {
  if (first_bytes.starts_with("PK\x03\x04")) return refused(path, describe_zip(path, first_bytes));
  for (const Signature& signature : binary_signatures) {
    if (first_bytes.starts_with(signature.start)) return refused(path, signature.what);
  }
  return {};
}

Status refuse_markup(const std::filesystem::path& path, std::string_view start) {
  const std::string first = lower(after_spaces(start).substr(0, 64));
  for (const Signature& signature : text_signatures) {
    if (first.starts_with(signature.start)) return refused(path, signature.what);
  }
  return {};
}

}  // namespace hippocrypt::notes
