#pragma once
// Decides which requests share the next forward pass (continuous batching). It is internal to the
// generation engine, and for one thread.

#include <list>

#include "model/inference/generation_engine.hpp"
#include "model/inference/generation_job.hpp"

namespace hippocrypt::model {

class PassScheduler {
 public:
  /// Receives the outcome of each request exactly once. After the last one, nothing refers to the
  /// call any more.
  using Finished =
      std::function<void(const GenerationCall&, std::size_t request, Result<GenerationReport>)>;

  PassScheduler(Decoder decoder, ComputePlace place, Finished finished)
      : decoder_{std::move(decoder)}, place_{place}, finished_{std::move(finished)} {}

  /// Queues the requests of a call, which have been checked.
  void submit(const GenerationCall& call);
  /// Finishes them where they stand.
  void cancel(const GenerationCall& call);
  /// Begins the requests that have room, and computes one pass.
  void step();

  bool is_idle() const { return queues_.empty(); }
  std::size_t waiting_requests() const;
  const Decoder& decoder() const { return decoder_; }

 private:
  struct Queue {
    const GenerationCall* call = nullptr;
    std::deque<std::size_t> waiting = {};
    std::size_t running = 0;
    std::span<const std::uint32_t> common = {};  ///< All its prompts begin with these tokens.
    std::unique_ptr<KvCache> beginning = {};     ///< holds them, once a request has begun
  };
  struct Running {
    Queue* queue = nullptr;
    std::size_t request = 0;
    std::uint64_t cache_bytes = 0;
    std::unique_ptr<GenerationJob> job;
    std::vector<Continuation> next = {};
    Status status = {};
  };

  std::vector<Running*> plan_pass();
  Running* begin_next();
  Status begin(Queue& queue, GenerationJob& job) const;
  void compute(std::span<Running* const> pass) const;
  void finish_jobs(const GenerationCall* cancelled);

  Decoder decoder_;
  ComputePlace place_;
  Finished finished_;
  std::list<Queue> queues_;  ///< The one that has waited longest for a turn is first.
  std::list<Running> running_;
  std::uint64_t cache_bytes_ = 0;
};

}  // namespace hippocrypt::model
