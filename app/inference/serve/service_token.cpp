#include "app/inference/serve/service_token.hpp"

#include <array>
#include <filesystem>

#include "app/inference/session/model_origin.hpp"
#include "app/inference/session/run_checkpoint.hpp"
#include "base/base64.hpp"
#include "base/file.hpp"
#include "base/random.hpp"
#include "base/secret_file.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "federation/adapter/adapter_statement.hpp"

namespace hippocrypt::app {

Status check_open_service(const PipelineModels& models) {
  for (const ModelSession* session : models.sessions()) {
    const ModelOptions& source = session->source();
    HIPPOCRYPT_TRY(const auto history, history_of_model(source));
    // A base model without a statement is taken to be public, but an adapter is not.
    const bool is_stated = source.adapter.empty() || federation::has_statement(source.adapter) ||
                           is_run_checkpoint(source.adapter);
    if (is_stated && status_of(history) == privacy::StatementStatus::confirmed) continue;
    return Error{Errc::invalid_config,
                 (source.adapter.empty() ? source.model : source.adapter) +
                     " has no confirmed privacy guarantee, so its answers may reveal notes to "
                     "every user of this machine; add --token-file FILE, which creates a token"};
  }
  return {};
}

Result<ServiceToken> ServiceToken::open(const std::string& file, const OnNotice& log) {
  if (std::error_code failure; !std::filesystem::exists(file, failure)) {
    std::array<std::uint8_t, 24> bytes{};
    SystemRandom{}.fill(bytes);
    HIPPOCRYPT_TRY(const bool is_new, create_secret_file(file, as_bytes(to_hex(bytes) + '\n')));
    if (is_new) log(Notice::info("token_created", "wrote a new token to " + file));
  }
  HIPPOCRYPT_TRY(const std::string text, read_text_file(file, 4096));
  const auto line =
      without_outer_spaces(std::string_view{text}.substr(0, text.find_first_of("\r\n")));
  if (line.size() < 16) {
    return Error{Errc::invalid_config, file +
                                           ": the token in its first line has fewer than 16 "
                                           "characters; delete the file to get a random one"};
  }
  ServiceToken token;
  token.hash_ = sha256(as_bytes(line));
  return token;
}

bool ServiceToken::accepts(std::string_view authorization) const {
  const std::string scheme = lower(cut_at(authorization, ' '));
  if (scheme == "bearer") return sha256(as_bytes(after_spaces(authorization))) == hash_;
  const std::string user_and_password = decode_base64(authorization).value_or("");
  std::string_view password = user_and_password;
  cut_at(password, ':');
  return scheme == "basic" && sha256(as_bytes(password)) == hash_;
}

}  // namespace hippocrypt::app
