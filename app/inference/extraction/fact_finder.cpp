#include "app/inference/extraction/fact_finder.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "app/inference/token_text.hpp"
#include "model/inference/json_schema.hpp"
#include "notes/fact_place.hpp"
#include "notes/note_line.hpp"

namespace hippocrypt::app {
namespace {

/// Where a text that is too long is best divided: near its middle, behind a line, else behind a
/// sentence, else behind a word, else between two characters; 0 for a single one.
std::size_t middle_of(std::string_view text) {
  for (const std::string_view end : {"\n", ". ", " "}) {
    const std::size_t after = text.find(end, text.size() / 2);
    const std::size_t before = text.rfind(end, text.size() / 2);
    const std::size_t limit = text.size() - text.size() / 4;
    if (after != std::string_view::npos && after + end.size() < limit) return after + end.size();
    if (before != std::string_view::npos && before > text.size() / 4) return before + end.size();
  }
  std::size_t middle = text.size() / 2;
  while (middle > 0 && (static_cast<unsigned char>(text[middle]) & 0xC0) == 0x80) --middle;
  return middle;
}

constexpr const char* white_space = " \t\r\n";

std::string trimmed(const std::string& text) {
  const std::size_t begin = std::min(text.find_first_not_of(white_space), text.size());
  return text.substr(begin, text.find_last_not_of(white_space) + 1 - begin);
}

/// What is in the list already, from another part or because the model repeats itself, is left out.
void add_new(std::vector<notes::Fact>& facts, std::vector<notes::Fact> more) {
  for (notes::Fact& fact : more) {
    const std::string key = notes::same_value_key(fact.value);
    const bool is_known = std::any_of(facts.begin(), facts.end(), [&](const notes::Fact& known) {
      return known.kind == fact.kind && notes::same_value_key(known.value) == key;
    });
    if (!is_known) facts.push_back(std::move(fact));
  }
}

}  // namespace

FactQuestion question_of(const std::string& prompt) {
  if (!prompt.ends_with(notes::facts_question)) return {"", prompt};
  return {prompt.substr(0, prompt.size() - notes::facts_question.size())};
}

Result<std::unique_ptr<FactFinder>> FactFinder::create(ModelSession& session,
                                                       const Options& options) {
  // The order in which completions have them, too.
  const std::set<std::string> kinds{options.kinds.begin(), options.kinds.end()};
  HIPPOCRYPT_TRY(
      auto automaton,
      model::json_automaton(model::lists_schema({kinds.begin(), kinds.end()}), "kinds of facts"));
  return std::unique_ptr<FactFinder>{new FactFinder{session, options, std::move(automaton)}};
}

FactFinder::FactFinder(ModelSession& session, const Options& options,
                       model::ByteAutomaton automaton)
    : session_{session},
      options_{options},
      // Facts with their kinds are rarely longer than two thirds of what they stand in.
      longest_prompt_{session.config()->max_context * 3 / 5},
      decoder_{session.decoder(session.config()->max_context)},
      filter_{session.bundle().tokenizer, std::move(automaton), session.stop_tokens()} {}

Status FactFinder::divide(const std::string& text, const FactQuestion& question, std::size_t index,
                          std::vector<Part>& parts) const {
  HIPPOCRYPT_TRY(auto prompt, session_.encode(text + question.question));
  if (prompt.size() <= longest_prompt_) {
    parts.push_back({index, std::move(prompt)});
    return {};
  }
  const std::size_t middle = middle_of(text);
  if (middle == 0) return {};
  for (const std::string& half : {text.substr(0, middle), text.substr(middle)}) {
    if (!notes::is_blank(half)) HIPPOCRYPT_TRY_VOID(divide(half, question, index, parts));
  }
  return {};
}

Result<std::vector<FactAnswer>> FactFinder::find(std::span<const FactQuestion> questions,
                                                 ProgressListener& progress,
                                                 const std::atomic<bool>& stop) {
  std::vector<FactAnswer> answers(questions.size());
  std::vector<Part> parts;
  std::vector<std::size_t> open_parts(questions.size());
  for (std::size_t i = 0; i < questions.size(); ++i) {
    const std::size_t before = parts.size();
    HIPPOCRYPT_TRY(const auto question_alone, session_.encode(questions[i].question));
    if (question_alone.size() < longest_prompt_) {
      HIPPOCRYPT_TRY_VOID(divide(questions[i].text, questions[i], i, parts));
    }
    answers[i].parts = open_parts[i] = parts.size() - before;
    if (open_parts[i] == 0) progress.advance_tokens(1, 0);
  }
  std::vector<std::vector<std::uint32_t>> prompts;
  prompts.reserve(parts.size());
  for (Part& part : parts) prompts.push_back(std::move(part.prompt));
  const model::ManyPromptsOptions options{
      .generation = {.sampling = model::SamplingConfig::create({}).value(),
                     .stop = session_.stop_tokens(),
                     .vocab = std::min<std::size_t>(session_.bundle().tokenizer.vocab_size(),
                                                    session_.config()->vocab),
                     .filter = &filter_},
      .side_by_side = options_.batch,
      .share_beginning = !session_.oracle().has_server(),
      // Facts are not much longer than what they stand in.
      .answer_tokens = [](std::size_t prompt) { return prompt + prompt / 4 + 64; }};
  std::vector<std::vector<notes::Fact>> found(parts.size());
  HIPPOCRYPT_TRY_VOID(model::answer_prompts(
      decoder_, session_.config(), prompts, options,
      [&](std::size_t part, const model::GeneratedSequence& answer) {
        const std::string json = text_of(session_.bundle().tokenizer, answer.tokens);
        auto facts = notes::parse_facts(json);
        HIPPOCRYPT_CHECK(facts.has_value(), "an answer that does not fit its schema: " + json);
        for (notes::Fact& fact : *facts) {
          fact.value = trimmed(fact.value);
          if (!fact.value.empty()) found[part].push_back(std::move(fact));
        }
        const bool is_answered = --open_parts[parts[part].question] == 0;
        progress.advance_tokens(is_answered ? 1 : 0, prompts[part].size() + answer.tokens.size());
        return !stop.load();
      }));
  for (std::size_t i = 0; i < parts.size(); ++i) {
    add_new(answers[parts[i].question].facts, std::move(found[i]));
  }
  return answers;
}

}  // namespace hippocrypt::app
