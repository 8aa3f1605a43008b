// hippocrypt eval: how well a model knows a text or answers questions, or finds facts.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iostream>
#include <optional>
#include <utility>

#include "app/common/interrupt.hpp"
#include "app/inference/session/adapter_source.hpp"
#include "app/inference/session/model_session.hpp"
#include "app/inference/session/trained_columns.hpp"
#include "app/inference/text/text_scores.hpp"
#include "base/text_table.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/commands/open_session.hpp"
#include "cli/commands/read_input.hpp"
#include "cli/support/interrupt_token.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "hippocrypt/model.hpp"
#include "model/files/open_weights.hpp"
#include "model/inference/choice.hpp"
#include "model/inference/confidence.hpp"
#include "model/inference/question_file.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::cli {
namespace {

using Json = nlohmann::ordered_json;

struct PerplexityFlags {
  ModelOptions model;
  std::string text;
  notes::ReadOptions reading;
  std::optional<std::size_t> window;
  std::size_t batch_tokens = 2048;
  bool json = false;
};

/// Scores the texts while `progress` shows it. Errors: those of Model::score.
Result<Score> score_shown(const PerplexityFlags& flags, const std::vector<std::string>& texts,
                          Model& opened, Progress& progress, const std::stop_token& stop) {
  if (flags.window && (*flags.window < 2 || *flags.window > opened.context_length())) {
    return Error{Errc::invalid_config,
                 fmt::format("--window must be from 2 to {}, the model's context length",
                             opened.context_length())};
  }
  // With a blind server, a single window can take minutes.
  const bool in_percent = flags.model.backend.starts_with("encrypted") || !flags.model.site.empty();
  const auto steps = [in_percent](const ScoreOptions::Progress& now) {
    return in_percent ? static_cast<std::size_t>(100 * now.share_done) : now.windows_done;
  };
  ScoreOptions::Progress shown;
  const auto show = [&](const ScoreOptions::Progress& now) {
    if (now.share_done == 0) return progress.begin("perplexity", in_percent ? 100 : now.windows);
    if (steps(now) <= steps(shown)) return;
    progress.advance_tokens(steps(now) - steps(shown), now.tokens_done - shown.tokens_done);
    shown = now;
  };
  auto score = opened.score(texts, {flags.window.value_or(0), flags.batch_tokens, show, stop});
  if (score || score.error().code != Errc::out_of_range) return score;
  return Error{Errc::out_of_range, flags.text + ": " + score.error().detail};
}

struct ScoringTraffic {
  std::uint64_t up = 0, down = 0;
};

void print_perplexity(const PerplexityFlags& flags, const Score& report,
                      std::chrono::steady_clock::time_point begin, ScoringTraffic bytes,
                      Progress& progress) {
  const std::chrono::duration<double> time = std::chrono::steady_clock::now() - begin;
  const double per_token = time.count() / static_cast<double>(report.tokens);
  const std::size_t windows = report.window_mean_nll.size();
  progress.end(fmt::format("{} tokens, {:.4f} s per token", report.tokens, per_token));
  print_either(
      flags.json,
      {{"perplexity", report.perplexity()},
       {"mean_nll", report.mean_nll},
       {"tokens", report.tokens},
       {"predicted", report.predicted},
       {"windows", windows},
       {"window_mean_nll", report.window_mean_nll},
       {"seconds_per_token", per_token},
       {"bytes_up", bytes.up},
       {"bytes_down", bytes.down}},
      fmt::format("perplexity {:.4f}: {:.6f} nats per token, over {} of {} tokens in {} windows\n",
                  report.perplexity(), report.mean_nll, report.predicted, report.tokens, windows));
}

Status evaluate_answers(const PerplexityFlags& flags, std::span<const notes::Note> pairs) {
  if (flags.window)
    return Error{Errc::invalid_config,
                 "each answer is scored after its own input; leave out --window"};
  Progress progress{std::cerr, Progress::for_stderr()};
  HIPPOCRYPT_TRY(const auto session, open_session(flags.model, progress));
  const auto begin = std::chrono::steady_clock::now();
  progress.begin("perplexity of the answers", pairs.size());
  HIPPOCRYPT_TRY(const Score report,
                 app::score_answers(*session, pairs, progress, interrupt_flag()));
  print_perplexity(flags, report, begin,
                   {session->oracle().bytes_up(), session->oracle().bytes_down()}, progress);
  return {};
}

Status evaluate(const PerplexityFlags& flags) {
  const InterruptToken interrupt;
  const auto learned = app::recorded_task(flags.model);  // Opening the model reports an error.
  // An adapter with a prompt format of its own is scored in that format.
  const bool has_format = learned && type_of(*learned).has_key("format");
  notes::ReadOptions reading = flags.reading;
  if (has_format)
    app::take_trained_columns(flags.model, flags.text, app::TrainedColumns::input_and_answer,
                              reading);
  std::vector<notes::Note> pairs;
  const auto keep_pairs = [&](const notes::NoteFile& file) {
    if (has_format)
      std::ranges::remove_copy_if(file.notes, std::back_inserter(pairs), &notes::Note::is_plain);
    return Status{};
  };
  HIPPOCRYPT_TRY(const auto texts, read_input_texts(flags.text, reading, keep_pairs));
  if (!pairs.empty()) return evaluate_answers(flags, pairs);
  if (has_format) {
    print_notice(
        Notice::warning("other_task",
                        "the adapter was trained to write answers, but these texts have none and "
                        "are scored as plain text; name their column with --answer"));
  }
  Progress progress{std::cerr, Progress::for_stderr()};
  ModelOptions options = reporting_to(progress, flags.model);
  options.stop = interrupt.token();
  progress.show({"opening the model"});
  HIPPOCRYPT_TRY_VOID(model::expect_decoder(flags.model.model, "generate or score text"));
  HIPPOCRYPT_TRY(Model opened, Model::open(options));
  progress.hide();
  const auto begin = std::chrono::steady_clock::now();
  HIPPOCRYPT_TRY(const Score report, score_shown(flags, texts, opened, progress, options.stop));
  print_perplexity(flags, report, begin, {opened.bytes_sent(), opened.bytes_received()}, progress);
  return {};
}

void add_eval_perplexity(CLI::App& eval, int& exit_code) {
  CLI::App& command =
      *eval.add_subcommand("perplexity", "Measure a model's perplexity on a text or on notes");
  auto& flags = set_work<PerplexityFlags>(command, evaluate, exit_code);
  add_model_flags(command, flags.model);
  add_required(command, "--text", flags.text,
               "A plain text file, or notes in any format that `notes check` reads")
      ->type_name("FILE");
  command.add_option(
      "--window", flags.window,
      "Tokens per window; default: 512, or the model's context length if that is less");
  add_defaulted(command, "--batch-tokens", flags.batch_tokens,
                "Maximum tokens per batch; a batch holds at least one window")
      ->check(CLI::Range(std::size_t{1}, std::size_t{1} << 20));
  command.add_flag("--json", flags.json, "Print the result as JSON");
  add_note_flags(command, flags.reading);
  command.footer(
      "Each text is cut into windows, which do not overlap or see each other; the first token "
      "of\neach is not predicted. All notes of a file are scored, the held-out ones and the "
      "others.\nWith an adapter for generation, only the answers are scored, in its own format.\n"
      "Example:\n"
      "  hippocrypt eval perplexity --model model.gguf --text notes.jsonl --backend encrypted");
}

struct ChoiceFlags {
  ModelOptions model;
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
    print_result(document);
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
    std::cout << fmt::format("{} questions were truncated at the beginning to fit the context\n",
                             cut);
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
  std::vector<std::uint32_t> previous;
  const auto encode = [&](std::string_view text) {
    auto tokens = session->encode(text);
    if (!tokens) return tokens;
    const auto own =
        std::mismatch(tokens->begin(), tokens->end(), previous.begin(), previous.end());
    encoded += static_cast<std::size_t>(tokens->end() - own.first);
    previous = *tokens;
    return tokens;
  };
  std::size_t shown = 0;
  const auto show = [&](std::size_t done) {
    progress.advance_tokens(done - std::exchange(shown, done), std::exchange(encoded, 0));
    return !interrupted.load();
  };
  progress.begin("choice", questions.size());
  HIPPOCRYPT_TRY(const auto scored,
                 model::score_questions(decoder, session->config(), questions, encode,
                                        {.batch_tokens = flags.batch_tokens}, show));
  progress.end(fmt::format("{} questions", questions.size()));
  print(flags, questions, scored, session->oracle());
  return {};
}

void add_eval_choice(CLI::App& eval, int& exit_code) {
  CLI::App& command =
      *eval.add_subcommand("choice", "Measure a model's accuracy on multiple-choice questions");
  auto& flags = set_work<ChoiceFlags>(command, evaluate, exit_code);
  add_model_flags(command, flags.model);
  add_required(command, "--data", flags.data, "File of questions: JSON Lines, a JSON list or CSV");
  add_defaulted(command, "--format", flags.format,
                "Layout of the questions: medqa, pubmedqa, medmcqa (medmcqa-from-0 or "
                "medmcqa-from-1 to say how answers are numbered), or auto to detect it");
  add_choice(command, "--by", flags.by,
             "Score of an option: the mean or the sum of its tokens' log-likelihoods",
             {"mean", "sum"});
  add_defaulted(command, "--limit", flags.limit,
                "Number of questions to use, from the first; 0: all");
  add_defaulted(command, "--batch-tokens", flags.batch_tokens,
                "Maximum tokens per batch; a batch holds at least one question")
      ->check(CLI::Range(std::size_t{1}, std::size_t{1} << 20));
  command.add_flag("--json", flags.json, "Print the result as JSON");
  command.footer(
      "Nothing is generated: each option is scored as the answer to the question.\n"
      "Example:\n"
      "  hippocrypt eval choice --model model.gguf --data data/questions/medical.jsonl");
}

}  // namespace

void add_eval(CLI::App& app, int& exit_code) {
  CLI::App& command = add_group(
      app, "eval", "Evaluate a model: perplexity, multiple choice, extraction, classification");
  add_eval_perplexity(command, exit_code);
  add_eval_choice(command, exit_code);
  add_eval_tasks(command, exit_code);
}

}  // namespace hippocrypt::cli
