#include "federation/client/data/text_beginning.hpp"

#include <algorithm>

namespace hippocrypt::federation {

std::vector<Setting> text_beginning(const TextCodec& codec) {
  TextCodec earlier = codec;
  earlier.begins_as_config = true;
  if (codec.beginning() == earlier.beginning()) return {};
  return {{"model.path (what begins a text)", "as its tokenizer says"}};
}

void keep_text_beginning(const std::vector<Setting>& began, TextCodec& codec) {
  for (const Setting& setting : text_beginning(codec)) {
    const bool is_kept = std::find(began.begin(), began.end(), setting) != began.end();
    codec.begins_as_config = !is_kept;
  }
}

}  // namespace hippocrypt::federation
