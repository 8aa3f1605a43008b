#include "inference/serve/joint_passes.hpp"

#include <algorithm>

namespace hippocrypt::app {
namespace {

constexpr std::size_t most_joint_tokens = 2048;

std::size_t new_tokens(std::span<const model::Continuation> next) {
  std::size_t tokens = 0;
  for (const model::Continuation& one : next) tokens += one.tokens.size();
  return tokens;
}

}  // namespace

Result<Matrix> JointPasses::advance(std::span<const model::Continuation> next) {
  const auto place =
      waiting_.insert(waiting_.end(), {next, Matrix::for_overwrite(vocab_, next.size())});
  turns_.yield();
  Request own = std::move(*place);
  waiting_.erase(place);
  if (own.is_done) return std::move(own.logits);

  std::vector<Request*> joined{&own};
  std::size_t tokens = new_tokens(next);
  for (Request& other : waiting_) {
    if (other.is_done || tokens + new_tokens(other.next) > most_joint_tokens) continue;
    tokens += new_tokens(other.next);
    joined.push_back(&other);
  }
  const Status status = compute(joined);
  if (status) return std::move(own.logits);
  // A request must not fail because of another one's values.
  if (joined.size() > 1 && status.error().code == Errc::not_finite) return decoder_.advance(next);
  return status.error();
}

Status JointPasses::compute(const std::vector<Request*>& requests) const {
  std::vector<model::Continuation> all;
  for (const Request* one : requests) all.insert(all.end(), one->next.begin(), one->next.end());
  HIPPOCRYPT_TRY(const Matrix logits, decoder_.advance(all));
  for (std::size_t r = 0; r < logits.rows(); ++r) {
    const float* from = logits.row(r).data();
    for (Request* one : requests) {
      for (float& logit : one->logits.row(r)) logit = *from++;
    }
  }
  for (Request* one : requests) one->is_done = true;
  return {};
}

}  // namespace hippocrypt::app
