#include "model/transformer/sequence_groups.hpp"

#include <algorithm>
#include <vector>

#include "base/parallel.hpp"

namespace hippocrypt::model {
namespace {

/// So many tokens repay reading the weights from memory.
constexpr std::size_t group_tokens = 256;

struct SequenceGroup {
  std::size_t begin = 0;  ///< its first column in the whole batch
  Batch batch;
};

std::vector<SequenceGroup> split_into_groups(const Batch& batch) {
  std::vector<SequenceGroup> groups(1);
  for (const SequenceSpan& span : batch.sequences) {
    if (span.begin - groups.back().begin >= group_tokens) groups.push_back({span.begin, {}});
    groups.back().batch.sequences.push_back({span.begin - groups.back().begin, span.count});
  }
  for (std::size_t g = 0; g < groups.size(); ++g) {
    const std::size_t end = g + 1 < groups.size() ? groups[g + 1].begin : batch.tokens.size();
    groups[g].batch.tokens.assign(batch.tokens.data() + groups[g].begin, batch.tokens.data() + end);
  }
  return groups;
}

}  // namespace

Result<Matrix> compute_in_groups(const Batch& batch, std::size_t rows, std::size_t threads,
                                 const std::function<Result<Matrix>(const Batch&)>& compute) {
  if (batch.inputs.size() != 0) return compute(batch);
  std::vector<SequenceGroup> groups = split_into_groups(batch);
  // With the largest groups first, the threads finish at about the same time.
  std::ranges::stable_sort(groups, std::greater{},
                           [](const SequenceGroup& group) { return group.batch.tokens.size(); });
  Matrix whole = Matrix::for_overwrite(rows, batch.tokens.size());
  const auto fill = [&](const SequenceGroup& group) -> Status {
    HIPPOCRYPT_TRY(const Matrix part, compute(group.batch));
    for (std::size_t r = 0; r < rows; ++r)
      std::ranges::copy(part.row(r), whole.row(r).data() + group.begin);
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
