#include "model/inference/pass_scheduler.hpp"

#include <algorithm>
#include <numeric>

#include "base/guarded_computation.hpp"
#include "model/core/transpose.hpp"

namespace hippocrypt::model {
namespace {

/// Small, full passes suit local products, and few large ones a GPU. For a blind server, a pass
/// fills one tile. A worker returns the logits of last tokens only.
PassBudget budget_at(ComputePlace place) {
  if (place == ComputePlace::worker) return {2048, 1, false};
  // With a power of two, the rows of local activations would compete for the same cache sets.
  return {place == ComputePlace::server ? 2048U : 480U, 256, true};
}

/// Each prompt keeps a last token of its own, behind which its logits are needed.
std::span<const std::uint32_t> common_beginning(std::span<const GenerationRequest> requests) {
  if (requests.size() < 2) return {};
  std::span<const std::uint32_t> common = requests.front().prompt;
  for (const GenerationRequest& request : requests) {
    const auto own = std::span{request.prompt}.first(request.prompt.size() - 1);
    common = {common.begin(), std::ranges::mismatch(common, own).in1};
  }
  return common;
}

}  // namespace

void PassScheduler::submit(const GenerationCall& call) {
  Queue queue{&call, std::deque<std::size_t>(call.requests.size())};
  std::iota(queue.waiting.begin(), queue.waiting.end(), std::size_t{0});
  // Long prompts tend to have long answers, which would be written alone if they began last.
  std::ranges::stable_sort(queue.waiting, std::greater{},
                           [&](std::size_t i) { return call.requests[i].prompt.size(); });
  // A server would see from the sizes of the passes how far the prompts agree.
  if (call.shares_beginning && place_ != ComputePlace::server)
    queue.common = common_beginning(call.requests);
  queues_.push_back(std::move(queue));
}

void PassScheduler::cancel(const GenerationCall& call) {
  const auto queue = std::ranges::find(queues_, &call, &Queue::call);
  if (queue == queues_.end()) return;
  for (const std::size_t request : std::exchange(queue->waiting, {}))
    finished_(call, request, GenerationJob{call.requests[request]}.finish());
  finish_jobs(&call);
}

void PassScheduler::step() {
  const std::vector<Running*> pass = plan_pass();
  if (!pass.empty()) compute(pass);
  finish_jobs(nullptr);
}

std::size_t PassScheduler::waiting_requests() const {
  std::size_t count = 0;
  for (const Queue& queue : queues_) count += queue.waiting.size();
  return count;
}

/// Answers under way always get their token, and prompts fill the rest of the pass.
std::vector<PassScheduler::Running*> PassScheduler::plan_pass() {
  PassBudget budget = budget_at(place_);
  const std::size_t least_for_prompts = budget.tokens / 4;
  std::vector<Running*> pass;
  const auto add = [&](Running& one) {
    one.next = one.job->next(budget);
    if (!one.next.empty()) pass.push_back(&one);
  };
  for (Running& one : running_) {
    if (!one.job->is_reading()) add(one);
  }
  budget.tokens = std::max(budget.tokens, least_for_prompts);
  for (Running& one : running_) {
    if (one.job->is_reading()) add(one);
  }
  while (budget.tokens > 0) {
    Running* const begun = begin_next();
    if (begun == nullptr || !begun->status) break;
    add(*begun);
  }
  return pass;
}

/// Calls take turns, so that a large one does not hold up a small one. Nobody overtakes a request
/// that waits for memory.
PassScheduler::Running* PassScheduler::begin_next() {
  const auto queue = std::ranges::find_if(queues_, [](const Queue& one) {
    return !one.waiting.empty() && one.running < one.call->side_by_side;
  });
  if (queue == queues_.end()) return nullptr;
  const GenerationRequest& request = queue->call->requests[queue->waiting.front()];
  const std::uint64_t bytes = cache_bytes_of(decoder_.config(), request);
  if (cache_bytes_ + bytes > queue->call->cache_limit_bytes) return nullptr;
  running_.push_back(
      {&*queue, queue->waiting.front(), bytes, std::make_unique<GenerationJob>(request)});
  queue->waiting.pop_front();
  ++queue->running;
  cache_bytes_ += bytes;
  queues_.splice(queues_.end(), queues_, queue);
  Running& begun = running_.back();
  begun.status = guarded_computation([&] { return begin(*queue, *begun.job); });
  return &begun;
}

Status PassScheduler::begin(Queue& queue, GenerationJob& job) const {
  if (!queue.beginning && queue.common.size() > decoder_.prefix_tokens()) {
    HIPPOCRYPT_TRY(KvCache cache, KvCache::create(decoder_.config(), queue.common.size(),
                                                  queue.call->cache_limit_bytes));
    HIPPOCRYPT_TRY(const auto unread, decoder_.skip_prefix(cache, queue.common));
    const Continuation rest{&cache, unread};
    HIPPOCRYPT_TRY_VOID(decoder_.advance({&rest, 1}));
    queue.beginning = std::make_unique<KvCache>(std::move(cache));
  }
  return job.begin(decoder_, queue.beginning.get());
}

void PassScheduler::compute(std::span<Running* const> pass) const {
  const auto rows = guarded_computation([&]() -> Result<Matrix> {
    std::vector<Continuation> all;
    for (const Running* one : pass) all.insert(all.end(), one->next.begin(), one->next.end());
    HIPPOCRYPT_TRY(const Matrix logits, decoder_.advance(all));
    return transposed<float>(logits);
  });
  std::size_t first = 0;
  for (Running* const one : pass) {
    if (rows) {
      std::size_t count = 0;
      for (const Continuation& part : one->next) count += part.logits;
      one->status =
          guarded_computation([&] { return one->job->take(rows->view().row_block(first, count)); });
      first += count;
    } else if (pass.size() > 1 && rows.error().code == Errc::not_finite) {
      compute({&one, 1});  // A request must not fail because of another one's values.
    } else {
      one->status = rows.error();
    }
  }
}

void PassScheduler::finish_jobs(const GenerationCall* cancelled) {
  for (Running& one : running_) {
    if (one.status && !one.job->is_done() && one.queue->call != cancelled) continue;
    auto outcome = guarded_computation([&]() -> Result<GenerationReport> {
      HIPPOCRYPT_TRY_VOID(one.status);
      return one.job->finish();
    });
    one.job.reset();
    cache_bytes_ -= one.cache_bytes;
    --one.queue->running;
    finished_(*one.queue->call, one.request, std::move(outcome));
  }
  running_.remove_if([](const Running& one) { return !one.job; });
  queues_.remove_if([](const Queue& one) { return one.waiting.empty() && one.running == 0; });
}

}  // namespace hippocrypt::model
