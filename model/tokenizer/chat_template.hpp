#pragma once
// Renders conversations with a model's own Jinja template.
//
// The template never sees the text of a message. It gets a placeholder between the message's outer
// spaces, and the text is put in its place afterwards. So no note can steer the template, and the
// places where control tokens must not be read are known exactly.

#include <map>
#include <memory>

#include "model/tokenizer/chat.hpp"
#include "model/tokenizer/jinja/parser.hpp"

namespace hippocrypt::model {

/// It is immutable, and safe to use from several threads.
class ChatTemplate : public std::enable_shared_from_this<ChatTemplate> {
 public:
  struct Options {
    bool add_generation_prompt = true;
    bool thinking = false;
    std::string date = default_template_date;
  };
  /// Maps bos_token, eos_token and so on to the names of those tokens.
  using TokenRoles = std::map<std::string, std::string>;

  /// Tries the template on sample conversations. Errors: unsupported or mismatch, with a clause
  /// that says why it cannot be used.
  static Result<std::shared_ptr<const ChatTemplate>> create(std::string_view source,
                                                            const Tokenizer& tokenizer,
                                                            TokenRoles roles);

  /// A system message that the template would refuse or drop joins the first message. Errors:
  /// unsupported (the template fails, passes a limit, or does not write each message once).
  Result<RenderedChat> render(std::span<const ChatMessage> messages, const Options& options) const;

  /// Returns the control token that follows an answer, if there is one.
  std::optional<TokenId> end_token() const { return end_token_; }
  /// Returns the sorted tokens of the template that the tokenizer does not call special, like
  /// <think>.
  std::span<const TokenId> markers() const { return markers_; }
  bool can_think() const { return can_think_; }
  bool writes_date() const { return writes_date_; }

 private:
  ChatTemplate(jinja::Node parsed, TokenRoles roles)
      : parsed_{std::move(parsed)}, roles_{std::move(roles)} {}

  Result<RenderedChat> run(std::span<const ChatMessage> messages, const Options& options) const;
  Status try_prompts();
  Status find_markers(std::string_view source, const Tokenizer& tokenizer);
  Status find_end_token(const Tokenizer& tokenizer);

  jinja::Node parsed_;
  TokenRoles roles_;
  std::vector<TokenId> markers_;
  std::optional<TokenId> end_token_;
  std::string end_name_;
  bool takes_system_ = true, can_think_ = false, writes_date_ = false;
};

}  // namespace hippocrypt::model
