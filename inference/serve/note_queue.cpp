#include "inference/serve/note_queue.hpp"

#include <utility>

#include "base/parallel.hpp"

namespace hippocrypt::app {

struct NoteQueue::Job {
  std::span<const std::string> texts;
  std::vector<NoteAnswer> answers;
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

Result<std::vector<NoteAnswer>> NoteQueue::answer(std::span<const std::string> texts) {
  Job job{texts, std::vector<NoteAnswer>(texts.size())};
  std::unique_lock lock{mutex_};
  if (!texts.empty()) waiting_.push_back(&job);
  waiting_notes_ += texts.size();
  has_work_.notify_one();
  job.is_done.wait(lock, [&job] { return job.answered == job.texts.size(); });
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
    bytes += job->texts[job->taken].size();
    batch.push_back({job, job->taken++});
    if (job->taken < job->texts.size()) waiting_.push_back(job);
  }
  waiting_notes_ -= batch.size();
  if (!waiting_.empty()) has_work_.notify_one();
  return batch;
}

void NoteQueue::compute(const Worker& worker, std::span<const Item> batch) {
  std::vector<std::string> texts;
  texts.reserve(batch.size());
  for (const Item& item : batch) texts.push_back(item.job->texts[item.index]);
  task::TableCounts counts;
  auto rows = [&]() -> Result<std::vector<nlohmann::ordered_json>> {
    try {
      return worker(std::move(texts), counts);
    } catch (const std::exception&) {  // Its message could quote a note.
      return Error{Errc::io, "the computation was aborted; check that there is enough memory"};
    }
  }();
  ++batches_;
  const bool is_incomplete = counts["cut_short"] + counts["unanswered"] > 0;
  if ((!rows || is_incomplete) && batch.size() > 1) {
    // Only the notes that caused this may be affected, so each is asked again by itself.
    for (const Item& item : batch) compute(worker, {&item, 1});
    return;
  }
  notes_ += batch.size();
  const std::lock_guard lock{mutex_};
  for (std::size_t i = 0; i < batch.size(); ++i) {
    Job& job = *batch[i].job;
    if (rows) {
      auto& own = (*rows)[i].get_ref<nlohmann::ordered_json::array_t&>();
      job.answers[batch[i].index] = {std::move(own), is_incomplete};
    } else {
      job.status = rows.error();
    }
    if (++job.answered == job.texts.size()) job.is_done.notify_one();
  }
}

}  // namespace hippocrypt::app
