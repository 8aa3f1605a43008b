// Each format is read with its own library, because libarchive does not verify gzip's checksums,
// lets an xz header demand any amount of memory, and ignores later members that are damaged.

#include "task/notes/reading/containers/compression.hpp"

#define ZLIB_CONST
#include <bzlib.h>
#include <fmt/format.h>
#include <lzma.h>
#include <zlib.h>
#include <zstd.h>
#include <zstd_errors.h>

#include <algorithm>
#include <memory>

#include "task/notes/reading/containers/libarchive_input.hpp"
#include "task/notes/reading/containers/unpack_limits.hpp"

namespace hippocrypt::notes {
namespace {

/// What every decompressing stream is made of.
struct CompressedInput {
  std::unique_ptr<ByteStream> in;
  std::filesystem::path name;
  std::optional<std::uint64_t> packed_bytes;
};

/// Drives a library that turns a buffer of input into a buffer of output.
class CodecStream : public ByteStream {
 public:
  /// `what` is a literal, as for damaged_container.
  CodecStream(CompressedInput input, std::string_view what)
      : input_{std::move(input)}, what_{what} {}

  Result<std::size_t> read(std::span<char> buffer) final {
    buffer = buffer.first(std::min(buffer.size(), piece_bytes));
    while (true) {
      if (rest_.empty()) {
        piece_.clear();
        HIPPOCRYPT_TRY_VOID(input_.in->read_piece(piece_));
        rest_ = piece_;
        consumed_ += piece_.size();
      }
      const bool is_end = rest_.empty();
      if (is_end && may_end_) return std::size_t{0};
      if (may_end_) {  // tar pads with zeros
        rest_.remove_prefix(std::min(rest_.find_first_not_of('\0'), rest_.size()));
        if (rest_.empty()) continue;
      }
      HIPPOCRYPT_TRY(const std::size_t count, decode(rest_, buffer));
      produced_ += count;
      HIPPOCRYPT_TRY_VOID(
          check_unpacked(name(), input_.packed_bytes.value_or(consumed_), produced_));
      if (count > 0) return count;
      if (is_end && !may_end_) return damaged();
    }
  }

 protected:
  /// Takes bytes off `in`, which is empty only at the end, and returns how many it wrote.
  virtual Result<std::size_t> decode(std::string_view& in, std::span<char> out) = 0;

  const std::filesystem::path& name() const { return input_.name; }
  Error damaged() const { return damaged_container(name(), what_); }
  Error needs_memory(std::uint64_t limit_bytes, std::string_view command) const {
    return {Errc::limit_exceeded,
            fmt::format("{}: needs more than the limit of {} MiB of memory to unpack; if you trust "
                        "the file, unpack it with '{}'",
                        name().string(), limit_bytes >> 20, command)};
  }

  bool may_end_ = false;  // All members so far are complete.

 private:
  CompressedInput input_;
  std::string_view what_;
  std::string piece_;
  std::string_view rest_;  // of the piece
  std::uint64_t consumed_ = 0, produced_ = 0;
};

class GzipStream final : public CodecStream {
 public:
  explicit GzipStream(CompressedInput input) : CodecStream{std::move(input), "gzip data"} {
    constexpr int with_gzip_header = 16;
    const int status = inflateInit2(&state_, MAX_WBITS + with_gzip_header);
    HIPPOCRYPT_CHECK(status == Z_OK, "out of memory");
  }
  ~GzipStream() override { inflateEnd(&state_); }

 private:
  Result<std::size_t> decode(std::string_view& in, std::span<char> out) override {
    if (may_end_) inflateReset(&state_);
    state_.next_in = reinterpret_cast<const Bytef*>(in.data());
    state_.avail_in = static_cast<uInt>(in.size());
    state_.next_out = reinterpret_cast<Bytef*>(out.data());
    state_.avail_out = static_cast<uInt>(out.size());
    const int status = inflate(&state_, Z_NO_FLUSH);
    if (status != Z_OK && status != Z_STREAM_END) return damaged();
    may_end_ = status == Z_STREAM_END;
    in.remove_prefix(in.size() - state_.avail_in);
    return out.size() - state_.avail_out;
  }

  z_stream state_{};
};

class XzStream final : public CodecStream {
 public:
  explicit XzStream(CompressedInput input) : CodecStream{std::move(input), "xz data"} {
    const lzma_ret status = lzma_stream_decoder(&state_, max_xz_memory_bytes, LZMA_CONCATENATED);
    HIPPOCRYPT_CHECK(status == LZMA_OK, "out of memory");
  }
  ~XzStream() override { lzma_end(&state_); }

 private:
  Result<std::size_t> decode(std::string_view& in, std::span<char> out) override {
    state_.next_in = reinterpret_cast<const std::uint8_t*>(in.data());
    state_.avail_in = in.size();
    state_.next_out = reinterpret_cast<std::uint8_t*>(out.data());
    state_.avail_out = out.size();
    const lzma_ret status = lzma_code(&state_, in.empty() ? LZMA_FINISH : LZMA_RUN);
    if (status == LZMA_MEMLIMIT_ERROR) return needs_memory(max_xz_memory_bytes, "unxz");
    if (status != LZMA_OK && status != LZMA_STREAM_END) return damaged();
    may_end_ = status == LZMA_STREAM_END;
    in.remove_prefix(in.size() - state_.avail_in);
    return out.size() - state_.avail_out;
  }

  lzma_stream state_{};
};

class ZstdStream final : public CodecStream {
 public:
  explicit ZstdStream(CompressedInput input) : CodecStream{std::move(input), "zstd data"} {
    HIPPOCRYPT_CHECK(state_ != nullptr, "out of memory");
  }
  ~ZstdStream() override { ZSTD_freeDCtx(state_); }

 private:
  Result<std::size_t> decode(std::string_view& in, std::span<char> out) override {
    ZSTD_inBuffer from{in.data(), in.size(), 0};
    ZSTD_outBuffer to{out.data(), out.size(), 0};
    const std::size_t status = ZSTD_decompressStream(state_, &to, &from);
    if (ZSTD_getErrorCode(status) == ZSTD_error_frameParameter_windowTooLarge)
      return needs_memory(max_zstd_window_bytes, "unzstd --long=31");
    if (ZSTD_isError(status) != 0) return damaged();
    may_end_ = status == 0;
    in.remove_prefix(from.pos);
    return to.pos;
  }

  ZSTD_DCtx* state_ = ZSTD_createDCtx();
};

class Bzip2Stream final : public CodecStream {
 public:
  explicit Bzip2Stream(CompressedInput input) : CodecStream{std::move(input), "bzip2 data"} {}
  ~Bzip2Stream() override { BZ2_bzDecompressEnd(&state_); }

 private:
  Result<std::size_t> decode(std::string_view& in, std::span<char> out) override {
    if (state_.state == nullptr) {  // A member begins.
      const int status = BZ2_bzDecompressInit(&state_, 0, 0);
      HIPPOCRYPT_CHECK(status == BZ_OK, "out of memory");
    }
    state_.next_in = const_cast<char*>(in.data());  // libbz2 does not write there
    state_.avail_in = static_cast<unsigned>(in.size());
    state_.next_out = out.data();
    state_.avail_out = static_cast<unsigned>(out.size());
    const int status = BZ2_bzDecompress(&state_);
    if (status != BZ_OK && status != BZ_STREAM_END) return damaged();
    may_end_ = status == BZ_STREAM_END;
    if (may_end_) BZ2_bzDecompressEnd(&state_);
    in.remove_prefix(in.size() - state_.avail_in);
    return out.size() - state_.avail_out;
  }

  bz_stream state_{};
};

}  // namespace

std::string_view to_string(Compression compression) {
  constexpr std::string_view names[] = {"", "gzip", "zstd", "xz", "bzip2"};
  return names[static_cast<std::size_t>(compression)];
}

Compression find_compression(std::string_view first_piece) {
  const auto has = [first_piece](std::size_t at, std::string_view bytes) {
    return first_piece.size() >= at && first_piece.substr(at).starts_with(bytes);
  };
  if (has(0, "\x1F\x8B")) return Compression::gzip;
  if (has(0, "\xFD\x37zXZ")) return Compression::xz;
  if (has(0, "\x28\xB5\x2F\xFD")) return Compression::zstd;
  // pzstd begins with a frame that is to be skipped.
  if (has(1, "\x2A\x4D\x18") && (first_piece[0] & 0xF0) == 0x50) return Compression::zstd;
  if (has(0, "BZh") && (has(4, "1AY&SY") || has(4, "\x17rE8P\x90"))) return Compression::bzip2;
  return Compression::none;
}

InputFile decompressed(const InputFile& file, Compression compression,
                       std::optional<std::uint64_t> packed_bytes) {
  HIPPOCRYPT_CHECK(compression != Compression::none);
  using Stream = std::unique_ptr<ByteStream>;
  const auto open = [=]() -> Result<Stream> {
    HIPPOCRYPT_TRY(Stream in, file.open());
    CompressedInput input{std::move(in), file.name(), packed_bytes};
    if (compression == Compression::gzip)
      return Stream{std::make_unique<GzipStream>(std::move(input))};
    if (compression == Compression::xz) return Stream{std::make_unique<XzStream>(std::move(input))};
    if (compression == Compression::zstd)
      return Stream{std::make_unique<ZstdStream>(std::move(input))};
    return Stream{std::make_unique<Bzip2Stream>(std::move(input))};
  };
  return {file.name(), std::nullopt, open};
}

std::string zstd_frame(std::string_view bytes) {
  constexpr int fastest = 1;
  std::string frame(ZSTD_compressBound(bytes.size()), '\0');
  const std::size_t size =
      ZSTD_compress(frame.data(), frame.size(), bytes.data(), bytes.size(), fastest);
  HIPPOCRYPT_CHECK(ZSTD_isError(size) == 0, "out of memory");
  frame.resize(size);
  return frame;
}

}  // namespace hippocrypt::notes
