#pragma once
// Which field of a JSON object, or column of a table, is the text, the patient and so on.

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "notes/read_options.hpp"

namespace hippocrypt::notes {

/// What a field can be. A note is a text; a prompt with its completion; an instruction with its
/// output, and often an input; or messages.
enum class FieldRole : std::uint8_t {
  other,
  patient,
  note,
  speciality,
  split,
  text,  // from here on: what a text is made of
  prompt,
  completion,
  instruction,
  input,
  output,
  messages,
};
inline constexpr std::size_t field_role_count = 12;

/// Where each role is among the fields of a record.
class FieldChoice {
 public:
  std::optional<std::size_t> operator[](FieldRole role) const {
    return places_[static_cast<std::size_t>(role)];
  }
  void set(FieldRole role, std::optional<std::size_t> place) {
    places_[static_cast<std::size_t>(role)] = place;
  }
  bool uses(std::size_t place) const;

 private:
  std::array<std::optional<std::size_t>, field_role_count> places_;
};

/// Names from a file in a message: the first few, shortened.
std::string list_names(std::span<const std::string> names);

class FieldFinder {
 public:
  explicit FieldFinder(ReadOptions names = {});

  /// Letter case, spaces, '_' and '-' make no difference.
  FieldRole role_of(std::string_view name) const;
  /// Picks one field for each role; the text in one of its four forms. Errors: malformed (no field
  /// can be the text, or several can; the message says how to name one).
  Result<FieldChoice> choose(std::span<const std::string> names) const;
  const ReadOptions& names() const { return names_; }

 private:
  /// Of two fields with the same role the one with the lower rank is taken.
  std::size_t rank(const std::string& name) const;

  ReadOptions names_;
  FieldRole text_form_ = FieldRole::other;  // of the text that the caller names; other: of none
};

}  // namespace hippocrypt::notes
