#pragma once
// What is known of a case's fields. Only this file knows how Annotations::labels spells that. A
// task without named fields has one field, whose name is empty.

#include "task/notes/note.hpp"

namespace hippocrypt::notes {

/// A field is unknown, or known to have no value, or it has values.
class CaseValue {
 public:
  static CaseValue unknown() { return {}; }
  static CaseValue none() { return CaseValue{std::vector<std::string>{}}; }
  explicit CaseValue(std::vector<std::string> values)
      : values_{std::move(values)}, is_known_{true} {}

  bool is_known() const { return is_known_; }
  const std::vector<std::string>& values() const { return values_; }

 private:
  CaseValue() = default;

  std::vector<std::string> values_;
  bool is_known_ = false;
};

/// Case does not count in the field's name.
CaseValue value_of_field(std::span<const std::string> labels, std::string_view field);
CaseValue value_of_field(const Note& note, std::string_view field);

/// Collects the values that rows and notes give one case.
struct CaseLabels {
  std::vector<std::string> labels = {};
  bool is_coded = !labels.empty();  ///< Any field is known.

  void add(std::string_view field, const CaseValue& value);
  void add(const CaseLabels& other);
  void replace(std::string_view field, const CaseValue& value);
  /// Lets the values of a named field override a row that says "none", and returns their number. An
  /// unknown field becomes `blank`.
  std::size_t settle(std::string_view field, const CaseValue& blank);
};

}  // namespace hippocrypt::notes
