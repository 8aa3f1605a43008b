#include "privacy/dp_forward/forward_account.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "hippocrypt/check.hpp"
#include "privacy/accounting/analytic_gaussian.hpp"
#include "privacy/ledger/budget_report.hpp"

namespace hippocrypt::privacy {

void ForwardAccount::add(double noise_multiplier, std::uint64_t releases) {
  HIPPOCRYPT_CHECK(noise_multiplier >= 0);
  if (releases == 0) return;
  squares_ += static_cast<double>(releases) / (noise_multiplier * noise_multiplier);
  releases_ += releases;
}

double ForwardAccount::noise_multiplier() const { return 1.0 / std::sqrt(squares_); }

double ForwardAccount::epsilon(double delta) const {
  if (releases_ == 0) return 0;
  const Result<double> epsilon = gaussian_epsilon(noise_multiplier(), delta);
  return epsilon.has_value() ? *epsilon : std::numeric_limits<double>::infinity();
}

bool is_forward(const LedgerEntry& entry) { return entry.mechanism == Mechanism::matrix_gaussian; }

ForwardAccount forward_account(std::span<const LedgerRow> rows, const OtherReleases& others) {
  ForwardAccount account;
  for (const LedgerRow& row : rows) {
    if (!is_forward(row.entry) || others.unrelated.contains(row.entry.noise_source)) continue;
    account.add(row.entry.noise_multiplier, row.entry.steps);
  }
  for (const LedgerEntry& entry : others.related) {
    const auto is_same = [&entry](const LedgerRow& row) {
      return row.entry.noise_source == entry.noise_source;
    };
    if (std::ranges::none_of(rows, is_same)) account.add(entry.noise_multiplier, entry.steps);
  }
  return account;
}

Result<ForwardReport> forward_report(std::span<const LedgerRow> rows, double delta, double budget) {
  HIPPOCRYPT_TRY_VOID(check_report_terms(delta, budget));
  const ForwardAccount account = forward_account(rows);
  const double epsilon = account.epsilon(delta);
  return ForwardReport{account.releases(),
                       account.noise_multiplier(),
                       epsilon,
                       delta,
                       budget,
                       std::max(0.0, budget - epsilon)};
}

}  // namespace hippocrypt::privacy
