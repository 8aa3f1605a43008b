#include "model/files/pytorch/zip_members.hpp"

#include <algorithm>

#include "base/byte_reader.hpp"

namespace hippocrypt::model {
namespace {

Error damaged_zip() { return {Errc::malformed, "its zip directory is missing or damaged"}; }

/// The fixed part of a record, whose fields are at the places that PKWARE's APPNOTE.TXT gives.
struct ZipRecord {
  ByteView fixed;
  ByteReader rest;

  static Result<ZipRecord> at(ByteView archive, std::uint64_t place, std::string_view signature,
                              std::size_t size) {
    if (place > archive.size() || size > archive.size() - place ||
        !std::ranges::equal(archive.subspan(place, signature.size()), as_bytes(signature))) {
      return damaged_zip();
    }
    return ZipRecord{archive.subspan(place, size), ByteReader{archive.subspan(place + size)}};
  }

  std::uint64_t field(std::size_t place, std::size_t size) const {
    std::uint64_t value = 0;
    std::memcpy(&value, fixed.data() + place, size);
    return value;
  }
};

struct ZipDirectory {
  std::uint64_t count = 0, place = 0;
};

Result<ZipDirectory> find_zip_directory(ByteView archive) {
  constexpr std::size_t end_bytes = 22, locator_bytes = 20, longest_comment = 0xFFFF;
  for (std::size_t tail = end_bytes; tail <= std::min(archive.size(), end_bytes + longest_comment);
       ++tail) {
    const auto end = ZipRecord::at(archive, archive.size() - tail, "PK\5\6", end_bytes);
    if (!end) continue;
    const auto locator =
        ZipRecord::at(archive, archive.size() - tail - locator_bytes, "PK\6\7", locator_bytes);
    if (!locator) return ZipDirectory{end->field(10, 2), end->field(16, 4)};
    HIPPOCRYPT_TRY(const auto wide, ZipRecord::at(archive, locator->field(8, 8), "PK\6\6", 56));
    return ZipDirectory{wide.field(32, 8), wide.field(48, 8)};
  }
  return damaged_zip();
}

/// Returns the extra field that holds the numbers that do not fit 32 bits.
Result<ByteView> zip64_field(ByteView extra) {
  for (ByteReader fields{extra}; fields.left() >= 4;) {
    HIPPOCRYPT_TRY(const auto id, fields.read<std::uint16_t>());
    HIPPOCRYPT_TRY(const auto size, fields.read<std::uint16_t>());
    HIPPOCRYPT_TRY(const ByteView content, fields.take(size));
    if (id == 1) return content;
  }
  return ByteView{};
}

Result<ByteView> zip_member(ByteView archive, const ZipRecord& entry, ByteView extra) {
  const std::uint64_t flags = entry.field(8, 2), method = entry.field(10, 2);
  if ((flags & 1) != 0 || method != 0) {
    return Error{Errc::unsupported,
                 "it is a compressed or encrypted archive, which torch.save does not write"};
  }
  std::uint64_t size = entry.field(24, 4), stored = entry.field(20, 4), place = entry.field(42, 4);
  HIPPOCRYPT_TRY(const ByteView wide, zip64_field(extra));
  ByteReader numbers{wide};
  for (std::uint64_t* number : {&size, &stored, &place}) {
    if (*number != UINT32_MAX) continue;
    HIPPOCRYPT_TRY(*number, numbers.read<std::uint64_t>());
  }
  if (size != stored) return damaged_zip();
  HIPPOCRYPT_TRY(auto local, ZipRecord::at(archive, place, "PK\3\4", 30));
  HIPPOCRYPT_TRY_VOID(local.rest.take(local.field(26, 2) + local.field(28, 2)));  // name and extra
  return local.rest.take(size);
}

}  // namespace

Result<NamedBytes> find_zip_members(ByteView archive) {
  HIPPOCRYPT_TRY(const ZipDirectory directory, find_zip_directory(archive));
  if (directory.count > max_zip_members) {
    return Error{Errc::limit_exceeded,
                 "its archive has more than " + std::to_string(max_zip_members) + " members"};
  }
  NamedBytes members;
  for (std::uint64_t place = directory.place; members.size() < directory.count;) {
    HIPPOCRYPT_TRY(auto entry, ZipRecord::at(archive, place, "PK\1\2", 46));
    HIPPOCRYPT_TRY(const ByteView path, entry.rest.take(entry.field(28, 2)));
    HIPPOCRYPT_TRY(const ByteView extra, entry.rest.take(entry.field(30, 2)));
    HIPPOCRYPT_TRY_VOID(entry.rest.take(entry.field(32, 2)));  // the comment
    HIPPOCRYPT_TRY(const ByteView content, zip_member(archive, entry, extra));
    const std::string_view name{reinterpret_cast<const char*>(path.data()), path.size()};
    if (!members.emplace(name.substr(name.find('/') + 1), content).second) return damaged_zip();
    place = archive.size() - entry.rest.left();
  }
  return members;
}

}  // namespace hippocrypt::model
