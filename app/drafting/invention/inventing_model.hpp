#pragma once
// Lets a chat model invent pairs. It gets the task's instruction, its examples and listed values,
// which are all public.

#include "app/drafting/invention/chat_backend.hpp"
#include "app/drafting/invention/dealt_values.hpp"
#include "base/progress_listener.hpp"

namespace hippocrypt::app {

/// With a list for every field, the model writes an input for each dealt answer. Otherwise it
/// writes inputs like those of the examples, and then answers them. Replies that are empty, cut off
/// or repeated are left out. The others are cached, so that a repeated command continues. Errors:
/// invalid_config (no examples, or hardly a usable reply); those of ChatBackend.
Result<std::vector<InventedPair>> pairs_of_model(const ChatModelName& model,
                                                 const task::TaskConfig& task, std::size_t count,
                                                 ProgressListener& progress);

}  // namespace hippocrypt::app
