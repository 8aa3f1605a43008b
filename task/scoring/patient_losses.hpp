#pragma once
// The losses of held-out answers by patient, which compare two models without generating text.

#include <cstddef>

namespace hippocrypt::task {

/// Holds sums over the same tokens.
struct SummedLosses {
  std::size_t tokens = 0;
  double before = 0, after = 0;
  double without_note = 0;  ///< of a NoteBlindModel

  SummedLosses& operator+=(const SummedLosses& other) {
    tokens += other.tokens;
    before += other.before;
    after += other.after;
    without_note += other.without_note;
    return *this;
  }
};

struct PatientLosses {
  SummedLosses answers = {};
  /// Counts only the tokens that the input has too, and that a NoteBlindModel does not expect.
  SummedLosses copied = {};
};

}  // namespace hippocrypt::task
