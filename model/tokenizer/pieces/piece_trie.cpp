#include "model/tokenizer/pieces/piece_trie.hpp"

#include <algorithm>
#include <queue>

namespace hippocrypt::model {

PieceTrie::PieceTrie(std::span<const std::string> tokens, std::vector<TokenId> ids)
    : labels_(1, '\0') {
  std::stable_sort(ids.begin(), ids.end(),
                   [tokens](TokenId a, TokenId b) { return tokens[a] < tokens[b]; });
  // A node stands for the sorted tokens [first, last), which share `depth` bytes.
  struct Branch {
    std::size_t first = 0, last = 0, depth = 0;
  };
  std::queue<Branch> waiting;
  for (waiting.push({0, ids.size(), 0}); !waiting.empty(); waiting.pop()) {
    auto [at, last, depth] = waiting.front();
    nodes_.push_back({static_cast<Node>(labels_.size())});
    while (at < last && tokens[ids[at]].size() == depth) nodes_.back().token = ids[at++];
    while (at < last) {
      const std::size_t first = at;
      labels_.push_back(tokens[ids[at]][depth]);
      while (at < last && tokens[ids[at]][depth] == labels_.back()) ++at;
      waiting.push({first, at, depth + 1});
    }
  }
  nodes_.push_back({static_cast<Node>(labels_.size())});
  nodes_.shrink_to_fit();
}

}  // namespace hippocrypt::model
