#pragma once
// The ways from a sampled batch to the sum of its clipped gradients. A source sees neither the
// ledger nor the noise, and no unit may influence the gradient of another.

#include <memory>
#include <mutex>

#include "federation/client/training/constant_time.hpp"
#include "federation/client/training/local_model.hpp"

namespace hippocrypt::federation {

struct SampledBatch {
  std::vector<std::size_t> indices = {};  ///< They count among all units of the hospital.
  /// It holds each unit's windows of this step, unless the source reads features.
  std::vector<DataUnit> units = {};
};

using ClippedSum = privacy::LotAccumulator;
using UnitLosses = std::vector<double>;

/// A source serves one step, under the adapter that its model has loaded.
class GradientSource {
 public:
  GradientSource(LocalModel& local, Phase phase) : local_{local}, phase_{phase} {}
  virtual ~GradientSource() = default;
  /// Adds each unit's clipped gradient to `sum`, which has the layers of the source's phase.
  /// Errors: those of the backend, io. After an error, `sum` must be discarded.
  virtual Result<UnitLosses> add(const SampledBatch& batch, ClippedSum& sum) = 0;
  /// Measures add() for units of no patient, which may exceed a step's room.
  virtual Result<Seconds> time(const SampledBatch& dummies, ClippedSum& sum, const Watcher&);
  /// Stored features cover whole units, and a batch of them has no limit on its tokens.
  virtual bool reads_features() const { return false; }

 protected:
  LocalModel& local() const { return local_; }
  Phase phase() const { return phase_; }

 private:
  LocalModel& local_;
  Phase phase_;
};

/// Chooses the source of a phase. The choice depends on public values only.
std::unique_ptr<GradientSource> gradient_source(LocalModel& local, Phase phase);

/// Takes a batch through the transformer: locally in as many micro-batches as it needs, and for a
/// blind server in a constant number of a constant size.
class MicroBatchSource : public GradientSource {
 public:
  using GradientSource::GradientSource;
  Result<UnitLosses> add(const SampledBatch& batch, ClippedSum& sum) final;
  Result<Seconds> time(const SampledBatch& dummies, ClippedSum& sum, const Watcher& watcher) final;
  /// Adds the units' gradients to `sum` and the dummies' to `discarded`, and returns the losses of
  /// all members. Several threads may call it at once.
  virtual Result<UnitLosses> add_micro_batch(MicroBatch& batch, ClippedSum& sum,
                                             ClippedSum& discarded) = 0;

 protected:
  /// Guards what parallel micro-batches share.
  std::unique_lock<std::mutex> lock() { return std::unique_lock{mutex_}; }

 private:
  std::mutex mutex_;
};

/// Calls work(index, worker, own sum) for `count` pieces, and adds the workers' sums to `sum`.
/// Those are integers, so the number of threads changes no result.
Status add_in_parallel(std::size_t count, std::size_t threads, ClippedSum& sum,
                       const std::function<Status(std::size_t, std::size_t, ClippedSum&)>& work);

/// Takes the loss of a decoder's tokens or of an encoder's head back to LoRA.
std::unique_ptr<GradientSource> backward_source(LocalModel& local, Phase phase);
/// Does the same where the backend has an engine that holds the whole model.
std::unique_ptr<GradientSource> engine_source(LocalModel& local, Phase phase);

}  // namespace hippocrypt::federation
