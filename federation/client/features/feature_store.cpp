// The file is sealed under a key that is derived from the notes, the model and the adapter, so a
// stale one cannot be read. Its records are P, its inverse, the rows of each window, and an empty
// one for each micro-batch that holds only padding.

#include "federation/client/features/feature_store.hpp"

#include <fmt/format.h>

#include <numeric>

#include "base/byte_reader.hpp"
#include "base/phase_timer.hpp"
#include "federation/client/backend/hidden_states.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/features/feature_encoder.hpp"
#include "federation/client/features/packed_rows.hpp"
#include "federation/client/training/head_gradients.hpp"

namespace hippocrypt::federation {
namespace {

constexpr const char* features_name = "features.sealed";
constexpr std::size_t feature_tokens_per_thread = 2048;

/// Reads records in order, and gives up for good at the first that is missing or damaged.
struct RecordCursor {
  const SealedFile* file = nullptr;
  std::uint64_t place = SealedFile::first_record;
  Status status = {};

  template <class T>
  bool read(std::span<T> values) {
    if (file == nullptr || !status) return false;
    status = file->read(place, std::as_writable_bytes(values));
    place += values.size_bytes() + SealedFile::tag_bytes;
    return static_cast<bool>(status);
  }
};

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

class SealedFeatures final : public FeatureStore {
 public:
  explicit SealedFeatures(FeatureSource source)
      : source_{std::move(source)},
        head_{task::make_head(source_.config.task)},
        hidden_{source_.shape->hidden},
        lora_{lora_update_hash(source_.adapter)},
        origin_{feature_origin(source_)},
        pass_tokens_{is_padded()
                         ? feature_pass_tokens(source_.config)
                         : std::max<std::size_t>(source_.config.training.max_note_tokens,
                                                 feature_tokens_per_thread * source_.threads)},
        end_{SealedFile::first_record +
             2 * ((hidden_ + 1) * (hidden_ + 1) * sizeof(float) + SealedFile::tag_bytes)},
        entries_(source_.units.size() + 1) {}

  Status start(const Watcher& watcher) {
    HIPPOCRYPT_TRY(const bool waits, waits_for_sampling());
    std::vector<std::size_t> wanted(waits ? 1 : entries_.size());
    std::iota(wanted.begin(), wanted.end(), entries_.size() - wanted.size());
    const FeatureWindows windows = assign_places(wanted);
    const auto passes =
        group_into_passes(windows, pass_tokens_, is_padded() ? feature_passes(source_.config) : 0);
    const std::filesystem::path path = source_.folder / features_name;
    const SecretBytes secret = secret_for(windows);
    const bool is_kept = !waits && !source_.folder.empty();
    if (is_kept) {
      if (auto found = SealedFile::open(path, secret.reveal())) file_ = std::move(*found);
    }
    const bool is_found = holds_all(passes);
    watcher.note(Notice::info(
        "features",
        fmt::format("{} the features of layer {}{}", is_found ? "reusing" : "computing",
                    source_.config.head.layer, waits ? " when a patient is first sampled" : "")));
    if (is_found) return load(wanted);
    // The earlier file is copied, since appending to a torn record would use its nonce twice.
    const std::unique_ptr<SealedFile> partial = std::move(file_);
    HIPPOCRYPT_TRY(file_, is_kept ? SealedFile::create(path, secret.reveal()) : temporary_file());
    RecordCursor earlier{partial.get()};
    HIPPOCRYPT_TRY_VOID(write_whitening(earlier));
    HIPPOCRYPT_TRY_VOID(write_passes(passes, windows, earlier, watcher));
    return load(wanted);
  }

  const Whitening& whitening() const override { return *whitening_; }
  bool is_for(const model::LoraAdapter& adapter) const override {
    return lora_update_hash(adapter) == lora_;
  }

  std::span<const task::HeadRows> synthetic_rows() const override { return synthetic_; }

  /// Follows start(). These rows are public and few, so they are not stored.
  Status compute_synthetic() {
    if (source_.synthetic.empty()) return {};
    FeatureWindows windows;
    add_windows(windows, source_.synthetic);
    HIPPOCRYPT_TRY(const Matrix raw,
                   encode_windows(source_, windows, whitening_tokens(source_.shape)));
    for (std::size_t row = 0; const TokenSequence& unit : source_.synthetic) {
      synthetic_.push_back(
          {whitening_->apply(raw.view().row_block(row, unit.rows.size())), unit.row_targets});
      row += unit.rows.size();
    }
    return {};
  }

  Status fetch(std::span<const std::size_t> units) override {
    HIPPOCRYPT_TRY_VOID(failure_);
    std::vector<std::size_t> group;
    std::size_t tokens = 0;
    for (std::size_t i = 0; i < units.size(); ++i) {
      if (entries_.at(units[i]).place == 0) {
        group.push_back(units[i]);
        tokens += source_.units[units[i]].token_count();
      }
      if (group.empty() || (tokens < 4 * pass_tokens_ && i + 1 < units.size())) continue;
      failure_ = write_passes(group_into_passes(assign_places(group), pass_tokens_, 0), {}, {}, {});
      HIPPOCRYPT_TRY_VOID(failure_);
      HIPPOCRYPT_TRY_VOID(load(std::exchange(group, {})));
      tokens = 0;
    }
    return {};
  }

  Result<task::HeadRows> rows_of(std::size_t unit) const override {
    const PackedRows& loaded = entries_.at(unit).rows;
    if (!loaded.empty()) return head_->rows(windows_of(unit), unpack_rows(loaded, hidden_));
    HIPPOCRYPT_TRY(const PackedRows stored, read_entry(unit));
    return head_->rows(windows_of(unit), unpack_rows(stored, hidden_));
  }
  Result<task::HeadRows> heldout_rows() const override { return rows_of(source_.units.size()); }

 private:
  struct Entry {
    std::uint64_t place = 0;  ///< of its first record; 0: it has not been computed
    PackedRows rows = {};     ///< empty: they are only on disk
  };

  bool is_padded() const { return source_.config.encryption.uses_server(); }
  std::size_t values_in(const TokenSequence& window) const { return window.rows.size() * hidden_; }

  std::span<const TokenSequence> windows_of(std::size_t entry) const {
    return entry < source_.units.size() ? source_.units[entry].sequences : source_.heldout;
  }

  Result<std::unique_ptr<SealedFile>> temporary_file() const {
    std::error_code ignored;  // Making the file fails too, and says why.
    return SealedFile::temporary(
        source_.folder.empty() ? std::filesystem::temp_directory_path(ignored) : source_.folder);
  }

  /// Units wait only if a round's work on them stays far below its deadline on this machine.
  Result<bool> waits_for_sampling() const {
    const FederationConfig& config = source_.config;
    if (needed_feature_share(config) == 1) return false;
    if (config.hospitals.size() == 1 && !config.evaluation.is_enabled()) return true;
    FeatureWindows sample;
    add_windows(sample, source_.public_text.first((source_.public_text.size() + 3) / 4));
    const double began = steady_seconds();
    HIPPOCRYPT_TRY_VOID(encode_windows(source_, sample, 0));
    const double each =
        (steady_seconds() - began) / static_cast<double>(sample.size() * sample.front()->size());
    const double all = each * static_cast<double>(stored_tokens(source_.units));
    return all * config.privacy.sampling_rate * config.run.steps_per_round <
           config.rounds.deadline_s / 4;
  }

  /// Returns the windows of these entries, which must be appended to the file next.
  FeatureWindows assign_places(std::span<const std::size_t> entries) {
    FeatureWindows windows;
    for (const std::size_t entry : entries) {
      entries_[entry].place = end_;
      add_windows(windows, windows_of(entry));
      for (const TokenSequence& window : windows_of(entry))
        end_ += feature_bytes(window.rows.size(), source_.shape) + SealedFile::tag_bytes;
    }
    return windows;
  }

  SecretBytes secret_for(const FeatureWindows& windows) const {
    Sha256 hash;
    hash.add_field(origin_).add_u64(is_padded() ? pass_tokens_ : 0);
    for (const TokenSequence* window : windows) {
      std::vector<std::uint32_t> places;
      for (const task::TokenRange& row : window->rows)
        places.insert(places.end(), {row.begin, row.count});
      hash.add_field(raw_bytes(places));
    }
    return secret_of_sequences(hash, windows);
  }

  bool read_whitening(RecordCursor& cursor) {
    Whitening found{{hidden_ + 1, hidden_ + 1}, {hidden_ + 1, hidden_ + 1}};
    if (!cursor.read(found.matrix.values()) || !cursor.read(found.inverse.values())) return false;
    whitening_ = std::make_shared<const Whitening>(std::move(found));
    return true;
  }

  Status write_whitening(RecordCursor& earlier) {
    if (!read_whitening(earlier)) {
      HIPPOCRYPT_TRY(whitening_, whitening_for(source_, origin_));
    }
    Whitening copy = *whitening_;
    HIPPOCRYPT_TRY_VOID(file_->append(std::as_writable_bytes(copy.matrix.values())));
    HIPPOCRYPT_TRY_VOID(file_->append(std::as_writable_bytes(copy.inverse.values())));
    return {};
  }

  std::optional<PackedRows> read_windows(RecordCursor& cursor,
                                         const FeatureWindows& windows) const {
    PackedRows rows;
    if (windows.empty() && !cursor.read(std::span{rows})) return std::nullopt;
    for (const TokenSequence* window : windows) {
      rows.resize(rows.size() + values_in(*window));
      if (!cursor.read(std::span{rows}.last(values_in(*window)))) return std::nullopt;
    }
    return rows;
  }

  Result<PackedRows> read_entry(std::size_t entry) const {
    HIPPOCRYPT_CHECK(entries_[entry].place != 0, "a unit's features were not fetched");
    FeatureWindows windows;
    add_windows(windows, windows_of(entry));
    if (windows.empty()) return PackedRows{};
    RecordCursor cursor{file_.get(), entries_[entry].place};
    if (auto rows = read_windows(cursor, windows)) return std::move(*rows);
    return cursor.status.error();
  }

  /// Reads the whole file, so that damage does not show later with one patient's batch.
  bool holds_all(const std::vector<FeatureWindows>& passes) {
    RecordCursor cursor{file_.get()};
    return read_whitening(cursor) && std::ranges::all_of(passes, [&](const FeatureWindows& pass) {
             return read_windows(cursor, pass).has_value();
           });
  }

  /// Pads with other windows of the hospital, so that padding takes as long as notes do. Their rows
  /// follow those of `pass`.
  Result<PackedRows> compute(FeatureWindows pass, const FeatureWindows& padding) {
    std::size_t tokens = 0;
    for (const TokenSequence* window : pass) tokens += window->size();
    // A hospital with an empty cohort has no windows of its own.
    const std::size_t longest =
        std::min<std::size_t>(source_.config.training.max_note_tokens, source_.shape->max_context);
    const TokenSequence filler = dummy_sequence(std::min(longest, pass_tokens_), nullptr);
    while (is_padded()) {
      const TokenSequence* next =
          padding.empty() ? &filler : padding[padding_choice_.below(padding.size())];
      tokens += next->size();
      if (tokens > pass_tokens_) break;
      pass.push_back(next);
    }
    HIPPOCRYPT_TRY(const Matrix raw, encode_windows(source_, pass, pass_tokens_));
    return pack_rows(whitening_->apply(raw, source_.threads));
  }

  Status append(const FeatureWindows& pass, std::span<std::uint16_t> rows) {
    if (pass.empty()) HIPPOCRYPT_TRY_VOID(file_->append({}));
    for (const TokenSequence* window : pass) {
      HIPPOCRYPT_TRY_VOID(file_->append(std::as_writable_bytes(rows.first(values_in(*window)))));
      rows = rows.subspan(values_in(*window));
    }
    if (!is_padded()) return {};
    // Padding is written too, or the pause after a micro-batch would show its share.
    HIPPOCRYPT_TRY(const auto waste, temporary_file());
    HIPPOCRYPT_TRY_VOID(waste->append(std::as_writable_bytes(rows)));
    return {};
  }

  Status write_passes(const std::vector<FeatureWindows>& passes, const FeatureWindows& padding,
                      RecordCursor earlier, const Watcher& watcher) {
    const auto report = [&](std::size_t done, std::size_t tokens) {
      if (watcher.on_work) watcher.on_work({WorkKind::features, 0, 0, done, passes.size(), tokens});
    };
    report(0, 0);
    for (std::size_t p = 0; p < passes.size(); ++p) {
      if (auto kept = read_windows(earlier, passes[p])) {
        HIPPOCRYPT_TRY_VOID(append(passes[p], *kept));
        continue;
      }
      if (watcher.is_stopped()) return Error{Errc::cancelled, "stopped by the user"};
      HIPPOCRYPT_TRY(PackedRows rows, compute(passes[p], padding));
      HIPPOCRYPT_TRY_VOID(append(passes[p], rows));
      std::size_t tokens = 0;
      for (const TokenSequence* window : passes[p]) tokens += window->size();
      report(p + 1, is_padded() ? pass_tokens_ : tokens);
    }
    return {};
  }

  /// Keeps as many of these entries in memory as the limit allows.
  Status load(const std::vector<std::size_t>& entries) {
    for (const std::size_t entry : entries) {
      for (const TokenSequence& window : windows_of(entry))
        computed_bytes_ += feature_bytes(window.rows.size(), source_.shape);
      if (computed_bytes_ > feature_memory_limit(source_.config)) break;
      HIPPOCRYPT_TRY(entries_[entry].rows, read_entry(entry));
      entries_[entry].rows.shrink_to_fit();
    }
    return {};
  }

  FeatureSource source_;
  std::unique_ptr<const task::Head> head_;
  std::size_t hidden_;
  Hash256 lora_, origin_;
  std::size_t pass_tokens_;
  std::uint64_t end_, computed_bytes_ = 0;
  std::vector<Entry> entries_;  ///< The held-out notes follow the units.
  std::shared_ptr<const Whitening> whitening_;
  std::vector<task::HeadRows> synthetic_;
  std::unique_ptr<SealedFile> file_;
  SeededSequence padding_choice_{1, "padding of the features"};
  Status failure_;  ///< After a failed write, nothing more can be appended.
};

}  // namespace

Result<std::unique_ptr<FeatureStore>> FeatureStore::open(FeatureSource source,
                                                         const Watcher& watcher) {
  if (auto head = task::make_head(source.config.task); !head->reads_states())
    return std::unique_ptr<FeatureStore>{new ZeroFeatures{std::move(source), std::move(head)}};
  auto store = std::make_unique<SealedFeatures>(std::move(source));
  Status started = store->start(watcher);
  if (started) started = store->compute_synthetic();
  if (started) return std::unique_ptr<FeatureStore>{std::move(store)};
  if (started.error().code != Errc::io) return started.error();
  return Error{Errc::io, started.error().detail +
                             "; keep the run in a folder with room for the features, whose size "
                             "`hippocrypt plan` shows"};
}

void remove_features(const std::filesystem::path& folder) {
  std::error_code ignored;
  if (!folder.empty()) std::filesystem::remove(folder / features_name, ignored);
}

}  // namespace hippocrypt::federation
