// hippocrypt generate: text behind a prompt, as it comes, or a table of answers.

#include <fmt/format.h>
#include <unistd.h>

#include <cstdint>
#include <iostream>
#include <optional>

#include "base/file.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/commands/task_commands.hpp"
#include "cli/support/interrupt_token.hpp"
#include "cli/support/line_reader.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/output.hpp"
#include "common/interrupt.hpp"
#include "hippocrypt/model.hpp"
#include "inference/session/adapter_source.hpp"
#include "inference/text/conversation.hpp"
#include "inference/text/text_generator.hpp"
#include "model/files/open_weights.hpp"
#include "model/inference/json_schema.hpp"

namespace hippocrypt::cli {
namespace {

using Json = nlohmann::ordered_json;

struct GenerateFlags {
  ModelOptions model;
  GenerateOptions options{.temperature = 0.8, .top_k = 40, .top_p = 0.95};
  ChatOptions start;
  std::string prompt, message;
  std::string prompt_file, conversation, schema;  ///< files
  std::string thinking;                           ///< "on", "off" or empty
  bool chat = false;
  bool greedy = false;
  bool json = false;
  TableOptions table;
  task::TaskConfig asked;  ///< holds the flags that say how a table's rows are asked
  const CLI::App* command = nullptr;

  bool has(const char* flag) const { return command->count(flag) > 0; }

  bool is_chatting() const { return chat || !message.empty(); }
};

/// Returns the flags with the contents of the files that they name.
Result<GenerateFlags> with_files_read(GenerateFlags flags) {
  if (!flags.conversation.empty()) {
    HIPPOCRYPT_TRY(const auto text, read_text_file(flags.conversation, model::max_text_bytes));
    HIPPOCRYPT_TRY(flags.start.history, read_messages(text, flags.conversation));
    flags.message = std::move(flags.start.history.back().content);
    flags.start.history.pop_back();
  }
  if (!flags.prompt_file.empty()) {
    HIPPOCRYPT_TRY(flags.prompt, read_text_file(flags.prompt_file, model::max_text_bytes));
  }
  if (!flags.schema.empty()) {
    std::string& schema = flags.options.json_schema;
    HIPPOCRYPT_TRY(schema, read_text_file(flags.schema, model::max_schema_bytes));
    HIPPOCRYPT_TRY_VOID(model::json_automaton(schema, flags.schema));  // Errors name the file.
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
  const auto sampling =
      model::SamplingConfig::create({options.temperature, options.top_k, options.top_p});
  return sampling ? Status{} : Error{Errc::invalid_config, sampling.error().detail};
}

/// Ends the line of the streamed text, so that a warning about it begins a line of its own.
void end_answer(const GenerateFlags& flags, const Generation& answer) {
  if (!flags.json) std::cout << std::endl;
  if (app::was_closed_early(answer)) print_notice(app::closed_early_warning());
}

/// Answers one message, or the lines of standard input until it ends. Returns all answers and the
/// sum of their costs.
Result<Generation> converse(const GenerateFlags& flags, Model& opened) {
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
    end_answer(flags, answer);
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
    for (const auto& [text, tokens, finish] : all.sequences) {
      outputs.push_back({{"text", text}, {"tokens", tokens}, {"finish", finish}});
    }
    print_result({{"outputs", std::move(outputs)},
                  {"prompt_tokens", all.prompt_tokens},
                  {"prompt_seconds", all.prompt_seconds},
                  {"steps", all.steps},
                  {"seconds_per_step", per_step},
                  {"seconds_per_token", per_token},
                  {"bytes_up", bytes_up},
                  {"bytes_down", bytes_down}});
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
  for (const char* flag : {"--temperature", "--top-k", "--top-p", "--seed", "--raw-prompt",
                           "--system", "--thinking", "--context", "--cache-mib", "--schema"}) {
    if (!flags.has(flag)) continue;
    return Error{
        Errc::invalid_config,
        fmt::format("a table is written greedily and in the adapter's own format; leave out {}",
                    flag)};
  }
  if (flags.table.input.find(' ') != std::string::npos && !is_there(flags.table.input))
    return Error{Errc::not_found, "there is no such file of notes; give a text with --prompt"};
  TableFlags table{flags.model, flags.table, {.flags = flags.asked}};
  table.request.flags.type = task::generation_type().name;
  if (flags.json && !flags.has("--format") && flags.table.out == "-") table.table.format = "jsonl";
  table.table.batch = flags.has("--batch") ? flags.options.sequences : 0;
  if (flags.has("--max-tokens")) {
    table.request.flags.max_answer_tokens =
        static_cast<std::uint32_t>(std::min<std::size_t>(flags.options.max_tokens, UINT32_MAX));
  }
  return write_task_table(table);
}

/// An adapter that writes answers is asked as in a table, unless the user says otherwise.
void take_defaults_of_adapter(GenerateFlags& flags) {
  const auto learned = app::recorded_task(flags.model);  // Opening the model reports an error.
  if (!learned || !learned->writes_answers()) return;
  if (!flags.has("--max-tokens")) flags.options.max_tokens = learned->max_answer_tokens;
  flags.greedy |= !flags.has("--temperature") && !flags.has("--top-k") && !flags.has("--top-p") &&
                  !flags.has("--seed");
}

Status generate(const GenerateFlags& given) {
  if (!given.table.input.empty()) return generate_table(given);
  HIPPOCRYPT_TRY(GenerateFlags flags, with_files_read(given));
  take_defaults_of_adapter(flags);
  if (flags.greedy) flags.options.temperature = 0.0;
  if (!flags.thinking.empty()) flags.options.thinking = flags.thinking == "on";
  HIPPOCRYPT_TRY_VOID(check_generate_flags(flags));
  const InterruptToken interrupt;
  flags.model.stop = flags.options.stop = interrupt.token();
  flags.model.on_notice = [](const Notice& notice) {
    if (notice.code != "closed_early") print_notice(notice);  // end_answer prints that.
  };
  flags.start.cache_mib = flags.options.cache_mib;
  flags.options.on_text = [&given](std::string_view text) {
    if (!given.json) std::cout << text << std::flush;
    return !interrupt_flag().load() && std::cout.good();  // nobody may read any more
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
                                           ? converse(flags, opened)
                                           : opened.generate(flags.prompt, flags.options));
  if (!flags.is_chatting()) end_answer(flags, all);
  print_generation(flags, all, opened.bytes_sent(), opened.bytes_received());
  if (interrupt_flag().load()) return Error{Errc::cancelled, "stopped before the end of the text"};
  return {};
}

void add_sampling_flags(CLI::App& command, GenerateFlags& flags) {
  add_defaulted(command, "--temperature", flags.options.temperature,
                "Sampling temperature; 0 is greedy decoding");
  add_defaulted(command, "--top-k", flags.options.top_k,
                "Sample from the k likeliest tokens; 0: from all");
  add_defaulted(
      command, "--top-p", flags.options.top_p,
      "Sample from the likeliest tokens whose probabilities add up to this (nucleus sampling)");
  add_defaulted(command, "--seed", flags.options.seed, "Random seed for sampling");
  command.add_flag("--greedy", flags.greedy, "Greedy decoding: always take the likeliest token");
}

void add_answer_table_flags(CLI::App& command, GenerateFlags& flags, CLI::Option* notes) {
  const std::size_t others = command.get_options().size();
  add_output_flags(command, flags.table);
  command
      .add_option("--format", flags.table.format,
                  "Format of the table; default: by the output's name, or else csv")
      ->check(CLI::IsMember({"csv", "tsv", "jsonl", "json"}));
  add_answer_flags(command, flags.asked);
  add_note_flags(command, flags.table.reading);
  const std::vector<CLI::Option*> all = command.get_options();
  for (CLI::Option* option : std::span{all}.subspan(others)) option->needs(notes);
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
                  "Thinking mode of a chat model such as Qwen3; default: the model's own, but off "
                  "with --schema")
      ->check(CLI::IsMember({"on", "off"}));
  add_defaulted(command, "--context", flags.start.context,
                "Maximum length of a whole chat, in tokens")
      ->check(CLI::PositiveNumber);
  add_defaulted(command, "--max-tokens", flags.options.max_tokens,
                "Maximum number of tokens to generate")
      ->check(CLI::PositiveNumber);
  add_sampling_flags(command, flags);
  add_defaulted(command, "--batch", flags.options.sequences,
                "Sequences to generate as one batch; a table takes 32, or 128 with a blind server, "
                "and of a prompt only the "
                "first is printed")
      ->check(CLI::Range(std::size_t{1}, std::size_t{4096}));
  add_defaulted(command, "--cache-mib", flags.options.cache_mib,
                "Memory limit of the KV cache, in MiB")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t{1} << 24));
  command.add_option("--schema", flags.schema,
                     "File with a JSON Schema that the generated text must follow");
  command.add_option("--record-request", flags.model.record_request,
                     "Write the first request to the blind server into this file, as it was sent");
  command.add_flag("--json", flags.json,
                   "Print the texts, timings and network traffic as JSON at the end");
  add_answer_table_flags(command, flags, notes);
  command.footer(
      "Text is streamed to standard output; timings and network traffic go to standard error.\n"
      "An adapter that writes answers decodes greedily by default, up to its own token limit.\n"
      "After an interruption, the same command continues a table.\n"
      "Examples:\n"
      "  hippocrypt generate notes.csv --run summaries -o answers.csv\n"
      "  hippocrypt generate --model model.gguf --greedy --prompt 'The patient presents with'\n"
      "  hippocrypt generate --model model.gguf --chat --backend encrypted");
}

}  // namespace hippocrypt::cli
