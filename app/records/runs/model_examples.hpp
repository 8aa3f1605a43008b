#pragma once
// What a model finds in some held-out notes, and its errors, as examples.json in a run's folder
// holds them. They quote notes, so they stay in the hospital.

#include <array>
#include <cstddef>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "app/records/runs/known_withdrawals.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct MarkedMention {
  std::size_t begin = 0, end = 0;  ///< bytes of its note's text
  std::string kind;
  std::string details;  ///< its assertion, code and links
};

struct MarkedNote {
  std::string name, text;
  std::vector<MarkedMention> mentions = {};  ///< in the order of the text
};

/// The fields from `error` to `predicted` are those of task::Mistake.
struct ModelError {
  std::string patient, note;
  std::string error, kind, value, expected, predicted;
  std::size_t count = 1;           ///< of errors that differ from it only in their notes
  std::size_t begin = 0, end = 0;  ///< characters of the document
  /// Make the passage: `marked` is the text at that place.
  std::string before = {}, marked = {}, after = {};
};

/// Errors are equal if their keys are.
using ErrorKey = std::array<std::string, 5>;
ErrorKey key_of_error(const ModelError& error);

/// Holds one held-out example of the task generation, with the answers before and after training.
struct ComparedAnswer {
  std::string input, reference, before, after;
};

struct ModelExamples {
  std::size_t notes = 0;  ///< that were scored
  std::vector<MarkedNote> marked = {};
  /// The most frequent kind of error comes first, and within it the highest count.
  std::vector<ModelError> errors = {};
  std::map<std::string, std::size_t> totals = {};  ///< by kind of error
  std::vector<ComparedAnswer> answers = {};
  std::size_t withdrawn = 0;  ///< counts the documents that were scored and may not be quoted
  KnownWithdrawals withdrawals = {};  ///< when the quoted notes were chosen
};

inline constexpr std::size_t most_shown_errors = 20;  ///< of each kind

struct ErrorGroup {
  std::string error;
  std::size_t count = 0;
  std::vector<const ModelError*> distinct = {};  ///< the first of each set of equal errors
};
/// Returns at most `most` distinct errors of each kind. They point into `examples`.
std::vector<ErrorGroup> error_groups(const ModelExamples& examples, std::size_t most);

/// Keeps only the errors that a page shows. Errors: those of write_quotations.
Status save_examples(const std::filesystem::path& run_folder, const ModelExamples& examples);
/// Returns nothing for a run without any. Errors: io, malformed, unsupported (another version).
Result<std::optional<ModelExamples>> load_examples(const std::filesystem::path& run_folder);

/// Returns a table of the most frequent errors for a terminal.
std::string errors_text(const ModelExamples& examples);
/// Returns a short note and a line for each of its first facts or its answers; nothing if no note
/// has any.
std::string example_text(const ModelExamples& examples);

}  // namespace hippocrypt::app
