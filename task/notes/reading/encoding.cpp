#include "task/notes/reading/encoding.hpp"

#include <iconv.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "base/ascii_prefix.hpp"

namespace hippocrypt::notes {
namespace {

bool is_latin_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

/// Symbols of Windows-1252 that never stand between two letters, and are letters in the code pages
/// of Central Europe.
bool is_odd_symbol(std::uint8_t byte) {
  constexpr std::string_view odd = "\xA1\xA3\xA5\xA6\xAA\xAF\xB1\xB3\xB6\xB9\xBA\xBC\xBE\xBF";
  return odd.find(static_cast<char>(byte)) != std::string_view::npos;
}

}  // namespace

std::string_view to_string(Encoding encoding) {
  constexpr std::string_view names[] = {"UTF-8", "UTF-16", "UTF-16", "Windows-1252"};
  return names[static_cast<std::size_t>(encoding)];
}

Encoding encoding_of_start(std::string_view bytes) {
  if (bytes.starts_with("\xFF\xFE")) return Encoding::utf16_le;
  if (bytes.starts_with("\xFE\xFF")) return Encoding::utf16_be;
  std::size_t zeros[2] = {0, 0};
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    if (bytes[i] == '\0') ++zeros[i % 2];
  }
  const std::size_t pairs = bytes.size() / 2;
  if (pairs == 0) return Encoding::utf8;
  // Of a text with some Latin letters, at least a fifth of the high bytes are zero and no low ones.
  if (zeros[1] * 5 > pairs && zeros[0] * 50 < pairs) return Encoding::utf16_le;
  if (zeros[0] * 5 > pairs && zeros[1] * 50 < pairs) return Encoding::utf16_be;
  return Encoding::utf8;
}

void EncodingGuess::end_run(char next) {
  constexpr std::size_t longest_of_accents = 3;  // longer ones are words, as in Cyrillic
  const bool is_foreign = run_ > longest_of_accents ||
                          (has_symbol_ && is_latin_letter(before_run_) && is_latin_letter(next));
  if (run_ > 0) ++(is_foreign ? foreign_ : accents_);
  run_ = 0;
  has_symbol_ = false;
}

void EncodingGuess::add_high(std::uint8_t byte) {
  has_undefined_ |= byte == 0x81 || byte == 0x8D || byte == 0x8F || byte == 0x90 || byte == 0x9D;
  if (following_ > 0 && byte < 0xC0) {
    if (--following_ == 0) ++characters_;
    return;
  }
  if (following_ > 0) ++run_;  // the character that this byte broke off
  following_ = byte < 0xC2 || byte > 0xF4 ? 0 : byte < 0xE0 ? 1 : byte < 0xF0 ? 2 : 3;
  if (following_ > 0) return;
  ++run_;
  has_symbol_ |= is_odd_symbol(byte);
}

void EncodingGuess::add(std::string_view bytes) {
  while (!bytes.empty()) {
    const std::size_t plain = ascii_prefix(bytes);
    if (plain > 0) {
      if (std::exchange(following_, 0) > 0) ++run_;
      end_run(bytes.front());
      before_run_ = bytes[plain - 1];
      bytes.remove_prefix(plain);
      continue;
    }
    add_high(static_cast<std::uint8_t>(bytes.front()));
    bytes.remove_prefix(1);
  }
}

Encoding EncodingGuess::result() {
  if (std::exchange(following_, 0) > 0) ++run_;
  end_run(' ');
  const bool is_plain =
      accents_ > 0 && !has_undefined_ && characters_ * 10 <= accents_ && foreign_ * 10 <= accents_;
  return is_plain ? Encoding::windows_1252 : Encoding::utf8;
}

Iconv open_iconv(const char* charset) {
  void* const state = ::iconv_open("UTF-8", charset);
  return {reinterpret_cast<std::intptr_t>(state) == -1 ? nullptr : state, ::iconv_close};
}

Result<Decoder> Decoder::create(Encoding from) {
  constexpr const char* names[] = {"UTF-8", "UTF-16LE", "UTF-16BE", "CP1252"};
  const char* const name = names[static_cast<std::size_t>(from)];
  Iconv state = open_iconv(name);
  if (!state) {
    return Error{Errc::unsupported, std::string{"this system cannot read "} + name +
                                        ", as its C library has no module for it; save as UTF-8"};
  }
  return Decoder{std::move(state), from == Encoding::windows_1252 ? 1U : 2U};
}

void Decoder::add(std::string_view bytes, std::string& out) {
  waiting_.append(bytes);
  char* from = waiting_.data();
  std::size_t left = waiting_.size();
  while (left > 0) {
    char piece[4096];
    char* to = piece;
    std::size_t room = sizeof piece;
    const std::size_t done = ::iconv(state_.get(), &from, &left, &to, &room);
    const int problem = done == static_cast<std::size_t>(-1) ? errno : 0;
    out.append(piece, sizeof piece - room);
    if (problem == EINVAL) break;  // a character that the next bytes complete
    if (problem == EILSEQ) {
      out.push_back('\xFF');
      const std::size_t skipped = std::min(unit_, left);
      from += skipped;
      left -= skipped;
    }
  }
  waiting_.erase(0, waiting_.size() - left);
}

void Decoder::finish(std::string& out) {
  if (!waiting_.empty()) out.push_back('\xFF');
  waiting_.clear();
}

}  // namespace hippocrypt::notes
