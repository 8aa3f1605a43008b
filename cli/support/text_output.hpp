#pragma once
// Where a command writes its lines.

#include <memory>
#include <string>

#include "base/file.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// Standard output, or a file that is there when all went well and that only its owner can read.
class TextOutput {
 public:
  /// "-" is standard output. Errors: io.
  static Result<TextOutput> create(const std::string& path);
  /// False if it could not be written; status() says why.
  bool line(const std::string& text);
  const Status& status() const { return status_; }
  /// Whether the reader has had enough, as after "| head".
  bool is_unread() const { return is_unread_; }
  Status commit() { return file_ != nullptr ? file_->commit() : Status{}; }

 private:
  std::unique_ptr<AtomicFile> file_;
  Status status_;
  bool is_unread_ = false;
};

}  // namespace hippocrypt::cli
