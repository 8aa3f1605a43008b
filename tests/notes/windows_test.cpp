#include "task/notes/windows.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "base/text.hpp"

namespace hippocrypt::notes {
namespace {

using WindowTexts = std::vector<std::string>;

/// Counts one token for every four bytes.
Result<std::size_t> quarter_of_bytes(std::string_view text) { return (text.size() + 3) / 4; }

WindowTexts texts_at(std::string_view text, const std::vector<TextPlace>& places) {
  WindowTexts texts;
  texts.reserve(places.size());
  for (const TextPlace& at : places) texts.emplace_back(text.substr(at.begin, at.end - at.begin));
  return texts;
}

WindowTexts windows_of(std::string_view text, std::size_t limit) {
  return texts_at(text, cut_windows(text, limit, quarter_of_bytes).value());
}

std::string without_any_space(std::string text) {
  std::erase_if(text, is_space);
  return text;
}

TEST(Windows, TitlesDosesAndWrappedLinesEndNoSentence) {
  const std::string text =
      " Dr. J. Lee gave 2.5 mg b.i.d. for pain (mild). It\nhelped!\r\nPlan\n1. Rest.\n\nno more ";
  EXPECT_EQ(texts_at(text, find_sentences(text)),
            (WindowTexts{"Dr. J. Lee gave 2.5 mg b.i.d. for pain (mild).", "It\nhelped!", "Plan",
                         "1. Rest.", "no more"}));
}

TEST(Windows, TheLastWindowIsNoShortRemainder) {
  EXPECT_EQ(windows_of("One day. Two day. Red day. Hot day. Wet day. Dry day.", 10),
            (WindowTexts{"One day. Two day. Red day.", "Hot day. Wet day. Dry day."}));
}

TEST(Windows, AParagraphOrALineThatFitsStaysWhole) {
  EXPECT_EQ(windows_of("One day. Two day.\nRed day. Hot day. Wet day. Dry day.", 10),
            (WindowTexts{"One day. Two day.", "Red day. Hot day. Wet day. Dry day."}));
  EXPECT_EQ(windows_of("One day. Two day.\n\nRed day. Hot day. Wet day. Dry day.", 10),
            (WindowTexts{"One day. Two day.", "Red day. Hot day. Wet day. Dry day."}));
}

TEST(Windows, ABlankTextHasNone) { EXPECT_TRUE(windows_of(" \r\n", 10).empty()); }

TEST(Windows, AnyTextIsCoveredOnceWithinTheLimit) {
  constexpr std::array parts{"fever",    " ", " ",    ". ", "No", "\n",
                             "\r\n\r\n", "é", "発熱", "。", ", ", ")"};
  SeededSequence random{1, "windows"};
  for (int trial = 0; trial < 500; ++trial) {
    std::string text;
    for (auto left = random.below(120); left > 0; --left) text += parts[random.below(parts.size())];
    const std::size_t limit = 1 + random.below(30);
    std::string joined;
    for (const std::string& window : windows_of(text, limit)) {
      ASSERT_FALSE(is_space(window.front()) || is_space(window.back())) << text;
      ASSERT_NE(static_cast<unsigned char>(window.front()) & 0xC0, 0x80) << text;
      ASSERT_LE(without_any_space(window).size(), 4 * limit) << text;
      joined += window;
    }
    ASSERT_EQ(without_any_space(joined), without_any_space(text));
  }
}

TEST(Windows, TheModelSeesLineFeeds) { EXPECT_EQ(with_line_feeds("a\r\nb\rc\n\r"), "a\nb\nc\n\n"); }

}  // namespace
}  // namespace hippocrypt::notes
