#include "task/notes/reading/text_file.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/utf8.hpp"
#include "task/notes/reading/foreign_formats.hpp"

namespace hippocrypt::notes {

bool append_piece(std::istream& in, std::string& text) {
  const std::size_t before = text.size();
  text.resize(before + piece_bytes);
  in.read(text.data() + before, static_cast<std::streamsize>(piece_bytes));
  text.resize(before + static_cast<std::size_t>(in.gcount()));
  return text.size() > before;
}

Result<TextFile> TextFile::open(InputFile input, std::size_t limit_bytes) {
  TextFile file{std::move(input)};
  HIPPOCRYPT_TRY_VOID(file.find_encoding(limit_bytes));
  HIPPOCRYPT_TRY_VOID(file.rewind());
  HIPPOCRYPT_TRY_VOID(file.read_piece(file.start_));
  HIPPOCRYPT_TRY_VOID(file.rewind());
  return file;
}

Status TextFile::find_encoding(std::size_t limit_bytes) {
  HIPPOCRYPT_TRY(const auto in, input_.open());
  std::string bytes;
  HIPPOCRYPT_TRY_VOID(in->read_piece(bytes));
  HIPPOCRYPT_TRY_VOID(refuse_binary(input_.name(), bytes));
  if (const auto size = input_.size(); size && *size > limit_bytes) {
    return Error{Errc::limit_exceeded, fmt::format("{}: {} bytes; the limit is {}; split the file",
                                                   input_.name().string(), *size, limit_bytes)};
  }
  encoding_ = encoding_of_start(bytes);
  EncodingGuess guess;
  for (std::size_t total = bytes.size(); !bytes.empty(); total += bytes.size()) {
    if (total > limit_bytes) {
      return Error{Errc::limit_exceeded,
                   fmt::format("{}: unpacks to more than the limit of {} bytes; split the file",
                               input_.name().string(), limit_bytes)};
    }
    if (encoding_ == Encoding::utf8) guess.add(bytes);
    bytes.clear();
    HIPPOCRYPT_TRY_VOID(in->read_piece(bytes));
  }
  if (encoding_ == Encoding::utf8) encoding_ = guess.result();
  return {};
}

Status TextFile::rewind() {
  in_.reset();
  decoder_.reset();
  if (encoding_ == Encoding::utf16_le || encoding_ == Encoding::utf16_be) {
    HIPPOCRYPT_TRY(decoder_, Decoder::create(encoding_));
  }
  return {};
}

Result<bool> TextFile::read_piece(std::string& text) {
  const bool is_first = in_ == nullptr;
  if (is_first) {
    HIPPOCRYPT_TRY(in_, input_.open());
  }
  const std::size_t before = text.size();
  HIPPOCRYPT_TRY(const bool is_more, in_->read_piece(text));
  if (decoder_) {
    const std::string bytes = text.substr(before);
    text.resize(before);
    if (is_more) {
      decoder_->add(bytes, text);
    } else {
      decoder_->finish(text);
    }
  }
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  if (is_first && std::string_view{text}.substr(before).starts_with(byte_order_mark)) {
    text.erase(before, byte_order_mark.size());
  }
  return is_more || text.size() > before;
}

Result<std::string_view> Utf8Repairer::repair(std::string_view line) {
  if (std::none_of(line.begin(), line.end(), [](char c) { return (c & 0x80) != 0; })) return line;
  repaired_.clear();
  if (encoding_ == Encoding::windows_1252) {
    if (!windows_) {
      HIPPOCRYPT_TRY(windows_, Decoder::create(Encoding::windows_1252));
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
  had_return_ = line_.ends_with('\r');
  if (had_return_) line_.remove_suffix(1);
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
