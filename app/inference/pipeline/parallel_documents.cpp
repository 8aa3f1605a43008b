#include "app/inference/pipeline/parallel_documents.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <mutex>
#include <vector>

#include "base/parallel.hpp"

namespace hippocrypt::app {
namespace {

/// Short documents are taken together, so that they fill the encoder's batches.
constexpr std::size_t least_chunk_bytes = 2048;

struct DocumentChunk {
  std::size_t begin = 0, count = 0, bytes = 0;
};

class LockedProgress final : public ProgressListener {
 public:
  explicit LockedProgress(ProgressListener& stage) : stage_{stage} {}
  void advance_tokens(std::uint64_t count, std::uint64_t tokens) override {
    const std::lock_guard lock{mutex_};
    stage_.advance_tokens(count, tokens);
  }

 private:
  ProgressListener& stage_;
  std::mutex mutex_;
};

/// With the largest chunks first, the threads finish at about the same time.
std::vector<DocumentChunk> document_chunks(std::span<const task::Document> documents) {
  std::vector<DocumentChunk> chunks;
  for (std::size_t d = 0; d < documents.size(); ++d) {
    if (chunks.empty() || chunks.back().bytes >= least_chunk_bytes) chunks.push_back({d});
    ++chunks.back().count;
    chunks.back().bytes += documents[d].text.size();
  }
  std::ranges::stable_sort(chunks, std::greater{}, &DocumentChunk::bytes);
  return chunks;
}

}  // namespace

Result<task::Predictions> predict_in_parallel(task::Predictor& predictor,
                                              std::span<const task::Document> documents,
                                              std::size_t threads, ProgressListener& progress,
                                              const std::atomic<bool>& stop) {
  const std::vector<DocumentChunk> chunks = document_chunks(documents);
  task::Predictions all(documents.size());
  LockedProgress locked{progress};
  const auto predict = [&](const DocumentChunk& chunk) -> Status {
    HIPPOCRYPT_TRY(auto own,
                   predictor.predict(documents.subspan(chunk.begin, chunk.count), locked, stop));
    std::ranges::move(own, all.begin() + static_cast<std::ptrdiff_t>(chunk.begin));
    return {};
  };
  // A chunk that is more than one thread's share gets all threads.
  std::size_t first = 0, bytes = 0;
  for (const DocumentChunk& chunk : chunks) bytes += chunk.bytes;
  for (; first < chunks.size() && chunks[first].bytes * threads > bytes + bytes / 8; ++first) {
    HIPPOCRYPT_TRY_VOID(predict(chunks[first]));
    bytes -= chunks[first].bytes;
  }
  std::vector<Status> outcomes(chunks.size() - first);
  run_pieces(outcomes.size(), threads,
             [&](std::size_t i, std::size_t) { outcomes[i] = predict(chunks[first + i]); });
  for (const Status& outcome : outcomes) HIPPOCRYPT_TRY_VOID(outcome);
  return all;
}

}  // namespace hippocrypt::app
