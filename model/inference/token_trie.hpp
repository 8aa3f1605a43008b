#pragma once
// The tokens of a vocabulary by their bytes, so that one test rules out all with one beginning.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "model/tokenizer/tokenizer.hpp"

namespace hippocrypt::model {

class TokenTrie {
 public:
  /// Holds the tokens below `vocab` that have bytes and are not among `left_out`.
  TokenTrie(Tokenizer tokenizer, std::size_t vocab, std::span<const TokenId> left_out);

  std::span<const TokenId> tokens() const { return tokens_; }
  std::span<const TokenId> left_out() const { return left_out_; }
  std::string_view bytes_of(TokenId token) const { return tokenizer_.parts().tokens[token]; }

  /// Returns the tokens of which `accepts(depth, byte)` takes every byte. The bytes before `depth`
  /// are those that it last took at each smaller depth.
  template <class Accepts>
  std::vector<TokenId> walk(Accepts accepts) const {
    std::vector<TokenId> found;
    for (std::size_t i = 0; i + 1 < nodes_.size();) {
      const Node& node = nodes_[i];
      if (!accepts(std::size_t{node.depth}, node.byte)) {
        i = node.subtree_end;
        continue;
      }
      found.insert(found.end(), tokens_.begin() + node.first_token,
                   tokens_.begin() + nodes_[++i].first_token);
    }
    return found;
  }

 private:
  struct Node {
    std::uint32_t first_token = 0;  ///< the tokens that end here reach to the next node's first
    std::uint32_t subtree_end = 0;
    std::uint16_t depth = 0;
    char byte = 0;
  };

  Tokenizer tokenizer_;
  std::vector<TokenId> left_out_;
  std::vector<TokenId> tokens_;  ///< sorted by their bytes
  std::vector<Node> nodes_;      ///< in preorder, and one more that ends the last one's tokens
};

}  // namespace hippocrypt::model
