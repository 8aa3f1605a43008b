#include "task/generation/token_text.hpp"

namespace hippocrypt::task {

std::string TokenText::push(std::uint32_t token) { return gate_.push(decoder_.add(token).value()); }

std::string TokenText::finish() { return gate_.push(decoder_.finish()) + gate_.finish(); }

}  // namespace hippocrypt::task
