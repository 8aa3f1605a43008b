#pragma once
// Gives the steps of an activated adapter the keys and values of their inputs.
//
// Locally, an input is computed when its patient is first sampled. That would show in what a blind
// server sees, and in a constant time, so there all inputs are computed before the first step.

#include <atomic>

#include "base/long_work.hpp"
#include "federation/client/backend/oracle_factory.hpp"
#include "federation/client/inputs/input_files.hpp"
#include "federation/client/training/micro_batch.hpp"

namespace hippocrypt::federation {

class InputCache {
 public:
  /// Without `files`, every step computes its inputs again. `local` must outlive the cache.
  InputCache(const LocalModel& local, std::unique_ptr<InputFiles> files);

  /// Stores the inputs of all sequences, which are those of the files' source. A blind server gets
  /// a public number of full micro-batches, and each is a file, so that a new process resumes after
  /// the last. `before_pass` is told their numbers. Errors: cancelled, io, limit_exceeded (the
  /// disk), those of the backend.
  Status compute_all(const HiddenStates::Sequences& sequences, HospitalOracle& oracle,
                     const WorkObserver& observer,
                     const std::function<void(std::size_t)>& before_pass);

  /// Lets a micro-batch of answers continue the inputs of its members. It must be called within
  /// the backend's run_whole(), and locally several threads may do so at once. Errors: io, those of
  /// the backend.
  Status fill(MicroBatch& batch);

  /// Returns what a unit counts for in a local micro-batch of `tokens`, so that inputs that were
  /// just computed take a bounded memory.
  std::size_t weight_in_micro_batch(const DataUnit& unit, std::size_t tokens) const;

  /// Returns a warning once, after an input could not be stored.
  std::optional<Notice> take_warning();

 private:
  Status compute_pass(const HiddenStates::Sequences& sequences, std::size_t number);
  Result<std::vector<SequenceInput>> compute_missing(const HiddenStates::Sequences& sequences);
  void try_to_store(const HiddenStates::Sequences& sequences, std::vector<ComputedInput> inputs);
  Status prepare_dummy();
  SequenceInput dummy_input(const TokenSequence& dummy) const;

  const LocalModel& local_;
  InputShape shape_;
  std::unique_ptr<InputFiles> files_;
  /// It exists once all inputs are stored, and has one layer of the longest input for all dummies.
  std::shared_ptr<const CacheFile> dummy_file_;
  std::atomic<bool> is_disk_full_ = false;
  bool has_warned_ = false;
};

/// Returns the warning that every step computes inputs again, because of `cause`.
Notice inputs_not_stored(const std::string& cause);

}  // namespace hippocrypt::federation
