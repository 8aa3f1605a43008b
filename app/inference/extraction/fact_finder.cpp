#include "app/inference/extraction/fact_finder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "app/inference/extraction/mentions.hpp"
#include "base/utf8.hpp"
#include "federation/client/data/hospital_data.hpp"
#include "model/inference/many_prompts.hpp"
#include "model/inference/quote_writer.hpp"
#include "model/tokenizer/white_space.hpp"
#include "notes/windows.hpp"

namespace hippocrypt::app {
namespace {

/// Tokens of a window where neither a flag nor the adapter gives them. The bundled model misses
/// facts in longer windows, and invents some in shorter ones.
constexpr std::size_t default_fact_window = 96;
/// A place is no mention if the fact is this much less likely there than at its best place.
constexpr double least_mention_ratio = 0.01;

/// Returns the most tokens of a prompt. Its answer needs about two thirds as many.
std::size_t longest_fact_prompt(const ModelSession& session) {
  return session.config()->max_context * 3 / 5;
}

/// Returns the tokens of a prompt as training has them.
Result<std::vector<std::uint32_t>> fact_prompt_tokens(const ModelSession& session,
                                                      std::string_view prompt) {
  const model::ModelBundle& bundle = session.bundle();
  std::vector<std::uint32_t> tokens =
      federation::TextCodec{bundle.tokenizer, bundle.special}.beginning();
  HIPPOCRYPT_TRY(const auto ids, bundle.tokenizer.encode(prompt));
  tokens.insert(tokens.end(), ids.begin(), ids.end());
  return tokens;
}

/// Returns where `document` has byte `at` of with_line_feeds(document.substr(begin)).
std::size_t byte_as_given(std::string_view document, std::size_t begin, std::size_t at) {
  for (; at > 0; --at) begin += document.substr(begin, 2) == "\r\n" ? 2U : 1U;
  return begin;
}

/// A text that the model is asked about, and its answer.
struct FactQuery {
  std::size_t document = 0;
  std::size_t begin = 0;  ///< of the text in its document
  std::string text;       ///< with LF for every line end
  model::QuoteWriter::Options options;
  std::vector<model::Quote> quotes = {};
  bool is_complete = false;
  /// For each quote with several places: the number of the first of their tests.
  std::map<std::size_t, std::size_t> first_tests = {};
};

/// Returns the places of a window's quote at which the model finds the fact without the others.
std::vector<model::ByteRange> meant_places(const FactQuery& window, std::size_t index,
                                           std::span<const FactQuery> tests) {
  const model::Quote& quote = window.quotes[index];
  const auto first = window.first_tests.find(index);
  if (first == window.first_tests.end()) return quote.places;
  std::vector<double> scores;
  for (const FactQuery& test : tests.subspan(first->second, quote.places.size())) {
    if (!test.is_complete || test.quotes.empty()) return quote.places;
    scores.push_back(test.quotes.back().probability);
  }
  const double least = std::ranges::max(scores) * least_mention_ratio;
  std::vector<model::ByteRange> meant;
  for (std::size_t i = 0; i < scores.size(); ++i) {
    if (scores[i] >= least) meant.push_back(quote.places[i]);
  }
  return meant;
}

/// Sorts the facts by place, and keeps the most confident of those that are the same.
void sort_found_facts(std::vector<FoundFact>& facts) {
  const auto key = [](const FoundFact& found) {
    const auto place = found.place.value_or(notes::TextPlace{std::string::npos, 0});
    return std::tuple{place.begin, place.end, found.fact.kind,
                      notes::same_value_key(found.fact.value)};
  };
  std::ranges::stable_sort(facts, std::greater{}, &FoundFact::confidence);
  std::ranges::stable_sort(facts, {}, key);
  const auto same = [&](const FoundFact& a, const FoundFact& b) { return key(a) == key(b); };
  facts.erase(std::unique(facts.begin(), facts.end(), same), facts.end());
}

}  // namespace

Result<notes::Task> extraction_task(const ModelSession& session, std::vector<std::string> kinds,
                                    std::uint32_t window) {
  notes::Task task = session.task();
  if (task.type == notes::TaskType::classification) {
    return Error{Errc::invalid_config,
                 "the adapter was trained for classification; use `hippocrypt classify` or "
                 "`hippocrypt eval classification`"};
  }
  const bool is_recorded = task.type == notes::TaskType::extraction;
  if (!is_recorded) task = {.type = notes::TaskType::extraction};
  for (const std::string& kind : kinds) {
    if (task.kinds.empty() || std::ranges::find(task.kinds, kind) != task.kinds.end()) continue;
    return Error{
        Errc::invalid_config,
        fmt::format("the adapter was not trained on the kind '{}'; choose among {}", shown(kind),
                    shown(fmt::format("{}", fmt::join(task.kinds, ", ")), 400))};
  }
  if (!kinds.empty()) task.kinds = std::move(kinds);
  if (task.kinds.empty()) task.kinds.assign(notes::fact_kinds.begin(), notes::fact_kinds.end());
  HIPPOCRYPT_TRY(const auto frame, fact_prompt_tokens(session, notes::prompt_of(task, "")));
  const std::size_t prompt = std::max(longest_fact_prompt(session), frame.size() + 1);
  const std::size_t longest = std::max<std::size_t>(prompt - frame.size(), task.window);
  if (window > longest) {
    return Error{Errc::invalid_config,
                 fmt::format("a window of {} tokens leaves the model no room for its answer; give "
                             "--window {} or less",
                             window, longest)};
  }
  if (window > 0) task.window = window;
  if (task.window == 0) {
    task.window = static_cast<std::uint32_t>(std::min(default_fact_window, longest));
  }
  return task;
}

class FactFinder::Work {
 public:
  Work(ModelSession& session, Options options, std::vector<std::string> kinds)
      : session_{session},
        options_{std::move(options)},
        kinds_{std::move(kinds)},
        format_{session.task().answer},
        decoder_{session.decoder(session.config()->max_context)},
        tokens_{session.bundle().tokenizer, session.config()->vocab, session.stop_tokens()} {}

  Result<std::vector<FactAnswer>> find(std::span<const std::string_view> documents,
                                       ProgressListener& progress, const std::atomic<bool>& stop);

 private:
  /// Hears that a query is answered, and the tokens that this took.
  using Answered = std::function<void(FactQuery& query, std::size_t tokens)>;

  Result<std::vector<notes::TextPlace>> windows_of(std::string_view text) const;
  Status ask(std::vector<FactQuery>& queries, const std::atomic<bool>& stop,
             const Answered& answered) const;
  void add_tests(FactQuery& window, std::vector<FactQuery>& tests) const;
  void add_facts(const FactQuery& window, std::span<const FactQuery> tests,
                 std::string_view document, FactAnswer& answer) const;

  ModelSession& session_;
  Options options_;
  std::vector<std::string> kinds_;  ///< that the model may write, in the order of its answers
  notes::AnswerFormat format_;
  model::Decoder decoder_;
  model::TokenTrie tokens_;
};

Result<std::vector<notes::TextPlace>> FactFinder::Work::windows_of(std::string_view text) const {
  using Places = std::vector<notes::TextPlace>;
  if (model::white_space_prefix(text) == text.size()) return Places{};
  if (options_.are_prompts) {
    HIPPOCRYPT_TRY(const auto prompt, fact_prompt_tokens(session_, text));
    return prompt.size() > longest_fact_prompt(session_) ? Places{} : Places{{0, text.size()}};
  }
  return notes::cut_windows(
      text, options_.task.window, [this](std::string_view piece) -> Result<std::size_t> {
        HIPPOCRYPT_TRY(const auto ids, session_.bundle().tokenizer.encode(piece));
        return ids.size();
      });
}

Status FactFinder::Work::ask(std::vector<FactQuery>& queries, const std::atomic<bool>& stop,
                             const Answered& answered) const {
  std::vector<std::vector<std::uint32_t>> prompts;
  std::vector<FactQuery*> asked;
  for (FactQuery& query : queries) {
    HIPPOCRYPT_TRY(
        auto prompt,
        fact_prompt_tokens(
            session_, options_.are_prompts ? query.text : prompt_of(options_.task, query.text)));
    if (prompt.empty() || prompt.size() >= session_.config()->max_context) {
      answered(query, 0);
      continue;
    }
    prompts.push_back(std::move(prompt));
    query.options.has_lines = format_ == notes::AnswerFormat::lines;
    asked.push_back(&query);
  }
  std::map<std::size_t, model::QuoteWriter> writers;  // of the prompts under way
  const model::ManyPromptsOptions options{
      .generation = {.sampling = model::SamplingConfig::create({}).value()},
      .side_by_side = options_.batch,
      .share_beginning = !session_.oracle().has_server(),
      // Facts are not much longer than what they stand in.
      .answer_tokens = [](std::size_t prompt) { return prompt + prompt / 4 + 64; },
      .choose = [&](std::size_t i, std::span<const float> logits) -> Result<model::ChosenToken> {
        if (stop.load()) return Error{Errc::cancelled, "stopped before the last note"};
        model::QuoteWriter& writer =
            writers.try_emplace(i, tokens_, kinds_, asked[i]->text, asked[i]->options)
                .first->second;
        HIPPOCRYPT_TRY(const model::TokenId token, writer.write(logits));
        return model::ChosenToken{token, writer.is_done()};
      }};
  return model::answer_prompts(decoder_, session_.config(), prompts, options,
                               [&](std::size_t i, const model::GeneratedSequence& answer) {
                                 asked[i]->quotes = writers.at(i).quotes();
                                 asked[i]->is_complete = writers.at(i).is_complete();
                                 writers.erase(i);
                                 answered(*asked[i], prompts[i].size() + answer.tokens.size());
                                 return true;
                               });
}

/// Adds a query for each place of a value that has several.
void FactFinder::Work::add_tests(FactQuery& window, std::vector<FactQuery>& tests) const {
  drop_nested_places(window.quotes);
  if (options_.are_prompts) return;  // Nothing says which part of a prompt is the document.
  for (std::size_t i = 0; i < window.quotes.size(); ++i) {
    if (window.quotes[i].places.size() < 2) continue;
    window.first_tests[i] = tests.size();
    for (MentionTest& test : mention_tests(window.text, window.quotes, i, kinds_, format_)) {
      tests.push_back({.document = window.document,
                       .text = std::move(test.text),
                       .options = {.dictated = std::move(test.answer)}});
    }
  }
}

void FactFinder::Work::add_facts(const FactQuery& window, std::span<const FactQuery> tests,
                                 std::string_view document, FactAnswer& answer) const {
  answer.is_cut_short = answer.is_cut_short || !window.is_complete;
  for (std::size_t i = 0; i < window.quotes.size(); ++i) {
    const model::Quote& quote = window.quotes[i];
    const std::string& kind = kinds_[quote.kind];
    if (std::ranges::find(options_.task.kinds, kind) == options_.task.kinds.end()) continue;
    if (quote.places.empty()) answer.facts.push_back({{kind, quote.value}, {}, quote.probability});
    for (const model::ByteRange place : meant_places(window, i, tests)) {
      const std::string value = window.text.substr(place.begin, place.end - place.begin);
      answer.facts.push_back({{kind, model::with_single_spaces(value)},
                              notes::TextPlace{byte_as_given(document, window.begin, place.begin),
                                               byte_as_given(document, window.begin, place.end)},
                              quote.probability});
    }
  }
}

Result<std::vector<FactAnswer>> FactFinder::Work::find(std::span<const std::string_view> documents,
                                                       ProgressListener& progress,
                                                       const std::atomic<bool>& stop) {
  std::vector<FactAnswer> answers(documents.size());
  std::vector<std::size_t> open(documents.size());  // queries of each document
  std::vector<FactQuery> windows, tests;
  for (std::size_t i = 0; i < documents.size(); ++i) {
    HIPPOCRYPT_TRY(const auto places, windows_of(documents[i]));
    for (const auto [begin, end] : places) {
      windows.push_back({i,
                         begin,
                         notes::with_line_feeds(documents[i].substr(begin, end - begin)),
                         {.is_free = options_.is_free}});
    }
    answers[i].windows = open[i] = places.size();
    if (places.empty()) progress.advance_tokens(1, 0);
  }
  const auto count = [&](const FactQuery& query, std::size_t tokens) {
    progress.advance_tokens(--open[query.document] == 0 ? 1 : 0, tokens);
  };
  HIPPOCRYPT_TRY_VOID(ask(windows, stop, [&](FactQuery& window, std::size_t tokens) {
    const std::size_t before = tests.size();
    add_tests(window, tests);
    open[window.document] += tests.size() - before;
    count(window, tokens);
  }));
  HIPPOCRYPT_TRY_VOID(ask(tests, stop, count));
  for (const FactQuery& window : windows) {
    add_facts(window, tests, documents[window.document], answers[window.document]);
  }
  for (FactAnswer& answer : answers) sort_found_facts(answer.facts);
  return answers;
}

Result<std::unique_ptr<FactFinder>> FactFinder::create(ModelSession& session,
                                                       const Options& options) {
  HIPPOCRYPT_CHECK(options.are_prompts || options.task.window > 0);
  // An adapter may write all its kinds, or it would put the other facts under the wanted ones.
  std::set<std::string> kinds{session.task().kinds.begin(), session.task().kinds.end()};
  kinds.insert(options.task.kinds.begin(), options.task.kinds.end());
  const auto is_text = [](const std::string& kind) {
    return valid_utf8_prefix(kind) == kind.size();
  };
  if (options.task.kinds.empty() || !std::ranges::all_of(kinds, is_text)) {
    return Error{Errc::invalid_config,
                 "the kinds of facts are missing or not UTF-8; name each with --kind"};
  }
  return std::unique_ptr<FactFinder>{new FactFinder{std::make_unique<Work>(
      session, options, std::vector<std::string>{kinds.begin(), kinds.end()})}};
}

FactFinder::FactFinder(std::unique_ptr<Work> work) : work_{std::move(work)} {}
FactFinder::~FactFinder() = default;

Result<std::vector<FactAnswer>> FactFinder::find(std::span<const std::string_view> documents,
                                                 ProgressListener& progress,
                                                 const std::atomic<bool>& stop) {
  return work_->find(documents, progress, stop);
}

}  // namespace hippocrypt::app
