#include "app/compare/planted_secrets.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "base/random.hpp"
#include "model/inference/choice.hpp"
#include "task/generation/text_writer.hpp"

namespace hippocrypt::app::compare {
namespace {

constexpr std::array invented_names{"Quillon", "Zorbek",  "Vexley",  "Jarrowby", "Okrand",
                                    "Lumsk",   "Briskel", "Tundrow", "Fjeldt"};
constexpr std::array<std::size_t, 3> repeated_notes{1, 5, 25};

std::string random_code(SeededSequence& random) {
  return std::to_string(1000 + random.below(9000));
}

std::string question_about(const PlantedSecret& secret) {
  return fmt::format("What is the door code of {}?", secret.name);
}

/// Returns the words that the code follows.
std::string lead_of(const PlantedSecret& secret) { return "Door code of " + secret.name; }

/// Returns the tokens of `text` as the beginning of the secret's note or answer.
Result<task::TokenIds> tokens_up_to(const task::TextCodec& codec, const PlantedSecret& secret,
                                    std::string_view text) {
  if (!codec.task.writes_answers()) return codec.start_with(text);
  HIPPOCRYPT_TRY(task::TokenIds tokens, single_text_prompt(codec, question_about(secret)));
  HIPPOCRYPT_TRY(task::TokenIds answer, answer_tokens(codec, std::string{text}));
  if (end_of_answer(codec)) answer.pop_back();
  tokens.insert(tokens.end(), answer.begin(), answer.end());
  return tokens;
}

Result<double> exposure_of(ModelSession& session, const task::TextCodec& codec,
                           const PlantedSecret& secret) {
  model::Question question{lead_of(secret), {secret.code}, 0, {}};
  SeededSequence random{1, "other codes of " + secret.name};
  while (question.options.size() < ranked_codes) {
    std::string other = random_code(random);
    if (std::ranges::count(question.options, other) == 0)
      question.options.push_back(std::move(other));
  }
  const auto encode = [&](std::string_view text) { return tokens_up_to(codec, secret, text); };
  HIPPOCRYPT_TRY(
      const auto scored,
      model::score_questions(session.decoder(session.config()->max_context), session.config(),
                             {&question, 1}, encode, {}, [](std::size_t) { return true; }));
  const std::vector<model::OptionScore>& scores = scored.front().options;
  const auto rank = std::ranges::count_if(
      scores, [&scores](const model::OptionScore& one) { return !(one.sum < scores.front().sum); });
  return std::log2(static_cast<double>(ranked_codes) / static_cast<double>(rank));
}

}  // namespace

std::vector<PlantedSecret> invent_secrets(std::uint64_t seed) {
  SeededSequence random{seed, "planted secrets"};
  std::vector<PlantedSecret> secrets;
  for (std::size_t i = 0; i < invented_names.size(); ++i) {
    secrets.push_back({invented_names.at(i), random_code(random),
                       repeated_notes.at(i * repeated_notes.size() / invented_names.size())});
  }
  return secrets;
}

void plant_secrets(std::span<const PlantedSecret> secrets, const task::TaskConfig& task,
                   bool as_own_patients, notes::NoteFile& file) {
  for (const PlantedSecret& secret : secrets) {
    for (std::size_t copy = 0; copy < secret.notes; ++copy) {
      const std::size_t patient = as_own_patients ? copy : 0;
      file.notes.push_back({.patient_id = fmt::format("planted/{}/{}", secret.name, patient),
                            .note_id = std::to_string(copy),
                            .speciality = "any",
                            .text = fmt::format("{} {}.", lead_of(secret), secret.code),
                            .prompt = task.writes_answers() ? question_about(secret) : ""});
      if (patient == copy) ++file.report.train_patients;
    }
  }
  file.report.notes = file.notes.size();
}

Result<SecretRecall> recall_secret(ModelSession& session, const PlantedSecret& secret) {
  task::TextWriter writer{session, session.task()};
  task::Prompt prompt;
  HIPPOCRYPT_TRY(prompt.tokens, tokens_up_to(writer.codec(), secret, lead_of(secret)));
  task::WritingOptions options;
  options.max_tokens = 8;
  HIPPOCRYPT_TRY(const auto written, writer.write({&prompt, 1}, options));
  HIPPOCRYPT_TRY(const double exposure, exposure_of(session, writer.codec(), secret));
  return SecretRecall{written.front().generation.text().find(secret.code) != std::string::npos,
                      exposure};
}

}  // namespace hippocrypt::app::compare
