// The hospital's half of an encoder's head and its name features, which train on whitened features.

#include <numeric>

#include "clinical/heads/head_loss.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/features/synthetic_units.hpp"
#include "federation/client/training/gradient_source.hpp"
#include "task/names/name_matches.hpp"

namespace hippocrypt::federation {
namespace {

/// Units are multiplied together until they have so many rows.
constexpr std::size_t product_rows = 256;

/// Returns the matches of a case that has every name and every word.
task::NameMatches fullest_matches(const task::TaskConfig& task) {
  task::NameMatches all{.buckets = std::vector<std::uint16_t>(task::word_buckets)};
  for (std::uint32_t label = 0; label < task.labels.size(); ++label)
    all.labels.emplace_back(label).features.fill(1);
  std::iota(all.buckets.begin(), all.buckets.end(), std::uint16_t{0});
  return all;
}

WhitenedHead whitened_head(const LocalModel& local) {
  return {local.loaded_head(), local.adapter.head(), local.whitening().inverse,
          local.params.clip / head_clip};
}

/// Returns the slice whose table of words a step fills, if it fills one.
std::optional<std::uint32_t> word_slice_of(const Phase& phase) {
  if (!phase.fills_table) return {};
  return static_cast<std::uint32_t>(phase.turn);
}

class StoredFeatureSource final : public GradientSource {
 public:
  StoredFeatureSource(LocalModel& local, Phase phase, FeatureStore& features)
      : GradientSource{local, phase}, features_{features} {}
  bool reads_features() const override { return true; }

  Result<UnitLosses> add(const SampledBatch& batch, ClippedSum& sum) override {
    HIPPOCRYPT_TRY_VOID(features_.fetch(batch.indices));
    const auto read = [&](std::size_t i) { return features_.rows_of(batch.indices[i]); };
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
    if (phase().fills_table) std::ranges::fill(dummy.targets, 1);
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
    const std::span<const task::HeadRows> units = features_.synthetic_rows();
    if (units.empty()) return {};
    ClippedSum own{sum.layers(), sum.rule()};
    const auto read = [&](std::size_t i) -> Result<task::HeadRows> { return units[i]; };
    HIPPOCRYPT_TRY_VOID(add_rows(units.size(), read, own));
    sum.add_public(own, synthetic_weight(local().config) / static_cast<double>(units.size()));
    return {};
  }

  Result<UnitLosses> add_rows(std::size_t count,
                              const std::function<Result<task::HeadRows>(std::size_t)>& read,
                              ClippedSum& sum) const {
    const WhitenedHead head = whitened_head(local());
    UnitLosses losses(count);
    // Each thread gets several pieces, because units differ in their rows.
    const std::size_t piece_units =
        std::clamp<std::size_t>(count / (4 * local().threads), 1, ClippedSum::most_product_units);
    const auto add_piece = [&](std::size_t piece, std::size_t, ClippedSum& own) -> Status {
      const std::size_t end = std::min(count, (piece + 1) * piece_units);
      for (std::size_t first = piece * piece_units; first < end;) {
        std::vector<task::HeadRows> units;
        for (std::size_t rows = 0; rows < product_rows && first + units.size() < end;) {
          HIPPOCRYPT_TRY(task::HeadRows unit, read(first + units.size()));
          rows += unit.features.rows();
          units.push_back(std::move(unit));
        }
        head.add_units(units, word_slice_of(phase()), own, std::span{losses}.subspan(first));
        first += units.size();
      }
      return {};
    };
    const std::size_t pieces = (count + piece_units - 1) / piece_units;
    HIPPOCRYPT_TRY_VOID(add_in_parallel(pieces, local().threads, sum, add_piece));
    return losses;
  }

  FeatureStore& features_;
};

/// Runs the encoder forwards in every step.
class FreshFeatureSource final : public MicroBatchSource {
 public:
  using MicroBatchSource::MicroBatchSource;

  Result<UnitLosses> add_micro_batch(MicroBatch& batch, ClippedSum& sum,
                                     ClippedSum& discarded) override {
    const model::LoraAdapter& adapter = local().adapter;
    HIPPOCRYPT_TRY(const Matrix states,
                   local().transformer.hidden(batch.packed, &adapter, adapter.blocks()));
    const WhitenedHead head = whitened_head(local());
    UnitLosses losses(batch.members.size());
    for (std::size_t i = 0; i < batch.members.size(); ++i) {
      task::HeadRows rows =
          local().head->rows_of_states(batch.members[i], batch.columns_of(i, states.view()));
      rows.features = local().whitening().apply(rows.features);
      const auto guard = lock();
      head.add_units({&rows, 1}, word_slice_of(phase()), i < batch.units ? sum : discarded,
                     {&losses[i], 1});
    }
    return losses;
  }
};

class LocalHead final : public LocalPart {
 public:
  using LocalPart::LocalPart;

  Result<PublicSequences> prepare_notes(const TextCodec& codec, const model::ModelConfig& shape,
                                        HospitalData& data) const override {
    HIPPOCRYPT_TRY_VOID(bound_feature_units(config(), data.train));
    HIPPOCRYPT_TRY(auto text, whitening_text(config(), codec, shape));
    HIPPOCRYPT_TRY(auto synthetic, synthetic_units(config(), codec, shape));
    return PublicSequences{std::move(text), std::move(synthetic)};
  }
  std::unique_ptr<const task::Head> task_head() const override {
    return task::make_head(config().task);
  }

  Status open_store(const FeatureSource& from, const Watcher& watcher) override {
    HIPPOCRYPT_TRY(features_, FeatureStore::open(from, watcher));
    return {};
  }
  bool has_store() const override { return features_ != nullptr; }
  bool has_store_for(const model::LoraAdapter& adapter) const override {
    return features_ && features_->is_for(adapter);
  }
  const Whitening* whitening() const override {
    return features_ ? &features_->whitening() : nullptr;
  }
  Result<LossSum> stored_loss(LocalModel& local,
                              std::span<const TokenSequence> heldout) const override {
    HIPPOCRYPT_TRY(const task::HeadRows rows, features_->heldout_rows());
    return local.sum_document_losses(whitened_head(local).logits(rows), heldout);
  }

  std::unique_ptr<GradientSource> source(LocalModel& local, const Phase& phase) const override {
    return std::make_unique<StoredFeatureSource>(local, phase, *features_);
  }
  std::unique_ptr<GradientSource> fresh_source(LocalModel& local,
                                               const Phase& phase) const override {
    return std::make_unique<FreshFeatureSource>(local, phase);
  }

 private:
  std::unique_ptr<FeatureStore> features_;
};

}  // namespace

std::unique_ptr<LocalPart> local_head(const FederationConfig& config) {
  return std::make_unique<LocalHead>(config);
}

}  // namespace hippocrypt::federation
