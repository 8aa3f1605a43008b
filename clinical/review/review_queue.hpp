#pragma once
// A store of cases, as one model sees it. The model's held-out scores are in its review file. A
// run's file names the store of its hospital and task, and any other file is its own store.

#include "clinical/review/case_store.hpp"
#include "clinical/review/store_place.hpp"

namespace hippocrypt::app {

class ReviewQueue : public CaseStore {
 public:
  /// Opens the queue with the scores of the model with this identity. If the file has none, the
  /// queue describes the newest model, without scores. A file of release 0.3.0 is taken over first.
  /// Errors: not_found, unsupported (another version), those of store_of_run and open_named_store.
  static Result<ReviewQueue> open(const std::filesystem::path& given,
                                  const std::string& identity = {});
  /// Creates the file, or adds or replaces the model's scores. Errors: mismatch (the file is about
  /// another task), those of `open`.
  static Result<ReviewQueue> store(const std::filesystem::path& file, ReviewedModel model);
  /// Moves the cases of a run's queue of release 0.3.0 into their store. Errors: those of `open`.
  static Status take_over(const std::filesystem::path& run);

  /// Adds or renews located cases, and gives them their decisions. It stores only those that wait
  /// or that it has already, and none of a withdrawn patient. Errors also: those of
  /// withdrawn_for_run.
  Status add(std::span<ReviewCase> cases);

  /// It has no identity if the file is a store without any scores.
  const ReviewedModel& model() const { return model_; }
  /// Returns all fields of the store, those of the model first.
  std::vector<ReviewField> fields() const;

 private:
  ReviewQueue(CaseStore store, ReviewedModel model, const std::filesystem::path& opened);

  /// Lets a withdrawal find a store that is not in the ledger home.
  Status record_place() const;

  ReviewedModel model_;
  std::filesystem::path run_;  ///< whose withdrawals count; may be empty
  std::optional<federation::WithdrawnPatients> withdrawn_;  ///< is read when it is first needed
};

}  // namespace hippocrypt::app
