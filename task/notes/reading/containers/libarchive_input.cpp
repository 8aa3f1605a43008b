#include "task/notes/reading/containers/libarchive_input.hpp"

#include <archive.h>
#include <fmt/format.h>

#include <cstdio>

namespace hippocrypt::notes {

Error damaged_container(const std::filesystem::path& name, std::string_view what) {
  return Error{Errc::malformed,
               fmt::format("{}: the {} is damaged or cut off; copy or export the file again",
                           name.string(), what)};
}

LibarchiveInput::LibarchiveInput(std::unique_ptr<ByteStream> in, std::filesystem::path name,
                                 std::optional<std::uint64_t> size, std::string_view what)
    : in_{std::move(in)},
      name_{std::move(name)},
      size_{size},
      what_{what},
      handle_{archive_read_new()} {
  HIPPOCRYPT_CHECK(handle_ != nullptr, "out of memory");
}

LibarchiveInput::~LibarchiveInput() { archive_read_free(handle_); }

Status LibarchiveInput::open() {
  archive_read_set_callback_data(handle_, this);
  archive_read_set_read_callback(handle_, [](archive*, void* data, const void** out) -> la_ssize_t {
    auto& self = *static_cast<LibarchiveInput*>(data);
    if (!self.fill()) return ARCHIVE_FATAL;
    *out = self.piece_.data();
    return static_cast<la_ssize_t>(self.piece_.size());
  });
  if (size_) {
    archive_read_set_seek_callback(
        handle_, [](archive*, void* data, la_int64_t offset, int whence) -> la_int64_t {
          return static_cast<LibarchiveInput*>(data)->seek(offset, whence);
        });
  }
  if (archive_read_open1(handle_) != ARCHIVE_OK) return failure();
  return {};
}

bool LibarchiveInput::fill() {
  piece_.clear();
  const Result<bool> is_more = in_->read_piece(piece_);
  if (!is_more) {
    error_ = is_more.error();
    return false;
  }
  const std::size_t last = piece_.find_last_not_of('\0');
  if (last != std::string::npos) content_end_ = position_ + last + 1;
  position_ += piece_.size();
  return true;
}

std::int64_t LibarchiveInput::seek(std::int64_t offset, int whence) {
  const std::uint64_t size = size_.value_or(0);
  std::uint64_t target = whence == SEEK_END ? size : whence == SEEK_CUR ? position_ : 0;
  target += static_cast<std::uint64_t>(offset);  // a place before the start wraps past the end
  if (target > size || !in_->seek(target)) return ARCHIVE_FATAL;
  position_ = target;
  return static_cast<std::int64_t>(target);
}

Result<std::size_t> LibarchiveInput::read(std::span<char> buffer) {
  // A wrong checksum is only a warning to libarchive, but that is negative too.
  const la_ssize_t count = archive_read_data(handle_, buffer.data(), buffer.size());
  if (count < 0 || error_) return failure();
  return static_cast<std::size_t>(count);
}

Status LibarchiveInput::drain() {
  while (!error_ && fill()) {
    if (piece_.empty()) return {};
  }
  return failure();
}

Error LibarchiveInput::failure() const {
  return error_ ? *error_ : damaged_container(name_, what_);
}

}  // namespace hippocrypt::notes
