#pragma once
// How the patients of a [[group]] were divided among its hospitals. A run keeps this in
// partition.json, for its report.

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

struct Partition {
  struct Part {
    std::string hospital;
    std::map<std::string, std::size_t> patients = {};  ///< to train on, by the column's value
    std::size_t heldout = 0;

    std::size_t size() const;
    bool operator==(const Part&) const = default;
  };

  std::string column;
  std::string method;         ///< follows "divided", as "at random" does
  std::string skew_key = {};  ///< names the setting that asks for label skew, if one does
  std::vector<Part> parts = {};

  /// Returns the column's values, the most frequent first.
  std::vector<std::string> values() const;
  std::size_t largest_part() const;
  /// Gives the method and the hospitals' sizes.
  std::string sentence() const;
  /// Lists up to twenty hospitals with their most frequent values.
  std::string table() const;
};

/// Warns of each setting for skew that has nothing to act on.
std::vector<Notice> partition_warnings(const std::vector<Partition>& partitions);

/// Errors: mismatch (the run began with other parts), io.
Status save_partitions(const std::filesystem::path& run_folder,
                       const std::vector<Partition>& partitions);
/// Returns none for a run without the file. Errors: those of load_json.
Result<std::vector<Partition>> load_partitions(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::federation
