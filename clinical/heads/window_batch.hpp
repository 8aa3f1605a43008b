#pragma once
// Packs documents for an encoder. The windows of many documents share a micro-batch without
// padding, and only one micro-batch is in memory.

#include <functional>
#include "clinical/heads/word_windows.hpp"
#include "task/prediction.hpp"
#include "task/task_model.hpp"

namespace hippocrypt::task {

/// A batch has at most so many tokens, unless it is a single window.
inline constexpr std::size_t most_packed_tokens = 2048;
/// Where an engine pads the windows, this limit applies instead, and includes the padding.
inline constexpr std::size_t most_padded_tokens = 16384;

/// Returns how many batches are packed together. Local threads each take their own windows.
inline std::size_t parallel_window_batches(std::size_t threads, bool has_server) {
  return has_server ? 1 : std::min<std::size_t>(threads, 16);
}

/// Returns the most tokens of a document that fit between the tokenizer's prefix and suffix.
/// Errors: mismatch (none do).
Result<std::size_t> longest_encoder_window(const model::ModelConfig& config,
                                           const model::Tokenizer& tokenizer);

struct PackedWindow {
  std::size_t document = 0, index = 0;
  std::shared_ptr<const WordWindows> cut;
  std::size_t column = 0;  ///< of its first word's first token in the micro-batch

  std::span<const Word> words() const { return cut->words_of(index); }
  std::size_t column_of(const Word& word) const {
    return column + word.token - words().front().token;
  }
  bool is_last() const { return index + 1 == cut->windows.size(); }
};

/// Has one sequence for each window.
struct WindowBatch {
  model::Batch batch;
  std::vector<PackedWindow> windows;
};
using WindowBatchSink = std::function<Status(const WindowBatch&)>;

/// Calls `sink` with all windows of request.task.window tokens, in order and at most
/// `batches` batches of request.batch at a time, and advances `progress` by one for each document.
/// A blank document has no window. Errors: cancelled; those of the tokenizer and of `sink`.
Status pack_windows(const model::Tokenizer& tokenizer, const Request& request, std::size_t batches,
                    std::span<const Document> documents, const WindowBatchSink& sink,
                    ProgressListener& progress, const std::atomic<bool>& stop,
                    WindowCut how = PlainCut::overlapping);

class TaskModel;
/// Does the same in the batches that suit an open model.
Status pack_windows(const TaskModel& model, const Request& request,
                    std::span<const Document> documents, const WindowBatchSink& sink,
                    ProgressListener& progress, const std::atomic<bool>& stop,
                    WindowCut how = PlainCut::overlapping);

}  // namespace hippocrypt::task
