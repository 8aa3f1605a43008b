#pragma once
// Forms batches from the notes of concurrent requests. A worker never waits for a batch to fill.

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <nlohmann/json.hpp>
#include <span>
#include <string>
#include <thread>
#include <vector>

#include "hippocrypt/result.hpp"
#include "task/table.hpp"

namespace hippocrypt::app {

struct NoteAnswer {
  std::vector<nlohmann::ordered_json> rows = {};
  bool is_incomplete = false;  ///< a decoder reached its token limit, so facts may be missing
};

class NoteQueue {
 public:
  /// Works as TextRows::rows does.
  using Worker = std::function<Result<std::vector<nlohmann::ordered_json>>(
      std::vector<std::string> texts, task::TableCounts& counts)>;

  /// Starts one thread for each worker.
  explicit NoteQueue(std::vector<Worker> workers);
  /// No call of answer() may be under way.
  ~NoteQueue();

  /// Waits for one answer for each text. Requests take turns note by note, so that a large one does
  /// not hold up a small one. Errors: the worker's, for one of these texts.
  Result<std::vector<NoteAnswer>> answer(std::span<const std::string> texts);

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
