#pragma once
// Words why a charge does not fit into a budget. `what` names the charge, and `before` the account.

#include <string>
#include <string_view>

#include "privacy/accounting/budget_accountant.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::privacy {

std::string over_budget(std::string_view what, const Spending& before, const SpentEpsilon& after,
                        double delta);
/// Takes the figures and the budget that hold if all other hospitals collude.
std::string over_collusion_budget(std::string_view what, const Spending& before, double after,
                                  double delta);
std::string over_embedding_budget(const Spending& before, double after, double delta);

}  // namespace hippocrypt::privacy
