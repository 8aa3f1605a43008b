#include "model/transformer/sequence_groups.hpp"

#include <algorithm>
#include <vector>

#include "base/parallel.hpp"

namespace hippocrypt::model {
namespace {

/// So many tokens repay reading the weights from memory. A narrow model takes half as many, whose
/// activations then stay in the second cache. A group may have a few more.
constexpr std::size_t usual_group_tokens = 256, spare_tokens = 64, widest_narrow_model = 512;

struct SequenceGroup {
  std::size_t begin = 0, count = 0;  ///< its columns in the whole batch
  Batch batch;
};

/// Of the groups that begin with sequence `first`, returns the end of the one with least padding.
std::size_t end_of_group(const Batch& batch, std::size_t first, std::size_t group_tokens) {
  const std::vector<SequenceSpan>& spans = batch.sequences;
  const auto tokens = [&](std::size_t end) {
    return (end < spans.size() ? spans[end].begin : batch.tokens.size()) - spans[first].begin;
  };
  const auto padding = [&](std::size_t end) { return (0 - tokens(end)) % 32; };
  std::size_t best = first + 1;
  while (best < spans.size() && tokens(best) < group_tokens) ++best;
  for (std::size_t end = best; end <= spans.size(); ++end) {
    if (tokens(end) > group_tokens + spare_tokens) break;
    if (end == spans.size() || padding(end) < padding(best)) best = end;
  }
  return best;
}

std::vector<SequenceGroup> split_into_groups(const Batch& batch, std::size_t group_tokens) {
  const std::vector<SequenceSpan>& spans = batch.sequences;
  std::vector<SequenceGroup> groups(1);
  for (std::size_t first = 0, end = 0; first < spans.size(); first = end) {
    if (first > 0) groups.push_back({spans[first].begin, 0, {}});
    end = end_of_group(batch, first, group_tokens);
    for (std::size_t s = first; s < end; ++s)
      groups.back().batch.sequences.push_back(
          {spans[s].begin - groups.back().begin, spans[s].count});
  }
  for (std::size_t g = 0; g < groups.size(); ++g) {
    const std::size_t end = g + 1 < groups.size() ? groups[g + 1].begin : batch.tokens.size();
    groups[g].count = end - groups[g].begin;
    groups[g].batch.tokens.assign(batch.tokens.data() + groups[g].begin, batch.tokens.data() + end);
    groups[g].batch.prefix = batch.prefix;
    align_tokens(groups[g].batch);
  }
  return groups;
}

}  // namespace

Result<Matrix> compute_in_groups(const Batch& batch, std::size_t rows, std::size_t threads,
                                 const std::function<Result<Matrix>(const Batch&)>& compute) {
  if (batch.inputs.size() != 0) return compute(batch);
  std::vector<SequenceGroup> groups =
      split_into_groups(batch, usual_group_tokens / (rows <= widest_narrow_model ? 2 : 1));
  // With the largest groups first, the threads finish at about the same time.
  std::ranges::stable_sort(groups, std::greater{},
                           [](const SequenceGroup& group) { return group.batch.tokens.size(); });
  Matrix whole = Matrix::for_overwrite(rows, batch.tokens.size());
  const auto fill = [&](const SequenceGroup& group) -> Status {
    HIPPOCRYPT_TRY(const Matrix part, compute(group.batch));
    for (std::size_t r = 0; r < rows; ++r)
      std::ranges::copy(part.row(r).first(group.count), whole.row(r).data() + group.begin);
    return {};
  };
  // The groups that cannot occupy all threads run in turn, and share out their operations instead.
  const std::size_t side_by_side = groups.size() / threads * threads;
  std::vector<Status> results(side_by_side);
  run_pieces(side_by_side, threads,
             [&](std::size_t g, std::size_t) { results[g] = fill(groups[g]); });
  for (const Status& result : results) HIPPOCRYPT_TRY_VOID(result);
  for (std::size_t g = side_by_side; g < groups.size(); ++g) HIPPOCRYPT_TRY_VOID(fill(groups[g]));
  return whole;
}

}  // namespace hippocrypt::model
