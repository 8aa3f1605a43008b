// libarchive reads zstd and bzip2. It does not verify gzip's checksums and lets an xz header demand
// any amount of memory, so those two are read with the libraries that it uses itself.

#include "task/notes/reading/containers/compression.hpp"

#define ZLIB_CONST
#include <archive.h>
#include <archive_entry.h>
#include <fmt/format.h>
#include <lzma.h>
#include <zlib.h>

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
    if (may_end_) {
      in.remove_prefix(std::min(in.find_first_not_of('\0'), in.size()));  // tar pads with zeros
      if (in.empty()) return std::size_t{0};
      inflateReset(&state_);
    }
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
    if (status == LZMA_MEMLIMIT_ERROR) {
      return Error{Errc::limit_exceeded,
                   fmt::format("{}: needs more than the limit of {} MiB of memory to unpack; if "
                               "you trust the file, unpack it with 'unxz'",
                               name().string(), max_xz_memory_bytes >> 20)};
    }
    if (status != LZMA_OK && status != LZMA_STREAM_END) return damaged();
    may_end_ = status == LZMA_STREAM_END;
    in.remove_prefix(in.size() - state_.avail_in);
    return out.size() - state_.avail_out;
  }

  lzma_stream state_{};
};

Error lacks_compression(Compression compression) {
  return Error{Errc::unsupported,
               fmt::format("this system's libarchive was built without {}; unpack the file first",
                           to_string(compression))};
}

class LibarchiveFilterStream final : public ByteStream {
 public:
  LibarchiveFilterStream(CompressedInput input, Compression compression)
      : compression_{compression},
        packed_bytes_{input.packed_bytes},
        input_{std::move(input.in), std::move(input.name), std::nullopt,
               compression == Compression::zstd ? "zstd data" : "bzip2 data"} {}

  Status open() {
    // Without the library, libarchive would start a program instead.
    const bool is_zstd = compression_ == Compression::zstd;
    if ((is_zstd ? archive_libzstd_version() : archive_bzlib_version()) == nullptr) {
      return Error{Errc::unsupported,
                   input_.name().string() + ": " + lacks_compression(compression_).detail};
    }
    // An appended filter is the only one, whereas a supported one is stacked as often as it fits.
    const int code = is_zstd ? ARCHIVE_FILTER_ZSTD : ARCHIVE_FILTER_BZIP2;
    if (archive_read_append_filter(input_.handle(), code) != ARCHIVE_OK) return input_.failure();
    archive_read_support_format_raw(input_.handle());
    HIPPOCRYPT_TRY_VOID(input_.open());
    archive_entry* entry = nullptr;
    if (archive_read_next_header(input_.handle(), &entry) != ARCHIVE_OK) return input_.failure();
    return {};
  }

  Result<std::size_t> read(std::span<char> buffer) override {
    if (has_ended_) return std::size_t{0};
    HIPPOCRYPT_TRY(const std::size_t count, input_.read(buffer));
    produced_ += count;
    HIPPOCRYPT_TRY_VOID(
        check_unpacked(input_.name(), packed_bytes_.value_or(input_.position()), produced_));
    if (count > 0) return count;
    // libarchive stops without a word at a member whose header is damaged.
    has_ended_ = true;
    const auto used = static_cast<std::uint64_t>(archive_filter_bytes(input_.handle(), -1));
    HIPPOCRYPT_TRY_VOID(input_.drain());
    if (input_.content_end() > used) return input_.failure();
    return std::size_t{0};
  }

 private:
  Compression compression_;
  std::optional<std::uint64_t> packed_bytes_;
  LibarchiveInput input_;
  std::uint64_t produced_ = 0;
  bool has_ended_ = false;
};

la_ssize_t append_compressed(archive* /*writer*/, void* out, const void* bytes, std::size_t size) {
  static_cast<std::string*>(out)->append(static_cast<const char*>(bytes), size);
  return static_cast<la_ssize_t>(size);
}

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

Status check_zstd_window(const std::filesystem::path& name, std::string_view first_piece) {
  if (!first_piece.starts_with("\x28\xB5\x2F\xFD")) return {};
  const auto byte = [first_piece](std::size_t at) -> std::uint64_t {
    return at < first_piece.size() ? static_cast<unsigned char>(first_piece[at]) : 0;
  };
  // RFC 8878, section 3.1.1.1: the window of a single segment is its whole content.
  std::uint64_t window = (8 + (byte(5) & 7)) << (7 + (byte(5) >> 3));
  if ((byte(4) & 0x20) != 0) {
    const std::size_t size_at = 5 + (std::size_t{1} << (byte(4) & 3)) / 2;
    window = 0;
    for (std::size_t i = 0; i < std::size_t{1} << (byte(4) >> 6); ++i) {
      window |= byte(size_at + i) << (8 * i);
    }
  }
  if (window <= max_zstd_window_bytes) return {};
  return Error{Errc::limit_exceeded,
               fmt::format("{}: needs more than the limit of {} MiB of memory to unpack; if you "
                           "trust the file, unpack it with 'unzstd --long=31'",
                           name.string(), max_zstd_window_bytes >> 20)};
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
    auto stream = std::make_unique<LibarchiveFilterStream>(std::move(input), compression);
    HIPPOCRYPT_TRY_VOID(stream->open());
    return Stream{std::move(stream)};
  };
  return {file.name(), std::nullopt, open};
}

Result<std::string> compress_with_zstd(std::string start, const PieceSource& rest) {
  std::string out;
  const std::unique_ptr<archive, decltype(&archive_write_free)> writer{archive_write_new(),
                                                                       archive_write_free};
  const std::unique_ptr<archive_entry, decltype(&archive_entry_free)> entry{archive_entry_new(),
                                                                            archive_entry_free};
  if (archive_write_add_filter_zstd(writer.get()) != ARCHIVE_OK) {
    return lacks_compression(Compression::zstd);
  }
  archive_write_set_filter_option(writer.get(), "zstd", "compression-level", "1");
  archive_write_set_format_raw(writer.get());
  archive_write_set_bytes_per_block(writer.get(), 0);
  archive_entry_set_filetype(entry.get(), AE_IFREG);
  bool is_written =
      archive_write_open(writer.get(), &out, nullptr, append_compressed, nullptr) == ARCHIVE_OK &&
      archive_write_header(writer.get(), entry.get()) == ARCHIVE_OK;
  for (std::string piece = std::move(start); is_written && !piece.empty();) {
    is_written = archive_write_data(writer.get(), piece.data(), piece.size()) >= 0;
    piece.clear();
    HIPPOCRYPT_TRY_VOID(rest(piece));
  }
  if (!is_written || archive_write_close(writer.get()) != ARCHIVE_OK) {
    return Error{Errc::io, "there is not enough memory to read the archive; unpack it first"};
  }
  out.shrink_to_fit();
  return out;
}

}  // namespace hippocrypt::notes
