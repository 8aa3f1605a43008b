#pragma once
// Reads one section of a Document by its table of settings: types, allowed values, unknown keys.
//
//   SectionReader reader{document, "privacy"};
//   reader.read(settings_of(config));
//   HIPPOCRYPT_TRY_VOID(reader.finish());

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/settings/document.hpp"
#include "federation/common/settings/tables.hpp"

namespace hippocrypt::app {

/// What hippocrypt::is_plain_name asks for.
inline constexpr const char* plain_name_rule =
    "must be usable as a folder name: 1 to 64 letters, digits, '-', '_' and '.', not starting with "
    "a dot";

/// Keeps the first problem; finish() returns it, or an unknown key, which is the likelier cause.
class SectionReader {
 public:
  /// `prefix` is "privacy" or "hospital.0". A section that is absent leaves every default.
  SectionReader(const Document& document, std::string prefix);

  /// Reads every key that is there into the variable of its row.
  void read(const federation::SettingRows& rows);

  /// A section within this one, which a reader of its own reads.
  void section(const char* key) { known_.emplace_back(key); }

  bool has(const char* key) const;
  /// The full name of a key, "privacy.delta".
  std::string name(const char* key) const { return prefix_ + "." + key; }
  /// Keeps a problem with `key` unless there is one already.
  void complain(const char* key, std::string_view sentence);
  /// Complains if a key that has no default is missing; `meaning` says what to give.
  void require(const char* key, std::string_view meaning);

  /// Returns the first problem of the rows that were read, whatever other keys the section has.
  Status first_problem() const { return problem_ ? Status{*problem_} : Status{}; }
  /// Errors: invalid_config, for an unknown key or the first problem.
  Status finish();

 private:
  struct ValueReader;

  const Document& document_;  // outlives the reader, which lives for one function call
  std::string prefix_;
  const toml::table* table_ = nullptr;
  std::vector<std::string> known_;
  std::optional<Error> problem_;
};

/// Errors: invalid_config (the file has a section that is not among `known`).
Status check_sections(const Document& document, const std::vector<std::string>& known);

/// Reads a section that has no rules of its own. Errors: those of SectionReader::finish.
Status read_section(const Document& document, std::string name,
                    const federation::SettingRows& rows);

}  // namespace hippocrypt::app
