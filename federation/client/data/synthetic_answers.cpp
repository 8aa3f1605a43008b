#include "federation/client/data/synthetic_answers.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/random.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "task/config/prompt_examples.hpp"
#include "task/config/task_type.hpp"
#include "task/generation/answer_prompt.hpp"
#include "task/generation/example_texts.hpp"
#include "task/notes/synth/synthesize.hpp"

namespace hippocrypt::federation {
namespace {

constexpr std::size_t passage_words = 20, most_answer_words = 8, most_fact_words = 3,
                      facts_in_answer = 3;

std::string random_passage(std::string_view text, std::size_t length, SeededSequence& random) {
  std::vector<std::string_view> words;
  while (!text.empty()) words.push_back(cut_at(text, ' '));
  length = std::min(length, words.size());
  const std::size_t first = random.below(words.size() - length + 1);
  return fmt::format("{}", fmt::join(std::span{words}.subspan(first, length), " "));
}

std::string random_phrase(std::string_view text, std::size_t most_words, SeededSequence& random) {
  std::string phrase = random_passage(text, 1 + random.below(most_words), random);
  while (phrase.size() > 1 && std::string_view{".,:"}.find(phrase.back()) != std::string_view::npos)
    phrase.pop_back();
  return phrase;
}

Status add_random_answer(const task::TextCodec& codec, const std::string& input,
                         SeededSequence& random, task::TokenSequence& sequence) {
  const task::TaskConfig& task = codec.task;
  if (type_of(task).has_free_answers) {
    HIPPOCRYPT_TRY(const auto answer,
                   answer_tokens(codec, random_phrase(input, most_answer_words, random)));
    sequence.tokens.insert(sequence.tokens.end(), answer.begin(), answer.end());
    sequence.learned.resize(sequence.size(), true);
    return {};
  }
  std::string lines;
  for (std::size_t i = 0; i < facts_in_answer; ++i) {
    lines.append(task.kinds.at(random.below(task.kinds.size())))
        .append(task::example_fact_separator);
    lines.append(random_phrase(input, most_fact_words, random)) += '\n';
  }
  task::SequenceReport unused;
  const task::SequenceBuilder builder{.codec = codec, .report = unused};
  HIPPOCRYPT_TRY_VOID(builder.add_text(sequence, example_answer_text(task, lines), true));
  builder.add_end(sequence);
  return {};
}

}  // namespace

Result<task::Sequences> synthetic_answers(const task::TextCodec& codec, std::size_t count) {
  HIPPOCRYPT_TRY(const auto synthetic,
                 notes::synthesize({.patients = count, .specialities = notes::speciality_names()}));
  HIPPOCRYPT_TRY(const task::TokenIds prefix, prompt_prefix(codec));
  SeededSequence random{1, "synthetic answers"};
  task::Sequences sequences(count);
  for (std::size_t i = 0; i < count; ++i) {
    const std::string input = random_passage(synthetic.at(i).text, passage_words, random);
    HIPPOCRYPT_TRY(const task::TokenIds prompt, single_text_prompt(codec, input));
    task::TokenSequence& sequence = sequences[i];
    sequence.tokens.assign(prompt.begin() + std::ssize(prefix), prompt.end());
    sequence.learned.resize(sequence.size(), false);
    sequence.input_tokens = codec.input_tokens(sequence.size());
    HIPPOCRYPT_TRY_VOID(add_random_answer(codec, input, random, sequence));
  }
  return sequences;
}

}  // namespace hippocrypt::federation
