#include "federation/aggregator/evaluation_tracker.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "base/byte_reader.hpp"
#include "federation/evaluation/evaluation_file.hpp"

namespace hippocrypt::federation {
namespace {

/// Removes the last `count` values of every update, and returns their sums without weights.
std::vector<double> take_last_values(Contributions& all, std::size_t count) {
  const double factor =
      all.summed ? std::accumulate(all.weights.begin(), all.weights.end(), 0.0) : 1.0;
  std::vector<double> sums(count);
  for (std::vector<float>& update : all.updates) {
    const std::size_t first = update.size() - count;
    for (std::size_t i = 0; i < count; ++i) sums[i] += factor * double{update[first + i]};
    update.resize(first);
  }
  return sums;
}

}  // namespace

std::string EvaluationTracker::take_counts(Contributions& contributions,
                                           const std::vector<float>& global) {
  EvaluatedRound evaluated{contributions.round - 1, contributions.hospitals, 0,
                           take_last_values(contributions, result_.size() + 1)};
  if (!result_.settings.is_due(evaluated.round, result_.rounds_planned)) return {};
  evaluated.scored_by = static_cast<std::uint32_t>(std::clamp(
      std::round(evaluated.counts.back()), 0.0, static_cast<double>(evaluated.hospitals.size())));
  evaluated.counts.pop_back();
  if (evaluated.scored_by == 0) return "no hospital has scored the adapter";
  for (double& count : evaluated.counts) count *= result_.settings.clip;
  if (evaluated.round > 0 && replaces_kept(evaluated)) {
    result_.history.kept_round = evaluated.round;
    kept_ = global;
  }
  return result_.line_of(result_.history.rounds.emplace_back(std::move(evaluated)));
}

/// Scores on different hospitals cannot be compared, so the later adapter then wins.
bool EvaluationTracker::replaces_kept(const EvaluatedRound& evaluated) const {
  const EvaluatedRound* best = result_.after();
  if (best == nullptr || best->round == 0 || !best->has_hospitals_of(evaluated)) return true;
  return gain_of(result_.layout.kind, result_.measure_of(*best), result_.measure_of(evaluated)) >=
         0;
}

void EvaluationTracker::end_round(std::uint32_t round, const std::vector<float>& global) {
  const std::uint32_t last = result_.rounds_planned;
  result_.history.rounds_trained = std::min(round, last);
  if (round <= last || (last > 0 && result_.find(last) != nullptr)) return;
  result_.history.kept_round = last;
  kept_ = global;
}

bool EvaluationTracker::is_out_of_patience() const {
  const EvaluationHistory& history = result_.history;
  const auto worse = std::ranges::count_if(
      history.rounds, [&](const EvaluatedRound& one) { return one.round > history.kept_round; });
  return result_.settings.patience > 0 && worse >= result_.settings.patience;
}

bool EvaluationTracker::has_result() const {
  const EvaluationHistory& history = result_.history;
  if (kept_.empty()) return false;
  return history.kept_round == result_.rounds_planned ||
         (!history.rounds.empty() && history.rounds.back().round > history.kept_round);
}

std::optional<EvaluationResult> EvaluationTracker::choose(std::vector<float>& last) const {
  if (!has_result()) return std::nullopt;
  last = kept_;
  return result_;
}

Bytes EvaluationTracker::save(ByteView strategy_state) const {
  const Bytes history = encode_evaluation(result_);
  ByteWriter writer;
  writer.write(std::uint64_t{history.size()});
  writer.append(history);
  writer.write(std::uint64_t{kept_.size()});
  writer.append(raw_bytes(kept_));
  writer.append(strategy_state);
  return std::move(writer).take();
}

Result<Bytes> EvaluationTracker::restore(ByteView saved) {
  ByteReader reader{saved};
  HIPPOCRYPT_TRY(const auto history_bytes, reader.read<std::uint64_t>());
  HIPPOCRYPT_TRY(const ByteView history, reader.take(history_bytes));
  HIPPOCRYPT_TRY(result_, with_history(result_, history));
  HIPPOCRYPT_TRY(const auto values, reader.read<std::uint64_t>());
  HIPPOCRYPT_TRY(kept_, reader.read_list<float>(values));
  return reader.read_list<std::uint8_t>(reader.left());
}

Result<EvaluationTracker> EvaluationTracker::read(ByteView saved) {
  ByteReader reader{saved};
  HIPPOCRYPT_TRY(const auto history_bytes, reader.read<std::uint64_t>());
  HIPPOCRYPT_TRY(const ByteView history, reader.take(history_bytes));
  HIPPOCRYPT_TRY(auto result, decode_evaluation(history));
  EvaluationTracker tracker{std::move(result)};
  HIPPOCRYPT_TRY_VOID(tracker.restore(saved));
  return tracker;
}

}  // namespace hippocrypt::federation
