#include "cli/support/text_output.hpp"

#include <iostream>
#include <utility>

#include "cli/support/output.hpp"

namespace hippocrypt::cli {

Result<TextOutput> TextOutput::create(const std::string& path) {
  TextOutput output;
  if (path == "-") return output;
  HIPPOCRYPT_TRY(AtomicFile file, AtomicFile::create(path, Readers::owner));
  output.file_ = std::make_unique<AtomicFile>(std::move(file));
  return output;
}

bool TextOutput::line(const std::string& text) {
  if (file_ != nullptr) {
    status_ = file_->append(as_bytes(text + "\n"));
    return status_.has_value();
  }
  std::cout << text << '\n';
  if (std::cout) return true;
  is_unread_ = is_reader_gone();
  if (!is_unread_) status_ = Error{Errc::io, "standard output could not be written"};
  return false;
}

}  // namespace hippocrypt::cli
