#include "app/inference/serve/note_queue.hpp"

#include <utility>

#include "base/guarded_computation.hpp"
#include "base/parallel.hpp"

namespace hippocrypt::app {

struct NoteQueue::Job {
  std::span<const notes::Note> input;
  std::vector<NoteResult> answers;
  std::size_t taken = 0, answered = 0;
  Status status = {};
  std::condition_variable is_done = {};
};

NoteQueue::NoteQueue(std::vector<Worker> workers) {
  threads_.reserve(workers.size());
  for (Worker& worker : workers) {
    threads_.emplace_back([this, own = std::move(worker)] {
      for (auto batch = next_batch(); !batch.empty(); batch = next_batch()) {
        const CoreShare share;  // A worker that computes alone gets all cores.
        compute(own, batch);
      }
    });
  }
}

NoteQueue::~NoteQueue() {
  {
    const std::lock_guard lock{mutex_};
    is_ending_ = true;
  }
  has_work_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

Result<std::vector<NoteResult>> NoteQueue::answer(std::span<const notes::Note> input) {
  Job job{input, std::vector<NoteResult>(input.size())};
  std::unique_lock lock{mutex_};
  if (!input.empty()) waiting_.push_back(&job);
  waiting_notes_ += input.size();
  has_work_.notify_one();
  job.is_done.wait(lock, [&job] { return job.answered == job.input.size(); });
  HIPPOCRYPT_TRY_VOID(job.status);
  return std::move(job.answers);
}

std::vector<NoteQueue::Item> NoteQueue::next_batch() {
  constexpr std::size_t full_notes = 32, full_bytes = 16'384;
  std::unique_lock lock{mutex_};
  has_work_.wait(lock, [this] { return is_ending_ || !waiting_.empty(); });
  std::vector<Item> batch;
  std::size_t bytes = 0;
  while (!waiting_.empty() && batch.size() < full_notes && bytes < full_bytes) {
    Job* const job = waiting_.front();
    waiting_.pop_front();
    bytes += job->input[job->taken].text.size();
    batch.push_back({job, job->taken++});
    if (job->taken < job->input.size()) waiting_.push_back(job);
  }
  waiting_notes_ -= batch.size();
  if (!waiting_.empty()) has_work_.notify_one();
  return batch;
}

void NoteQueue::compute(const Worker& worker, std::span<const Item> batch) {
  NoteList input;
  for (const Item& item : batch) input.push_back(&item.job->input[item.index]);
  auto results = guarded_computation([&] { return worker(input); });
  ++batches_;
  if (!results && batch.size() > 1) {
    // Only the notes that caused this may be affected, so each is asked again by itself.
    for (const Item& item : batch) compute(worker, {&item, 1});
    return;
  }
  notes_ += batch.size();
  const std::lock_guard lock{mutex_};
  for (std::size_t i = 0; i < batch.size(); ++i) {
    Job& job = *batch[i].job;
    if (results) {
      job.answers[batch[i].index] = std::move((*results)[i]);
    } else {
      job.status = results.error();
    }
    if (++job.answered == job.input.size()) job.is_done.notify_one();
  }
}

}  // namespace hippocrypt::app
