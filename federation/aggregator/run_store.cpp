#include "federation/aggregator/run_store.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/format_version.hpp"
#include "base/trailing_hash.hpp"

namespace hippocrypt::federation {
namespace {

constexpr std::uint32_t file_magic = 0x47435048;  // "HPCG"
constexpr std::uint32_t file_version = 1;
constexpr std::size_t file_limit_bytes = std::size_t{4} << 30;

}  // namespace

std::filesystem::path RunStore::file_of(std::uint32_t round) const {
  return folder_ / "global" / fmt::format("round_{:04}.bin", round);
}

Status RunStore::save_global(std::uint32_t round, const std::vector<float>& values) const {
  constexpr std::size_t rest = 64;
  ByteWriter writer{values.size() * sizeof(float) + rest};
  writer.write(file_magic);
  writer.write(file_version);
  writer.write(round);
  writer.write(std::uint64_t{values.size()});
  writer.append(raw_bytes(values));
  return write_file_atomically(file_of(round), with_hash(std::move(writer).take()));
}

void RunStore::forget_other_globals(std::uint32_t round) const {
  const std::filesystem::path kept = file_of(round);
  std::error_code ignored;
  for (const auto& file : folder_entries(kept.parent_path())) {
    if (file != kept) std::filesystem::remove(file, ignored);
  }
}

void RunStore::forget_global(std::uint32_t round) const {
  std::error_code ignored;
  std::filesystem::remove(file_of(round), ignored);
}

Result<std::vector<float>> RunStore::load_global(std::uint32_t round) const {
  const auto path = file_of(round);
  HIPPOCRYPT_TRY(const Bytes bytes, read_file(path, file_limit_bytes));
  constexpr std::size_t hash_size = std::tuple_size_v<Hash256>;
  if (bytes.size() < hash_size) return Error{Errc::malformed, path.string() + ": truncated"};
  ByteReader reader{ByteView{bytes}.first(bytes.size() - hash_size)};
  HIPPOCRYPT_TRY(const auto magic, reader.read<std::uint32_t>());
  HIPPOCRYPT_TRY(const auto version, reader.read<std::uint32_t>());
  if (magic != file_magic) {
    return Error{Errc::malformed, path.string() + ": this is not the global adapter of a run"};
  }
  HIPPOCRYPT_TRY_VOID(check_version(path.string(), version, file_version));
  if (!checked_content(bytes)) {
    return Error{Errc::tampered, path.string() + ": its hash does not match its content"};
  }
  HIPPOCRYPT_TRY(const auto stored_round, reader.read<std::uint32_t>());
  if (stored_round != round) {
    return Error{Errc::mismatch, path.string() + ": holds round " + std::to_string(stored_round)};
  }
  HIPPOCRYPT_TRY(const auto count, reader.read<std::uint64_t>());
  if (count != reader.left() / 4 || reader.left() % 4 != 0) {
    return Error{Errc::malformed, path.string() + ": its length does not match its count"};
  }
  return reader.read_list<float>(count);
}

}  // namespace hippocrypt::federation
