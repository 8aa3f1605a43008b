#pragma once
// Finds the store that keeps a run's cases: one for each hospital and task, in the ledger home.

#include <filesystem>

#include "clinical/review/case_store.hpp"

namespace hippocrypt::app {

inline constexpr const char* review_file_name = "review.sqlite";  ///< in a run's folder

/// Returns whether this is the review file of a run.
bool is_review_file_of_run(const std::filesystem::path& file);

/// Returns the stores of a hospital, one for each task.
std::vector<std::filesystem::path> stores_of_hospital(const std::filesystem::path& home,
                                                      const std::string& hospital);

/// Returns whether most fields of one task are the other's too, by name and by their values.
bool are_related(std::span<const ReviewField> first, std::span<const ReviewField> second);

/// Opens the store of the run's hospital and task, which it creates if there is none. Errors: io,
/// those of load_run_record, ledger_home and CaseStore::open.
Result<CaseStore> store_of_run(const std::filesystem::path& run,
                               const std::vector<ReviewField>& fields);

/// Returns the stores with decisions that other hospitals of the ledger home have for this task.
std::vector<std::filesystem::path> stores_of_other_hospitals(const CaseStore& own);

/// Opens the store that a run's review file names, also in a ledger home that has moved. Errors:
/// not_found, those of CaseStore::open.
Result<CaseStore> open_named_store(const CaseStore& of_run);

}  // namespace hippocrypt::app
