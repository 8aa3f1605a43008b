// Chooses how prompts are written for the model, and where its answers begin.

#include <fmt/ranges.h>

#include "app/drafting/steps.hpp"
#include "app/settings/factor_setting.hpp"
#include "app/settings/recipe.hpp"
#include "base/utc_time.hpp"
#include "model/files/open_weights.hpp"
#include "model/files/token_rows.hpp"
#include "model/source/open_model.hpp"
#include "model/tokenizer/chat_template.hpp"
#include "task/config/task_type.hpp"
#include "task/generation/invocation.hpp"

namespace hippocrypt::app {
namespace {

/// Plain text is a remedy only if it ends with another token than a turn does.
bool cannot_end_turn(const std::string& spec, const model::ModelText& text,
                     const model::ChatStyle& style) {
  const auto end = style.own ? style.own->end_token() : end_of_turn(style, text.tokenizer);
  if (!end || !text.special.eos || *end == *text.special.eos) return false;
  const model::TokenizerParts& parts = text.tokenizer.parts();
  std::vector<model::TokenId> others = parts.unused;
  for (const auto* tokens : {&parts.specials, &parts.added}) {
    for (const auto& token : *tokens) others.push_back(token.id);
  }
  // It does no harm if the model confuses two tokens that both end a text.
  std::erase(others, *text.special.eos);
  // The distance is 0.014 in the base model SmolLM2-135M, and about 0.15 in its chat model and in
  // SmolLM3. A model that names the token as an end is believed unless the rows are nearly equal.
  const bool is_named_end = std::ranges::count(text.special.ends, *end) > 0;
  return model::is_untrained_token(spec, *end, others, is_named_end ? 0.002 : 0.05);
}

/// The recipe gives an activated adapter more rounds, which are cheap unless they cross a server.
void keep_rounds_of_sent_steps(const federation::FederationConfig& draft, DraftOptions& options) {
  const bool steps_are_sent = !draft.encryption.is_automatic() && draft.encryption.uses_server() &&
                              draft.adapter.last_blocks() == 0;
  const bool is_open = options.rounds.is_open() && options.setting("run.rounds").empty();
  if (steps_are_sent && is_open && follows_answer_recipe(draft))
    options.rounds = DraftNumber::counted(usual_rounds(draft.training.effort));
}

}  // namespace

Status choose_prompt_format(DraftOptions& options, const OnNotice& note) {
  task::TaskConfig& task = options.task;
  const std::string chosen = options.setting("task.format");
  if (!type_of(task).has_key("format") || chosen == "plain") return {};
  const auto text = model::open_model_text(options.model);
  if (!text) return {};  // Whoever opens the model says what is wrong with it.
  const auto& style = text->chat;
  if (!style) task.format = task::PromptFormat::plain;
  if (!style || task_of_start(options).type == task.type) return {};
  if (!style->refusal.empty()) return Error{Errc::invalid_config, style->refusal};
  if (cannot_end_turn(options.model, *text, *style)) {
    const std::string effect = chosen.empty()
                                   ? "the task uses plain prompts (task.format = \"plain\")"
                                   : "its answers may never end; use task.format = \"plain\"";
    if (note)
      note(Notice::warning(
          "untrained_end",
          "the end-of-turn token of this model's chat template is untrained, so " + effect));
    if (chosen.empty()) task.format = task::PromptFormat::plain;
  }
  if (task.format == task::PromptFormat::chat && style->own && style->own->writes_date())
    task.chat_date = iso_time_now().substr(0, 10);
  return {};
}

Status add_invocation(const federation::FederationConfig& draft, DraftOptions& options) {
  HIPPOCRYPT_TRY(const auto text, model::open_model_text(draft.model.path.string()));
  const task::TextCodec codec{.tokenizer = text.tokenizer,
                              .special = text.special,
                              .chat = text.chat,
                              .task = draft.task,
                              .is_encoder = model::is_encoder(options.model)};
  HIPPOCRYPT_TRY(const task::TokenIds tokens, task::find_invocation(codec));
  options.settings.push_back(fmt::format("adapter.invocation_tokens={}", tokens));
  keep_rounds_of_sent_steps(draft, options);
  return {};
}

}  // namespace hippocrypt::app
