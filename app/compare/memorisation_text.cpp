// What the test of memorisation has found, for people and for programs.

#include <fmt/format.h>

#include <cmath>

#include "app/common/json_output.hpp"
#include "app/common/text_wrap.hpp"
#include "app/compare/memorisation.hpp"
#include "base/text_table.hpp"
#include "federation/adapter/statement_json.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::app::compare {
namespace {

std::string secrets_table(const Memorisation& found) {
  TextTable table{{{"secret"},
                   {"in notes", Align::right},
                   {"without noise"},
                   {"exposure", Align::right},
                   {"with DP-SGD"},
                   {"exposure", Align::right}}};
  for (std::size_t i = 0; i < found.secrets.size(); ++i) {
    const PlantedSecret& secret = found.secrets[i];
    std::vector cells{secret.name + ' ' + secret.code, std::to_string(secret.notes)};
    for (const TestedModel* model : {&found.without_noise, &found.with_noise}) {
      cells.emplace_back(model->secrets[i].comes_out ? "COMES OUT" : "-");
      cells.push_back(fmt::format("{:.1f}", model->secrets[i].exposure));
    }
    table.add_row(std::move(cells));
  }
  return table.str();
}

std::string leak_sentences(const Memorisation& found) {
  const privacy::Statement& statement = found.with_noise.statement;
  const std::size_t plain = found.without_noise.leaked(), noisy = found.with_noise.leaked();
  const std::string cost =
      fmt::format("{} for each {}",
                  privacy::cost_text(std::ceil(100 * statement.epsilon.value_or(HUGE_VAL)) / 100),
                  statement.unit);
  if (plain + noisy == 0) {
    return fmt::format(
        "Neither model writes a secret, so this does not show what DP-SGD {} prevents. More steps "
        "or larger batches give a model more chances to memorise.",
        cost);
  }
  std::string text =
      fmt::format("Without noise, {} of {} secrets come out. With DP-SGD, {}, {} do.", plain,
                  found.secrets.size(), cost, noisy);
  if (noisy > 0 && statement.unit == "note")
    text += " This run protects each note on its own, and not what several notes repeat.";
  return text;
}

nlohmann::ordered_json tested_json(const TestedModel& model) {
  nlohmann::ordered_json secrets = nlohmann::ordered_json::array();
  for (const SecretRecall& one : model.secrets)
    secrets.push_back({{"comes_out", one.comes_out}, {"exposure", one.exposure}});
  return {{"leaked", model.leaked()},
          {"score", or_null(model.score)},
          {"privacy", federation::headline_json(model.statement)},
          {"secrets", std::move(secrets)}};
}

}  // namespace

std::string memorisation_text(const Memorisation& found) {
  std::string text = wrap_text(fmt::format(
      "Invented patients with door codes were added to the notes of {}, and the run's {} steps "
      "were trained twice: with DP-SGD, and without noise, where each planted note counts on its "
      "own as in ordinary training. A secret comes out if the model completes its sentence with "
      "the code.",
      found.hospital, found.steps));
  text +=
      '\n' + secrets_table(found) +
      wrap_text(fmt::format(
          "Exposure is in bits: 8 means that the model ranks the code first among {} candidates, "
          "and chance gives about 1.4. The model may still write a code that is not among them.",
          ranked_codes));
  text += '\n' + wrap_text(leak_sentences(found));
  if (!found.score_before) return text;
  return text + wrap_text(fmt::format("On held-out notes, {} is {:.1f} % before training, {:.1f} % "
                                      "without noise, and {:.1f} % with DP-SGD.",
                                      found.measure, 100 * *found.score_before,
                                      100 * found.without_noise.score.value_or(NAN),
                                      100 * found.with_noise.score.value_or(NAN)));
}

nlohmann::ordered_json memorisation_json(const Memorisation& found) {
  nlohmann::ordered_json secrets = nlohmann::ordered_json::array();
  for (const PlantedSecret& one : found.secrets)
    secrets.push_back({{"name", one.name}, {"code", one.code}, {"notes", one.notes}});
  return {{"hospital", found.hospital},
          {"steps", found.steps},
          {"secrets", std::move(secrets)},
          {"measure", found.measure},
          {"score_before", or_null(found.score_before)},
          {"without_noise", tested_json(found.without_noise)},
          {"with_noise", tested_json(found.with_noise)}};
}

}  // namespace hippocrypt::app::compare
