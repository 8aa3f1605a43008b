#pragma once
// Forms batches from the notes of concurrent requests. A worker never waits for a batch to fill.

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <span>
#include <thread>
#include <vector>

#include "app/inference/pipeline/pipeline.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

class NoteQueue {
 public:
  /// Works as Pipeline::run does.
  using Worker = std::function<Result<std::vector<NoteResult>>(const NoteList&)>;

  /// Starts one thread for each worker.
  explicit NoteQueue(std::vector<Worker> workers);
  /// No call of answer() may be under way.
  ~NoteQueue();

  /// Waits for one result for each note. Requests take turns note by note, so that a large one does
  /// not hold up a small one. Errors: the worker's, for one of these notes.
  Result<std::vector<NoteResult>> answer(std::span<const notes::Note> input);

  std::uint64_t batches() const { return batches_; }
  std::uint64_t notes() const { return notes_; }
  std::uint64_t waiting_notes() const { return waiting_notes_; }

 private:
  struct Job;
  struct Item {
    Job* job = nullptr;
    std::size_t index = 0;
  };
  /// Waits for notes, and returns none at the end.
  std::vector<Item> next_batch();
  void compute(const Worker& worker, std::span<const Item> batch);

  std::mutex mutex_;  // guards the next three, and all jobs
  std::condition_variable has_work_;
  std::deque<Job*> waiting_;
  bool is_ending_ = false;
  std::atomic<std::uint64_t> batches_{0}, notes_{0}, waiting_notes_{0};
  std::vector<std::thread> threads_;
};

}  // namespace hippocrypt::app
