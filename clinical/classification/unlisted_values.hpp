#pragma once
// Finds the values of a hospital's cases that a task does not list, and proposes what they mean.

#include <span>

#include "clinical/registry/value_map.hpp"
#include "task/config/label_fields.hpp"
#include "task/example.hpp"

namespace hippocrypt::task {

struct UnlistedValues {
  LabelField field;
  std::vector<notes::ValueSpelling> spellings = {};  ///< the most frequent first
  std::size_t cases = 0;                             ///< that have any value in the field
  std::size_t affected = 0;                          ///< that have an unlisted one
  std::size_t lost = 0;                              ///< that have only such values
  std::size_t misspelled = 0;  ///< of those, the cases in which a value has a proposal

  /// Returns a sentence without its remedy, with the first spellings and their proposals.
  std::string describe() const;
};

/// Returns the fields that have any such value.
std::vector<UnlistedValues> unlisted_values(std::span<const notes::Note> notes,
                                            const TaskConfig& task);

}  // namespace hippocrypt::task
