// The words by which a mention and a term are compared.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace hippocrypt::task {

inline constexpr std::size_t max_term_bytes = 2000;

// Returns the words with one space between them, without case, accents and punctuation. Numbers,
// ideographs and signs such as the one of "HER2+" are words of their own.
std::string fold_term(std::string_view text);

// The functions below take folded text.
std::vector<std::string_view> split_term(std::string_view folded);

// Returns a hash that depends on the order of the words, and is the same on every machine.
std::uint64_t spelling_hash(std::string_view folded);

}  // namespace hippocrypt::task
