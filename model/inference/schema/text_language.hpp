#pragma once
// Describes sets of strings character by character, so that patterns and lengths can be combined
// before escapes and UTF-8 come in.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/inference/schema/budget.hpp"

namespace hippocrypt::model::schemas {

struct CodeRange {
  char32_t low = 0, high = 0;
};
using Characters = std::vector<CodeRange>;

inline constexpr char32_t last_code_point = 0x10FFFF;

Characters common_characters(const Characters& a, const Characters& b);
/// Returns the characters of valid UTF-8.
std::u32string code_points(std::string_view text);

/// An automaton with choices. Texts lead from `start` to `end`, which has no edges.
struct TextLanguage {
  using State = std::uint32_t;
  static constexpr State start = 0, end = 1;
  struct Edge {
    Characters on;  ///< empty: the edge takes no character
    State to = 0;
  };

  /// Returns the first of `count` new states.
  State add(Budget& budget, std::size_t count = 1);
  void link(State from, State to, Characters on = {}) {
    edges[from].push_back({std::move(on), to});
  }

  std::vector<std::vector<Edge>> edges{2};  ///< by state
};

TextLanguage texts_of_length(const Count& length, Budget& budget);
TextLanguage common_texts(const TextLanguage& a, const TextLanguage& b, Budget& budget);
bool has_text(const TextLanguage& language, std::string_view text, Budget& budget);

/// Adds the texts to the graph as JSON strings, and returns the node after them. Control characters
/// are left out, except for the tab and the line ends.
ByteGraph::Node add_strings(ByteGraph& graph, ByteGraph::Node from, const TextLanguage& language,
                            Budget& budget);

}  // namespace hippocrypt::model::schemas
