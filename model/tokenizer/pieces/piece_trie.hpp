#pragma once
// Finds all tokens that a text begins with, in 9 bytes for each distinct start of a token.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/tokenizer/merge_table.hpp"

namespace hippocrypt::model {

class PieceTrie {
 public:
  using Node = std::uint32_t;
  static constexpr Node root = 0;
  static constexpr std::uint32_t none = UINT32_MAX;

  /// Holds the tokens with these ids. Of equal ones, the last counts.
  explicit PieceTrie(std::span<const std::string> tokens = {}, std::vector<TokenId> ids = {});

  /// Calls found(size, id) for each start of `text` that completes a token from `node`, shortest
  /// first. Returns the node at the end of the text, or none.
  Node walk(Node node, std::string_view text, const auto& found) const {
    for (std::size_t i = 0; i < text.size() && node != none; ++i) {
      const Node first = nodes_[node].first_child;
      const std::string_view labels{labels_.data() + first, nodes_[node + 1].first_child - first};
      const std::size_t child = labels.find(text[i]);
      if (child == labels.npos) return none;
      node = first + static_cast<Node>(child);
      if (nodes_[node].token != none) found(i + 1, nodes_[node].token);
    }
    return node;
  }

 private:
  struct Entry {
    Node first_child = 0;  ///< the children end where those of the next node begin
    TokenId token = none;
  };
  std::vector<Entry> nodes_;  ///< level by level
  std::string labels_;        ///< the byte that leads to each node
};

}  // namespace hippocrypt::model
