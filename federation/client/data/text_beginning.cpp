#include "federation/client/data/text_beginning.hpp"

#include <algorithm>

namespace hippocrypt::federation {
namespace {

Setting beginning_mark() { return {"model.path (what begins a text)", "as its tokenizer says"}; }
Setting chat_mark() { return {"model.path (its chat format)", "as its template renders"}; }

}  // namespace

std::vector<Setting> text_beginning(const TextCodec& codec) {
  TextCodec earlier = codec;
  earlier.begins_as_config = true;
  std::vector<Setting> marks;
  if (codec.beginning() != earlier.beginning()) marks.push_back(beginning_mark());
  if (codec.chat && codec.chat->earlier) marks.push_back(chat_mark());
  return marks;
}

void keep_text_beginning(const std::vector<Setting>& began, TextCodec& codec) {
  for (const Setting& setting : text_beginning(codec)) {
    if (std::find(began.begin(), began.end(), setting) != began.end()) continue;
    if (setting == beginning_mark()) {
      codec.begins_as_config = true;
    } else if (codec.chat && codec.chat->earlier) {
      const auto earlier = *codec.chat->earlier;
      codec.chat = model::ChatStyle{earlier.format, earlier.default_system};
    }
  }
}

}  // namespace hippocrypt::federation
