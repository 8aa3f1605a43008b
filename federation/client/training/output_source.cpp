// The gradient source of an output adapter. In each of its three phases, a unit adds a vector of at
// most one clipping norm: its distinct tokens, its second moments, or its gradient.

#include <cmath>
#include <numeric>

#include "base/flush_denormals.hpp"
#include "base/parallel.hpp"
#include "federation/client/training/gradient_source.hpp"
#include "federation/client/training/output_gradients.hpp"
#include "federation/optimizer/second_moments.hpp"
#include "model/lora/unit_gradient.hpp"

namespace hippocrypt::federation {
namespace {

/// Units share a matrix product until it has so many rows. No row's bits depend on another.
constexpr std::size_t rows_of_product = 384;

/// Holds some units of a batch with their rows.
struct UnitGroup {
  std::vector<std::span<const TokenSequence>> units;
  AnswerRows rows;
};

std::size_t row_count(std::span<const TokenSequence> sequences) {
  std::size_t rows = 0;
  for (const TokenSequence& sequence : sequences) rows += sequence.rows.size();
  return rows;
}

/// Adds the contributions of one thread's units to a sum of its own.
class UnitAdder {
 public:
  UnitAdder(const LocalModel& local, const LoadedOutput& output, const ClippedSum& like)
      : local_{local}, output_{output}, sum_{like.layers(), like.rule()} {}

  /// Writes each unit's mean loss, which is NaN unless the phase trains the rows.
  void add(OutputPhase phase, const UnitGroup& group, std::span<double> losses) {
    std::ranges::fill(losses, std::numeric_limits<double>::quiet_NaN());
    if (group.rows.targets.empty()) return;
    const Matrix whitened =
        phase == OutputPhase::token_counts ? Matrix{} : output_.whitened(group.rows);
    std::vector<float> row_losses;
    const Matrix errors =
        phase == OutputPhase::rows ? output_.errors(group.rows, row_losses) : Matrix{};
    for (std::size_t unit = 0, first = 0; unit < group.units.size(); ++unit) {
      const std::size_t count = row_count(group.units[unit]);
      if (count == 0) continue;
      if (phase == OutputPhase::token_counts) {
        write_counts(std::span{group.rows.targets}.subspan(first, count));
      } else if (phase == OutputPhase::second_moments) {
        write_moments(whitened.view().row_block(first, count));
      } else {
        write_gradient(group.units[unit], errors.view().row_block(first, count),
                       whitened.view().row_block(first, count));
        const auto own = std::span{row_losses}.subspan(first, count);
        losses[unit] = std::accumulate(own.begin(), own.end(), 0.0) / static_cast<double>(count);
      }
      sum_.add_ranges(gradient_.ranges, gradient_.values);
      first += count;
    }
  }

  ClippedSum take_sum() { return std::move(sum_); }

 private:
  double clip() const { return sum_.rule().clip; }

  /// The unit's distinct tokens that are not selected yet get equal weights.
  void write_counts(std::span<const std::uint32_t> targets) {
    std::vector<std::uint32_t> tokens{targets.begin(), targets.end()};
    std::erase_if(tokens, [this](std::uint32_t token) { return output_.is_selected(token); });
    std::ranges::sort(tokens);
    tokens.erase(std::unique(tokens.begin(), tokens.end()), tokens.end());
    gradient_ = {};
    for (const std::uint32_t token : tokens) {
      gradient_.ranges.push_back({token, 1});
      gradient_.values.push_back(
          static_cast<float>(clip() / std::sqrt(static_cast<double>(tokens.size()))));
    }
  }

  void write_moments(ConstMatrixView whitened) {
    const model::OutputLayout layout = local_.adapter.config().output();
    if (square_.size() == 0) square_ = Matrix{layout.hidden, layout.hidden};
    gradient_.values.resize(layout.triangle() + model::OutputLayout::length_cells);
    gradient_.ranges = {{0, gradient_.values.size()}};
    write_second_moments(whitened, clip(), square_, gradient_.values);
  }

  /// The rows get what a sentence selector leaves of the clipping norm.
  void write_gradient(std::span<const TokenSequence> sequences, ConstMatrixView errors,
                      ConstMatrixView whitened) {
    const std::vector<float> selector = local_.selector_gradient(sequences, clip());
    const double room = std::sqrt(clip() * clip() - model::square_of_layer(selector));
    output_.write_gradient(errors, whitened, room, gradient_);
    gradient_.ranges.push_back({sum_.size() - selector.size(), selector.size()});
    gradient_.values.insert(gradient_.values.end(), selector.begin(), selector.end());
  }

  const LocalModel& local_;
  const LoadedOutput& output_;
  ClippedSum sum_;
  SparseGradient gradient_;
  Matrix square_;
};

class OutputAdapterSource final : public GradientSource {
 public:
  using GradientSource::GradientSource;
  bool reads_features() const override { return true; }

  Result<UnitLosses> add(const SampledBatch& batch, ClippedSum& sum) override {
    HIPPOCRYPT_CHECK(local().answers != nullptr, "the site was not prepared");
    const AnswerFeatures& features = *local().answers;
    std::vector<std::size_t> firsts{0};
    for (std::size_t i = 0, rows = 0; i < batch.indices.size(); ++i) {
      rows += row_count(features.windows_of(batch.indices[i]));
      if (rows < rows_of_product && i + 1 < batch.indices.size()) continue;
      firsts.push_back(i + 1);
      rows = 0;
    }
    const auto read = [&](std::size_t first, std::size_t count) -> Result<UnitGroup> {
      const auto units = std::span{batch.indices}.subspan(first, count);
      UnitGroup group;
      for (const std::size_t unit : units) group.units.push_back(features.windows_of(unit));
      HIPPOCRYPT_TRY(group.rows, features.rows_of(units));
      return group;
    };
    return add_groups(firsts, read, sum);
  }

  /// Gives each index the rows of the longest unit, under an adapter whose slots are all taken.
  Result<Seconds> time(const SampledBatch& dummies, ClippedSum& sum, const Watcher&) override {
    constexpr double with_reading = 2;  // The dummies are neither decrypted nor widened.
    const model::OutputLayout layout = local().adapter.config().output();
    const std::span<float> slots = layout.slots_in(local().adapter.output().values());
    std::iota(slots.begin(), slots.end(), 1.0F);  // Every step loads its own values over these.
    TokenSequence longest = dummy_sequence(local().room.max_unit_tokens + 1, nullptr);
    mark_answer_rows(longest);
    const UnitGroup group{
        {{&longest, 1}},
        {Matrix{longest.rows.size(), layout.hidden + model::PredictionSummary::size},
         answer_targets({&longest, 1})}};
    std::vector<std::size_t> firsts(dummies.indices.size() + 1);
    std::iota(firsts.begin(), firsts.end(), std::size_t{0});
    const auto began = std::chrono::steady_clock::now();
    HIPPOCRYPT_TRY_VOID(add_groups(
        firsts, [&](std::size_t, std::size_t) { return group; }, sum));
    return with_reading * Seconds{std::chrono::steady_clock::now() - began};
  }

 private:
  using GroupReader = std::function<Result<UnitGroup>(std::size_t first, std::size_t count)>;

  /// `firsts` has the first unit of each group, and then their end. The threads' sums are integers,
  /// so their number changes no result.
  Result<UnitLosses> add_groups(const std::vector<std::size_t>& firsts, const GroupReader& read,
                                ClippedSum& sum) const {
    HIPPOCRYPT_TRY(const auto output,
                   LoadedOutput::of(local().adapter, local().answers->base_model()));
    const FloatMode mode = flush_denormals();
    const std::size_t groups = firsts.size() - 1,
                      threads = std::clamp<std::size_t>(groups, 1, local().threads);
    std::vector<UnitAdder> adders;
    adders.reserve(threads);
    for (std::size_t i = 0; i < threads; ++i) adders.emplace_back(local(), output, sum);
    std::vector<Status> outcomes(threads);
    UnitLosses losses(firsts.back());
    run_pieces(groups, threads, [&](std::size_t index, std::size_t worker) {
      const std::size_t first = firsts[index], count = firsts[index + 1] - first;
      const Result<UnitGroup> group = read(first, count);
      if (!group) {
        outcomes[worker] = group.error();
        return;
      }
      adders[worker].add(phase().output, *group, std::span{losses}.subspan(first, count));
    });
    for (const Status& outcome : outcomes) HIPPOCRYPT_TRY_VOID(outcome);
    for (UnitAdder& adder : adders) sum.merge(adder.take_sum());
    return losses;
  }
};

}  // namespace

std::unique_ptr<GradientSource> output_adapter_source(LocalModel& local, Phase phase) {
  return std::make_unique<OutputAdapterSource>(local, phase);
}

}  // namespace hippocrypt::federation
