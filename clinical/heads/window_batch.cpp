#include "clinical/heads/window_batch.hpp"

#include <utility>

#include "task/task_model.hpp"

namespace hippocrypt::task {
namespace {

struct WindowRoom {
  std::size_t windows = 0, tokens = 0;
  bool is_padded = false;

  bool takes(const model::Batch& batch, std::size_t length) const {
    if (batch.sequences.size() == windows) return false;
    if (!is_padded) return batch.tokens.size() + length <= tokens;
    for (const model::SequenceSpan& span : batch.sequences) length = std::max(length, span.count);
    return (batch.sequences.size() + 1) * length <= tokens;
  }
};

WindowRoom packed_room(const Request& request, std::size_t batches) {
  return {batches * request.batch, batches * most_packed_tokens};
}

Status pack_into_room(const model::Tokenizer& tokenizer, const Request& request, WindowRoom room,
                      std::span<const Document> documents, const WindowBatchSink& sink,
                      ProgressListener& progress, const std::atomic<bool>& stop, WindowCut how) {
  const TokenIds& prefix = tokenizer.parts().prefix;
  WindowBatch packed;
  std::uint64_t finished = 0;  // since the last report of progress
  const auto flush = [&]() -> Status {
    if (stop) return Error{Errc::cancelled, "interrupted"};
    if (!packed.windows.empty()) HIPPOCRYPT_TRY_VOID(sink(packed));
    progress.advance_tokens(std::exchange(finished, 0), packed.batch.tokens.size());
    packed = {};
    return {};
  };
  for (std::size_t d = 0; d < documents.size(); ++d, ++finished) {
    HIPPOCRYPT_TRY(auto own,
                   cut_word_windows(tokenizer, documents[d].text, request.task.window, how));
    const auto cut = std::make_shared<const WordWindows>(std::move(own));
    for (std::size_t w = 0; w < cut->windows.size(); ++w) {
      const TokenIds tokens = cut->framed_tokens(tokenizer, w);
      if (!room.takes(packed.batch, tokens.size())) HIPPOCRYPT_TRY_VOID(flush());
      packed.windows.push_back({d, w, cut, packed.batch.tokens.size() + prefix.size()});
      model::append_sequence(packed.batch, tokens, 0.0F);
    }
  }
  return flush();
}

}  // namespace

Result<std::size_t> longest_encoder_window(const model::ModelConfig& config,
                                           const model::Tokenizer& tokenizer) {
  const std::size_t frame = tokenizer.parts().prefix.size() + tokenizer.parts().suffix.size();
  if (config->max_context > frame) return config->max_context - frame;
  return Error{Errc::mismatch,
               "the tokenizer's special tokens fill the model's whole context; use the "
               "config.json and the tokenizer that were saved with these weights"};
}

Status pack_windows(const model::Tokenizer& tokenizer, const Request& request, std::size_t batches,
                    std::span<const Document> documents, const WindowBatchSink& sink,
                    ProgressListener& progress, const std::atomic<bool>& stop, WindowCut how) {
  return pack_into_room(tokenizer, request, packed_room(request, batches), documents, sink,
                        progress, stop, how);
}

Status pack_windows(const TaskModel& model, const Request& request,
                    std::span<const Document> documents, const WindowBatchSink& sink,
                    ProgressListener& progress, const std::atomic<bool>& stop, WindowCut how) {
  const WindowRoom room = model.pads_windows() ? WindowRoom{request.batch, most_padded_tokens, true}
                                               : packed_room(request, model.parallel_batches());
  return pack_into_room(model.bundle().tokenizer, request, room, documents, sink, progress, stop,
                        how);
}

}  // namespace hippocrypt::task
