#include "model/inference/utf8_gate.hpp"

#include "base/utf8.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::string_view replacement = "\xEF\xBF\xBD";

}  // namespace

std::string Utf8Gate::push(std::string_view bytes) {
  held_ += bytes;
  std::string out;
  std::size_t at = 0;
  while (at < held_.size()) {
    const std::string_view rest = std::string_view{held_}.substr(at);
    if (const std::size_t size = utf8_sequence_size(rest); size > 0) {
      out += rest.substr(0, size);
      at += size;
    } else if (unfinished_utf8_suffix(rest) == rest.size()) {
      break;
    } else {
      out += replacement;
      ++at;
    }
  }
  held_.erase(0, at);
  return out;
}

std::string Utf8Gate::finish() {
  std::string out;
  if (!held_.empty()) out = replacement;
  held_.clear();
  return out;
}

}  // namespace hippocrypt::model
