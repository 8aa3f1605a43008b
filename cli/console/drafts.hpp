#pragma once
// Internal to cli/console: keeps the wizard's configurations in memory until one is started, so
// that an abandoned draft leaves nothing behind.

#include <deque>
#include <filesystem>
#include <functional>
#include <mutex>
#include <string>

#include "cli/console/json_fields.hpp"

namespace hippocrypt::cli {

/// For any number of threads.
class Drafts {
 public:
  using UseFile = std::function<Result<Json>(const std::string& file)>;

  /// Has `write` create a configuration, and keeps it in place of the draft `replaced`. Returns the
  /// answer of `write` with the draft's "file" and its "toml". Errors: those of `write`, io.
  Result<Json> add(const std::string& replaced, const UseFile& write);
  /// Calls `use` with a file of the draft `config`, which exists only meanwhile. Any other name is
  /// that of a file or an example. Errors: those of `use`, not_found (the draft has expired), io.
  Result<Json> with_file(const std::string& config, const UseFile& use);
  /// Writes a draft into a file that is named after its run, and returns the file of any `config`.
  /// Errors: not_found, io.
  Result<std::string> save(const std::string& config, const std::string& run);

 private:
  struct Draft {
    std::string name, text;
  };

  Result<std::string> text_of(const std::string& name);

  std::mutex factors_;  // guards the files of frozen factors, which configurations share
  std::mutex mutex_;    // guards the drafts
  std::deque<Draft> drafts_;
};

}  // namespace hippocrypt::cli
