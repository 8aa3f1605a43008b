#include "federation/client/features/feature_store.hpp"

#include <fmt/format.h>

#include "base/phase_timer.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/features/sealed_rows.hpp"

namespace hippocrypt::federation {
namespace {

/// Gives the rows of a head that needs no encoder, for which nothing is computed or stored.
class ZeroFeatures final : public FeatureStore {
 public:
  ZeroFeatures(FeatureSource source, std::unique_ptr<const task::Head> head)
      : source_{std::move(source)}, head_{std::move(head)} {
    whitening_.matrix(hidden_, hidden_) = whitened_constant;
    whitening_.inverse(hidden_, hidden_) = 1 / whitened_constant;
  }

  const Whitening& whitening() const override { return whitening_; }
  bool is_for(const model::LoraAdapter&) const override { return true; }
  Status fetch(std::span<const std::size_t>) override { return {}; }
  Result<task::HeadRows> rows_of(std::size_t unit) const override {
    return rows(source_.units[unit].sequences);
  }
  Result<task::HeadRows> heldout_rows() const override { return rows(source_.heldout); }
  std::span<const task::HeadRows> synthetic_rows() const override { return {}; }

 private:
  task::HeadRows rows(task::Windows windows) const {
    return head_->rows(windows, unpack_rows(PackedRows(windows.size() * hidden_), hidden_));
  }

  FeatureSource source_;
  std::unique_ptr<const task::Head> head_;
  std::size_t hidden_ = source_.shape->hidden;
  Whitening whitening_{Matrix{hidden_ + 1, hidden_ + 1}, Matrix{hidden_ + 1, hidden_ + 1}};
};

/// The file's header is the whitening matrix P and its inverse.
class SealedFeatures final : public FeatureStore, public SealedRows {
 public:
  SealedFeatures(FeatureSource from, const Hash256& identity, std::size_t hidden)
      : SealedRows{std::move(from), identity, hidden},
        head_{task::make_head(source().config.task)},
        hidden_{hidden} {}

  const Whitening& whitening() const override { return *whitening_; }
  bool is_for(const model::LoraAdapter& adapter) const override {
    return SealedRows::is_for(adapter);
  }
  Status fetch(std::span<const std::size_t> units) override { return SealedRows::fetch(units); }
  std::span<const task::HeadRows> synthetic_rows() const override { return synthetic_; }

  /// Follows start(). These rows are public and few, so they are not stored.
  Status compute_synthetic() {
    if (source().synthetic.empty()) return {};
    FeatureWindows windows;
    add_windows(windows, source().synthetic);
    HIPPOCRYPT_TRY(const Matrix raw,
                   encode_windows(source(), windows, whitening_tokens(source().shape)));
    for (std::size_t row = 0; const TokenSequence& unit : source().synthetic) {
      synthetic_.push_back(
          {whitening_->apply(raw.view().row_block(row, unit.rows.size())), unit.row_targets});
      row += unit.rows.size();
    }
    return {};
  }

  Result<task::HeadRows> rows_of(std::size_t unit) const override {
    HIPPOCRYPT_TRY(const PackedRows stored, stored_rows(unit));
    return head_->rows(windows_of(unit), unpack_rows(stored, hidden_));
  }
  Result<task::HeadRows> heldout_rows() const override { return rows_of(source().units.size()); }

 private:
  Result<PackedRows> encode(const FeatureWindows& windows, std::size_t capacity) override {
    HIPPOCRYPT_TRY(const Matrix raw, encode_windows(source(), windows, capacity));
    return pack_rows(whitening_->apply(raw, source().threads));
  }

  /// Units wait only if a round's work on them stays far below its deadline on this machine.
  Result<bool> waits_for_sampling() const override {
    const FederationConfig& config = source().config;
    if (needed_feature_share(config) == 1) return false;
    if (config.hospitals.size() == 1 && !config.evaluation.is_enabled()) return true;
    FeatureWindows sample;
    add_windows(sample, source().public_text.first((source().public_text.size() + 3) / 4));
    const double began = steady_seconds();
    HIPPOCRYPT_TRY_VOID(encode_windows(source(), sample, 0));
    const double each =
        (steady_seconds() - began) / static_cast<double>(sample.size() * sample.front()->size());
    const double all = each * static_cast<double>(stored_tokens(source().units));
    return all * config.privacy.sampling_rate * config.run.steps_per_round <
           config.rounds.deadline_s / 4;
  }

  Status read_header(CacheFile& file) override {
    Whitening found{{hidden_ + 1, hidden_ + 1}, {hidden_ + 1, hidden_ + 1}};
    HIPPOCRYPT_TRY_VOID(file.read_next(found.matrix.values()));
    HIPPOCRYPT_TRY_VOID(file.read_next(found.inverse.values()));
    whitening_ = std::make_shared<const Whitening>(std::move(found));
    return {};
  }

  Status write_header(CacheFile& file) override {
    if (!whitening_) {
      HIPPOCRYPT_TRY(whitening_, whitening_for(source(), origin()));
    }
    Whitening copy = *whitening_;
    HIPPOCRYPT_TRY_VOID(file.append(copy.matrix.values()));
    return file.append(copy.inverse.values());
  }

  std::unique_ptr<const task::Head> head_;
  std::size_t hidden_;
  std::shared_ptr<const Whitening> whitening_;
  std::vector<task::HeadRows> synthetic_;
};

}  // namespace

Result<std::unique_ptr<FeatureStore>> FeatureStore::open(FeatureSource source,
                                                         const Watcher& watcher) {
  if (auto head = task::make_head(source.config.task); !head->reads_states())
    return std::unique_ptr<FeatureStore>{new ZeroFeatures{std::move(source), std::move(head)}};
  const std::string what = fmt::format("the features of layer {}", source.config.head.layer);
  const task::HeadLayout layout = task::head_layout(source.config.task);
  const Hash256 origin =
      feature_origin(source, layout.scores_mentions() ? 2 : std::uint64_t{layout.has_tags()});
  const std::size_t hidden = source.shape->hidden;
  auto store = std::make_unique<SealedFeatures>(std::move(source), origin, hidden);
  HIPPOCRYPT_TRY_VOID(store->start(what, watcher));
  HIPPOCRYPT_TRY_VOID(store->compute_synthetic());
  return std::unique_ptr<FeatureStore>{std::move(store)};
}

}  // namespace hippocrypt::federation
