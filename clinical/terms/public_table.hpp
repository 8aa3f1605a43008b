#pragma once
// Decides which text of a table of names or terms may become public (task/config/public_text.hpp).

#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::task {

/// The default value admits every text, as for a model that stays in the hospital.
class PublicTable {
 public:
  /// Reads the tables of a file, a folder or an archive. What is no table is left to the reader of
  /// the list. Errors: invalid_config (a mark of a model or of a privacy account), those of reading
  /// a table that names patients.
  static Result<PublicTable> inspect(const std::filesystem::path& path);

  /// Returns false if the table names patients, and too few of them have a cell with this text.
  bool admits(std::string_view text);
  /// Returns a warning if the table names patients, with the number of texts that were refused.
  std::optional<Notice> warning() const;

 private:
  std::string name_, patient_column_;
  std::set<std::string> common_, refused_;
};

}  // namespace hippocrypt::task
