// hippocrypt eval: how well a model knows a text or answers questions, or finds facts.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <iostream>
#include <utility>

#include "app/common/interrupt.hpp"
#include "app/common/text_table.hpp"
#include "app/inference/model_session.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/commands/open_session.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "model/inference/choice.hpp"
#include "model/inference/confidence.hpp"
#include "model/inference/perplexity.hpp"
#include "model/inference/question_file.hpp"
#include "model/inference/text_documents.hpp"

namespace hippocrypt::cli {
namespace {

using Json = nlohmann::ordered_json;

/// Is told how many items are done, and says whether to go on. `tokens_of` returns the tokens of
/// the items from one count to the next.
std::function<bool(std::size_t)> showing(
    Progress& progress, const std::atomic<bool>& interrupted,
    const std::function<std::size_t(std::size_t, std::size_t)>& tokens_of) {
  return [&progress, &interrupted, tokens_of, shown = std::size_t{0}](std::size_t done) mutable {
    progress.advance_tokens(done - shown, tokens_of(shown, done));
    shown = done;
    return !interrupted.load();
  };
}

struct PerplexityFlags {
  ModelFlags model;
  std::string text;
  std::size_t window = 512;
  std::size_t batch_tokens = 2048;
  bool json = false;
};

Status check(const PerplexityFlags& flags, const model::ModelConfig& config) {
  if (flags.window >= 2 && flags.window <= config->max_context) return {};
  return Error{Errc::invalid_config,
               fmt::format("--window must be from 2 to {}, the model's longest sequence",
                           config->max_context)};
}

Result<std::vector<model::Tokens>> windows_of(const PerplexityFlags& flags,
                                              const ModelSession& session) {
  HIPPOCRYPT_TRY(const auto texts, model::read_documents(flags.text));
  std::vector<model::Tokens> documents;
  for (const std::string& text : texts) {
    HIPPOCRYPT_TRY(auto tokens, session.bundle().tokenizer.encode(text));
    documents.push_back(std::move(tokens));
  }
  auto windows = model::windows_of(documents, flags.window, session.start_token());
  if (windows.empty()) return Error{Errc::out_of_range, flags.text + ": too short to predict"};
  return windows;
}

Status evaluate(const PerplexityFlags& flags) {
  const std::atomic<bool>& interrupted = install_interrupt_handler();
  Progress progress{std::cerr, Progress::for_stderr()};
  HIPPOCRYPT_TRY(const auto session, open_session(flags.model, progress));
  HIPPOCRYPT_TRY_VOID(check(flags, session->config()));
  HIPPOCRYPT_TRY(const auto windows, windows_of(flags, *session));
  const auto tokens_of = [&windows](std::size_t first, std::size_t end) {
    std::size_t tokens = 0;
    for (std::size_t i = first; i < end; ++i) tokens += windows[i].size();
    return tokens;
  };
  progress.begin("perplexity", windows.size());
  const auto begin = std::chrono::steady_clock::now();
  HIPPOCRYPT_TRY(const model::PerplexityReport report,
                 model::perplexity(session->transformer(), session->adapter(), windows,
                                   flags.batch_tokens, showing(progress, interrupted, tokens_of)));
  const std::chrono::duration<double> time = std::chrono::steady_clock::now() - begin;
  const double per_token = time.count() / static_cast<double>(report.tokens);
  progress.end(fmt::format("{} tokens, {:.4f} s per token", report.tokens, per_token));
  print_either(
      flags.json,
      {{"perplexity", report.perplexity()},
       {"mean_nll", report.mean_nll},
       {"tokens", report.tokens},
       {"predicted", report.predicted},
       {"windows", windows.size()},
       {"window_mean_nll", report.window_mean_nll},
       {"seconds_per_token", per_token},
       {"bytes_up", session->oracle().bytes_up()},
       {"bytes_down", session->oracle().bytes_down()}},
      fmt::format("perplexity {:.4f}: {:.6f} nats per token, over {} of {} tokens in {} windows\n",
                  report.perplexity(), report.mean_nll, report.predicted, report.tokens,
                  windows.size()));
  return {};
}

void add_eval_perplexity(CLI::App& eval, int& exit_code) {
  CLI::App& command = *eval.add_subcommand("perplexity", "How well a model predicts texts");
  auto& flags = set_work<PerplexityFlags>(command, evaluate, exit_code);
  add_model_flags(command, flags.model);
  add_required(command, "--text", flags.text,
               "A text file, or a .jsonl file with a \"text\" in each line");
  add_defaulted(command, "--window", flags.window, "Tokens in a window");
  add_defaulted(command, "--batch-tokens", flags.batch_tokens,
                "Most tokens of the windows in one pass, which takes at least one window")
      ->check(CLI::Range(std::size_t{1}, std::size_t{1} << 20));
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "Windows do not overlap or see each other; the first token of each is not predicted.\n"
      "Example:\n"
      "  hippocrypt eval perplexity --model model.gguf --text notes.jsonl --oracle encrypted");
}

struct ChoiceFlags {
  ModelFlags model;
  std::string data;
  std::string format = "auto";
  std::string by = "mean";
  std::size_t limit = 0;
  std::size_t batch_tokens = 2048;
  bool json = false;
};

Result<std::vector<model::Question>> questions_of(const ChoiceFlags& flags) {
  HIPPOCRYPT_TRY(const model::QuestionFormat format, model::question_format(flags.format));
  HIPPOCRYPT_TRY(auto questions, model::read_questions(flags.data, format));
  if (flags.limit > 0 && flags.limit < questions.size()) questions.resize(flags.limit);
  return questions;
}

Json to_json(const model::Tally& tally) {
  const model::Interval interval = model::wilson_interval(tally.right, tally.total);
  return {{"accuracy", tally.accuracy()},
          {"low", interval.low},
          {"high", interval.high},
          {"right", tally.right},
          {"questions", tally.total}};
}

std::string accuracy_text(const model::Tally& tally) {
  const model::Interval interval = model::wilson_interval(tally.right, tally.total);
  return fmt::format("{:.1f} % ({:.1f} to {:.1f})", 100.0 * tally.accuracy(), 100.0 * interval.low,
                     100.0 * interval.high);
}

void print(const ChoiceFlags& flags, const std::vector<model::Question>& questions,
           const std::vector<model::ScoredQuestion>& scored, const OracleSession& oracle) {
  const bool by_mean = flags.by == "mean";
  const auto sum = model::tally(questions, scored, model::ChoiceBy::sum);
  const auto mean = model::tally(questions, scored, model::ChoiceBy::mean);
  const model::ChoiceTally& decided = by_mean ? mean : sum;
  const auto cut = static_cast<std::size_t>(
      std::count_if(scored.begin(), scored.end(), [](const auto& one) { return one.cut; }));
  if (flags.json) {
    Json document = to_json(decided.overall);
    document["decided_by"] = flags.by;
    document["accuracy_by_sum"] = sum.overall.accuracy();
    document["accuracy_by_mean"] = mean.overall.accuracy();
    document["cut"] = cut;
    document["subjects"] = Json::object();
    for (const auto& [name, tally] : decided.subjects) document["subjects"][name] = to_json(tally);
    document["bytes_up"] = oracle.bytes_up();
    document["bytes_down"] = oracle.bytes_down();
    print_json(std::cout, document);
    return;
  }
  TextTable table{
      {{"subject"}, {"questions", Align::right}, {"right", Align::right}, {"accuracy (95 %)"}}};
  const auto row = [&](const std::string& name, const model::Tally& tally) {
    table.add_row(
        {name, std::to_string(tally.total), std::to_string(tally.right), accuracy_text(tally)});
  };
  for (const auto& [name, tally] : decided.subjects) row(name, tally);
  row("all", decided.overall);
  std::cout << table.str()
            << fmt::format(
                   "decided by the {} log-likelihood of the options' tokens; by the {}: {}\n",
                   by_mean ? "mean" : "summed", by_mean ? "sum" : "mean",
                   accuracy_text((by_mean ? sum : mean).overall));
  if (cut > 0)
    std::cout << fmt::format("{} questions were cut at the beginning to fit the context\n", cut);
}

Status evaluate(const ChoiceFlags& flags) {
  HIPPOCRYPT_TRY(const auto questions, questions_of(flags));
  const std::atomic<bool>& interrupted = install_interrupt_handler();
  Progress progress{std::cerr, Progress::for_stderr()};
  HIPPOCRYPT_TRY(const auto session, open_session(flags.model, progress));
  const model::Decoder decoder = session->decoder(session->config()->max_context);
  // Questions are encoded just before they are scored, once with each option. What a text shares
  // with the one before it is computed once, and so counts once.
  std::size_t encoded = 0;
  model::Tokens previous;
  const auto encode = [&](std::string_view text) {
    auto tokens = session->encode(text);
    if (!tokens) return tokens;
    const auto own =
        std::mismatch(tokens->begin(), tokens->end(), previous.begin(), previous.end());
    encoded += static_cast<std::size_t>(tokens->end() - own.first);
    previous = *tokens;
    return tokens;
  };
  const auto tokens_of = [&encoded](std::size_t, std::size_t) { return std::exchange(encoded, 0); };
  progress.begin("choice", questions.size());
  HIPPOCRYPT_TRY(const auto scored,
                 model::score_questions(decoder, session->config(), questions, encode,
                                        {.batch_tokens = flags.batch_tokens},
                                        showing(progress, interrupted, tokens_of)));
  progress.end(fmt::format("{} questions", questions.size()));
  print(flags, questions, scored, session->oracle());
  return {};
}

void add_eval_choice(CLI::App& eval, int& exit_code) {
  CLI::App& command =
      *eval.add_subcommand("choice", "How many multiple-choice questions it answers");
  auto& flags = set_work<ChoiceFlags>(command, evaluate, exit_code);
  add_model_flags(command, flags.model);
  add_required(command, "--data", flags.data, "Questions: JSON Lines, a JSON list or CSV");
  add_defaulted(command, "--format", flags.format,
                "medqa, pubmedqa or medmcqa (medmcqa-from-0 or medmcqa-from-1 where the file "
                "does not show what its answers count from); auto: by the keys of the first "
                "question");
  add_choice(command, "--by", flags.by,
             "What decides: the mean log-likelihood of an option's tokens, or the sum",
             {"mean", "sum"});
  add_defaulted(command, "--limit", flags.limit, "Only the first questions; 0: all");
  add_defaulted(command, "--batch-tokens", flags.batch_tokens,
                "Most tokens of the questions in one pass, which takes at least one question")
      ->check(CLI::Range(std::size_t{1}, std::size_t{1} << 20));
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "Nothing is generated: each option is scored as the answer to the question.\n"
      "Example:\n"
      "  hippocrypt eval choice --model model.gguf --data data/questions/medical.jsonl");
}

}  // namespace

void add_eval(CLI::App& app, int& exit_code) {
  CLI::App& command = add_group(app, "eval", "Measure a model on texts, questions or facts");
  add_eval_perplexity(command, exit_code);
  add_eval_choice(command, exit_code);
  add_eval_extraction(command, exit_code);
}

}  // namespace hippocrypt::cli
