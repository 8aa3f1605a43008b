#pragma once
// What the tests of FHIR, HL7 v2 and CDA share.

#include <fmt/format.h>

#include <random>
#include <sstream>

#include "base/utf8.hpp"
#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {

inline std::string in_base64(std::string_view bytes) {
  constexpr std::string_view digits =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string text;
  for (std::size_t at = 0; at < bytes.size(); at += 3) {
    const std::string_view group = bytes.substr(at, 3);
    unsigned bits = 0;
    for (std::size_t i = 0; i < 3; ++i) {
      bits = bits << 8 | (i < group.size() ? static_cast<unsigned char>(group[i]) : 0U);
    }
    for (std::size_t i = 0; i < 4; ++i) {
      text.push_back(i <= group.size() ? digits[bits >> (18 - 6 * i) & 63] : '=');
    }
  }
  return text;
}

class HealthFiles : public NoteFiles {
 protected:
  using Texts = std::vector<std::string>;

  /// Returns lines of words that mean something in one of the formats.
  std::string awkward_text() {
    constexpr const char* words[] = {"Na", "|",  "^", "~",   "\\",  "&",     "< 3", ">",  "\"",
                                     "ü",  "肺", "😀", "]]>", "MSH", "\\.br", "{",   "},", "&amp"};
    std::string text = "Seen";
    for (std::size_t count = draw(30); count > 0; --count) {
      text.append(draw(5) == 0 ? "\n" : " ").append(words[draw(std::size(words))]);
    }
    return text;
  }

  std::size_t draw(std::size_t count) { return random_() % count; }

  /// Expects an error of one line, or notes in UTF-8, of cut and changed copies of `bytes`.
  void expect_safe_when_damaged(const std::string& bytes) {
    for (int round = 0; round < 20; ++round) {
      std::string damaged = bytes.substr(0, round % 2 == 0 ? bytes.size() : 1 + draw(bytes.size()));
      damaged[draw(damaged.size())] = static_cast<char>(draw(256));
      std::istringstream pipe{damaged};
      const auto file = read_notes(pipe, "export");
      if (!file) {
        EXPECT_EQ(file.error().detail.find('\n'), std::string::npos);
        continue;
      }
      for (const Note& note : file->notes)
        EXPECT_EQ(valid_utf8_prefix(note.text), note.text.size());
    }
  }

 private:
  std::mt19937 random_{2024};
};

}  // namespace hippocrypt::notes
