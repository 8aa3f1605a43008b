#pragma once
// The parts of an .xlsx file (ECMA-376) that its sheets depend on. Only the shared strings are kept
// in memory.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "task/notes/reading/input_file.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/reading/xml_reader.hpp"

namespace hippocrypt::notes {

inline constexpr std::size_t max_sheets = 1024;
inline constexpr std::size_t max_shared_strings = 50'000'000;
inline constexpr std::size_t max_shared_string_bytes = std::size_t{2} << 30;  ///< of all together
inline constexpr std::size_t max_cell_formats = std::size_t{1} << 20;

/// Opens a part by its path in the zip file. Errors: those of open_entry.
using OpenWorkbookPart = std::function<Result<std::unique_ptr<ByteStream>>(const std::string&)>;

/// Receives the XML of a part, and may end the reading early.
class PartHandler : public XmlHandler {
 public:
  Status end(std::string_view /*name*/) override { return {}; }
  Status text(std::string_view /*piece*/) override { return {}; }
  /// Returns the row for an error's message; 0: none.
  virtual std::size_t row() const { return 0; }

  bool is_done = false;
  std::uint64_t bytes_read = 0;
};

/// Gathers the text of a shared or inline string: its runs without their phonetic guides.
class RichText {
 public:
  void begin(std::string_view name);
  void end(std::string_view name);
  /// Errors: limit_exceeded (max_note_line_bytes).
  Status add(std::string_view piece, std::string& text) const;

 private:
  bool is_text_ = false, is_phonetic_ = false;
};

struct Sheet {
  std::string name;
  std::string part;  ///< empty for a chart
  bool is_hidden = false;
};

struct Workbook {
  /// `source` names the file in errors and must outlive the result. Errors: malformed,
  /// limit_exceeded, those of XmlReader::add and of `open_part`.
  static Result<Workbook> open(OpenWorkbookPart open_part, const NoteSource& source);

  /// Errors: the same.
  Status read_part(const std::string& part, PartHandler& handler, bool is_optional = false) const;
  /// Returns the string with its escapes, or nothing if there is none at this index.
  std::optional<std::string_view> shared_string(std::size_t index) const;
  std::string_view format_of(std::size_t style) const;

  OpenWorkbookPart open_part;
  const NoteSource* source = nullptr;
  std::vector<Sheet> sheets = {};
  std::string strings = {};  ///< one after the other
  std::vector<std::uint32_t> string_ends = {};
  std::vector<std::size_t> format_ids = {};                   ///< by style
  std::unordered_map<std::size_t, std::string> formats = {};  ///< its own, by their IDs
  double first_day = 0;  ///< of its dates; that of older workbooks for the Mac is in 1904
};

/// Does what read_workbook_notes does, for parts that need not be in a zip file.
Status read_workbook_parts(OpenWorkbookPart open_part, NoteSource& source);

}  // namespace hippocrypt::notes
