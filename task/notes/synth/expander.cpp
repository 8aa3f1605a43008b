#include "task/notes/synth/expander.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/text.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::notes {
namespace {

constexpr int max_depth = 16;
constexpr int redraws = 4;

/// Returns how many digits follow the point of a number.
std::size_t decimals_of(std::string_view number) {
  cut_at(number, '.');
  return number.size();
}

/// Returns the alternatives in the bracket at `at`, and moves `at` to the bracket that closes it.
std::vector<std::string_view> take_alternatives(std::string_view text, std::size_t& at) {
  std::vector<std::string_view> choices;
  int depth = 0;
  for (std::size_t start = at + 1;; ++at) {
    HIPPOCRYPT_CHECK(at < text.size(), "no closing bracket: " + std::string{text});
    if (depth == 1 && (text[at] == '|' || text[at] == ']')) {
      choices.push_back(text.substr(start, at - start));
      start = at + 1;
    }
    if (text[at] == '[') ++depth;
    if (text[at] == ']' && --depth == 0) return choices;
  }
}

/// Alternatives that are empty leave spaces too many: "a  b" becomes "a b" and "a ." "a.".
std::string tidy(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const bool is_after_space = !out.empty() && out.back() == ' ';
    if (c == ' ' && (out.empty() || is_after_space)) continue;
    if ((c == '.' || c == ',' || c == ':') && is_after_space) out.pop_back();
    out.push_back(c);
  }
  if (!out.empty() && out.back() == ' ') out.pop_back();
  return out;
}

}  // namespace

std::size_t draw_zipf(SeededSequence& random, std::size_t count) {
  constexpr std::uint64_t unit = 1'000'000;
  std::uint64_t total = 0;
  for (std::size_t i = 0; i < count; ++i) total += unit / (i + 1);
  std::uint64_t rest = random.below(total);
  std::size_t index = 0;
  for (; rest >= unit / (index + 1); ++index) rest -= unit / (index + 1);
  return index;
}

std::size_t draw_central(SeededSequence& random, std::size_t low, std::size_t high) {
  HIPPOCRYPT_CHECK(low <= high);
  const std::size_t count = high - low + 1;
  // Two statements, as the order of evaluation within one expression is the compiler's choice.
  const std::size_t first = random.below(count);
  const std::size_t second = random.below(count);
  return low + (first + second + (first & 1)) / 2;
}

Expander::Expander(SeededSequence& random, const Facts& facts, std::vector<const Lists*> skewed,
                   const Lists& shared, UsedEntries used)
    : random_{random},
      facts_{facts},
      skewed_{std::move(skewed)},
      shared_{shared},
      used_{std::move(used)} {}

std::string Expander::sentence(std::string_view list) {
  std::string text = tidy(expand(draw_entry(list)));
  HIPPOCRYPT_CHECK(!text.empty());
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_start = i == 0 || (i >= 2 && text[i - 1] == ' ' && text[i - 2] == '.');
    // "eGFR" stays as it is.
    const bool is_name = i + 1 < text.size() && is_upper(text[i + 1]);
    if (is_start && !is_name) text[i] = to_upper(text[i]);
  }
  if (text.back() != '.' && text.back() != ':' && text.back() != ',') text.push_back('.');
  return text;
}

std::string Expander::expand(std::string_view text, int depth) {
  HIPPOCRYPT_CHECK(depth < max_depth, "a template contains itself: " + std::string{text});
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '{') {
      const std::size_t close = text.find('}', i);
      HIPPOCRYPT_CHECK(close != std::string_view::npos, std::string{text});
      out += expand_slot(text.substr(i + 1, close - i - 1), depth + 1);
      i = close;
    } else if (text[i] == '[') {
      const std::vector<std::string_view> choices = take_alternatives(text, i);
      out += expand(choices[random_.below(choices.size())], depth + 1);
    } else {
      out.push_back(text[i]);
    }
  }
  return out;
}

std::string Expander::expand_slot(std::string_view slot, int depth) {
  if (!slot.empty() && slot.front() == '#') return expand_number(slot.substr(1));
  if (const auto fact = facts_.find(slot); fact != facts_.end()) return fact->second;
  return expand(draw_entry(slot), depth);
}

std::string Expander::expand_number(std::string_view range) {
  const std::string_view first = cut_at(range, ':'), last = cut_at(range, ':');
  const std::size_t decimals =
      std::max({decimals_of(first), decimals_of(last), decimals_of(range)});
  const double scale = std::pow(10, decimals);
  const auto scaled = [scale](std::string_view number) {
    return static_cast<std::size_t>(std::llround(scale * std::stod(std::string{number})));
  };
  const std::size_t low = scaled(first), high = scaled(last),
                    step = scaled(range.empty() ? "1" : range);
  HIPPOCRYPT_CHECK(low <= high && step > 0);
  const std::size_t drawn = low + step * draw_central(random_, 0, (high - low) / step);
  return fmt::format("{:.{}f}", static_cast<double>(drawn) / scale, decimals);
}

const std::string& Expander::draw_entry(std::string_view list) {
  const auto own =
      std::ranges::find_if(skewed_, [list](const Lists* lists) { return lists->contains(list); });
  const bool is_skewed = own != skewed_.end();
  const Lists& lists = is_skewed ? **own : shared_;
  const auto found = lists.find(list);
  HIPPOCRYPT_CHECK(found != lists.end(), "no list called " + std::string{list});
  const std::vector<std::string>& entries = found->second;
  HIPPOCRYPT_CHECK(!entries.empty(), "an empty list: " + std::string{list});
  const std::string* entry = nullptr;
  for (int draw = 0; draw <= redraws; ++draw) {
    entry =
        &entries[is_skewed ? draw_zipf(random_, entries.size()) : random_.below(entries.size())];
    if (used_.count(entry) == 0) break;
  }
  used_.insert(entry);
  return *entry;
}

}  // namespace hippocrypt::notes
