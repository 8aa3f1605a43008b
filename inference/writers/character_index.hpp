#pragma once
// Cuts UTF-8 text by characters, in which the offsets of tables count.

#include <cstddef>
#include <string_view>
#include <vector>

namespace hippocrypt::app {

/// The text must outlive it.
class CharacterIndex {
 public:
  explicit CharacterIndex(std::string_view text) : text_{text} {
    for (std::size_t i = 0; i < text.size(); ++i) {
      if ((static_cast<unsigned char>(text[i]) & 0xC0U) != 0x80U) starts_.push_back(i);
    }
  }

  std::size_t size() const { return starts_.size(); }
  std::string_view at(std::size_t place) const { return part(place, place + 1); }
  /// Returns those of the characters [begin, end) that the text has.
  std::string_view part(std::size_t begin, std::size_t end) const {
    return text_.substr(byte_of(begin), byte_of(end) - byte_of(begin));
  }

 private:
  std::size_t byte_of(std::size_t place) const {
    return place < starts_.size() ? starts_[place] : text_.size();
  }

  std::string_view text_;
  std::vector<std::size_t> starts_;
};

}  // namespace hippocrypt::app
