#include "model/inference/schema/text_language.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <map>
#include <utility>

namespace hippocrypt::model::schemas {
namespace {

constexpr std::size_t max_text_states = 200'000;
constexpr std::size_t text_edge_work = 16;

/// Adds the ways to write one character of a JSON string that lead to one node.
class CharacterSpeller {
 public:
  CharacterSpeller(ByteGraph& graph, ByteGraph::Node to) : graph_{graph}, tails_{to} {}

  void add(ByteGraph::Node from, const Characters& characters) {
    add_escapes(from, characters);
    struct Encoding {
      CodeRange range;
      unsigned following = 0, marker = 0;  ///< the bytes after the first, and its high bits
    };
    // RFC 3629 defines these, section 3; the quote and the backslash need escapes.
    constexpr std::array<Encoding, 7> encodings{{{{' ', '!'}},
                                                 {{'#', '['}},
                                                 {{']', '~'}},
                                                 {{0x80, 0x7FF}, 1, 0xC0},
                                                 {{0x800, 0xD7FF}, 2, 0xE0},
                                                 {{0xE000, 0xFFFF}, 2, 0xE0},
                                                 {{0x10000, last_code_point}, 3, 0xF0}}};
    for (const auto& [range, following, marker] : encodings) {
      for (const CodeRange part : common_characters(characters, {range})) {
        add_range(from, part, following, marker);
      }
    }
  }

 private:
  void add_escapes(ByteGraph::Node from, const Characters& characters) {
    constexpr std::array<std::pair<char32_t, std::uint8_t>, 5> escapes{
        {{'"', '"'}, {'\\', '\\'}, {'\n', 'n'}, {'\r', 'r'}, {'\t', 't'}}};
    std::optional<ByteGraph::Node> backslash;
    for (const auto& [character, letter] : escapes) {
      if (common_characters(characters, {{character, character}}).empty()) continue;
      if (!backslash) backslash = graph_.text(from, "\\");
      graph_.step(*backslash, letter, letter, tails_.front());
    }
  }

  /// Values of the first byte that leave the following bytes free share one edge.
  void add_range(ByteGraph::Node from, CodeRange range, unsigned following, unsigned marker) {
    const unsigned shift = 6 * following, rest = (1U << shift) - 1;
    const auto byte = [marker](unsigned bits) { return static_cast<std::uint8_t>(marker | bits); };
    for (char32_t low = range.low; low <= range.high;) {
      const unsigned first = low >> shift, after_whole = (range.high + 1) >> shift;
      if ((low & rest) == 0 && first < after_whole) {
        graph_.step(from, byte(first), byte(after_whole - 1), tail(following));
        low = after_whole << shift;
        continue;
      }
      const char32_t high = std::min<char32_t>(range.high, low | rest);
      const ByteGraph::Node node = graph_.add();
      graph_.step(from, byte(first), byte(first), node);
      add_range(node, {low & rest, high & rest}, following - 1, 0x80);
      low = high + 1;
    }
  }

  /// Returns the node from which any `bytes` continuation bytes complete the character.
  ByteGraph::Node tail(unsigned bytes) {
    while (tails_.size() <= bytes) {
      const ByteGraph::Node node = graph_.add();
      graph_.step(node, 0x80, 0xBF, tails_.back());
      tails_.push_back(node);
    }
    return tails_[bytes];
  }

  ByteGraph& graph_;
  std::vector<ByteGraph::Node> tails_;
};

}  // namespace

Characters common_characters(const Characters& a, const Characters& b) {
  Characters common;
  for (const CodeRange x : a) {
    for (const CodeRange y : b) {
      const CodeRange both{std::max(x.low, y.low), std::min(x.high, y.high)};
      if (both.low <= both.high) common.push_back(both);
    }
  }
  return common;
}

std::u32string code_points(std::string_view text) {
  std::u32string points;
  for (const char c : text) {
    const auto byte = static_cast<std::uint8_t>(c);
    const int ones = std::countl_one(byte);
    const char32_t bits = byte & (0x7FU >> ones);
    if (ones == 1) {
      points.back() = points.back() << 6 | bits;
    } else {
      points += bits;
    }
  }
  return points;
}

TextLanguage::State TextLanguage::add(Budget& budget, std::size_t count) {
  const auto first = static_cast<State>(edges.size());
  edges.resize(edges.size() + count);
  budget.require(edges.size() <= max_text_states);
  return first;
}

TextLanguage texts_of_length(const Count& length, Budget& budget) {
  const Characters any{{0, last_code_point}};
  TextLanguage language;
  TextLanguage::State state = TextLanguage::start;
  for (std::size_t size = 0; budget.spend(text_edge_work); ++size) {
    if (length.has(size)) language.link(state, TextLanguage::end);
    if (size == length.most.value_or(length.least)) break;
    const TextLanguage::State next = language.add(budget);
    language.link(std::exchange(state, next), next, any);
  }
  if (!length.most) language.link(state, state, any);
  return language;
}

/// The product automaton has only the pairs of states that some text reaches.
TextLanguage common_texts(const TextLanguage& a, const TextLanguage& b, Budget& budget) {
  using Pair = std::pair<TextLanguage::State, TextLanguage::State>;
  TextLanguage product;
  std::vector<Pair> pairs{{TextLanguage::start, TextLanguage::start},
                          {TextLanguage::end, TextLanguage::end}};
  std::map<Pair, TextLanguage::State> states{{pairs[0], TextLanguage::start},
                                             {pairs[1], TextLanguage::end}};
  for (TextLanguage::State from = 0; from < pairs.size() && budget.spend(1); ++from) {
    const auto link = [&](Pair to, Characters on) {
      if (!budget.spend(text_edge_work)) return;
      const auto [found, is_new] = states.try_emplace(to);
      if (is_new) {
        found->second = product.add(budget);
        pairs.push_back(to);
      }
      product.link(from, found->second, std::move(on));
    };
    const Pair pair = pairs[from];
    for (const auto& y : b.edges[pair.second]) {
      if (y.on.empty()) link({pair.first, y.to}, {});
    }
    for (const auto& x : a.edges[pair.first]) {
      if (x.on.empty()) link({x.to, pair.second}, {});
      for (const auto& y : b.edges[pair.second]) {
        if (!budget.spend(1 + 4 * x.on.size() * y.on.size())) return product;
        Characters both = common_characters(x.on, y.on);
        if (!both.empty()) link({x.to, y.to}, std::move(both));
      }
    }
  }
  return product;
}

bool has_text(const TextLanguage& language, std::string_view text, Budget& budget) {
  TextLanguage only;
  TextLanguage::State state = TextLanguage::start;
  for (const char32_t character : code_points(text)) {
    if (!budget.spend(text_edge_work)) return false;
    const TextLanguage::State next = only.add(budget);
    only.link(std::exchange(state, next), next, {{character, character}});
  }
  only.link(state, TextLanguage::end);
  const TextLanguage both = common_texts(language, only, budget);
  return std::ranges::any_of(both.edges, [](const auto& edges) {
    return std::ranges::any_of(edges,
                               [](const auto& edge) { return edge.to == TextLanguage::end; });
  });
}

ByteGraph::Node add_strings(ByteGraph& graph, ByteGraph::Node from, const TextLanguage& language,
                            Budget& budget) {
  std::vector<ByteGraph::Node> nodes(language.edges.size());
  for (ByteGraph::Node& node : nodes) node = graph.add();
  graph.step(from, '"', '"', nodes[TextLanguage::start]);
  for (std::size_t state = 0; state < nodes.size(); ++state) {
    for (const auto& [on, to] : language.edges[state]) {
      if (!budget.holds(graph) || !budget.spend(4 * on.size())) return graph.add();
      if (on.empty()) {
        graph.skip(nodes[state], nodes[to]);
      } else {
        CharacterSpeller{graph, nodes[to]}.add(nodes[state], on);
      }
    }
  }
  return graph.text(nodes[TextLanguage::end], "\"");
}

}  // namespace hippocrypt::model::schemas
