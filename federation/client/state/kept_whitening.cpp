#include "federation/client/state/kept_whitening.hpp"

#include <algorithm>

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "base/sha256.hpp"
#include "federation/client/state/checkpoint_store.hpp"

namespace hippocrypt::federation {
namespace {

constexpr const char* whitening_file = "whitening.state";

}  // namespace

Status keep_whitening(const std::filesystem::path& checkpoints, std::span<const float> matrix) {
  Bytes bytes{std::from_range, raw_bytes(matrix)};
  bytes.append_range(sha256(raw_bytes(matrix)));
  return write_file_atomically(checkpoints / whitening_file, bytes);
}

std::vector<float> kept_whitening(const std::filesystem::path& checkpoints) {
  const auto bytes = read_file(checkpoints / whitening_file, max_checkpoint_bytes);
  if (!bytes || bytes->size() < sizeof(Hash256)) return {};
  const ByteView matrix = ByteView{*bytes}.first(bytes->size() - sizeof(Hash256));
  if (!std::ranges::equal(sha256(matrix), ByteView{*bytes}.subspan(matrix.size()))) return {};
  return ByteReader{matrix}.read_list<float>(matrix.size() / sizeof(float)).value();
}

}  // namespace hippocrypt::federation
