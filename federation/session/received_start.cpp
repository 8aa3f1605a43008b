#include "federation/session/received_start.hpp"

#include <algorithm>
#include <functional>
#include <mutex>

namespace hippocrypt::federation {
namespace {

/// Returns the newest start of this process if that was made from an equal change. A whole start is
/// a change without values before it.
ReceivedStart shared_or_made(const RoundChange& change, const std::function<RoundStart()>& make) {
  struct Newest {
    Hash256 before{};
    std::uint64_t first = 0;
    std::size_t count = 0;
    std::weak_ptr<const RoundStart> start;
  };
  static std::mutex mutex;
  static Newest newest;
  const std::lock_guard lock{mutex};
  ReceivedStart start = newest.start.lock();
  if (start && start->round == change.round && start->attempt == change.attempt &&
      newest.before == change.before && newest.first == change.first &&
      std::ranges::equal(raw_bytes(std::span{start->values}.subspan(newest.first, newest.count)),
                         raw_bytes(change.values)))
    return start;
  RoundStart made = make();
  made.known_hash = start_hash(made.values);
  start = std::make_shared<const RoundStart>(std::move(made));
  newest = {change.before, change.first, change.values.size(), start};
  return start;
}

}  // namespace

ReceivedStart received_start(RoundStart whole) {
  const RoundChange change{whole.round, whole.attempt, {}, 0, std::move(whole.values)};
  return shared_or_made(change, [&] {
    return RoundStart{change.round, change.attempt, change.values};
  });
}

Result<ReceivedStart> received_start(const RoundChange& change, const ReceivedStart& before) {
  if (!before || before->hash() != change.before || change.first > before->values.size() ||
      change.values.size() > before->values.size() - change.first)
    return Error{Errc::mismatch, "it changes an adapter that this hospital does not have"};
  return shared_or_made(change, [&] {
    RoundStart start{change.round, change.attempt, before->values};
    std::ranges::copy(change.values, std::span{start.values}.subspan(change.first).begin());
    return start;
  });
}

}  // namespace hippocrypt::federation
