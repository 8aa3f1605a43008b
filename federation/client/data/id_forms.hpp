#pragma once
// The form of patient IDs: whether they have letters and digits, their other characters, and their
// length. A new form shows that a hospital has renumbered its patients.

#include <cstdint>
#include <span>
#include <vector>

#include "task/notes/note.hpp"

namespace hippocrypt::federation {

/// Holds a number for each form, in ascending order. It identifies no patient.
using IdForms = std::vector<std::uint64_t>;

/// Returns the forms that at least a twentieth of the patients have, so that no single ID counts.
IdForms usual_id_forms(std::span<const notes::Note> notes);

/// Returns whether both have forms, and none of `now` is among `known`. Lengths may differ by two,
/// because serial numbers grow.
bool are_new_id_forms(const IdForms& now, const IdForms& known);

}  // namespace hippocrypt::federation
