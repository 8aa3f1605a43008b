#include "model/files/home_blocks.hpp"

#include <algorithm>

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "base/format_version.hpp"
#include "base/machine_limits.hpp"
#include "base/shared_bytes.hpp"
#include "model/files/packed_blocks.hpp"

namespace hippocrypt::model {
namespace {

constexpr const char* home_blocks_name = "home_blocks.bin";
constexpr std::array<std::uint32_t, 2> home_blocks_header{0x42485048, 1};

using Int8Block = Int8Weights::Blocks::value_type;

Hash256 block_checksum(const Int8Block& block, const Hash256& weights, std::size_t index) {
  Sha256 hash;
  hash.add_field(weights).add_u64(index);
  for (const QuantizedView& matrix : block) {
    hash.add_field(raw_bytes(matrix.row_scale)).add_field(raw_bytes(matrix.values));
  }
  return hash.finish();
}

/// The weights stay in the file, so they take no memory before the first step. The scales are
/// copied, because they need not be aligned.
Result<Int8Block> view_int8_block(ByteReader& in, const SharedBytes& file,
                                  const ModelConfig& config) {
  using Owner = std::pair<SharedBytes, std::vector<float>>;
  Int8Block block;
  for (const LinearSite site : linear_sites(0, 1)) {
    const std::size_t rows = config.out_features(site.group), cols = config.in_features(site.group);
    HIPPOCRYPT_TRY(auto scales, in.read_list<float>(rows));
    HIPPOCRYPT_TRY(const ByteView bytes, in.take(rows * cols));
    const std::span values{reinterpret_cast<const std::int8_t*>(bytes.data()), bytes.size()};
    const auto owner = std::make_shared<const Owner>(file, std::move(scales));
    block[static_cast<std::size_t>(site.group)] = {rows, cols, values, owner->second, owner};
  }
  return block;
}

Result<Int8Block> read_int8_block(const FrozenWeights& frozen, std::size_t index) {
  Int8Block block;
  for (const LinearSite site : linear_sites(index, 1)) {
    HIPPOCRYPT_TRY(const QuantizedView matrix, frozen.read(site));
    block[static_cast<std::size_t>(site.group)] = matrix;
  }
  return block;
}

std::size_t count_int8_blocks(const std::filesystem::path& part, const ModelConfig& config) {
  std::error_code missing;
  const std::uint64_t bytes = std::filesystem::file_size(part / home_blocks_name, missing);
  if (missing) return 0;
  return bytes / (int8_block_bytes(config) + sizeof(Hash256));
}

}  // namespace

std::uint64_t int8_block_bytes(const ModelConfig& config) {
  std::uint64_t bytes = 0;
  for (const LinearSite site : linear_sites(0, 1)) {
    bytes += config.out_features(site.group) * (config.in_features(site.group) + sizeof(float));
  }
  return bytes;
}

Status save_home_blocks(const std::filesystem::path& part, const ModelConfig& config,
                        const FrozenWeights& frozen, const Hash256& weights, std::size_t count) {
  const std::size_t blocks = config->blocks;
  HIPPOCRYPT_CHECK(count <= blocks);
  std::error_code ignored;  // a file that stays is held against the weights when it is read
  std::filesystem::remove(part / home_blocks_name, ignored);
  if (count == 0) return {};
  HIPPOCRYPT_TRY(auto file, AtomicFile::create(part / home_blocks_name));
  HIPPOCRYPT_TRY_VOID(file.append(raw_bytes(home_blocks_header)));
  for (std::size_t b = blocks; b-- > blocks - count;) {
    HIPPOCRYPT_TRY(const Int8Block block, read_int8_block(frozen, b));
    for (const QuantizedView& matrix : block) {
      HIPPOCRYPT_TRY_VOID(file.append(raw_bytes(matrix.row_scale)));
      HIPPOCRYPT_TRY_VOID(file.append(raw_bytes(matrix.values)));
    }
    HIPPOCRYPT_TRY_VOID(file.append(block_checksum(block, weights, b)));
  }
  return file.commit();
}

Result<std::shared_ptr<const Int8Weights>> read_home_blocks(const ModelConfig& config,
                                                            const FrozenWeights& frozen,
                                                            std::size_t count) {
  HIPPOCRYPT_TRY_VOID(check_room_for("the local layers", count * int8_block_bytes(config)));
  Int8Weights out{Int8Weights::Blocks(config->blocks)};
  for (std::size_t b = config->blocks - count; b < config->blocks; ++b) {
    HIPPOCRYPT_TRY(out.blocks[b], read_int8_block(frozen, b));
  }
  return std::make_shared<const Int8Weights>(std::move(out));
}

std::size_t count_home_blocks(const std::filesystem::path& part, const ModelConfig& config) {
  return std::min(config->blocks,
                  std::max(count_int8_blocks(part, config), count_packed_blocks(part)));
}

Result<std::shared_ptr<const Int8Weights>> load_home_blocks(const std::filesystem::path& part,
                                                            const ModelConfig& config,
                                                            const Hash256& weights,
                                                            std::size_t count) {
  const std::string path = (part / home_blocks_name).string();
  const std::string way_out =
      "; make the part again (hippocrypt model client-part --local-layers " +
      std::to_string(count) + ")";
  if (count_int8_blocks(part, config) < count) {
    return Error{Errc::not_found,
                 part.string() + " lacks the layers that are to be computed locally" + way_out};
  }
  HIPPOCRYPT_TRY_VOID(check_room_for("the local layers", count * int8_block_bytes(config)));
  Error damaged{Errc::malformed, path + " is damaged or belongs to another model" + way_out};
  HIPPOCRYPT_TRY(const SharedBytes file, map_file(path, SIZE_MAX));
  ByteReader in{*file};
  const auto header = in.read_list<std::uint32_t>(home_blocks_header.size());
  if (!header || header->front() != home_blocks_header[0]) return damaged;
  HIPPOCRYPT_TRY_VOID(check_version(path, header->back(), home_blocks_header[1]));
  Int8Weights out{Int8Weights::Blocks(config->blocks)};
  for (std::size_t b = config->blocks; b-- > config->blocks - count;) {
    auto block = view_int8_block(in, file, config);
    const auto checksum = in.take(sizeof(Hash256));
    if (!block || !checksum || !same_bytes(*checksum, block_checksum(*block, weights, b)))
      return damaged;
    out.blocks[b] = std::move(*block);
    release_mapped_pages(*file);
  }
  return std::make_shared<const Int8Weights>(std::move(out));
}

}  // namespace hippocrypt::model
