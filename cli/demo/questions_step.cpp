// The shipped questions, held against guessing.

#include <fmt/format.h>

#include "app/common/shipped_files.hpp"
#include "app/inference/session/model_session.hpp"
#include "cli/demo/steps.hpp"
#include "cli/support/app_names.hpp"
#include "model/inference/choice.hpp"
#include "model/inference/question_file.hpp"

namespace hippocrypt::cli::demo {

namespace {

/// The probability that guessing gets at least so many right.
double luck(const std::vector<model::Question>& questions, std::size_t right) {
  std::vector<double> at_least(right + 1);
  at_least[0] = 1;
  for (const auto& question : questions) {
    const double hit = 1 / static_cast<double>(question.options.size());
    for (std::size_t k = right; k > 0; --k) at_least[k] += hit * (at_least[k - 1] - at_least[k]);
  }
  return at_least[right];
}

}  // namespace

Result<Shown> show_questions(Tour& tour) {
  HIPPOCRYPT_TRY(const auto questions,
                 model::read_questions(shipped_folder() / "data/questions/medical.jsonl",
                                       model::QuestionFormat::detect));
  ModelOptions flags;
  flags.model = (shipped_folder() / "data/model").string();
  HIPPOCRYPT_TRY(const auto session, ModelSession::open(flags, tour.stop));
  const auto encode = [&](std::string_view text) { return session->encode(text); };
  const auto goes_on = [&](std::size_t) { return !tour.stop; };
  HIPPOCRYPT_TRY(const auto scored,
                 model::score_questions(session->decoder(session->config()->max_context),
                                        session->config(), questions, encode, {}, goes_on));
  const model::Tally tally = model::tally(questions, scored, model::ChoiceBy::mean).overall;
  double guessed = 0;
  for (const auto& question : questions)
    guessed += 1 / static_cast<double>(question.options.size());
  const double p = luck(questions, tally.right);
  return Shown{
      fmt::format("The shipped model gets {} of {} multiple-choice questions right.\n"
                  "Guessing gets {:.0f} on average, and does as well in {:.0f} of 100 tries.\n"
                  "The model is tiny and was trained only on synthetic notes: it is not for "
                  "clinical use.\n",
                  tally.right, tally.total, guessed, 100 * p),
      {{"right", tally.right}, {"questions", tally.total}, {"right_by_chance", guessed}, {"p", p}}};
}

}  // namespace hippocrypt::cli::demo
