#include "notes/reading/text_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "base/file.hpp"
#include "base/utf8.hpp"
#include "notes/limits.hpp"
#include "notes/reading/foreign_formats.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::size_t text_piece_bytes = std::size_t{1} << 16;
constexpr std::size_t max_pipe_bytes = std::size_t{1} << 29;  // they are held in memory

Error cannot_read(const std::filesystem::path& path) {
  return Error{Errc::io, path.string() + ": cannot be read"};
}

Status check_size(const std::filesystem::path& path, std::size_t limit_bytes) {
  std::error_code failure;
  if (!std::filesystem::exists(path, failure)) {
    return Error{Errc::not_found, path.string() + ": there is no such file"};
  }
  const auto size = std::filesystem::file_size(path, failure);
  if (failure) return Error{Errc::io, path.string() + ": cannot open: " + failure.message()};
  if (size <= limit_bytes) return {};
  return Error{Errc::limit_exceeded, fmt::format("{}: {} bytes; the limit is {}; split the file",
                                                 path.string(), size, limit_bytes)};
}

}  // namespace

bool append_piece(std::istream& in, std::string& text) {
  const std::size_t before = text.size();
  text.resize(before + text_piece_bytes);
  in.read(text.data() + before, static_cast<std::streamsize>(text_piece_bytes));
  text.resize(before + static_cast<std::size_t>(in.gcount()));
  return text.size() > before;
}

Result<TextFile> TextFile::open(const std::filesystem::path& path, std::size_t limit_bytes) {
  std::error_code failure;
  const bool is_pipe = std::filesystem::is_other(path, failure);
  if (!is_pipe) {
    HIPPOCRYPT_TRY_VOID(check_size(path, limit_bytes));
  }
  auto in = std::make_unique<std::ifstream>(path, std::ios::binary);
  if (!*in) return Error{Errc::io, path.string() + ": cannot be opened; may you read it?"};
  if (is_pipe) return from_pipe(*in, path);
  TextFile file{path, std::move(in)};
  HIPPOCRYPT_TRY_VOID(file.inspect());
  return file;
}

Result<TextFile> TextFile::from_pipe(std::istream& pipe, const std::filesystem::path& name) {
  auto bytes = read_rest(pipe, max_pipe_bytes);
  if (!bytes) {
    return Error{Errc::limit_exceeded,
                 fmt::format("{}: more than {} bytes; write them to a file and name that",
                             name.string(), max_pipe_bytes)};
  }
  if (pipe.bad()) return cannot_read(name);
  TextFile file{name, std::make_unique<std::istringstream>(*std::move(bytes))};
  HIPPOCRYPT_TRY_VOID(file.inspect());
  return file;
}

Status TextFile::inspect() {
  std::string first;
  append_piece(*in_, first);
  HIPPOCRYPT_TRY_VOID(refuse_binary(path_, first));
  HIPPOCRYPT_TRY_VOID(find_encoding(first));
  HIPPOCRYPT_TRY_VOID(rewind());
  HIPPOCRYPT_TRY_VOID(read_piece(start_));
  HIPPOCRYPT_TRY_VOID(refuse_markup(path_, start_));
  return rewind();
}

Status TextFile::find_encoding(std::string& bytes) {
  encoding_ = encoding_of_start(bytes);
  if (encoding_ != Encoding::utf8) return {};
  EncodingGuess guess;
  while (!bytes.empty()) {
    guess.add(bytes);
    bytes.clear();
    append_piece(*in_, bytes);
  }
  if (in_->bad()) return cannot_read(path_);
  encoding_ = guess.result();
  return {};
}

Status TextFile::rewind() {
  in_->clear();
  in_->seekg(0);
  if (!*in_) return cannot_read(path_);
  at_start_ = true;
  decoder_.reset();
  if (encoding_ == Encoding::utf16_le || encoding_ == Encoding::utf16_be) {
    HIPPOCRYPT_TRY(Decoder decoder, Decoder::create(encoding_));
    decoder_.emplace(std::move(decoder));
  }
  return {};
}

Result<bool> TextFile::read_piece(std::string& text) {
  const std::size_t before = text.size();
  const bool is_end = !append_piece(*in_, text);
  if (in_->bad()) return cannot_read(path_);
  if (decoder_) {
    const std::string bytes = text.substr(before);
    text.resize(before);
    if (is_end) {
      decoder_->finish(text);
    } else {
      decoder_->add(bytes, text);
    }
  }
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  if (at_start_ && std::string_view{text}.substr(before).starts_with(byte_order_mark)) {
    text.erase(before, byte_order_mark.size());
  }
  at_start_ = false;
  return !is_end || text.size() > before;
}

Result<std::string_view> Utf8Repairer::repair(std::string_view line) {
  if (std::none_of(line.begin(), line.end(), [](char c) { return (c & 0x80) != 0; })) return line;
  repaired_.clear();
  if (encoding_ == Encoding::windows_1252) {
    if (!windows_) {
      HIPPOCRYPT_TRY(Decoder decoder, Decoder::create(Encoding::windows_1252));
      windows_.emplace(std::move(decoder));
    }
    windows_->add(line, repaired_);
    ++repairs_.lines;
    return std::string_view{repaired_};
  }
  Utf8Text text = replace_invalid_utf8(line);
  if (text.replaced == 0) return line;
  repaired_ = std::move(text.text);
  ++repairs_.lines;
  repairs_.lost_characters += text.replaced;
  return std::string_view{repaired_};
}

Result<bool> LineSplitter::next() {
  std::size_t searched = begin_;
  std::size_t end = buffer_.find(line_end_, searched);
  while (end == std::string::npos) {
    buffer_.erase(0, begin_);
    begin_ = 0;
    searched = buffer_.size();
    if (searched > max_note_line_bytes + 1) {
      ++number_;
      return Error{Errc::limit_exceeded,
                   fmt::format("the line is longer than {} bytes", max_note_line_bytes)};
    }
    HIPPOCRYPT_TRY(const bool is_more, read_piece_(buffer_));
    if (!is_more && buffer_.empty()) return false;
    end = is_more ? buffer_.find(line_end_, searched) : buffer_.size();
  }
  ++number_;
  line_ = std::string_view{buffer_}.substr(begin_, end - begin_);
  begin_ = std::min(end + 1, buffer_.size());
  if (line_.ends_with('\r')) line_.remove_suffix(1);
  return true;
}

Result<bool> LineReader::next() {
  HIPPOCRYPT_TRY(const bool is_line, lines_.next());
  if (!is_line) return false;
  line_ = lines_.line();
  if (line_.size() > max_note_line_bytes) {
    return Error{Errc::limit_exceeded, fmt::format("the line has {} bytes; the limit is {}",
                                                   line_.size(), max_note_line_bytes)};
  }
  HIPPOCRYPT_TRY(line_, repairer_.repair(line_));
  return true;
}

}  // namespace hippocrypt::notes
