// hippocrypt pretrain: a small Llama from random weights, in plaintext, on notes that are nobody's.

#include <fmt/format.h>

#include <iostream>

#include "base/owner_only.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/read_input.hpp"
#include "cli/support/note_flags.hpp"
#include "cli/support/output.hpp"
#include "cli/support/progress.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "model/core/decoder_family.hpp"
#include "model/files/hf_model.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/tokenizer/tokenizer_json.hpp"
#include "model/training/pretrain.hpp"
#include "model/transformer/transformer.hpp"
#include "task/notes/note_file.hpp"
#include "task/notes/prompt_pair.hpp"

namespace hippocrypt::cli {
namespace {

struct PretrainFlags {
  std::vector<std::string> notes;
  hippocrypt::notes::ReadOptions reading;
  std::string tokenizer;
  std::string out;
  model::ModelLiteral shape{.hidden = 128,
                            .blocks = 4,
                            .heads = 4,
                            .kv_heads = 2,
                            .head_dim = 0,
                            .ffn = 384,
                            .max_context = 256};
  model::PretrainOptions options;
  bool untied = false;
  std::string loss = "all";
  std::string attention = "softmax";
  bool json = false;
};

struct Corpus {
  std::vector<model::PretrainSequence> train, heldout;
  std::size_t train_tokens = 0;
  privacy::ModelHistory history;  ///< is empty for public notes that no model has touched
};

/// A prompt and its completion are tokenised apart, as hospitals do when they go on from here.
Result<model::PretrainSequence> sequence_of(const notes::Note& note, const PretrainFlags& flags,
                                            const model::Tokenizer& tokenizer, model::TokenId bos,
                                            model::TokenId eos) {
  model::PretrainSequence sequence{.tokens = {bos}};
  const notes::PromptPair pair = notes::prompt_pair(note);
  if (!pair.prompt.empty()) {
    HIPPOCRYPT_TRY(const auto prompt, tokenizer.encode(pair.prompt));
    sequence.tokens.insert(sequence.tokens.end(), prompt.begin(), prompt.end());
    if (flags.loss == "completion") sequence.given = sequence.tokens.size();
  }
  const std::string text = note.turns.empty() ? pair.completion : notes::whole_text(note);
  HIPPOCRYPT_TRY(const auto ids, tokenizer.encode(text));
  sequence.tokens.insert(sequence.tokens.end(), ids.begin(), ids.end());
  sequence.tokens.push_back(eos);
  sequence.tokens.resize(std::min(sequence.tokens.size(), flags.shape.max_context));
  return sequence;
}

Result<Corpus> read_corpus(const PretrainFlags& flags, const model::Tokenizer& tokenizer,
                           model::TokenId bos, model::TokenId eos) {
  Corpus corpus;
  for (const auto& path : flags.notes) {
    HIPPOCRYPT_TRY(const auto file, read_input_notes(path, flags.reading));
    HIPPOCRYPT_TRY_VOID(add_origins("pretrain", path, file, corpus.history));
    for (const auto& note : file.notes) {
      HIPPOCRYPT_TRY(auto sequence, sequence_of(note, flags, tokenizer, bos, eos));
      if (sequence.given >= sequence.tokens.size()) continue;  // the prompt alone is too long
      const bool train = note.split == notes::Split::train;
      if (train) corpus.train_tokens += sequence.tokens.size();
      (train ? corpus.train : corpus.heldout).push_back(std::move(sequence));
    }
  }
  return corpus;
}

/// Mean nats a token over the patients that training has not seen; NaN without any.
Result<double> heldout_loss(const model::Model& trained, const Corpus& corpus) {
  model::PlainFp32Oracle oracle{trained.base, 2};
  const model::Transformer transformer{trained.config, trained.client, oracle};
  double sum = 0;
  std::size_t predicted = 0;
  for (std::size_t next = 0; next < corpus.heldout.size();) {
    model::Batch batch;
    while (next < corpus.heldout.size() && batch.tokens.size() < 4096) {
      model::add_to_batch(batch, corpus.heldout[next++], 1);
    }
    HIPPOCRYPT_TRY(const auto report, transformer.evaluate(batch, nullptr));
    sum += report.weighted_nll;
    predicted += report.predicted;
  }
  return sum / static_cast<double>(predicted);
}

/// The same vocabulary, whose file says that texts begin with `bos`, as they did here.
Result<model::Tokenizer> beginning_with(const model::Tokenizer& tokenizer, model::TokenId bos) {
  model::TokenizerParts parts = tokenizer.parts();
  parts.prefix = {bos};
  return model::Tokenizer::create(std::move(parts));
}

Status pretrain(const PretrainFlags& flags) {
  HIPPOCRYPT_TRY(const auto tokenizer, model::read_tokenizer_json(flags.tokenizer));
  const auto bos = tokenizer.special("<|bos|>");
  const auto eos = tokenizer.special("<|eos|>");
  if (!bos || !eos) {
    return Error{Errc::invalid_config,
                 flags.tokenizer +
                     ": needs the special tokens <|bos|> and <|eos|>; `hippocrypt "
                     "train-tokenizer` makes them"};
  }
  model::ModelLiteral shape = flags.shape;
  shape.vocab = tokenizer.vocab_size();
  shape.tied_head = !flags.untied;
  if (flags.attention == "gaussian") set_family_parts(model::ModelFamily::gaussian_llama, shape);
  auto config = model::ModelConfig::create(shape);
  if (!config) return Error{Errc::invalid_config, config.error().detail};
  HIPPOCRYPT_TRY(const Corpus corpus, read_corpus(flags, tokenizer, *bos, *eos));
  Progress progress{std::cerr, {progress_style_of_stderr(), terminal_columns()}};
  bool started = false;
  model::PretrainProgress last{};
  const auto on_progress = [&](const model::PretrainProgress& event) {
    if (!started) progress.begin("pretrain", event.steps);
    started = true;
    last = event;
    progress.advance(
        1, fmt::format("loss {:.3f}, {:.0f} tokens/s", event.loss, event.tokens_per_second));
    if (event.step % 100 == 0) {
      progress.note(
          Notice::info("progress", fmt::format("step {}: loss {:.4f}, {:.0f} tokens/s", event.step,
                                               event.loss, event.tokens_per_second)));
    }
  };
  HIPPOCRYPT_TRY(const auto trained,
                 model::pretrain(*config, corpus.train, flags.options, on_progress));
  progress.end(fmt::format("loss {:.4f}", last.loss));
  HIPPOCRYPT_TRY(const double heldout, heldout_loss(trained, corpus));
  const OwnerOnly confidential{corpus.history.lacks_noise()};
  HIPPOCRYPT_TRY_VOID(model::save_model_folder(trained, flags.out, {.tokens = {*bos, *eos}}));
  HIPPOCRYPT_TRY(const auto final_tokenizer, beginning_with(tokenizer, *bos));
  HIPPOCRYPT_TRY_VOID(model::write_tokenizer_json(
      final_tokenizer, std::filesystem::path{flags.out} / "tokenizer.json"));
  if (!corpus.history.empty())
    HIPPOCRYPT_TRY_VOID(federation::write_statement(corpus.history, flags.out));
  print_either(flags.json,
               {{"path", flags.out},
                {"sequences", corpus.train.size()},
                {"tokens", corpus.train_tokens},
                {"steps", last.steps},
                {"loss", last.loss},
                {"heldout_loss", heldout}},
               fmt::format("{}: {} tokens in {} steps, loss {:.4f}, held-out loss {:.4f}\n",
                           flags.out, corpus.train_tokens, last.steps, last.loss, heldout));
  return {};
}

void add_shape_options(CLI::App& command, model::ModelLiteral& shape) {
  add_defaulted(command, "--hidden", shape.hidden, "Hidden size");
  add_defaulted(command, "--layers", shape.blocks, "Number of transformer layers");
  add_defaulted(command, "--heads", shape.heads, "Number of attention (query) heads");
  add_defaulted(command, "--kv-heads", shape.kv_heads, "Number of key and value heads");
  add_defaulted(command, "--ffn", shape.ffn, "Intermediate size of the feed-forward network");
  add_defaulted(command, "--context", shape.max_context, "Maximum sequence length in tokens");
}

}  // namespace

void add_pretrain(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "pretrain", "Pretrain a small Llama model on public or synthetic notes, without DP");
  auto& flags = set_work<PretrainFlags>(command, pretrain, exit_code);
  add_required(command, "--notes", flags.notes,
               "Notes in any format that `notes check` reads; repeatable");
  add_required(command, "--tokenizer", flags.tokenizer, "Tokenizer file (tokenizer.json)");
  add_required(command, "-o,--output,--out", flags.out, "Model folder to write");
  add_shape_options(command, flags.shape);
  add_choice(command, "--loss", flags.loss,
             "Tokens that count in the loss: all, or only the completions of prompts",
             {"all", "completion"});
  add_choice(command, "--attention", flags.attention,
             "Attention function; other software cannot run a model with the Gaussian kernel",
             {"softmax", "gaussian"});
  add_defaulted(command, "--rope-theta", flags.shape.rope_theta, "Base of the rotary embedding");
  command.add_flag("--copying-heads", flags.options.copying_heads,
                   "Initialize attention heads to copy, for tasks that repeat words of the prompt");
  command.add_flag("--untied", flags.untied, "Do not tie the output head to the input embedding");
  auto& options = flags.options;
  add_defaulted(command, "--epochs", options.epochs, "Number of epochs");
  command.add_option("--steps", options.steps,
                     "Number of training steps; replaces --epochs if above 0");
  add_defaulted(command, "--batch-tokens", options.batch_tokens, "Batch size in tokens");
  add_defaulted(command, "--learning-rate", options.learning_rate, "Peak learning rate");
  add_defaulted(command, "--threads", options.threads,
                "Number of threads; it does not change the result");
  add_defaulted(command, "--seed", options.seed,
                "Random seed for the initial weights and the order of notes");
  command.add_flag("--json", flags.json, "Print the result as JSON");
  add_note_flags(command, flags.reading);
  command.footer(
      "Example:\n"
      "  hippocrypt pretrain --notes notes.jsonl --tokenizer tokenizer.json --out model");
}

}  // namespace hippocrypt::cli
