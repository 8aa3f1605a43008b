#include "model/inference/generation_engine.hpp"

#include <algorithm>
#include <condition_variable>
#include <map>
#include <mutex>
#include <thread>

#include "model/inference/pass_scheduler.hpp"

namespace hippocrypt::model {

/// Carries calls to the scheduler, and outcomes back to their threads.
class GenerationEngine::State {
 public:
  using Outcomes = std::vector<std::pair<std::size_t, Result<GenerationReport>>>;

  State(const Decoder& decoder, ComputePlace place)
      : scheduler_{decoder, place, std::bind_front(&State::deliver, this)} {}

  ~State() {
    {
      const std::lock_guard lock{mutex_};
      is_ending_ = true;
    }
    has_changed_.notify_all();
    if (thread_.joinable()) thread_.join();
  }

  const Decoder& decoder() const { return scheduler_.decoder(); }

  void start_thread() {
    thread_ = std::thread{[this] {
      while (wait_for_work()) step();
    }};
  }

  void submit(const GenerationCall& call) {
    const std::lock_guard lock{mutex_};
    inboxes_[&call].missing = call.requests.size();
    submitted_.push_back(&call);
    has_changed_.notify_all();
  }

  void cancel(const GenerationCall& call) {
    const std::lock_guard lock{mutex_};
    if (std::ranges::count(cancelled_, &call) == 0) cancelled_.push_back(&call);
  }

  /// Computes the next pass or waits for it, and returns the call's new outcomes.
  Outcomes advance(const GenerationCall& call) {
    if (!thread_.joinable()) step();
    std::unique_lock lock{mutex_};
    Inbox& inbox = inboxes_.at(&call);
    if (thread_.joinable() && inbox.outcomes.empty() && inbox.missing > 0) has_changed_.wait(lock);
    return std::exchange(inbox.outcomes, {});
  }

  /// Returns once the scheduler no longer refers to the call.
  void withdraw(const GenerationCall& call) {
    cancel(call);
    std::unique_lock lock{mutex_};
    while (inboxes_.at(&call).missing > 0) {
      lock.unlock();
      advance(call);
      lock.lock();
    }
    inboxes_.erase(&call);
    std::erase(cancelled_, &call);
  }

  EngineCounts counts() {
    const std::lock_guard lock{mutex_};
    return counts_;
  }

 private:
  struct Inbox {
    std::size_t missing = 0;
    Outcomes outcomes;
  };

  bool wait_for_work() {
    std::unique_lock lock{mutex_};
    while (!is_ending_ && submitted_.empty() && scheduler_.is_idle()) has_changed_.wait(lock);
    return !is_ending_;
  }

  void step() {
    std::unique_lock lock{mutex_};
    const auto submitted = std::exchange(submitted_, {});
    auto cancelled = std::exchange(cancelled_, {});
    std::erase_if(cancelled, [this](auto* call) { return inboxes_.at(call).missing == 0; });
    lock.unlock();
    for (const GenerationCall* call : submitted) scheduler_.submit(*call);
    for (const GenerationCall* call : cancelled) scheduler_.cancel(*call);
    const bool has_work = !scheduler_.is_idle();
    if (has_work) scheduler_.step();
    lock.lock();
    if (has_work) ++counts_.passes;
    counts_.waiting = scheduler_.waiting_requests();
    has_changed_.notify_all();
  }

  void deliver(const GenerationCall& call, std::size_t request, Result<GenerationReport> outcome) {
    const std::lock_guard lock{mutex_};
    Inbox& inbox = inboxes_.at(&call);
    inbox.outcomes.emplace_back(request, std::move(outcome));
    --inbox.missing;
    ++counts_.requests;
  }

  PassScheduler scheduler_;
  std::thread thread_;
  std::mutex mutex_;  // guards all that follows
  std::condition_variable has_changed_;
  std::map<const GenerationCall*, Inbox> inboxes_;
  std::vector<const GenerationCall*> submitted_, cancelled_;
  EngineCounts counts_;
  bool is_ending_ = false;
};

GenerationEngine::GenerationEngine(const Decoder& decoder, ComputePlace place)
    : state_{std::make_unique<State>(decoder, place)} {}

GenerationEngine::~GenerationEngine() = default;

Status GenerationEngine::check(const GenerationCall& call) const {
  for (const GenerationRequest& request : call.requests)
    HIPPOCRYPT_TRY_VOID(check_request(state_->decoder().config(), request, call.cache_limit_bytes));
  return {};
}

Status GenerationEngine::run(const GenerationCall& call) {
  HIPPOCRYPT_CHECK(call.side_by_side > 0);
  HIPPOCRYPT_TRY_VOID(check(call));
  if (call.requests.empty()) return {};
  state_->submit(call);
  // The call is withdrawn however this function ends, also if one of its callbacks throws.
  const auto withdraw = [this](const GenerationCall* own) { state_->withdraw(*own); };
  const std::unique_ptr<const GenerationCall, decltype(withdraw)> submitted{&call, withdraw};
  for (std::size_t open = call.requests.size(); open > 0;) {
    for (auto& outcome : state_->advance(call)) {
      HIPPOCRYPT_TRY(GenerationReport report, std::move(outcome.second));
      if (call.on_report) call.on_report(outcome.first, std::move(report));
      --open;
    }
    if (open > 0 && call.continues && !call.continues()) state_->cancel(call);
  }
  return {};
}

Status GenerationEngine::share() {
  HIPPOCRYPT_TRY_VOID(state_->decoder().compute_prefix());
  state_->start_thread();
  return {};
}

EngineCounts GenerationEngine::counts() const { return state_->counts(); }

}  // namespace hippocrypt::model
