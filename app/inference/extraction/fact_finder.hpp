#pragma once
// Asks a model for the facts of documents, window by window and many windows side by side.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "app/common/progress_listener.hpp"
#include "app/inference/model_session.hpp"
#include "hippocrypt/result.hpp"
#include "notes/fact_place.hpp"
#include "notes/facts.hpp"
#include "notes/task.hpp"

namespace hippocrypt::app {

/// One mention of a fact. The value is the text at its place, with one space for each run of white
/// space.
struct FoundFact {
  notes::Fact fact;
  /// Bytes of the document as it was given. Only Options::is_free gives facts without a place.
  std::optional<notes::TextPlace> place;
  double confidence = 0.0;  ///< from 0 to 1
};

struct FactAnswer {
  /// In the order of the document; those without a place come last. No kind is twice at one place.
  std::vector<FoundFact> facts;
  /// Windows that were asked about; 0 for a blank document, or a prompt that is too long.
  std::size_t windows = 0;
  bool is_cut_short = false;  ///< an answer reached its token limit, so facts may be missing
};

/// Returns the task to ask for. `kinds` and `window` come from flags; if they are empty or 0, the
/// adapter's record decides, or else the default. Errors: invalid_config (an adapter for
/// classification, or a window that the model has no room for).
Result<notes::Task> extraction_task(const ModelSession& session, std::vector<std::string> kinds,
                                    std::uint32_t window);

class FactFinder {
 public:
  static constexpr std::size_t at_once = 256;  ///< documents for one call of find

  struct Options {
    notes::Task task;        ///< with kinds and a window, as extraction_task returns it
    std::size_t batch = 32;  ///< windows side by side, at most
    bool is_free = false;    ///< values need not be spans of the document
    /// Each document is a whole prompt, which is asked as it is, without a template or windows.
    bool are_prompts = false;
  };

  /// `session` must outlive the finder. Errors: invalid_config (no kinds, or one that is no text).
  static Result<std::unique_ptr<FactFinder>> create(ModelSession& session, const Options& options);
  FactFinder(const FactFinder&) = delete;
  FactFinder& operator=(const FactFinder&) = delete;
  ~FactFinder();

  /// Returns one answer for each document, which does not depend on the other documents. Each
  /// advances `progress` by one. Errors: cancelled (by `stop`); those of the tokenizer and Decoder.
  Result<std::vector<FactAnswer>> find(std::span<const std::string_view> documents,
                                       ProgressListener& progress, const std::atomic<bool>& stop);

 private:
  class Work;
  explicit FactFinder(std::unique_ptr<Work> work);

  std::unique_ptr<Work> work_;
};

}  // namespace hippocrypt::app
