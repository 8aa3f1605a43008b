// The hospital's half of an output adapter. In each of its three phases, a unit adds a vector of at
// most one clipping norm: its distinct tokens, its second moments, or its gradient.

#include <cmath>
#include <numeric>

#include "federation/client/training/gradient_source.hpp"
#include "federation/client/training/output_gradients.hpp"
#include "federation/common/output_rounds.hpp"
#include "federation/common/parts/second_moments.hpp"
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

std::size_t sequence_count(const std::vector<DataUnit>& units) {
  std::size_t count = 0;
  for (const DataUnit& unit : units) count += unit.sequences.size();
  return count;
}

/// Adds the contributions of one thread's units to its sum.
class UnitAdder {
 public:
  UnitAdder(const LocalModel& local, const LoadedOutput& output, ClippedSum& sum)
      : local_{local}, output_{output}, sum_{sum} {}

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
  ClippedSum& sum_;
  SparseGradient gradient_;
  Matrix square_;
};

class OutputAdapterSource final : public GradientSource {
 public:
  OutputAdapterSource(LocalModel& local, Phase phase, const AnswerFeatures& features)
      : GradientSource{local, phase}, features_{features} {}
  bool reads_features() const override { return true; }

  Result<UnitLosses> add(const SampledBatch& batch, ClippedSum& sum) override {
    std::vector<std::size_t> firsts{0};
    for (std::size_t i = 0, rows = 0; i < batch.indices.size(); ++i) {
      rows += row_count(features_.windows_of(batch.indices[i]));
      if (rows < rows_of_product && i + 1 < batch.indices.size()) continue;
      firsts.push_back(i + 1);
      rows = 0;
    }
    const auto read = [&](std::size_t first, std::size_t count) -> Result<UnitGroup> {
      const auto units = std::span{batch.indices}.subspan(first, count);
      UnitGroup group;
      for (const std::size_t unit : units) group.units.push_back(features_.windows_of(unit));
      HIPPOCRYPT_TRY(group.rows, features_.rows_of(units));
      return group;
    };
    return add_groups(firsts, read, sum);
  }

  /// Gives each index the rows of the longest unit, under an adapter whose slots are all taken.
  Result<Seconds> time(const SampledBatch& dummies, ClippedSum& sum, const Watcher&) override {
    constexpr double with_reading = 2;  // The dummies are neither decrypted nor widened.
    const model::OutputLayout layout = local().adapter.config().output();
    phase().part->fill_for_timing(local().adapter);  // Every step loads its own values over these.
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

  /// `firsts` has the first unit of each group, and then their end.
  Result<UnitLosses> add_groups(const std::vector<std::size_t>& firsts, const GroupReader& read,
                                ClippedSum& sum) const {
    HIPPOCRYPT_TRY(const auto output, LoadedOutput::of(local().adapter, features_.base_model()));
    const std::size_t groups = firsts.size() - 1,
                      threads = std::clamp<std::size_t>(groups, 1, local().threads);
    std::vector<std::optional<UnitAdder>> adders(threads);
    UnitLosses losses(firsts.back());
    const auto add_group = [&](std::size_t index, std::size_t worker, ClippedSum& own) -> Status {
      const std::size_t first = firsts[index], count = firsts[index + 1] - first;
      HIPPOCRYPT_TRY(const UnitGroup group, read(first, count));
      std::optional<UnitAdder>& kept = adders[worker];
      UnitAdder& adder = kept ? *kept : kept.emplace(local(), output, own);
      adder.add(OutputPhase{phase().kind}, group, std::span{losses}.subspan(first, count));
      return {};
    };
    HIPPOCRYPT_TRY_VOID(add_in_parallel(groups, threads, sum, add_group));
    return losses;
  }

  const AnswerFeatures& features_;
};

class LocalOutput final : public LocalPart {
 public:
  using LocalPart::LocalPart;

  Result<PublicSequences> prepare_notes(const TextCodec&, const model::ModelConfig&,
                                        HospitalData& data) const override {
    const std::size_t before = sequence_count(data.train);
    HIPPOCRYPT_TRY_VOID(bound_feature_units(config(), data.train));
    if (!type_of(config().task).has_windows)
      data.report.dropped_notes += before - sequence_count(data.train);
    for (DataUnit& unit : data.train) std::ranges::for_each(unit.sequences, mark_answer_rows);
    std::ranges::for_each(data.heldout, mark_answer_rows);
    PublicSequences given;
    if (!data.prefix.empty()) given.text.push_back({data.prefix, {}});
    return given;
  }
  void mark_trial(TokenSequence& sequence) const override { mark_answer_rows(sequence); }

  Status open_store(const FeatureSource& from, const Watcher& watcher) override {
    HIPPOCRYPT_TRY(features_, AnswerFeatures::open(from, watcher));
    return {};
  }
  bool has_store() const override { return features_ != nullptr; }
  bool has_store_for(const model::LoraAdapter& adapter) const override {
    return features_ && features_->is_for(adapter);
  }
  Result<LossSum> stored_loss(LocalModel& local,
                              std::span<const TokenSequence> heldout) const override {
    HIPPOCRYPT_TRY(const AnswerRows rows, features_->heldout_rows());
    HIPPOCRYPT_TRY(const auto output, LoadedOutput::of(local.adapter, features_->base_model()));
    LossSum sum{.of_tokens = output.losses(rows)};
    auto first = sum.of_tokens.begin();
    for (const TokenSequence& sequence : heldout) {
      const auto end = first + static_cast<std::ptrdiff_t>(sequence.predicted());
      local.count_loss(std::accumulate(first, end, 0.0), sequence.predicted(), sum);
      first = end;
    }
    return sum;
  }

  std::unique_ptr<GradientSource> source(LocalModel& local, const Phase& phase) const override {
    HIPPOCRYPT_CHECK(features_ != nullptr, "the site was not prepared");
    return std::make_unique<OutputAdapterSource>(local, phase, *features_);
  }

 private:
  std::unique_ptr<AnswerFeatures> features_;
};

}  // namespace

std::unique_ptr<LocalPart> local_output(const FederationConfig& config) {
  return std::make_unique<LocalOutput>(config);
}

}  // namespace hippocrypt::federation
