#include "app/inference/text/typed_prompt.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "task/config/task_type.hpp"
#include "task/example.hpp"
#include "task/generation/task_prompt.hpp"
#include "task/notes/reading/markup.hpp"

namespace hippocrypt::app {
namespace {

Result<model::ChatStyle> style_of(const model::ModelBundle& bundle) {
  const auto& style = bundle.chat;
  if (!style) {
    return Error{Errc::unsupported, bundle.name +
                                        ": the model has no chat template, so it was not made for "
                                        "conversations; use --prompt"};
  }
  if (style->refusal.empty()) return *style;
  return Error{Errc::unsupported, bundle.name + ": " + style->refusal};
}

Result<notes::Role> role_of_message(const model::ChatMessage& message) {
  for (const auto role : {notes::Role::system, notes::Role::user, notes::Role::assistant}) {
    if (message.role == to_string(role)) return role;
  }
  return Error{Errc::malformed, "a message has an unknown role; use system, user or assistant"};
}

Result<notes::Note> note_of_messages(const task::Messages& messages, bool keeps_markup) {
  notes::Note note;
  notes::NoteFileReport unused;
  for (const model::ChatMessage& message : messages) {
    HIPPOCRYPT_TRY(const notes::Role role, role_of_message(message));
    std::string text{task::after_byte_order_mark(message.content)};
    if (!keeps_markup && role != notes::Role::assistant && !notes::convert_markup(text, unused)) {
      return Error{Errc::malformed,
                   "the RTF or HTML of the input cannot be converted; give it as plain text"};
    }
    if (role != notes::Role::system || !after_spaces(text).empty())
      note.turns.push_back({role, std::move(text)});
  }
  return note;
}

}  // namespace

Status expect_chat_format(const task::TextWriter& writer) {
  if (!writer.codec().task.writes_answers())
    HIPPOCRYPT_TRY_VOID(style_of(writer.task_model().bundle()));
  return {};
}

Result<task::Prompt> prompt_of_messages(const task::TextWriter& writer,
                                        const task::Messages& messages,
                                        const GenerateOptions& options) {
  const task::TextCodec& codec = writer.codec();
  const task::TaskModel& opened = writer.task_model();
  // A schema allows no thinking block, so the model is told that it has none.
  std::optional<bool> thinking = options.thinking;
  if (!thinking && !options.json_schema.empty()) thinking = false;
  if (opened.task().writes_answers()) {
    HIPPOCRYPT_TRY(const notes::Note note, note_of_messages(messages, options.keeps_markup));
    task::Messages asked = task::last_exchange(note, codec.task).asked;
    if (asked.empty()) asked = messages;  // A chat answers a blank message too.
    return task::prompt_before_answer(codec, asked, opened.config()->max_context, thinking);
  }
  if (codec.task.writes_answers()) {
    HIPPOCRYPT_TRY(auto tokens, task::whole_prompt(codec, messages, thinking));
    return task::Prompt{.tokens = std::move(tokens), .wants_answer = true};
  }
  HIPPOCRYPT_TRY(const model::ChatStyle style, style_of(opened.bundle()));
  HIPPOCRYPT_TRY(const model::RenderedChat text, render_chat(style, messages, true, thinking));
  HIPPOCRYPT_TRY(auto tokens, encode_chat(codec.tokenizer, text));
  return task::Prompt{std::move(tokens)};
}

Result<task::Prompt> prompt_of_text(const task::TextWriter& writer, std::string_view text,
                                    const GenerateOptions& options, std::vector<Notice>& notices) {
  const task::TextCodec& codec = writer.codec();
  const bool is_message = codec.task.writes_answers() && !options.raw_prompt;
  const bool is_empty = is_message ? after_spaces(text).empty()
                                   : text.empty() && codec.tokenizer.parts().prefix.empty();
  if (is_empty) return Error{Errc::invalid_config, "the prompt is empty"};
  if (is_message) return prompt_of_messages(writer, {{"user", std::string{text}}}, options);
  if (options.raw_prompt) {
    HIPPOCRYPT_TRY(auto tokens, codec.start_with(text));
    return task::Prompt{std::move(tokens)};
  }
  task::TaskPrompt asked = task::prompt_for_task(writer.task_model(), text);
  notices = std::move(asked.messages);
  HIPPOCRYPT_TRY(auto tokens, codec.after_examples(asked.text));
  return task::Prompt{std::move(tokens)};
}

std::vector<Notice> chat_warnings(const task::TaskConfig& learned) {
  if (!type_of(learned).has_answers || learned.writes_answers()) return {};
  return {Notice::warning("other_task",
                          fmt::format("the adapter was trained for {}, and not on conversations; "
                                      "`hippocrypt {}` asks it in its own format",
                                      learned.type, type_of(learned).command))};
}

std::vector<Notice> cut_warnings(const Generation& generation, const task::TaskConfig& learned) {
  using model::FinishReason;
  const auto has = [&generation](FinishReason reason) {
    return std::ranges::any_of(generation.sequences, [reason](const auto& one) {
      return one.finish == to_string(reason);
    });
  };
  std::vector<Notice> warnings;
  if (generation.is_input_cut) {
    warnings.push_back(Notice::warning(
        "long_prompt", fmt::format("the adapter was trained on inputs of up to {} tokens, so the "
                                   "middle of this one is left out, or its oldest turns",
                                   learned.window)));
  }
  if (has(FinishReason::length)) {
    warnings.push_back(Notice::warning(
        "closed_early",
        "an answer was closed early to fit the token limit, so it fits the schema but may be "
        "incomplete; allow more tokens (--max-tokens), or shorten the prompt if the context is "
        "full"));
  }
  if (learned.writes_answers() && (has(FinishReason::max_tokens) || has(FinishReason::context))) {
    warnings.push_back(Notice::warning(
        "answer_cut",
        "the answer reached the token limit, so it is cut; allow more tokens (--max-tokens), or "
        "shorten the prompt if the context is full"));
  }
  if (has(FinishReason::loop)) {
    warnings.push_back(Notice::warning(
        "loop_cut",
        "the answer began to repeat itself, so it ends before the repeats and may be incomplete; "
        "--no-loop-guard shows all of it"));
  }
  return warnings;
}

}  // namespace hippocrypt::app
