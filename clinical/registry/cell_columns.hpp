#pragma once
// Keeps some cells of each record in one string, until all columns and notes are known.

#include <cstddef>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

using Cells = std::vector<std::string_view>;  ///< one for each of CellColumns::names

/// The columns are those of all records, because JSON objects may leave fields out.
class CellColumns {
 public:
  using Wants = std::function<bool(std::string_view name)>;

  /// Returns the wanted cells, without their outer spaces.
  std::string pack(std::span<const std::string> names, std::span<const std::string> values,
                   const Wants& wants);
  /// Returns views into `packed`. Cells that were missing or not wanted are empty.
  Cells unpack(std::string_view packed) const;

  const std::vector<std::string>& names() const { return names_; }
  /// Returns whether some records lacked a wanted column.
  bool is_partial(std::size_t column) const { return records_[column] < all_records_; }
  /// Errors: invalid_config (it is partial, so that one record could decide how all are read).
  Status check_complete(std::size_t column, std::string_view owner) const;

 private:
  std::vector<std::string> names_, last_names_;
  std::vector<std::size_t> records_;
  std::size_t all_records_ = 0;
  /// Finds a column by its simplified name, and by how many such names precede it in a record.
  std::map<std::pair<std::string, int>, std::size_t> columns_;
  std::map<std::size_t, std::size_t> places_;  // of each wanted column among last_names_
};

/// Returns the IDs in these columns as one text, which is empty if all of them are missing.
std::string joined_ids(const Cells& cells, std::span<const std::size_t> columns);

/// Tells a blank cell from one that its record lacks.
inline bool is_in_record(std::string_view cell) { return cell.data() != nullptr; }

}  // namespace hippocrypt::notes
