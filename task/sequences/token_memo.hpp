#pragma once
// The tokens of texts that several runs of one process train on.

#include <map>
#include <mutex>
#include <vector>

#include "base/sha256.hpp"
#include "model/tokenizer/tokenizer.hpp"

namespace hippocrypt::task {

/// Thread-safe. All calls must come with the tokenizer of one model.
class TokenMemo {
 public:
  /// Errors: those of Tokenizer::encode.
  Result<std::vector<model::TokenId>> encode(const model::Tokenizer& tokenizer,
                                             std::string_view text) {
    const Hash256 key = sha256(as_bytes(text));
    std::unique_lock lock{mutex_};
    if (const auto found = known_.find(key); found != known_.end()) return found->second;
    lock.unlock();
    HIPPOCRYPT_TRY(auto tokens, tokenizer.encode(text));
    lock.lock();
    known_.emplace(key, tokens);
    return tokens;
  }

 private:
  std::mutex mutex_;
  std::map<Hash256, std::vector<model::TokenId>> known_;
};

}  // namespace hippocrypt::task
