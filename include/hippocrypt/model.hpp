#pragma once
// A language model with an optional LoRA adapter: it generates text, scores it, or answers a task.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <stop_token>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "hippocrypt/code_match.hpp"
#include "hippocrypt/generation.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// Which model to open, and where its matrix products are computed.
struct ModelOptions {
  /// A Hugging Face folder, the name of a downloaded Hugging Face model, a GGUF file or
  /// "ollama:NAME". Empty: the base model that the adapter names.
  std::string model = {};
  /// Folder of an adapter, such as a run's, or a checkpoint in a run's folder; empty: none.
  std::string adapter = {};
  /// "plain-fp32" and "plain-int8" compute locally, and "auto" chooses between them by the model's
  /// size. "encrypted" and "encrypted-lwe" start a blind server in this process.
  std::string backend = "auto";
  /// Number of threads; 0: one for each processor.
  std::uint32_t threads = 0;
  /// A hospital's site file, instead of `model` and `backend`: its federation's blind servers do
  /// the work, and see how many tokens there are.
  std::string site = {};

  /// Parameter set of an encrypted backend: "rlwe2048" or "rlwe1024".
  std::string params = "rlwe2048";
  /// Folder that caches an encrypted backend's hints (precomputed decryption data); empty: the
  /// user's cache, or for a very small model none.
  std::string hint_cache = {};
  /// Memory for encryption randomness that is computed in advance, in MiB.
  std::uint32_t pad_mib = 0;
  /// File that receives the first request to the blind server, as it was sent; empty: none.
  std::string record_request = {};

  /// Receives warnings, which begin with "warning: ", and status lines. With `site`, other threads
  /// call it too, as long as the model lives.
  std::function<void(const std::string&)> on_message = {};
  /// Cancels opening the model and, with `site`, every later wait for a server.
  std::stop_token stop = {};

  /// A run, by its folder or its name under runs/, whose adapter is used; instead of `adapter`.
  std::string run = {};

  /// "builtin", or "torch" for the PyTorch worker, which takes the place of `backend`.
  std::string engine = "builtin";
  /// The worker's device, such as "cpu" or "cuda:1".
  std::string device = "auto";
  /// The data type of the worker's frozen weights: "fp32", "bf16", "fp16" or "nf4".
  std::string precision = "fp32";

  /// Receives the same as `on_message`, with codes.
  OnNotice on_notice = {};

  /// A second model for Model::extract, which decides whether each mention is negated, past and so
  /// on: a run, an adapter or a merged model. Empty: the first model does, if it was taught that.
  std::string assertion = {};
  /// A terminology that gives mentions their codes: a table of terms and codes, or OMOP's
  /// vocabularies. Empty: none.
  std::string codes = {};
  /// Each is "KIND=NAME,NAME" with domains or vocabularies, "KIND=none", or names for other kinds.
  std::vector<std::string> code_limits = {};
  /// The lowest score of a term that gives its code; by default that of `hippocrypt extract`.
  std::optional<double> code_threshold = {};
  /// Each is "FROM:TO" or "NAME=FROM:TO" with kinds, as in "dose:drug", and links every mention of
  /// FROM to the nearest one of TO. The links that the model has learned need no entry.
  std::vector<std::string> links = {};
  /// Each is "FILE" or "KIND=FILE", with a terminology or one term on each line. Model::extract
  /// finds these terms, alone if no model is named, or else beside a trained head.
  std::vector<std::string> terms = {};
  std::vector<std::string> skipped_terms = {};  ///< are left out of these lists and the model's own

  /// Whether a decoder leaves the adapter's weights out, but is asked with its prompt and decoding.
  bool without_adapter = false;
  /// Encoding of the files of `codes` and `terms` that are not UTF-8, such as "windows-1252".
  std::string encoding = {};
};

/// How texts are scored.
struct ScoreOptions {
  /// Counts the work of one call.
  struct Progress {
    std::size_t windows_done = 0;
    std::size_t windows = 0;
    std::size_t tokens_done = 0;
    double share_done = 0;  ///< of all the work, from 0 to 1
  };

  /// Texts are cut into windows of this many tokens, which do not overlap or see each other.
  /// 0: 512, or the model's context length if that is less.
  std::size_t window = 0;
  /// Limit of tokens in a batch, which holds at least one window.
  std::size_t batch_tokens = 2048;
  /// Is called before the first batch and after each, and with a blind server after each product.
  std::function<void(const Progress&)> on_progress = {};
  /// Cancels the call after the current batch.
  std::stop_token stop = {};
};

/// How well a model predicts a text.
struct Score {
  double mean_nll = 0.0;                ///< negative log-likelihood per predicted token, in nats
  std::size_t tokens = 0;               ///< that the model read
  std::size_t predicted = 0;            ///< that count in the mean
  std::vector<double> window_mean_nll;  ///< the mean of each window

  /// Returns exp(mean_nll).
  double perplexity() const;
};

/// Joins a mention to another one of its note.
struct FactLink {
  std::string name;
  bool is_incoming = false;  ///< the other mention belongs to this one, as a dose does to its drug
  std::string kind, value;   ///< of the other mention
  std::size_t begin = 0, end = 0;  ///< its bytes
  /// It is empty if the link was not learned, but came from the rule.
  std::optional<double> confidence;
};

/// One mention of a fact in a note.
struct FactMention {
  std::string kind;
  std::string value;               ///< the note's text from `begin` to `end`
  std::size_t begin = 0, end = 0;  ///< in bytes
  double confidence = 0.0;         ///< from 0 to 1
  /// "present", the kind's prefixes as in "absent+past", or "unknown" if negation was never taught.
  std::string assertion = {};
  std::optional<CodeMatch> code = {};  ///< nothing without a terminology or a fitting term
  /// The mention's row of `hippocrypt extract` by column, where begin and end count characters.
  std::map<std::string, std::string> columns = {};
  std::vector<FactLink> links = {};
};

/// Lets a structured binding name the first five members, however many follow them.
template <std::size_t index, class Mention>
requires std::is_same_v<std::remove_cvref_t<Mention>, FactMention>
auto&& get(Mention&& mention) {
  using Own = Mention&&;
  return std::get<index>(
      std::forward_as_tuple(static_cast<Own>(mention).kind, static_cast<Own>(mention).value,
                            static_cast<Own>(mention).begin, static_cast<Own>(mention).end,
                            static_cast<Own>(mention).confidence));
}

/// How likely a note has one of the task's labels.
struct LabelProbability {
  std::string label;
  double probability = 0.0;
};

/// The sentence that adds most to one of a field's values.
struct ValueEvidence {
  std::string value;
  std::size_t note = 0;            ///< its place among the case's notes
  std::size_t begin = 0, end = 0;  ///< in bytes
  std::string text = {};
};

/// What a model answers for one field of a case.
struct FieldAnswer {
  std::string field;                            ///< "label" for a model without named fields
  std::vector<std::string> values;              ///< one, unless the field allows several
  std::vector<LabelProbability> probabilities;  ///< of all its values, in the task's order
  /// Lacks those of `values` for which no sentence stands out. Older models give none.
  std::vector<ValueEvidence> evidence = {};
};

/// What a conversation begins with.
struct ChatOptions {
  /// One turn of a conversation.
  struct Message {
    std::string role;  ///< "system", "user" or "assistant"
    std::string content;
  };

  std::string system = {};            ///< the system prompt; empty: the model's own, if any
  std::vector<Message> history = {};  ///< earlier turns
  std::size_t context = 4096;         ///< limit of tokens in all turns; at most the model's
  std::uint64_t cache_mib = 4096;     ///< memory limit of the KV cache
};

/// A conversation in the model's chat template. Each turn computes only its new tokens. It keeps
/// its model open, and shares that model's rule of one thread at a time.
class Chat {
 public:
  Chat(Chat&&) noexcept;
  Chat& operator=(Chat&&) noexcept;
  ~Chat();

  /// Adds a user's message and the model's answer to the conversation. After an error the
  /// conversation is as it was. Errors: those of Model::generate.
  Result<Generation> send(std::string_view message, const GenerateOptions& options = {});

 private:
  friend class Model;
  struct State;
  explicit Chat(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

/// An open model, for one thread at a time. An exception from a callback ends the call with
/// Errc::unavailable.
class Model {
 public:
  /// Errors: invalid_config (an option); not_found, malformed, unsupported (the files); mismatch
  /// (an adapter of other shapes); unavailable (a site's servers); cancelled.
  static Result<Model> open(const ModelOptions& options);
  Model(Model&&) noexcept;
  Model& operator=(Model&&) noexcept;
  ~Model();

  /// Return what the commands of the same names do by default: a note's mentions in order, or all
  /// labels in the task's order (none for a blank note). An encoder does only these, and refuses to
  /// generate or score. Errors: invalid_config (it was trained for another task); cancelled.
  Result<std::vector<FactMention>> extract(std::string_view note);
  Result<std::vector<LabelProbability>> classify(std::string_view note);
  /// Answers each field from all these notes together, or none if they are blank. Errors: the same.
  Result<std::vector<FieldAnswer>> classify_case(std::span<const std::string> notes);

  /// Continues `prompt`, without a chat template. If the adapter was trained for extraction or
  /// classification, a prompt that lacks the words of the task's template is put into it. Errors:
  /// invalid_config (an empty prompt, an option); malformed, unsupported (the schema);
  /// limit_exceeded (the context or the cache).
  Result<Generation> generate(std::string_view prompt, const GenerateOptions& options = {});
  /// Begins a conversation. Errors: unsupported (no chat template that is known); limit_exceeded.
  Result<Chat> chat(const ChatOptions& options = {});

  /// Scores all tokens of a text but the first of each window. Errors: invalid_config (the window);
  /// out_of_range (too short to predict anything); cancelled.
  Result<Score> score(std::string_view text, const ScoreOptions& options = {});
  /// Scores several texts together; each begins a new window. Errors: the same.
  Result<Score> score(std::span<const std::string> texts, const ScoreOptions& options = {});
  /// Scores only the tokens of `completion`, given `prompt`. Errors: out_of_range (nothing to
  /// predict); limit_exceeded (together longer than the context).
  Result<Score> score_completion(std::string_view prompt, std::string_view completion);

  /// Returns the largest number of tokens in a sequence.
  std::size_t context_length() const;
  /// Returns the bytes sent to blind servers so far; 0 with a local backend.
  std::uint64_t bytes_sent() const;
  /// Returns the bytes received from them.
  std::uint64_t bytes_received() const;

 private:
  friend class Chat;
  struct State;
  explicit Model(std::shared_ptr<State> state);
  std::shared_ptr<State> state_;
};

}  // namespace hippocrypt

template <>
struct std::tuple_size<hippocrypt::FactMention> : std::integral_constant<std::size_t, 5> {};

template <std::size_t index>
struct std::tuple_element<index, hippocrypt::FactMention>
    : std::tuple_element<index, tuple<string, string, size_t, size_t, double>> {};
