#pragma once
// Names the two ways in which written answers are compared with their references.

#include <cstdint>

namespace hippocrypt::task {

enum class AnswerKind : std::uint8_t {
  prose,  ///< is compared by its words
  values  ///< are codes, lists and JSON, which are compared by their whole items
};

/// Returns the name of the measure that judges such answers. Runs store it.
constexpr const char* answer_measure_name(AnswerKind kind) {
  return kind == AnswerKind::prose ? "ROUGE-L" : "F1 of items";
}

}  // namespace hippocrypt::task
