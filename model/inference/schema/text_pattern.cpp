#include "model/inference/schema/text_pattern.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "model/files/json.hpp"

namespace hippocrypt::model::schemas {
namespace {

constexpr int max_group_depth = 32;
constexpr char32_t last_ascii = 0x7F;
constexpr std::size_t pattern_edge_work = 16;

Characters complement(Characters characters, char32_t last) {
  std::ranges::sort(characters, {}, &CodeRange::low);
  Characters others;
  char32_t next = 0;
  for (const CodeRange range : characters) {
    if (range.low > next) others.push_back({next, range.low - 1});
    next = std::max<char32_t>(next, range.high + 1);
  }
  others.push_back({next, last});
  return common_characters(others, {{0, last}});
}

/// Builds the automaton while it reads, after Thompson (1968). Each reading function leads from a
/// state to the one that it returns.
class PatternParser {
 public:
  PatternParser(const std::string& pattern, Budget& budget)
      : spelled_{pattern}, pattern_{code_points(pattern)}, budget_{budget} {}

  TextLanguage parse() {
    do {
      const State begin = padded(TextLanguage::start, !take(U"^"));
      const State end = sequence(begin, 0);
      language_.link(padded(end, !take(U"$")), TextLanguage::end);
    } while (take(U"|"));
    if (at_ < pattern_.size()) refuse();
    return std::move(language_);
  }

 private:
  using State = TextLanguage::State;

  void refuse() {
    if (budget_.error()) return;
    budget_.refuse("pattern", " for '" + shortened(spelled_) + "', near character " +
                                  std::to_string(at_) +
                                  "; use only characters, classes, groups, |, repetition, and ^ "
                                  "and $ at the ends");
  }
  bool has_more() { return at_ < pattern_.size() && budget_.spend(pattern_edge_work); }
  bool is_at(std::u32string_view any_of) {
    return has_more() && any_of.find(pattern_[at_]) != std::u32string_view::npos;
  }
  bool take(std::u32string_view text) {
    if (!has_more() || pattern_.compare(at_, text.size(), text) != 0) return false;
    at_ += text.size();
    return true;
  }
  char32_t next() {
    if (has_more()) return pattern_[at_++];
    refuse();
    return 0;
  }

  /// Any text may stand at an end that has no anchor.
  State padded(State from, bool is_open) {
    const State to = language_.add(budget_);
    language_.link(from, to);
    if (is_open) language_.link(to, to, {{0, last_code_point}});
    return to;
  }

  State sequence(State from, int depth) {
    while (has_more() && !is_at(U"|)$")) {
      const State first = language_.add(budget_);
      const State last = atom(first, depth);
      from = repeated(from, first, last, repetition());
    }
    return from;
  }

  State atom(State from, int depth) {
    const State end = language_.add(budget_);
    if (!take(U"(?:") && !take(U"(")) {
      Characters on = take(U"[") ? character_class() : single();
      if (!on.empty()) language_.link(from, end, std::move(on));
      return end;
    }
    if (depth == max_group_depth) refuse();
    do {
      language_.link(sequence(from, depth + 1), end);
    } while (take(U"|"));
    if (!take(U")")) refuse();
    return end;
  }

  Count repetition() {
    Count count{1, 1};
    if (take(U"*")) {
      count = {0};
    } else if (take(U"+")) {
      count = {1};
    } else if (take(U"?")) {
      count = {0, 1};
    } else if (take(U"{")) {
      count.most = count.least = number(10, 1, 6);
      if (take(U",")) count.most = is_at(U"}") ? std::nullopt : std::optional{number(10, 1, 6)};
      if (!take(U"}") || !count.has(count.least)) refuse();
    } else {
      return count;
    }
    take(U"?");  // A lazy repetition matches the same texts.
    return count;
  }

  /// Repeats the atom that consists of all states from `first` on, and ends at `last`.
  State repeated(State from, State first, State last, const Count& count) {
    const std::size_t copies = count.most.value_or(std::max<std::size_t>(count.least, 1));
    decltype(language_.edges) original;
    if (copies > 1) original.assign(language_.edges.begin() + first, language_.edges.end());
    const State end = language_.add(budget_);
    State begin = first;
    for (std::size_t i = 0; i < copies && budget_.spend(pattern_edge_work); ++i) {
      if (i > 0) begin = language_.add(budget_, original.size());
      for (State state = 0; i > 0 && state < original.size(); ++state) {
        for (const auto& [on, to] : original[state]) {
          budget_.spend(pattern_edge_work + 4 * on.size());
          language_.link(begin + state, begin + (to - first), on);
        }
      }
      if (i >= count.least) language_.link(from, end);
      language_.link(std::exchange(from, begin + (last - first)), begin);
    }
    if (!count.most) language_.link(from, begin);
    language_.link(from, end);
    return end;
  }

  std::size_t number(std::size_t base, int least_digits, int most_digits) {
    const std::u32string_view digits = base == 10 ? U"0123456789" : U"0123456789abcdefABCDEF";
    std::size_t value = 0;
    int count = 0;
    for (; count < most_digits && is_at(digits); ++count) {
      const std::size_t place = digits.find(next());
      value = value * base + (place < 16 ? place : place - 6);
    }
    if (count < least_digits) refuse();
    return value;
  }

  Characters single() {
    if (take(U".")) {
      return complement({{'\n', '\n'}, {'\r', '\r'}, {0x2028, 0x2029}}, last_code_point);
    }
    if (is_at(U"^*+?{")) refuse();
    if (auto characters = shorthand()) return *std::move(characters);
    const char32_t character = literal();
    return {{character, character}};
  }

  /// Reads \d, \w, \s or their opposites, as far as they are ASCII.
  std::optional<Characters> shorthand() {
    const Characters digit{{'0', '9'}}, space{{'\t', '\r'}, {' ', ' '}};
    const Characters word{{'0', '9'}, {'A', 'Z'}, {'_', '_'}, {'a', 'z'}};
    if (take(U"\\d")) return digit;
    if (take(U"\\w")) return word;
    if (take(U"\\s")) return space;
    if (take(U"\\D")) return complement(digit, last_ascii);
    if (take(U"\\W")) return complement(word, last_ascii);
    if (take(U"\\S")) return complement(space, last_ascii);
    return std::nullopt;
  }

  char32_t literal() {
    if (!take(U"\\")) return next();
    if (take(U"n")) return '\n';
    if (take(U"r")) return '\r';
    if (take(U"t")) return '\t';
    if (take(U"x")) return static_cast<char32_t>(number(16, 2, 2));
    if (take(U"u")) return static_cast<char32_t>(number(16, 4, 4));
    if (!is_at(U" !\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~")) refuse();
    return next();
  }

  Characters character_class() {
    const bool is_negated = take(U"^");
    if (is_at(U"]")) refuse();  // Dialects disagree on this and on [:name:].
    Characters characters;
    char32_t last = last_code_point;
    while (!take(U"]") && !budget_.error()) {
      if (take(U"[:")) refuse();
      if (const auto more = shorthand()) {
        characters.insert(characters.end(), more->begin(), more->end());
        last = last_ascii;
        continue;
      }
      const char32_t low = literal();
      const bool is_range = pattern_.compare(at_, 2, U"-]") != 0 && take(U"-");
      characters.push_back({low, is_range ? literal() : low});
      if (characters.back().high < low) refuse();
    }
    return is_negated ? complement(std::move(characters), last) : characters;
  }

  const std::string& spelled_;
  std::u32string pattern_;
  std::size_t at_ = 0;
  Budget& budget_;
  TextLanguage language_;
};

/// Dates, times and durations follow RFC 3339. The other patterns cover the common spellings.
std::map<std::string, std::string> format_patterns() {
  const std::string fourth = "[2468][048]|[13579][26]";
  const std::string date = R"(([1-9]\d{3}-((0[1-9]|1[0-2])-(0[1-9]|1\d|2[0-8]))"
                           R"(|(0[13-9]|1[0-2])-(29|30)|(0[13578]|1[02])-31))"
                           R"(|([1-9]\d(0[48]|)" +
                           fourth + ")|(" + fourth + ")00)-02-29)";
  const std::string minute = R"(([01]\d|2[0-3]):[0-5]\d)";
  const std::string time = minute + R"(:[0-5]\d(\.\d{1,6})?(Z|[+-])" + minute + ")";
  const std::string days = R"((\d{1,4}Y(\d{1,4}M(\d{1,4}D)?)?|\d{1,4}M(\d{1,4}D)?|\d{1,4}D))";
  const std::string hours = R"(T(\d{1,4}H(\d{1,4}M(\d{1,4}S)?)?|\d{1,4}M(\d{1,4}S)?|\d{1,4}S))";
  const std::string host = R"(([a-z0-9]+(-[a-z0-9]+)*\.)+[a-z][a-z]+)";
  const std::string byte = R"((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d))";
  const std::string uuid = "[0-9a-f]{8}-[0-9a-f]{4}-";
  const std::string variant = "[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}";
  return {{"date", date},
          {"time", time},
          {"date-time", date + "T" + time},
          {"duration", "P(" + days + "(" + hours + ")?|" + hours + R"(|\d{1,4}W))"},
          {"email", R"([\w+-]+(\.[\w+-]+)*@)" + host},
          {"hostname", R"(([a-z0-9]{1,20}(-[a-z0-9]{1,20})?\.){0,4}[a-z]{2,20})"},
          {"uri", "https?://" + host + R"((/[\w.~/-]*)?(\?[\w.~=&-]*)?)"},
          {"ipv4", byte + R"((\.)" + byte + "){3}"},
          {"ipv6", "[0-9a-f]{1,4}(:[0-9a-f]{1,4}){7}"},
          {"uuid", uuid + "[1-8]" + variant},
          {"uuid4", uuid + "4" + variant}};
}

}  // namespace

TextLanguage texts_of_pattern(const std::string& pattern, Budget& budget) {
  if (!budget.spend(pattern.size())) return {};
  return PatternParser{pattern, budget}.parse();
}

std::optional<TextLanguage> texts_of_format(const std::string& format, Budget& budget) {
  static const std::map<std::string, std::string> patterns = format_patterns();
  static const std::set<std::string> unrestricted{"binary", "password", "path", "float",
                                                  "double", "int32",    "int64"};
  if (const auto found = patterns.find(format); found != patterns.end()) {
    return texts_of_pattern("^" + found->second + "$", budget);
  }
  if (!unrestricted.contains(format)) {
    budget.refuse("format", " for '" + shortened(format) + "'; remove it or use a pattern");
  }
  return std::nullopt;
}

}  // namespace hippocrypt::model::schemas
