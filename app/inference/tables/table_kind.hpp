#pragma once
// Describes how the tables of `extract`, `classify` and `generate` differ.

#include <cstddef>
#include <cstdint>

#include "app/inference/pipeline/pipeline.hpp"

namespace hippocrypt::app {

enum class RowContent : std::uint8_t { mentions, labels, answers };

struct TableKind {
  RowContent rows = RowContent::mentions;
  /// Is the error for NOTE_NLP and the formats of annotation tools; null: the table has them.
  const char* layout_refusal = nullptr;
  bool gives_pairs = false;  ///< says that a row with kept columns can be trained on
  /// Is the number of batches in a full piece of the table; 0: one for each parallel batch.
  std::size_t piece_batches = 0;
};

inline TableKind table_kind(const Pipeline& pipeline) {
  if (pipeline.classifies()) return {RowContent::labels};
  if (pipeline.writer() == nullptr) return {};
  // The longest answers of a piece are finished nearly alone, so a piece has many batches.
  return {.rows = RowContent::answers,
          .layout_refusal = "written answers have no such format; use csv, tsv or jsonl",
          .gives_pairs = true,
          .piece_batches = 8};
}

}  // namespace hippocrypt::app
