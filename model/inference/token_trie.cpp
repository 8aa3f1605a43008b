#include "model/inference/token_trie.hpp"

#include <algorithm>
#include <utility>

namespace hippocrypt::model {

TokenTrie::TokenTrie(Tokenizer tokenizer, std::size_t vocab, std::span<const TokenId> left_out)
    : tokenizer_{std::move(tokenizer)}, left_out_(left_out.begin(), left_out.end()) {
  std::erase_if(left_out_, [vocab](TokenId token) { return token >= vocab; });
  for (TokenId token = 0; token < std::min(vocab, tokenizer_.vocab_size()); ++token) {
    const bool is_left_out = std::ranges::find(left_out, token) != left_out.end();
    if (!is_left_out && !bytes_of(token).empty()) tokens_.push_back(token);
  }
  std::ranges::stable_sort(tokens_, {}, [this](TokenId token) { return bytes_of(token); });
  std::vector<std::size_t> path;  // the nodes of the previous token
  for (std::uint32_t i = 0; i <= tokens_.size(); ++i) {
    const std::string_view bytes = i < tokens_.size() ? bytes_of(tokens_[i]) : "";
    std::size_t depth = 0;
    while (depth < std::min(path.size(), bytes.size()) &&
           nodes_[path[depth]].byte == bytes[depth]) {
      ++depth;
    }
    for (; path.size() > depth; path.pop_back()) {
      nodes_[path.back()].subtree_end = static_cast<std::uint32_t>(nodes_.size());
    }
    for (; depth < bytes.size(); ++depth) {
      path.push_back(nodes_.size());
      nodes_.push_back({i, 0, static_cast<std::uint16_t>(depth), bytes[depth]});
    }
  }
  nodes_.push_back({.first_token = static_cast<std::uint32_t>(tokens_.size())});
}

}  // namespace hippocrypt::model
