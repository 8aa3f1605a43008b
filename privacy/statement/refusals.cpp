#include "privacy/statement/refusals.hpp"

#include <fmt/core.h>

#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/figures.hpp"

namespace hippocrypt::privacy {

std::string over_budget(std::string_view what, const Spending& before, const SpentEpsilon& after,
                        double delta) {
  return fmt::format(
      "{} would bring epsilon to {} at delta {:g} (RDP {}, {}); {} is already spent{} and the "
      "budget is {:.6g}; use fewer steps, more noise or a larger budget, or stop here",
      what, epsilon_text(after.epsilon), delta, epsilon_text(after.rdp.epsilon),
      after.pld ? "PLD " + epsilon_text(*after.pld) : "no PLD", epsilon_text(before.epsilon),
      collusion_suffix(before.collusion), before.budget);
}

std::string over_collusion_budget(std::string_view what, const Spending& before, double after,
                                  double delta) {
  return fmt::format(
      "{} would bring the epsilon if all other hospitals collude to {} at delta {:g}; {} is "
      "already spent and collusion_budget is {:.6g}; use fewer steps, more noise or a larger "
      "collusion_budget, or stop here",
      what, epsilon_text(after), delta, epsilon_text(before.epsilon), before.budget);
}

std::string over_embedding_budget(const Spending& before, double after, double delta) {
  return fmt::format(
      "releasing these embeddings would bring each sequence's epsilon to {} at delta {:g}; earlier "
      "releases that may include these notes have already spent {} and the budget is {:.6g}; use "
      "more noise or a larger budget, release only the notes of new patients from a file of their "
      "own (with `embed --hospital NAME` if another source uses the same IDs), or repeat the "
      "earlier release with its seed",
      epsilon_text(after), delta, epsilon_text(before.epsilon), before.budget);
}

}  // namespace hippocrypt::privacy
