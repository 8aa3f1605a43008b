#include "model/files/gguf/gguf_writer.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "model/files/half.hpp"

namespace hippocrypt::model {
namespace {

/// Values lie at multiples of the default alignment, which needs no general.alignment.
std::uint64_t gguf_padding(std::uint64_t size) {
  return (default_gguf_alignment - size % default_gguf_alignment) % default_gguf_alignment;
}

std::uint64_t stored_tensor_bytes(std::uint64_t values, GgmlType type) {
  const GgmlTypeInfo* const info = find_ggml_type(static_cast<std::uint32_t>(type));
  HIPPOCRYPT_CHECK(info != nullptr && values % info->block_values == 0);
  return values / info->block_values * info->block_bytes;
}

void write_gguf_text(ByteWriter& out, std::string_view text) {
  out.write(std::uint64_t{text.size()});
  out.append(as_bytes(text));
}

/// Each block has a unit in 16 bits, and 32 multiples of it.
Status append_q8_0(AtomicFile& file, const TensorPlace& place, std::span<const float> values) {
  HIPPOCRYPT_TRY_VOID(check_finite(place, values));
  std::array<std::int8_t, 32> multiples{};
  ByteWriter out;
  for (std::size_t at = 0; at < values.size(); at += multiples.size()) {
    const auto block = values.subspan(at, multiples.size());
    float largest = 1e-20F;  // The unit of a smaller block is stored as 0 anyway.
    for (const float value : block) largest = std::max(largest, std::abs(value));
    const std::uint16_t unit = float_to_half(largest / 127);
    if (!std::isfinite(half_to_float(unit))) {
      return Error{Errc::out_of_range, place.source + ": tensor " + place.name +
                                           " is too large for 8 bits; write it as f32"};
    }
    for (std::size_t i = 0; i < block.size(); ++i)
      multiples[i] = static_cast<std::int8_t>(std::lround(block[i] * (127 / largest)));
    out.write(unit);
    out.append(raw_bytes(multiples));
    if (at % values_per_chunk == 0)
      HIPPOCRYPT_TRY_VOID(file.append(std::exchange(out, ByteWriter{}).take()));
  }
  return file.append(std::move(out).take());
}

TensorDtype dtype_of_ggml(GgmlType type) {
  if (type == GgmlType::f16) return TensorDtype::f16;
  if (type == GgmlType::bf16) return TensorDtype::bf16;
  HIPPOCRYPT_CHECK(type == GgmlType::f32);
  return TensorDtype::f32;
}

}  // namespace

void GgufHeader::add_key(std::string_view key, GgufType type) {
  ++pair_count_;
  write_gguf_text(pairs_, key);
  pairs_.write(static_cast<std::uint32_t>(type));
}

void GgufHeader::add_list_key(std::string_view key, GgufType type, std::uint64_t count) {
  add_key(key, GgufType::list);
  pairs_.write(static_cast<std::uint32_t>(type));
  pairs_.write(count);
}

void GgufHeader::add_text(std::string_view key, std::string_view text) {
  add_key(key, GgufType::text);
  write_gguf_text(pairs_, text);
}

void GgufHeader::add_count(std::string_view key, std::size_t count) {
  add_key(key, GgufType::u32);
  pairs_.write(static_cast<std::uint32_t>(std::min<std::size_t>(count, UINT32_MAX)));
}

void GgufHeader::add_number(std::string_view key, double number) {
  add_key(key, GgufType::f32);
  pairs_.write(static_cast<float>(number));
}

void GgufHeader::add_flag(std::string_view key, bool flag) {
  add_key(key, GgufType::boolean);
  pairs_.write(static_cast<std::uint8_t>(flag));
}

void GgufHeader::add_list(std::string_view key, std::span<const std::string> texts) {
  add_list_key(key, GgufType::text, texts.size());
  for (const std::string& text : texts) write_gguf_text(pairs_, text);
}

void GgufHeader::add_list(std::string_view key, std::span<const float> numbers) {
  add_list_key(key, GgufType::f32, numbers.size());
  pairs_.append(raw_bytes(numbers));
}

void GgufHeader::add_list(std::string_view key, std::span<const std::int32_t> numbers) {
  add_list_key(key, GgufType::i32, numbers.size());
  pairs_.append(raw_bytes(numbers));
}

void GgufHeader::add_list(std::string_view key, std::span<const std::uint32_t> numbers) {
  add_list_key(key, GgufType::u32, numbers.size());
  pairs_.append(raw_bytes(numbers));
}

void GgufHeader::add_tensor(std::string_view name, std::span<const std::uint64_t> shape,
                            GgmlType type) {
  ++tensor_count_;
  write_gguf_text(tensors_, name);
  tensors_.write(static_cast<std::uint32_t>(shape.size()));
  std::uint64_t values = 1;
  for (std::size_t axis = shape.size(); axis-- > 0;) {  // The file has the columns first.
    tensors_.write(shape[axis]);
    values *= shape[axis];
  }
  tensors_.write(static_cast<std::uint32_t>(type));
  tensors_.write(tensor_bytes_);
  tensor_bytes_ += stored_tensor_bytes(values, type);
  tensor_bytes_ += gguf_padding(tensor_bytes_);
}

Bytes GgufHeader::take() && {
  ByteWriter out;
  out.append(as_bytes(gguf_magic));
  out.write(std::uint32_t{3});
  out.write(tensor_count_);
  out.write(pair_count_);
  out.append(std::move(pairs_).take());
  out.append(std::move(tensors_).take());
  Bytes header = std::move(out).take();
  header.resize(header.size() + gguf_padding(header.size()));
  return header;
}

Status append_gguf_tensor(AtomicFile& file, const TensorPlace& place, std::span<const float> values,
                          GgmlType type) {
  const Bytes padding(gguf_padding(stored_tensor_bytes(values.size(), type)));
  HIPPOCRYPT_TRY_VOID(type == GgmlType::q8_0
                          ? append_q8_0(file, place, values)
                          : append_values(file, place, values, dtype_of_ggml(type)));
  return file.append(padding);
}

Matrix interleave_halves(ConstMatrixView from, std::size_t head_dim) {
  HIPPOCRYPT_CHECK(from.rows() % head_dim == 0);
  Matrix to{from.rows(), from.cols()};
  const std::size_t half = head_dim / 2;
  for (std::size_t head = 0; head < from.rows(); head += head_dim) {
    for (std::size_t i = 0; i < half; ++i) {
      const auto first = from.row(head + i), second = from.row(head + half + i);
      std::copy(first.begin(), first.end(), to.row(head + 2 * i).begin());
      std::copy(second.begin(), second.end(), to.row(head + 2 * i + 1).begin());
    }
  }
  return to;
}

}  // namespace hippocrypt::model
