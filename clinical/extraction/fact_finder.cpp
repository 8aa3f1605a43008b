// Asks a model for the facts of documents, window by window and many windows side by side.

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/utf8.hpp"
#include "clinical/extraction/mentions.hpp"
#include "model/inference/quote_writer.hpp"
#include "model/tokenizer/white_space.hpp"
#include "task/generation/tasks.hpp"
#include "task/generation/text_writer.hpp"
#include "task/notes/windows.hpp"

namespace hippocrypt::task {
namespace {

/// The windows of so many documents are in memory together, unless a batch is larger.
constexpr std::size_t documents_at_once = 256;
/// A place is no mention if the fact is this much less likely there than at its best place.
constexpr double least_mention_ratio = 0.01;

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
  bool is_prompt = false;  ///< the text is asked without the template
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
void sort_found_facts(std::vector<notes::Mention>& facts) {
  const auto key = [](const notes::Mention& found) {
    const auto place = found.place.value_or(notes::TextPlace{std::string::npos, 0});
    return std::tuple{place.begin, place.end, found.kind, notes::same_value_key(found.value)};
  };
  std::ranges::stable_sort(facts, std::greater{}, &notes::Mention::confidence);
  std::ranges::stable_sort(facts, {}, key);
  const auto same = [&](const notes::Mention& a, const notes::Mention& b) {
    return key(a) == key(b);
  };
  facts.erase(std::unique(facts.begin(), facts.end(), same), facts.end());
}

std::string_view asked_text(const Document& document) {
  return document.own_prompt.empty() ? document.text : document.own_prompt;
}

/// Turns places in a whole prompt into those of its document.
void place_in_document(const Document& document, std::vector<notes::Mention>& facts) {
  const auto offset = static_cast<std::size_t>(document.text.data() - asked_text(document).data());
  for (notes::Mention& found : facts) {
    if (found.place && found.place->begin < offset) found.place.reset();
    if (found.place) found.place = {found.place->begin - offset, found.place->end - offset};
  }
}

class FactFinder final : public Predictor {
 public:
  FactFinder(TaskModel& session, const Request& request, std::vector<std::string> kinds)
      : session_{session},
        request_{request},
        codec_{session.codec(request.task)},
        kinds_{std::move(kinds)},
        format_{request.task.has_examples() ? request.task.answer : session.task().answer},
        engine_{engine_for(session, request.task)},
        tokens_{session.bundle().tokenizer, session.config()->vocab, session.stop_tokens()} {}

  Result<Predictions> predict(std::span<const Document> documents, ProgressListener& progress,
                              const std::atomic<bool>& stop) override {
    Predictions all;
    while (all.size() < documents.size()) {
      const std::size_t count =
          std::min(std::max(documents_at_once, request_.batch), documents.size() - all.size());
      HIPPOCRYPT_TRY(auto more, find(documents.subspan(all.size(), count), progress, stop));
      std::ranges::move(more, std::back_inserter(all));
    }
    return all;
  }

 private:
  /// Hears that a query is answered, and the tokens that this took.
  using Answered = std::function<void(FactQuery& query, std::size_t tokens)>;

  Result<Predictions> find(std::span<const Document> documents, ProgressListener& progress,
                           const std::atomic<bool>& stop);
  Result<std::vector<notes::TextPlace>> windows_of(const Document& document) const;
  Status ask(std::vector<FactQuery>& queries, const std::atomic<bool>& stop,
             const Answered& answered);
  void add_tests(FactQuery& window, std::vector<FactQuery>& tests) const;
  void add_facts(const FactQuery& window, std::span<const FactQuery> tests,
                 std::string_view document, Prediction& answer) const;

  TaskModel& session_;
  Request request_;
  TextCodec codec_;
  std::vector<std::string> kinds_;  ///< that the model may write, in the order of its answers
  AnswerFormat format_;
  model::GenerationEngine engine_;
  model::TokenTrie tokens_;
};

Result<std::vector<notes::TextPlace>> FactFinder::windows_of(const Document& document) const {
  using Places = std::vector<notes::TextPlace>;
  const std::string_view text = asked_text(document);
  if (model::white_space_prefix(text) == text.size()) return Places{};
  if (!document.own_prompt.empty()) {
    HIPPOCRYPT_TRY(const auto prompt, codec_.start_with(text));
    return prompt.size() > longest_fact_prompt(session_) ? Places{} : Places{{0, text.size()}};
  }
  return codec_.windows(text, request_.task.window);
}

Status FactFinder::ask(std::vector<FactQuery>& queries, const std::atomic<bool>& stop,
                       const Answered& answered) {
  HIPPOCRYPT_TRY(const TokenIds examples, codec_.plain_examples());
  model::GenerationCall call{.requests = {},
                             .side_by_side = request_.batch,
                             .shares_beginning = request_.remembers_windows};
  std::map<std::size_t, model::QuoteWriter> writers;  // of the prompts under way
  std::vector<FactQuery*> asked;
  for (FactQuery& query : queries) {
    HIPPOCRYPT_TRY(auto prompt,
                   query.is_prompt ? codec_.start_with(query.text) : codec_.prompt(query.text));
    if (prompt.empty() || prompt.size() >= session_.config()->max_context) {
      answered(query, 0);
      continue;
    }
    query.options.has_lines = format_ == AnswerFormat::lines;
    const auto choose =
        [&, i = asked.size()](std::span<const float> logits) -> Result<model::ChosenToken> {
      if (stop.load()) return Error{Errc::cancelled, "stopped before the last note"};
      model::QuoteWriter& writer =
          writers.try_emplace(i, tokens_, kinds_, asked[i]->text, asked[i]->options).first->second;
      HIPPOCRYPT_TRY(const model::TokenId token, writer.write(logits));
      return model::ChosenToken{token, writer.is_done()};
    };
    // Facts are not much longer than what they stand in.
    const std::size_t own = prompt.size() - std::min(prompt.size(), examples.size());
    call.requests.push_back({.prompt = std::move(prompt),
                             .options = {.max_tokens = own + own / 4 + 64},
                             .choose = choose});
    asked.push_back(&query);
  }
  call.on_report = [&](std::size_t i, const model::GenerationReport& report) {
    asked[i]->quotes = writers.at(i).quotes();
    asked[i]->is_complete = writers.at(i).is_complete();
    writers.erase(i);
    answered(*asked[i], call.requests[i].prompt.size() + report.sequences.front().tokens.size());
  };
  return engine_.run(call);
}

/// Adds a query for each place of a value that has several.
void FactFinder::add_tests(FactQuery& window, std::vector<FactQuery>& tests) const {
  drop_nested_places(window.quotes);
  if (window.is_prompt) return;  // Nothing says which part of a prompt is the document.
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

void FactFinder::add_facts(const FactQuery& window, std::span<const FactQuery> tests,
                           std::string_view document, Prediction& answer) const {
  answer.is_cut_short = answer.is_cut_short || !window.is_complete;
  for (std::size_t i = 0; i < window.quotes.size(); ++i) {
    const model::Quote& quote = window.quotes[i];
    const std::string& kind = kinds_[quote.kind];
    if (std::ranges::find(request_.task.kinds, kind) == request_.task.kinds.end()) continue;
    if (quote.places.empty()) answer.mentions.push_back({kind, quote.value, {}, quote.probability});
    for (const model::ByteRange place : meant_places(window, i, tests)) {
      const std::string value = window.text.substr(place.begin, place.end - place.begin);
      answer.mentions.push_back(
          {kind, model::with_single_spaces(value),
           notes::TextPlace{byte_as_given(document, window.begin, place.begin),
                            byte_as_given(document, window.begin, place.end)},
           quote.probability});
    }
  }
}

Result<Predictions> FactFinder::find(std::span<const Document> documents,
                                     ProgressListener& progress, const std::atomic<bool>& stop) {
  Predictions answers(documents.size());
  std::vector<std::size_t> open(documents.size());  // queries of each document
  std::vector<FactQuery> windows, tests;
  // Adapters of earlier releases have no examples, and so keep their answers.
  const model::QuoteWriter::Options options{.is_free = request_.is_free,
                                            .tries_plausible_kinds = request_.task.has_examples()};
  for (std::size_t i = 0; i < documents.size(); ++i) {
    HIPPOCRYPT_TRY(const auto places, windows_of(documents[i]));
    for (const auto [begin, end] : places) {
      windows.push_back({i, begin,
                         notes::with_line_feeds(text_at(asked_text(documents[i]), {begin, end})),
                         options, !documents[i].own_prompt.empty()});
    }
    answers[i].windows = open[i] = places.size();
    answers[i].is_divided = places.size() > 1;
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
    add_facts(window, tests, asked_text(documents[window.document]), answers[window.document]);
  }
  for (std::size_t i = 0; i < answers.size(); ++i) {
    sort_found_facts(answers[i].mentions);
    place_in_document(documents[i], answers[i].mentions);
  }
  return answers;
}

}  // namespace

Result<std::unique_ptr<Predictor>> make_fact_finder(TaskModel& model, const Request& request) {
  HIPPOCRYPT_CHECK(request.task.window > 0);
  // An adapter may write all its kinds, or it would put the other facts under the wanted ones.
  std::set<std::string> kinds{model.task().kinds.begin(), model.task().kinds.end()};
  kinds.insert(request.task.kinds.begin(), request.task.kinds.end());
  // So may a model without a record, if it is asked for some of the default kinds.
  const std::set<std::string> usual{notes::fact_kinds.begin(), notes::fact_kinds.end()};
  if (model.task().kinds.empty() && std::ranges::includes(usual, kinds)) kinds = usual;
  const auto is_text = [](const std::string& kind) {
    return valid_utf8_prefix(kind) == kind.size();
  };
  if (request.task.kinds.empty() || !std::ranges::all_of(kinds, is_text)) {
    return Error{Errc::invalid_config,
                 "the kinds of facts are missing or not UTF-8; name each with --kind"};
  }
  return std::unique_ptr<Predictor>{new FactFinder{model, request, {kinds.begin(), kinds.end()}}};
}

}  // namespace hippocrypt::task
