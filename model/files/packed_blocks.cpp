#include "model/files/packed_blocks.hpp"

#include <algorithm>
#include <bit>

#include "base/checksum.hpp"
#include "base/file.hpp"
#include "base/format_version.hpp"

namespace hippocrypt::model {
namespace {

constexpr const char* packed_blocks_name = "home_blocks.packed";

struct PackedBlocksHeader {
  std::uint32_t magic = 0x42505048, version = 1, layers = 0;
  float coarse_error = 0;
  Hash256 weights{};
  Checksum checksum{};
};
/// The matrices that follow are aligned to this size.
using HeaderBytes = std::array<std::uint8_t, 64>;

/// A file that is too short has no layers.
PackedBlocksHeader packed_blocks_header(ByteView file) {
  HeaderBytes bytes{};
  if (file.size() >= bytes.size()) std::ranges::copy(file.first(bytes.size()), bytes.begin());
  return std::bit_cast<PackedBlocksHeader>(bytes);
}

}  // namespace

Status save_packed_blocks(const std::filesystem::path& part, const ModelConfig& config,
                          const PackedWeights& whole, std::size_t count) {
  const ByteView layers = last_layers_of(config, whole, count);
  const PackedBlocksHeader header{.layers = static_cast<std::uint32_t>(count),
                                  .coarse_error = whole.coarse_error,
                                  .weights = whole.fingerprint,
                                  .checksum = checksum_of(layers)};
  HIPPOCRYPT_TRY(auto file, AtomicFile::create(part / packed_blocks_name));
  HIPPOCRYPT_TRY_VOID(file.append(std::bit_cast<HeaderBytes>(header)));
  HIPPOCRYPT_TRY_VOID(file.append(layers));
  return file.commit();
}

void remove_packed_blocks(const std::filesystem::path& part) {
  std::error_code ignored;  // A file that stays is compared with the weights when it is read.
  std::filesystem::remove(part / packed_blocks_name, ignored);
}

std::size_t count_packed_blocks(const std::filesystem::path& part) {
  const auto file = map_file(part / packed_blocks_name, SIZE_MAX);
  return file ? packed_blocks_header(**file).layers : 0;
}

Result<PackedModel> load_packed_blocks(const std::filesystem::path& part, const ModelConfig& config,
                                       const Hash256& weights) {
  const std::string path = (part / packed_blocks_name).string();
  const Error damaged{Errc::malformed, path +
                                           " is damaged or belongs to another model; make the "
                                           "part again (hippocrypt model client-part)"};
  HIPPOCRYPT_TRY(const SharedBytes file, map_file(path, SIZE_MAX));
  const PackedBlocksHeader header = packed_blocks_header(*file), usual;
  if (header.magic != usual.magic || header.layers == 0) return damaged;
  HIPPOCRYPT_TRY_VOID(check_version(path, header.version, usual.version));
  const SharedBytes layers{std::make_shared<SharedBytes>(file), file->subspan(sizeof header)};
  if (header.weights != weights || header.layers > config->blocks ||
      layers->size() != last_layers_bytes(config, header.layers) ||
      header.checksum != checksum_of(*layers))
    return damaged;
  return view_last_layers(config, layers, header.layers, header.coarse_error);
}

}  // namespace hippocrypt::model
