#pragma once
// Finds whole tokens, such as "<|im_start|>", in a text before it is divided into words.

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/tokenizer/token_index.hpp"
#include "model/tokenizer/tokenizer_parts.hpp"

namespace hippocrypt::model {

class AddedTokens {
 public:
  /// The contents must not be empty. Of equal ones, the first counts.
  explicit AddedTokens(std::span<const TokenizerParts::Special> tokens = {});

  struct Found {
    std::size_t at = 0;    ///< the text's size when there is none
    std::size_t size = 0;  ///< bytes
    TokenId id = 0;
    bool strips_left = false, strips_right = false;  ///< as TokenizerParts::Special says

    /// Returns it with the white space that belongs to it, from `start` on.
    Found with_white_space(std::string_view text, std::size_t start) const;
  };
  /// The leftmost token in `text` from `start` on, of several there the longest.
  Found find(std::string_view text, std::size_t start) const;

 private:
  std::vector<std::string> contents_;
  std::vector<Found> tokens_;  ///< what find() gives of each, but for the place
  TokenIndex index_;           ///< positions in contents_
  /// The sizes of the tokens that begin with each byte, longest first.
  std::array<std::vector<std::uint32_t>, 256> sizes_;
};

}  // namespace hippocrypt::model
