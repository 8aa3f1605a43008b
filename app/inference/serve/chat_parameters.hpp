#pragma once
// Reads the parameters of such a request, besides its messages or prompts.

#include "app/inference/serve/chat_request.hpp"

namespace hippocrypt::app {

Error wrong_parameter(std::string_view name, std::string_view rule);

/// `request` already has its messages or prompts. Errors: malformed.
Status read_chat_parameters(const nlohmann::json& body, const std::string& body_text,
                            ChatRequest& request);

}  // namespace hippocrypt::app
