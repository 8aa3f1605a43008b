#pragma once
// One line of a JSON Lines file of notes: the fields that hold text are de-identified, and others
// that the caller names; the rest lose what is masked in these, and any names, dates, addresses and
// contact details. IDs and labels are only checked for names.

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "clinical/deidentify/driver.hpp"

namespace hippocrypt::privacy {

inline constexpr std::size_t max_deidentify_line_bytes = std::size_t{4} << 20;
inline constexpr std::size_t max_json_depth = 64;

struct LineResult {
  std::string line;    ///< without a line break
  std::string report;  ///< a JSON object: spans and residuals by field, without any of the text
  std::vector<std::string> searched;  ///< those of `more_fields` that the line has
  std::vector<std::string> named;     ///< IDs and labels that seem to hold a name
  std::vector<std::string> removed;   ///< fields with offsets into a text that has changed
};

/// Changes a text before it is searched. The offsets of the report refer to the result.
using TextPreparer = std::function<Status(std::string& text)>;

/// Returns whether a field may say whose the note is. Masking it would merge or divide patients.
using IdFieldTest = std::function<bool(std::string_view name)>;

/// Applies `replace` to "text", "prompt", "completion", the "content" of "messages", the other
/// parts of a chat record such as "system" and "history", and to all strings of `more_fields`. Any
/// of them but "text" may be a list or an object. The patient is "patient_id" (missing: a patient
/// without name, who is the same for all such lines). `number` stands in the report. Errors:
/// malformed (no JSON object, nested deeper than max_json_depth, no such field, a field of another
/// type), invalid_config (an ID holds a name), limit_exceeded, those of `prepare`.
Result<LineResult> deidentify_line(std::string_view line, std::uint64_t number,
                                   const TextVisitor& replace,
                                   std::span<const std::string> more_fields = {},
                                   const TextPreparer& prepare = {}, const IdFieldTest& is_id = {});
/// Shows the same texts to `learn`, and writes nothing. Errors: the same.
Status learn_line(std::string_view line, const TextVisitor& learn,
                  std::span<const std::string> more_fields = {}, const TextPreparer& prepare = {});

}  // namespace hippocrypt::privacy
