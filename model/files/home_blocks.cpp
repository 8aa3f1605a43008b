#include "model/files/home_blocks.hpp"

#include <algorithm>
#include <fstream>

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "base/format_version.hpp"
#include "base/machine_limits.hpp"

namespace hippocrypt::model {
namespace {

constexpr const char* home_blocks_name = "home_blocks.bin";
constexpr std::array<std::uint32_t, 2> home_blocks_header{0x42485048, 1};

using Int8Block = Int8Weights::Blocks::value_type;

Hash256 checksum_of(const Int8Block& block, const Hash256& weights, std::size_t index) {
  Sha256 hash;
  hash.add_field(weights).add_u64(index);
  for (const QuantizedMatrix& matrix : block) {
    hash.add_field(raw_bytes(matrix.row_scale)).add_field(raw_bytes(matrix.values));
  }
  return hash.finish();
}

template <class Values>
void read_raw(std::istream& in, Values& values) {
  in.read(reinterpret_cast<char*>(values.data()),
          static_cast<std::streamsize>(std::span{values}.size_bytes()));
}

Int8Block read_int8_block(std::istream& in, const ModelConfig& config) {
  Int8Block block;
  for (std::size_t g = 0; g < block.size(); ++g) {
    QuantizedMatrix& matrix = block[g];
    matrix.rows = config.out_features(static_cast<LinearGroup>(g));
    matrix.cols = config.in_features(static_cast<LinearGroup>(g));
    matrix.row_scale.resize(matrix.rows);
    matrix.values.resize(matrix.rows * matrix.cols);
    read_raw(in, matrix.row_scale);
    read_raw(in, matrix.values);
  }
  return block;
}

Result<Int8Block> copy_int8_block(const FrozenWeights& frozen, std::size_t index) {
  Int8Block block;
  for (const LinearSite site : linear_sites(index, 1)) {
    HIPPOCRYPT_TRY(const QuantizedView matrix, frozen.read(site));
    block[static_cast<std::size_t>(site.group)] = matrix.copy();
  }
  return block;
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
    HIPPOCRYPT_TRY(const Int8Block block, copy_int8_block(frozen, b));
    for (const QuantizedMatrix& matrix : block) {
      HIPPOCRYPT_TRY_VOID(file.append(raw_bytes(matrix.row_scale)));
      HIPPOCRYPT_TRY_VOID(file.append(raw_bytes(matrix.values)));
    }
    HIPPOCRYPT_TRY_VOID(file.append(checksum_of(block, weights, b)));
  }
  return file.commit();
}

Result<std::shared_ptr<const Int8Weights>> read_home_blocks(const ModelConfig& config,
                                                            const FrozenWeights& frozen,
                                                            std::size_t count) {
  HIPPOCRYPT_TRY_VOID(check_room_for("the local layers", count * int8_block_bytes(config)));
  Int8Weights out{Int8Weights::Blocks(config->blocks), {}};
  for (std::size_t b = config->blocks - count; b < config->blocks; ++b) {
    HIPPOCRYPT_TRY(out.blocks[b], copy_int8_block(frozen, b));
  }
  return std::make_shared<const Int8Weights>(std::move(out));
}

std::size_t count_home_blocks(const std::filesystem::path& part, const ModelConfig& config) {
  std::error_code missing;
  const std::uint64_t bytes = std::filesystem::file_size(part / home_blocks_name, missing);
  if (missing) return 0;
  return std::min(config->blocks, bytes / (int8_block_bytes(config) + sizeof(Hash256)));
}

Result<std::shared_ptr<const Int8Weights>> load_home_blocks(const std::filesystem::path& part,
                                                            const ModelConfig& config,
                                                            const Hash256& weights,
                                                            std::size_t count) {
  const std::string path = (part / home_blocks_name).string();
  const std::string way_out =
      "; make the part again (hippocrypt model client-part --local-layers " +
      std::to_string(count) + ")";
  if (count_home_blocks(part, config) < count) {
    return Error{Errc::not_found,
                 part.string() + " lacks the layers that are to be computed locally" + way_out};
  }
  HIPPOCRYPT_TRY_VOID(check_room_for("the local layers", count * int8_block_bytes(config)));
  Error damaged{Errc::malformed, path + " is damaged or belongs to another model" + way_out};
  std::ifstream in{path, std::ios::binary};
  if (!in) return Error{Errc::io, "cannot read " + path + "; check its permissions"};
  std::array<std::uint32_t, 2> header{};
  read_raw(in, header);
  if (header[0] != home_blocks_header[0]) return damaged;
  HIPPOCRYPT_TRY_VOID(check_version(path, header[1], home_blocks_header[1]));
  Int8Weights out{Int8Weights::Blocks(config->blocks), {}};
  for (std::size_t b = config->blocks; b-- > config->blocks - count;) {
    out.blocks[b] = read_int8_block(in, config);
    Hash256 checksum{};
    read_raw(in, checksum);
    if (checksum != checksum_of(out.blocks[b], weights, b)) return damaged;
  }
  return std::make_shared<const Int8Weights>(std::move(out));
}

}  // namespace hippocrypt::model
