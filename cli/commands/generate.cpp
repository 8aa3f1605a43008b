// hippocrypt generate: text behind a prompt, as it comes, or a table of answers.

#include <fmt/format.h>
#include <unistd.h>

#include <cstdint>
#include <iostream>
#include <mutex>
#include <optional>

#include "app/common/interrupt.hpp"
#include "app/inference/session/adapter_source.hpp"
#include "app/inference/text/conversation.hpp"
#include "base/file.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/decoding_flags.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/commands/task_commands.hpp"
#include "cli/support/interrupt_token.hpp"
#include "cli/support/line_reader.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/output.hpp"
#include "hippocrypt/model.hpp"
#include "model/files/open_weights.hpp"
#include "model/inference/json_schema.hpp"
#include "task/notes/origin_marks.hpp"
#include "task/notes/reading/text_file.hpp"

namespace hippocrypt::cli {
namespace {

using Json = nlohmann::ordered_json;

struct GenerateFlags {
  ModelOptions model;
  GenerateOptions options;
  ChatOptions start;
  std::string prompt, message;
  std::string prompt_file, conversation;  ///< files
  std::string thinking;                   ///< "on", "off" or empty
  bool chat = false;
  bool json = false;
  TableOptions table;
  task::Request request;  ///< holds the flags for decoding, and for how a table's rows are asked
  const CLI::App* command = nullptr;

  bool has(const char* flag) const { return command->count(flag) > 0; }

  bool is_chatting() const { return chat || !message.empty(); }
};

Result<std::string> read_user_text(const std::string& path, const GenerateFlags& flags) {
  HIPPOCRYPT_TRY(const std::string bytes, read_text_file(path, model::max_text_bytes));
  Result<std::string> text = notes::decode_part(bytes, {}, notes::decoding_of(flags.table.reading));
  if (!text) return text.error().with_detail(path + ": " + text.error().detail);
  return text;
}

/// Returns the flags with the contents of the files that they name.
Result<GenerateFlags> with_files_read(GenerateFlags flags) {
  if (!flags.conversation.empty()) {
    HIPPOCRYPT_TRY(const auto text, read_user_text(flags.conversation, flags));
    HIPPOCRYPT_TRY(flags.start.history, read_messages(text, flags.conversation));
    flags.message = std::move(flags.start.history.back().content);
    flags.start.history.pop_back();
  }
  if (!flags.prompt_file.empty()) {
    HIPPOCRYPT_TRY(flags.prompt, read_user_text(flags.prompt_file, flags));
  }
  if (!flags.request.schema_file.empty() && flags.table.input.empty()) {
    HIPPOCRYPT_TRY(flags.options.json_schema, model::read_schema_file(flags.request.schema_file));
  }
  return flags;
}

/// Finds mistakes before the model is opened, which may take long.
Status check_generate_flags(const GenerateFlags& flags) {
  const GenerateOptions& options = flags.options;
  if (flags.is_chatting() && options.sequences > 1) {
    return Error{Errc::invalid_config, "--batch is for prompts, not for conversations"};
  }
  if (!flags.is_chatting() && !flags.start.system.empty()) {
    return Error{Errc::invalid_config, "--system needs --chat or --message"};
  }
  if (!flags.is_chatting() && !flags.thinking.empty()) {
    return Error{Errc::invalid_config, "--thinking needs --chat, --message or --conversation"};
  }
  if (!flags.model.record_request.empty() && !flags.model.backend.starts_with("encrypted")) {
    return Error{Errc::invalid_config, "--record-request needs --backend encrypted"};
  }
  HIPPOCRYPT_TRY_VOID(with_changes({}, options.decoding));
  return {};
}

/// Prints streamed text, and begins a new line for each notice that interrupts it.
class StreamedAnswer {
 public:
  explicit StreamedAnswer(bool is_shown) : is_shown_{is_shown} {}

  /// Returns false if nobody reads any more.
  bool print(std::string_view text) {
    const std::lock_guard lock{mutex_};
    is_line_open_ = true;
    if (is_shown_) std::cout << text << std::flush;
    return std::cout.good();
  }

  void note(const Notice& notice) {
    const std::lock_guard lock{mutex_};
    if (is_shown_ && is_line_open_) std::cerr << '\n';
    is_line_open_ = false;
    print_notice(notice);
  }

  void end() {
    const std::lock_guard lock{mutex_};
    is_line_open_ = false;
    if (is_shown_) std::cout << std::endl;
  }

 private:
  std::mutex mutex_;  // The threads of a site's connections send notices too.
  bool is_shown_, is_line_open_ = false;
};

/// Answers one message, or the lines of standard input until it ends. Returns all answers and the
/// sum of their costs.
Result<Generation> converse(const GenerateFlags& flags, Model& opened, StreamedAnswer& streamed) {
  HIPPOCRYPT_TRY(Chat chat, opened.chat(flags.start));
  LineReader lines{STDIN_FILENO, interrupt_flag()};
  const bool typed = flags.chat && ::isatty(STDIN_FILENO) != 0;
  const auto next = [&]() -> std::optional<std::string> {
    if (typed) std::cerr << "> " << std::flush;
    return lines.next();
  };
  Generation all;
  for (auto message = flags.chat ? next() : flags.message; message;
       message = flags.chat ? next() : std::nullopt) {
    HIPPOCRYPT_TRY(const Generation answer, chat.send(*message, flags.options));
    streamed.end();
    all.is_input_cut |= answer.is_input_cut;
    all.origin = answer.origin;
    all.sequences.push_back(answer.sequences.front());
    all.prompt_tokens += answer.prompt_tokens;
    all.prompt_seconds += answer.prompt_seconds;
    all.steps += answer.steps;
    all.step_tokens += answer.step_tokens;
    all.step_seconds += answer.step_seconds;
  }
  return all;
}

void print_generation(const GenerateFlags& flags, const Generation& all, std::uint64_t bytes_up,
                      std::uint64_t bytes_down) {
  const double per_step = all.step_seconds / static_cast<double>(all.steps);
  const double per_token = all.step_seconds / static_cast<double>(all.step_tokens);
  if (flags.json) {
    Json outputs = Json::array();
    for (const Generation::Sequence& one : all.sequences) {
      outputs.push_back({{"text", one.text},
                         {"tokens", one.tokens},
                         {"finish", one.finish},
                         {"answer_cut", one.is_cut()}});
    }
    Json result{{"outputs", std::move(outputs)},
                {"input_cut", all.is_input_cut},
                {"prompt_tokens", all.prompt_tokens},
                {"prompt_seconds", all.prompt_seconds},
                {"steps", all.steps},
                {"seconds_per_step", per_step},
                {"seconds_per_token", per_token},
                {"bytes_up", bytes_up},
                {"bytes_down", bytes_down}};
    if (!all.origin.empty()) result[notes::origin_field] = all.origin;
    print_result(std::move(result));
    return;
  }
  std::string line =
      fmt::format("\nprompt: {} tokens, {:.3f} s", all.prompt_tokens, all.prompt_seconds);
  if (all.steps > 0) {
    line += fmt::format("; then {} tokens, {:.4f} s per token", all.step_tokens, per_token);
  }
  if (flags.options.sequences > 1 && all.steps > 0) {
    line += fmt::format(" ({} at a time, {:.4f} s per step)", flags.options.sequences, per_step);
  }
  const double up = static_cast<double>(bytes_up) / 1e6;
  const double down = static_cast<double>(bytes_down) / 1e6;
  std::cerr << line << fmt::format("; {:.1f} MB up, {:.1f} MB down\n", up, down);
}

Status generate_table(const GenerateFlags& flags) {
  for (const char* flag : {"--raw-prompt", "--system", "--thinking", "--context", "--cache-mib"}) {
    if (!flags.has(flag)) continue;
    return Error{Errc::invalid_config,
                 fmt::format("a table is written in the adapter's own format; leave out {}", flag)};
  }
  if (flags.table.input.find(' ') != std::string::npos && !is_there(flags.table.input))
    return Error{Errc::not_found, "there is no such file of notes; give a text with --prompt"};
  TableFlags table{flags.model, flags.table, flags.request};
  table.request.flags.type = task::generation_type().name;
  if (flags.json && !flags.has("--format") && flags.table.out == "-") table.table.format = "jsonl";
  table.table.batch = flags.has("--batch") ? flags.options.sequences : 0;
  if (flags.has("--max-tokens")) {
    table.request.flags.max_answer_tokens =
        static_cast<std::uint32_t>(std::min<std::size_t>(flags.options.max_tokens, UINT32_MAX));
  }
  return write_task_table(table);
}

/// An adapter that writes answers is asked as in a table, unless the user says otherwise. Any other
/// model samples, and so does one that is given a flag for sampling.
void take_defaults_of_adapter(GenerateFlags& flags) {
  const auto recorded = app::recorded_task(flags.model);  // Opening the model reports an error.
  const task::TaskConfig learned = recorded ? *recorded : task::TaskConfig{};
  const bool has_own_limit = learned.max_answer_tokens > 0;
  if (has_own_limit && !flags.has("--max-tokens"))
    flags.options.max_tokens = learned.max_answer_tokens;
  const bool wants_sampling =
      std::ranges::any_of(std::array{"--temperature", "--top-k", "--top-p", "--min-p", "--seed"},
                          [&](const char* flag) { return flags.has(flag); });
  const bool has_own_decoding = has_own_limit || !flags.table.input.empty();
  DecodingChanges& changes = flags.request.decoding;
  const bool searches = changes.contains("num_beams") && changes["num_beams"] > 1;
  if ((wants_sampling || !has_own_decoding) && !searches && !learned.decoding.samples())
    changes.insert({{"temperature", 0.8}, {"top_k", 40}, {"top_p", 0.95}});
}

Status generate(const GenerateFlags& given) {
  HIPPOCRYPT_TRY(GenerateFlags flags, with_files_read(given));
  take_defaults_of_adapter(flags);
  if (!flags.table.input.empty()) return generate_table(flags);
  flags.options.decoding = flags.request.decoding;
  flags.options.seed = flags.request.seed;
  flags.options.keeps_markup = flags.table.reading.markup == "keep";
  if (!flags.thinking.empty()) flags.options.thinking = flags.thinking == "on";
  HIPPOCRYPT_TRY_VOID(check_generate_flags(flags));
  const InterruptToken interrupt;
  flags.model.stop = flags.options.stop = interrupt.token();
  StreamedAnswer streamed{!flags.json};
  flags.model.on_notice = std::bind_front(&StreamedAnswer::note, &streamed);
  flags.start.cache_mib = flags.options.cache_mib;
  flags.options.on_text = [&streamed](std::string_view text) {
    return streamed.print(text) && !interrupt_flag().load();
  };
  HIPPOCRYPT_TRY_VOID(model::expect_decoder(flags.model.model, "generate or score text"));
  Result<Model> opening = Model::open(flags.model);
  if (!opening && opening.error().code == Errc::cancelled && flags.json) {
    Generation nothing;  // Scripts read a result, however early the command was stopped.
    nothing.sequences.assign(flags.options.sequences, {{}, {}, "interrupted"});
    print_generation(flags, nothing, 0, 0);
  }
  HIPPOCRYPT_TRY(Model opened, std::move(opening));
  HIPPOCRYPT_TRY(const Generation all, flags.is_chatting()
                                           ? converse(flags, opened, streamed)
                                           : opened.generate(flags.prompt, flags.options));
  if (!flags.is_chatting()) streamed.end();
  print_generation(flags, all, opened.bytes_sent(), opened.bytes_received());
  if (interrupt_flag().load()) return Error{Errc::cancelled, "stopped before the end of the text"};
  return {};
}

void add_answer_table_flags(CLI::App& command, GenerateFlags& flags, CLI::Option* notes) {
  const std::size_t others = command.get_options().size();
  add_output_flags(command, flags.table);
  command
      .add_option("--format", flags.table.format,
                  "Format of the table; default: by the output's name, or else csv")
      ->check(CLI::IsMember({"csv", "tsv", "jsonl", "json"}));
  add_answer_flags(command, flags.request.flags);
  add_note_flags(command, flags.table.reading);
  const std::vector<CLI::Option*> all = command.get_options();
  for (CLI::Option* option : std::span{all}.subspan(others)) {
    const std::string name = option->get_name();
    if (name != "--markup" && name != "--encoding") option->needs(notes);
  }
}

}  // namespace

void add_generate(CLI::App& app, int& exit_code) {
  CLI::App& command =
      *app.add_subcommand("generate", "Write an answer for each note, continue a prompt, or chat");
  auto& flags = set_work<GenerateFlags>(command, generate, exit_code);
  flags.command = &command;
  add_model_flags(command, flags.model);
  CLI::Option_group* source = command.add_option_group("prompt", "The input; give exactly one");
  source->add_option("--prompt", flags.prompt,
                     "Text to continue, or an input for an adapter that writes answers");
  source->add_option("--prompt-file", flags.prompt_file, "File with the text to continue");
  source->add_option("--message", flags.message, "User message for a chat model to answer");
  source->add_option(
      "--conversation", flags.conversation,
      "JSON file of messages, [{\"role\": \"user\", \"content\": \"...\"}, ...]; the last "
      "is answered");
  source->add_flag("--chat", flags.chat,
                   "Interactive chat: each line of standard input is a message");
  CLI::Option* notes = source->add_option(
      "notes", flags.table.input,
      "Notes to write a table of answers for, in any format that `notes check` reads");
  source->require_option(1);
  command.add_flag("--raw-prompt", flags.options.raw_prompt,
                   "Do not put the prompt into the template of the adapter's task");
  command.add_option("--system", flags.start.system, "System prompt of a chat");
  command
      .add_option("--thinking", flags.thinking,
                  "Thinking mode of a chat model; default: off, but Qwen3 and QwQ think unless "
                  "they have a task or a schema")
      ->check(CLI::IsMember({"on", "off"}));
  add_defaulted(command, "--context", flags.start.context,
                "Maximum length of a whole chat, in tokens")
      ->check(positive_number());
  add_defaulted(command, "--max-tokens", flags.options.max_tokens,
                "Maximum number of tokens to generate")
      ->check(positive_number());
  add_writing_flags(command, flags.request);
  add_defaulted(command, "--batch", flags.options.sequences,
                "Sequences to generate as one batch; a table takes 32, or 128 with a blind server, "
                "and of a prompt only the "
                "first is printed")
      ->check(CLI::Range(std::size_t{1}, std::size_t{4096}));
  add_defaulted(command, "--cache-mib", flags.options.cache_mib,
                "Memory limit of the KV cache, in MiB")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1} << 24));
  command.add_flag("--without-adapter", flags.model.without_adapter,
                   "Ask the base model with the adapter's prompt and decoding, for comparison");
  command.add_option("--record-request", flags.model.record_request,
                     "Write the first request to the blind server into this file, as it was sent");
  command.add_flag("--json", flags.json,
                   "Print the texts, timings and network traffic as JSON at the end");
  add_answer_table_flags(command, flags, notes);
  command.footer(
      "Text is streamed to standard output; timings and network traffic go to standard error.\n"
      "An adapter that writes answers has its own decoding and token limit, and other tables are "
      "greedy.\n"
      "Otherwise, and with any flag for sampling, the defaults are temperature 0.8, top-k 40 and "
      "top-p 0.95.\n"
      "After an interruption, the same command continues a table.\n"
      "Examples:\n"
      "  hippocrypt generate notes.csv --run summaries -o answers.csv\n"
      "  hippocrypt generate --model model.gguf --greedy --prompt 'The patient presents with'\n"
      "  hippocrypt generate --model model.gguf --chat --backend encrypted");
}

}  // namespace hippocrypt::cli
