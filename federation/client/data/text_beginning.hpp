#pragma once
// How texts begin in a run that goes on. Earlier versions put config.json's BOS before every text,
// also where the model's tokenizer puts none there; runs that they began keep it to their end.
// They also keep the chat format that those versions chose by a template's marker tokens.

#include <vector>

#include "federation/client/data/hospital_data.hpp"
#include "federation/common/run_settings.hpp"

namespace hippocrypt::federation {

/// What a run keeps among its settings to say that its texts begin as the tokenizer wants; nothing
/// where those of earlier versions begin alike.
std::vector<Setting> text_beginning(const TextCodec& codec);

/// Makes texts begin as in the run that began with the settings `began`.
void keep_text_beginning(const std::vector<Setting>& began, TextCodec& codec);

}  // namespace hippocrypt::federation
