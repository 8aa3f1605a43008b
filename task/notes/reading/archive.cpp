#include "task/notes/reading/archive.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <clocale>

#include "base/text.hpp"
#include "task/notes/reading/containers/libarchive_input.hpp"
#include "task/notes/reading/containers/unpack_limits.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::size_t tar_block_bytes = 512;

/// Old headers have no signature, and a text may hold the new one, so the checksum decides.
bool begins_with_tar_header(std::string_view bytes) {
  constexpr std::size_t sum_at = 148, sum_bytes = 8;
  if (bytes.size() < tar_block_bytes) return false;
  bytes = bytes.substr(0, tar_block_bytes);
  if (bytes.find('\0') == std::string_view::npos) return false;
  const std::string_view digits = after_spaces(bytes.substr(sum_at, sum_bytes));
  unsigned declared = 0, sum = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), declared, 8);
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    sum += static_cast<unsigned char>(i >= sum_at && i < sum_at + sum_bytes ? ' ' : bytes[i]);
  }
  return sum == declared;
}

bool is_empty_tar(std::string_view bytes) {
  return bytes.size() >= 2 * tar_block_bytes && bytes.size() < piece_bytes &&
         bytes.find_first_not_of('\0') == std::string_view::npos;
}

/// Returns the `count` bytes before `end`, or fewer at the start, or none if they cannot be read.
std::string bytes_before(const InputFile& file, std::uint64_t end, std::size_t count) {
  count = std::min<std::uint64_t>(end, count);
  const auto in = file.open();
  if (!in || !(*in)->seek(end - count)) return {};
  std::string bytes;
  while (bytes.size() < count) {
    const Result<bool> is_more = (*in)->read_piece(bytes);
    if (!is_more || !*is_more) return {};
  }
  return bytes.substr(0, count);
}

std::size_t zip_number(std::string_view record, std::size_t at) {
  return static_cast<unsigned char>(record[at]) + 256U * static_cast<unsigned char>(record[at + 1]);
}

/// Returns a zip's size without its comment. That may have 64 kB, but libarchive looks for the
/// record before it only in the last 16 kB.
std::optional<std::uint64_t> zip_size_before_comment(const InputFile& file) {
  constexpr std::size_t record_bytes = 22, longest_comment = 0xFFFF;
  const std::uint64_t size = file.size().value_or(0);
  const std::string tail = bytes_before(file, size, record_bytes + longest_comment);
  for (std::size_t comment = 0; comment + record_bytes <= tail.size(); ++comment) {
    const auto record = std::string_view{tail}.substr(tail.size() - comment - record_bytes);
    if (record.starts_with("PK\x05\x06") && zip_number(record, 20) == comment)
      return size - comment;
  }
  return file.size();
}

/// Reads an entry's name from the header that ends at `end`, since libarchive drops a name that is
/// wrongly flagged as UTF-8. Returns "" if there is no such header.
std::string stored_zip_name(const InputFile& file, std::uint64_t end) {
  constexpr std::size_t fixed_bytes = 30;
  const std::string bytes = bytes_before(file, end, 2 * max_entry_name_bytes);
  for (std::size_t size = fixed_bytes; size <= bytes.size(); ++size) {
    const auto header = std::string_view{bytes}.substr(bytes.size() - size);
    const std::size_t name = zip_number(header, 26), extra = zip_number(header, 28);
    if (header.starts_with("PK\x03\x04") && fixed_bytes + name + extra == size)
      return std::string{header.substr(fixed_bytes, name)};
  }
  return {};
}

/// libarchive converts names to the thread's locale, and loses those that do not fit into it.
/// The result restores the locale when it is destroyed.
auto use_utf8_locale() {
  static auto* const utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  return std::unique_ptr<std::remove_pointer_t<locale_t>, locale_t (*)(locale_t)>{uselocale(utf8),
                                                                                  uselocale};
}

ArchiveEntry::Type archive_entry_type(archive_entry* entry) {
  using Type = ArchiveEntry::Type;
  if (archive_entry_hardlink(entry) != nullptr) return Type::hard_link;
  if (archive_entry_filetype(entry) == AE_IFLNK) return Type::symbolic_link;
  return archive_entry_filetype(entry) == AE_IFREG ? Type::file : Type::other;
}

class LibarchiveReader final : public ArchiveReader {
 public:
  LibarchiveReader(std::unique_ptr<ByteStream> in, const InputFile& file, bool is_zip)
      : input_{std::move(in), file.name(), is_zip ? zip_size_before_comment(file) : std::nullopt,
               is_zip ? "zip archive" : "tar archive"},
        file_{file},
        is_zip_{is_zip} {}

  Status start(std::string_view first_piece) {
    // libarchive does not recognise a zip without entries.
    has_ended_ = first_piece.starts_with("PK\x05\x06");
    if (has_ended_) return {};
    const auto locale = use_utf8_locale();
    // Only the directory at a zip's end tells whether the archive is complete.
    if (is_zip_) {
      archive_read_support_format_zip_seekable(input_.handle());
    } else {
      archive_read_support_format_tar(input_.handle());
    }
    return input_.open();
  }

  Result<bool> next() override {
    if (has_ended_) return false;
    const auto locale = use_utf8_locale();
    archive_entry* header = nullptr;
    const int status = archive_read_next_header(input_.handle(), &header);
    if (status == ARCHIVE_EOF) {
      has_ended_ = true;
      if (!is_zip_) HIPPOCRYPT_TRY_VOID(check_tar_end());
      return false;
    }
    if (status != ARCHIVE_OK && status != ARCHIVE_WARN) return input_.failure();
    HIPPOCRYPT_TRY_VOID(take_header(header));
    HIPPOCRYPT_TRY_VOID(check_entry());
    return true;
  }

  const ArchiveEntry& entry() const override { return entry_; }

  Result<std::size_t> read(std::span<char> buffer) override {
    if (is_entry_read_) return std::size_t{0};
    if (is_zip_) HIPPOCRYPT_TRY_VOID(check_zip_method());
    HIPPOCRYPT_TRY(const std::size_t count, input_.read(buffer));
    is_entry_read_ = count == 0;
    unpacked_ += count;
    HIPPOCRYPT_TRY_VOID(
        check_unpacked(input_.name(), file_.size().value_or(input_.position()), unpacked_));
    return count;
  }

 private:
  Error refusal(Errc code, std::string_view cause) const {
    return Error{code, fmt::format("{}: {}", input_.name().string(), cause)};
  }

  Status take_header(archive_entry* header) {
    if (archive_entry_is_encrypted(header) != 0) {
      return refusal(Errc::unsupported,
                     "the archive is encrypted; unpack it with its password, and name the folder");
    }
    const char* const decoded = archive_entry_pathname(header);
    const auto end = static_cast<std::uint64_t>(archive_filter_bytes(input_.handle(), 0));
    const std::string name = decoded != nullptr ? decoded : stored_zip_name(file_, end);
    if ((decoded == nullptr && name.empty()) || archive_entry_size(header) < 0)
      return input_.failure();
    const char* target = archive_entry_hardlink(header);
    if (target == nullptr) target = archive_entry_symlink(header);
    entry_ = {archive_entry_type(header), name, target == nullptr ? "" : target,
              static_cast<std::uint64_t>(archive_entry_size(header))};
    // libarchive replaces the separators of Windows only in names that it can decode.
    if (is_zip_ && entry_.name.find('/') == std::string::npos)
      std::ranges::replace(entry_.name, '\\', '/');
    is_entry_read_ = entry_.type != ArchiveEntry::Type::file;
    return {};
  }

  Status check_entry() {
    if (++entries_ > max_archive_entries) {
      return refusal(Errc::limit_exceeded,
                     fmt::format("more than {} entries; split the archive", max_archive_entries));
    }
    if (std::max(entry_.name.size(), entry_.target.size()) > max_entry_name_bytes) {
      return refusal(Errc::limit_exceeded,
                     fmt::format("a path in the archive is longer than {} bytes; shorten it",
                                 max_entry_name_bytes));
    }
    declared_ += entry_.size;
    return check_unpacked(input_.name(), file_.size().value_or(max_unpacked_bytes), declared_);
  }

  /// libarchive lacks Deflate64, and lets LZMA, xz and PPMd entries demand any amount of memory.
  Status check_zip_method() const {
    const std::string_view format = archive_format_name(input_.handle());
    for (const std::string_view method : {"(deflation)", "(uncompressed)", "(bzip)", "(zstd)"}) {
      if (format.ends_with(method)) return {};
    }
    return refusal(Errc::unsupported,
                   "the archive uses a method such as Deflate64 or LZMA, which is not read; unpack "
                   "it, and name the folder");
  }

  /// libarchive also takes a cut between two entries, or a block of zeros, for the end.
  Status check_tar_end() {
    const auto end = static_cast<std::uint64_t>(archive_read_header_position(input_.handle()));
    HIPPOCRYPT_TRY_VOID(input_.drain());
    if (input_.position() <= end || input_.content_end() > end) return input_.failure();
    return {};
  }

  LibarchiveInput input_;
  InputFile file_;
  bool is_zip_;
  ArchiveEntry entry_;
  std::size_t entries_ = 0;
  std::uint64_t declared_ = 0, unpacked_ = 0;
  bool is_entry_read_ = true, has_ended_ = false;
};

std::string comparable_entry_name(std::string_view name) {
  std::string plain = lower(name);
  std::replace(plain.begin(), plain.end(), '\\', '/');
  return plain.erase(0, plain.find_first_not_of('/'));
}

}  // namespace

ArchiveKind find_archive_kind(std::string_view first_piece) {
  for (const std::string_view signature : {"PK\x03\x04", "PK\x05\x06", "PK\x07\x08"}) {
    if (first_piece.starts_with(signature)) return ArchiveKind::zip;
  }
  const bool is_tar = begins_with_tar_header(first_piece) || is_empty_tar(first_piece);
  return is_tar ? ArchiveKind::tar : ArchiveKind::none;
}

Result<std::unique_ptr<ArchiveReader>> ArchiveReader::open(const InputFile& file) {
  HIPPOCRYPT_TRY(const std::string start, file.read_start());
  HIPPOCRYPT_TRY(auto in, file.open());
  auto reader = std::make_unique<LibarchiveReader>(std::move(in), file,
                                                   find_archive_kind(start) != ArchiveKind::tar);
  HIPPOCRYPT_TRY_VOID(reader->start(start));
  return std::unique_ptr<ArchiveReader>{std::move(reader)};
}

Result<std::unique_ptr<ByteStream>> open_entry(const InputFile& zip, std::string_view name) {
  const std::string wanted = comparable_entry_name(name);
  HIPPOCRYPT_TRY(auto reader, ArchiveReader::open(zip));
  while (true) {
    HIPPOCRYPT_TRY(const bool is_entry, reader->next());
    if (!is_entry) return Error{Errc::not_found, zip.name().string() + ": a part is missing"};
    const ArchiveEntry& entry = reader->entry();
    if (entry.type == ArchiveEntry::Type::file && comparable_entry_name(entry.name) == wanted) {
      return std::unique_ptr<ByteStream>{std::move(reader)};
    }
  }
}

}  // namespace hippocrypt::notes
