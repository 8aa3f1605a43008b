// The gradient sources that train an encoder's head alone, on whitened features.

#include <numeric>

#include "base/flush_denormals.hpp"
#include "base/parallel.hpp"
#include "clinical/heads/head_loss.hpp"
#include "clinical/heads/names/name_matches.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/features/synthetic_units.hpp"
#include "federation/client/training/gradient_source.hpp"

namespace hippocrypt::federation {
namespace {

/// Returns the matches of a case that has every name and every word.
task::NameMatches fullest_matches(const task::TaskConfig& task) {
  task::NameMatches all{std::vector<std::uint8_t>(task.labels.size() * name_features(task), 1),
                        std::vector<std::uint16_t>(task::word_buckets)};
  std::iota(all.buckets.begin(), all.buckets.end(), std::uint16_t{0});
  return all;
}

class StoredFeatureSource final : public GradientSource {
 public:
  using GradientSource::GradientSource;
  bool reads_features() const override { return true; }

  Result<UnitLosses> add(const SampledBatch& batch, ClippedSum& sum) override {
    HIPPOCRYPT_TRY_VOID(local().features->fetch(batch.indices));
    const auto read = [&](std::size_t i) { return local().features->rows_of(batch.indices[i]); };
    HIPPOCRYPT_TRY_VOID(add_synthetic(sum));
    return add_rows(batch.indices.size(), read, sum);
  }

  /// Gives each index the rows of the longest unit.
  Result<Seconds> time(const SampledBatch& dummies, ClippedSum& sum, const Watcher&) override {
    constexpr double with_reading = 2;  // The dummies are neither decrypted nor widened.
    const std::size_t rows = local().room.max_unit_tokens;
    task::HeadRows dummy{Matrix{rows, local().adapter.head().cols()},
                         std::vector<std::uint8_t>(rows * local().head->layout().targets())};
    const task::TaskConfig& asked = local().config.task;
    // The matches of a list take longer than annotations.
    for (std::size_t row = 0; row < rows && !asked.terms->empty(); ++row)
      std::fill_n(&dummy.targets[row * dummy.targets.size() / rows], asked.kinds.size(),
                  task::unlisted_tag);
    const task::NameMatches matches = fullest_matches(asked);
    if (phase().word_slice) std::ranges::fill(dummy.targets, 1);
    dummy.matches.assign(std::min(rows, most_timed_cases), &matches);
    const auto read = [&](std::size_t) -> Result<task::HeadRows> { return dummy; };
    const auto began = std::chrono::steady_clock::now();
    HIPPOCRYPT_TRY_VOID(add_synthetic(sum));
    HIPPOCRYPT_TRY_VOID(add_rows(dummies.indices.size(), read, sum));
    return with_reading * Seconds{std::chrono::steady_clock::now() - began};
  }

 private:
  /// Adds the gradient of the synthetic notes, which depends only on the model and the settings.
  Status add_synthetic(ClippedSum& sum) const {
    const std::span<const task::HeadRows> units = local().features->synthetic_rows();
    if (units.empty()) return {};
    ClippedSum own{sum.layers(), sum.rule()};
    const auto read = [&](std::size_t i) -> Result<task::HeadRows> { return units[i]; };
    HIPPOCRYPT_TRY_VOID(add_rows(units.size(), read, own));
    sum.add_public(own, synthetic_weight(local().config) / static_cast<double>(units.size()));
    return {};
  }

  /// The threads' sums are integers, so their number changes no result.
  Result<UnitLosses> add_rows(std::size_t count,
                              const std::function<Result<task::HeadRows>(std::size_t)>& read,
                              ClippedSum& sum) const {
    const WhitenedHead head = local().whitened_head();
    const std::size_t threads = local().threads;
    const FloatMode mode = flush_denormals();
    std::vector<ClippedSum> sums;
    sums.reserve(threads);
    for (std::size_t i = 0; i < threads; ++i) sums.emplace_back(sum.layers(), sum.rule());
    std::vector<Status> outcomes(threads);
    UnitLosses losses(count);
    run_pieces(count, threads, [&](std::size_t unit, std::size_t worker) {
      const Result<task::HeadRows> rows = read(unit);
      if (!rows) {
        outcomes[worker] = rows.error();
        return;
      }
      losses[unit] = head.add_unit(*rows, phase().word_slice, sums[worker]);
    });
    for (const Status& outcome : outcomes) HIPPOCRYPT_TRY_VOID(outcome);
    for (ClippedSum& part : sums) sum.merge(std::move(part));
    return losses;
  }
};

class FreshFeatureSource final : public MicroBatchSource {
 public:
  using MicroBatchSource::MicroBatchSource;

  Result<UnitLosses> add_micro_batch(MicroBatch& batch, ClippedSum& sum,
                                     ClippedSum& discarded) override {
    const model::LoraAdapter& adapter = local().adapter;
    HIPPOCRYPT_TRY(const Matrix states,
                   local().transformer.hidden(batch.packed, &adapter, adapter.blocks()));
    const WhitenedHead head = local().whitened_head();
    UnitLosses losses;
    for (std::size_t i = 0; i < batch.members.size(); ++i) {
      task::HeadRows rows =
          local().head->rows_of_states(batch.members[i], batch.columns_of(i, states.view()));
      rows.features = local().whitening().apply(rows.features);
      const auto guard = lock();
      losses.push_back(head.add_unit(rows, phase().word_slice, i < batch.units ? sum : discarded));
    }
    return losses;
  }
};

}  // namespace

std::unique_ptr<GradientSource> stored_feature_source(LocalModel& local, Phase phase) {
  return std::make_unique<StoredFeatureSource>(local, phase);
}

std::unique_ptr<MicroBatchSource> fresh_feature_source(LocalModel& local, Phase phase) {
  return std::make_unique<FreshFeatureSource>(local, phase);
}

}  // namespace hippocrypt::federation
