#pragma once
// One setting of a TOML file: its key, where its value goes, what it may be and what it means.
//
// The tables beside this file (tables.hpp) have one row for each setting. The reader of files, the
// settings that a run must keep, the reference and the editors' schema all come from these rows.

#include <array>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <limits>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::federation::settings {

/// Whether a setting decides a run's result. If so, a resumed run and all parties must have the
/// same value; every other setting may change from one day to the next.
enum class Use : std::uint8_t {
  result,
  /// The same for a setting that an earlier release lacks. A run lists it only if it differs from
  /// its default, so that the runs of that release can still be resumed.
  result_if_set,
  other
};

/// Both ends included.
struct IntegerRule {
  std::int64_t low, high;
};

enum class Includes : std::uint8_t { neither, low, high, both };
/// What a number may be, in words that end a sentence ("above 0") and as an interval. NaN is in
/// none.
struct RealRule {
  const char* allowed;
  double low, high;
  Includes ends;

  bool includes_low() const { return ends == Includes::low || ends == Includes::both; }
  bool includes_high() const { return ends == Includes::high || ends == Includes::both; }
  bool accepts(double value) const {
    return (includes_low() ? value >= low : value > low) &&
           (includes_high() ? value <= high : value < high);
  }
};

inline constexpr double infinite = std::numeric_limits<double>::infinity();
inline constexpr RealRule above_zero{"above 0, and finite", 0, infinite, Includes::neither};
inline constexpr RealRule zero_or_more{"of 0 or more, and finite", 0, infinite, Includes::low};
inline constexpr RealRule zero_to_one{"from 0 to 1", 0, 1, Includes::both};
inline constexpr RealRule rate{"above 0 and at most 1", 0, 1, Includes::high};
inline constexpr RealRule probability{"above 0 and below 1", 0, 1, Includes::neither};
inline constexpr RealRule privacy_budget{"above 0 (inf for no limit)", 0, infinite, Includes::high};

// What kinds of values there are. Each knows the value that its variable has now, and sets it.

struct Whole {
  std::uint64_t now;
  std::function<void(std::uint64_t)> set;
  IntegerRule rule;
};
struct Real {
  double* value;
  RealRule rule;
};
struct Flag {
  bool* value;
};
/// One of the words that to_string gives for an enumeration.
struct Choice {
  std::vector<std::string> words;
  std::size_t now;  ///< words.size(): none of them
  std::function<void(std::size_t)> set;
};
struct Text {
  std::string* value;
  std::vector<std::string> words = {};  ///< for the reference: all that the section's reader takes
};
/// What hippocrypt::is_plain_name accepts.
struct Name {
  std::string* value;
};
enum class Exists : std::uint8_t { unchecked, file, folder, file_or_folder };
/// Relative to the folder of the TOML file.
struct Path {
  std::filesystem::path* value;
  Exists exists;
};
/// The path of notes, or a table with the path and how they are read.
struct Notes {
  std::filesystem::path* path;
  notes::ReadOptions* fields;
  Exists exists;
};
/// One path of notes or a list of them, or a table with these as its path and how they are read.
struct Paths {
  std::vector<std::filesystem::path>* value;
  notes::ReadOptions* fields = nullptr;  ///< null: no table is taken
};
struct Words {
  std::vector<std::string>* value;
  std::vector<std::string> known;
};
/// A list of any texts, which may be written as numbers.
struct Values {
  std::vector<std::string>* value;
};
/// A string that has a form of its own, which the example shows and the error's detail names.
struct Formed {
  std::function<Status(const std::string&)> set;
  const char* example;
};
/// A list of such strings.
struct FormedList {
  std::function<Status(const std::string&)> add;
  const char* example;
};

using Field = std::variant<Whole, Real, Flag, Choice, Text, Name, Path, Notes, Paths, Words, Values,
                           Formed, FormedList>;

template <class Integer>
Field whole(Integer& value, IntegerRule rule) {
  return Whole{value, [&value](std::uint64_t now) { value = static_cast<Integer>(now); }, rule};
}
inline Field real(double& value, const RealRule& rule) { return Real{&value, rule}; }
inline Field flag(bool& value) { return Flag{&value}; }
inline Field text(std::string& value) { return Text{&value}; }
inline Field name(std::string& value) { return Name{&value}; }
inline Field path(std::filesystem::path& value, Exists exists = Exists::unchecked) {
  return Path{&value, exists};
}
template <class Enum, class Values>
Field choice(Enum& value, const Values& allowed) {
  Choice field{{}, 0, [&value, allowed](std::size_t index) { value = allowed[index]; }};
  for (std::size_t i = 0; i < allowed.size(); ++i) {
    field.words.emplace_back(to_string(allowed[i]));
    if (allowed[i] == value) field.now = i;
  }
  return field;
}

/// The default of a setting that has none.
inline constexpr const char* required = "(required)";

struct Row {
  const char* key;
  Field field;
  Use use;
  const char* help;  ///< Markdown; links start in docs/
  /// Markdown, for a default that the variable's own value does not tell.
  const char* default_text = nullptr;
  /// What to give, for messages about a missing key or file. A required row without it is checked
  /// by the section's reader.
  const char* meaning = nullptr;

  bool is_required() const {
    return default_text != nullptr && std::string_view{default_text} == required;
  }
};

/// The value that the field's variable has now; "" for what has a form of its own. A number reads
/// back as the same number.
std::string value_text(const Field& field);

/// Returns `text` in quotes, as a TOML file writes it.
std::string toml_string(std::string_view text);

}  // namespace hippocrypt::federation::settings
