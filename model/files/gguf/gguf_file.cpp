#include "model/files/gguf/gguf_file.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <utility>

#include "model/core/numeric.hpp"
#include "model/files/mistaken_file.hpp"
#include "model/files/safetensors.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::uint64_t max_alignment = std::uint64_t{1} << 20;
constexpr std::uint32_t max_gguf_dimensions = 4;
constexpr std::uint64_t max_name_bytes = 255;

struct Head {
  std::uint64_t tensors, pairs;
};

Result<Head> read_head(ByteReader& reader) {
  HIPPOCRYPT_TRY(const ByteView begin, reader.take(gguf_magic.size()));
  if (!same_bytes(begin, as_bytes(gguf_magic))) {
    return Error{Errc::malformed, "does not start like a GGUF file"};
  }
  HIPPOCRYPT_TRY(const auto version, reader.read<std::uint32_t>());
  if (version != 2 && version != 3) {
    // The version tells the byte order: a small number has its bits at the other end.
    const bool is_swapped = (version & 0xFFFFU) == 0 && version != 0;
    return Error{Errc::unsupported, is_swapped
                                        ? "a big-endian GGUF file; convert it to little-endian"
                                        : "GGUF version " + std::to_string(version) +
                                              "; versions 2 and 3 are supported"};
  }
  Head head{};
  HIPPOCRYPT_TRY(head.tensors, reader.read<std::uint64_t>());
  HIPPOCRYPT_TRY(head.pairs, reader.read<std::uint64_t>());
  return head;
}

Result<std::uint64_t> read_alignment(const GgufMetadata& metadata) {
  constexpr const char* key = "general.alignment";
  HIPPOCRYPT_TRY(const auto alignment, metadata.unsigned_or(key, default_gguf_alignment));
  const bool is_power_of_two = alignment != 0 && (alignment & (alignment - 1)) == 0;
  if (is_power_of_two && alignment <= max_alignment) return alignment;
  return metadata.wrong(key, "a power of two, at most " + std::to_string(max_alignment));
}

/// Bytes of a tensor whose fastest dimension is `columns`.
Result<std::uint64_t> size_of(const GgmlTypeInfo& type, std::uint64_t columns,
                              std::uint64_t values) {
  if (columns % type.block_values != 0) {
    return Error{Errc::malformed, "rows of " + std::to_string(columns) +
                                      " values do not fill whole " + type.name + " blocks of " +
                                      std::to_string(type.block_values)};
  }
  std::uint64_t bytes = 0;
  if (__builtin_mul_overflow(values / type.block_values, std::uint64_t{type.block_bytes}, &bytes)) {
    return Error{Errc::malformed, "its size overflows"};
  }
  return bytes;
}

Result<GgufTensor> read_tensor(ByteReader& reader, std::uint64_t alignment) {
  GgufTensor out;
  HIPPOCRYPT_TRY(const auto dimensions, reader.read<std::uint32_t>());
  if (dimensions == 0 || dimensions > max_gguf_dimensions) {
    return Error{Errc::malformed, std::to_string(dimensions) + " dimensions; 1 to 4 are possible"};
  }
  std::uint64_t values = 1;
  for (std::uint32_t i = 0; i < dimensions; ++i) {
    HIPPOCRYPT_TRY(const auto extent, reader.read<std::uint64_t>());
    if (extent == 0) return Error{Errc::malformed, "a dimension of 0"};
    if (__builtin_mul_overflow(values, extent, &values)) {
      return Error{Errc::malformed, "its dimensions overflow"};
    }
    out.shape.push_back(extent);
  }
  HIPPOCRYPT_TRY(out.type_number, reader.read<std::uint32_t>());
  HIPPOCRYPT_TRY(out.offset, reader.read<std::uint64_t>());
  if (out.offset % alignment != 0) {
    return Error{Errc::malformed, "its offset " + std::to_string(out.offset) +
                                      " is not a multiple of " + std::to_string(alignment)};
  }
  out.type = find_ggml_type(out.type_number);
  if (out.type != nullptr) {
    HIPPOCRYPT_TRY(out.size_bytes, size_of(*out.type, out.shape.front(), values));
  }
  std::reverse(out.shape.begin(), out.shape.end());
  return out;
}

/// Reads `count` entries. Errors: malformed (cut off, a name twice, no or more than four
/// dimensions, an empty one, sizes beyond 64 bits, rows that are no whole blocks, an offset that is
/// no multiple of `alignment`), limit_exceeded (more entries than max_gguf_entries, a long name).
Result<GgufTensors> read_gguf_tensors(ByteReader& reader, std::uint64_t count,
                                      std::uint64_t alignment, const std::string& source) {
  if (count > max_gguf_entries) {
    return Error{Errc::limit_exceeded, source + ": " + std::to_string(count) +
                                           " tensors; the limit is " +
                                           std::to_string(max_gguf_entries)};
  }
  GgufTensors out;
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::string prefix = source + ": tensor ";
    HIPPOCRYPT_TRY(const auto name,
                   with_source(prefix + std::to_string(i), read_gguf_text(reader, max_name_bytes)));
    const std::string place = prefix + printable(name);
    HIPPOCRYPT_TRY(GgufTensor tensor, with_source(place, read_tensor(reader, alignment)));
    if (!out.emplace(name, std::move(tensor)).second) {
      return Error{Errc::malformed, place + " appears twice"};
    }
  }
  return out;
}

/// Errors: malformed (a tensor that ends after `data_bytes`, or overlaps another).
Status check_gguf_places(const GgufTensors& tensors, std::uint64_t data_bytes,
                         const std::string& source) {
  std::vector<const GgufTensors::value_type*> order;
  for (const auto& tensor : tensors) order.push_back(&tensor);
  std::sort(order.begin(), order.end(), [](const auto* a, const auto* b) {
    return std::pair{a->second.offset, a->first} < std::pair{b->second.offset, b->first};
  });
  std::uint64_t covered = 0;
  for (const auto* entry : order) {
    const GgufTensor& tensor = entry->second;
    if (tensor.offset > data_bytes || tensor.size_bytes > data_bytes - tensor.offset) {
      return Error{Errc::malformed, source + ": tensor " + printable(entry->first) + " of " +
                                        std::to_string(tensor.size_bytes) + " bytes at " +
                                        std::to_string(tensor.offset) + " ends after the file's " +
                                        std::to_string(data_bytes) + " bytes of data"};
    }
    if (tensor.offset < covered) {
      return Error{Errc::malformed,
                   source + ": tensor " + printable(entry->first) + " overlaps the one before it"};
    }
    covered = tensor.offset + tensor.size_bytes;
  }
  return {};
}

}  // namespace

bool is_gguf_file(const std::filesystem::path& path) {
  std::ifstream file{path, std::ios::binary};
  std::array<char, gguf_magic.size()> begin{};
  return file.read(begin.data(), begin.size()) && std::string_view{begin.data(), 4} == gguf_magic;
}

Result<GgufFile> GgufFile::open(const std::filesystem::path& path, std::uint64_t limit_bytes) {
  HIPPOCRYPT_TRY(SharedBytes bytes, map_file(path, limit_bytes));
  auto file = parse(std::move(bytes), path.string());
  if (file.has_value()) file->is_mapped_ = true;
  if (file.has_value() || file.error().code != Errc::malformed) return file;
  return Error{Errc::malformed,
               file.error().detail + "; the file may be cut off, so download it again"};
}

void GgufFile::release_pages() const {
  if (is_mapped_)
    ::madvise(const_cast<std::uint8_t*>(bytes_->data()), bytes_->size(), MADV_DONTNEED);
}

Result<GgufFile> GgufFile::parse(SharedBytes bytes, std::string source) {
  GgufFile out;
  out.bytes_ = std::move(bytes);
  out.source_ = std::move(source);
  ByteReader reader{*out.bytes_};
  HIPPOCRYPT_TRY(const Head head, with_source(out.source_, read_head(reader)));
  HIPPOCRYPT_TRY(out.metadata_, GgufMetadata::read(reader, head.pairs, out.source_));
  HIPPOCRYPT_TRY(const std::uint64_t alignment, read_alignment(out.metadata_));
  HIPPOCRYPT_TRY(out.tensors_, read_gguf_tensors(reader, head.tensors, alignment, out.source_));
  if (out.tensors_.empty()) return out;  // a vocabulary alone; nothing has to follow
  const std::uint64_t file_bytes = out.bytes_->size();
  const std::uint64_t head_bytes = file_bytes - reader.left();
  out.data_begin_ = (head_bytes + alignment - 1) / alignment * alignment;
  const std::uint64_t data_bytes = file_bytes - std::min(file_bytes, out.data_begin_);
  HIPPOCRYPT_TRY_VOID(check_gguf_places(out.tensors_, data_bytes, out.source_));
  return out;
}

Result<const GgufTensor*> GgufFile::expect(std::string_view name,
                                           std::span<const std::uint64_t> shape) const {
  const auto found = tensors_.find(name);
  if (found == tensors_.end()) {
    return Error{Errc::not_found, source_ + ": there is no tensor " + std::string{name}};
  }
  const GgufTensor& tensor = found->second;
  if (!std::equal(shape.begin(), shape.end(), tensor.shape.begin(), tensor.shape.end())) {
    return Error{Errc::mismatch, source_ + ": tensor " + std::string{name} + " has shape " +
                                     shape_text(tensor.shape) + "; " + shape_text(shape) +
                                     " is needed"};
  }
  if (tensor.type == nullptr) {
    return Error{Errc::unsupported, source_ + ": tensor " + std::string{name} + " is " +
                                        ggml_type_name(tensor.type_number) +
                                        ", which is not supported"};
  }
  return &tensor;
}

Status GgufFile::read_rows(const GgufTensors::value_type& tensor, std::uint64_t row,
                           std::span<float> out) const {
  const GgufTensor& info = tensor.second;
  HIPPOCRYPT_CHECK(info.type != nullptr, tensor.first);
  const std::uint64_t columns = info.shape.back();
  HIPPOCRYPT_CHECK(out.size() % columns == 0, tensor.first);
  const std::uint64_t row_bytes = columns / info.type->block_values * info.type->block_bytes;
  const std::uint64_t begin = row * row_bytes;
  const std::uint64_t size = out.size() / columns * row_bytes;
  HIPPOCRYPT_CHECK(begin <= info.size_bytes && size <= info.size_bytes - begin, tensor.first);
  dequantize(*info.type, bytes_->subspan(data_begin_ + info.offset + begin, size), out);
  if (all_finite(ConstMatrixView{out.data(), 1, out.size()})) return {};
  return Error{Errc::not_finite,
               source_ + ": tensor " + printable(tensor.first) + " holds NaN or infinity"};
}

}  // namespace hippocrypt::model
