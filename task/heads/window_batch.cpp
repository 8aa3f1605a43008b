#include "task/heads/window_batch.hpp"

#include <utility>

namespace hippocrypt::task {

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
      if (packed.windows.size() == batches * request.batch ||
          packed.batch.tokens.size() + tokens.size() > batches * most_packed_tokens) {
        HIPPOCRYPT_TRY_VOID(flush());
      }
      packed.windows.push_back({d, w, cut, packed.batch.tokens.size() + prefix.size()});
      model::append_sequence(packed.batch, tokens, 0.0F);
    }
  }
  return flush();
}

}  // namespace hippocrypt::task
