#include "app/records/runs/forward_accounts.hpp"

#include <fmt/format.h>

#include <cmath>
#include <limits>

#include "app/common/quantities.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "privacy/ledger/ledger.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::app {

Result<std::vector<HospitalForward>> read_forward_accounts(const std::filesystem::path& run_folder,
                                                           const federation::RunRecord& record) {
  const double delta = record.dp_forward ? record.dp_forward->delta : record.delta;
  const double budget =
      record.dp_forward ? record.dp_forward->budget : std::numeric_limits<double>::infinity();
  std::vector<HospitalForward> accounts;
  for (const auto& hospital : record.hospitals) {
    if (hospital.ledger.empty()) continue;  // It is with the hospital.
    const auto path = run_folder / hospital.ledger;
    if (!is_there(path)) continue;  // read_budgets knows whether it may
    HIPPOCRYPT_TRY(const auto ledger, privacy::Ledger::open_to_read(path));
    HIPPOCRYPT_TRY(auto report, privacy::forward_report(ledger.rows(), delta, budget));
    if (report.releases > 0) accounts.push_back({hospital.name, report});
  }
  return accounts;
}

std::string noise_sentence(const privacy::MatrixGaussianParams& params) {
  return fmt::format(
      "a sequence's signal has a norm of at most {:g}, its noise one of about {:.4g} ({} x {} "
      "values): a ratio of {:.2g}",
      params.clip, params.noise_norm(), params.tokens, params.features, params.signal_to_noise());
}

std::string forward_text(const federation::RunRecord& record,
                         const std::vector<HospitalForward>& accounts) {
  if (accounts.empty()) return {};
  TextTable table{{{"hospital"},
                   {"releases of a sequence", Align::right},
                   {"epsilon spent", Align::right},
                   {"budget", Align::right},
                   {"left", Align::right},
                   {"delta", Align::right}}};
  for (const auto& [name, report] : accounts) {
    table.add_row({name, std::to_string(report.releases), epsilon_text(report.epsilon),
                   budget_figure(report.budget), budget_figure(report.remaining),
                   fmt::format("{:g}", report.delta)});
  }
  std::string text =
      "DP-Forward: noisy embeddings, an account of its own (local, by sequence, any pair)\n" +
      table.str();
  if (record.dp_forward) {
    const auto& forward = *record.dp_forward;
    const privacy::MatrixGaussianParams params{forward.clip, forward.noise_multiplier,
                                               forward.features, forward.tokens};
    text += noise_sentence(params) + "\n";
  }
  return text + privacy::embedding_scope();
}

nlohmann::ordered_json forward_json(const std::vector<HospitalForward>& accounts) {
  nlohmann::ordered_json out = nlohmann::ordered_json::array();
  for (const auto& [name, report] : accounts) {
    out.push_back({{"name", name},
                   {"mechanism", "matrix_gaussian"},
                   {"unit", "sequence"},
                   {"relation", "any_pair"},
                   {"releases", report.releases},
                   {"epsilon", report.epsilon},
                   {"delta", report.delta},
                   {"budget", report.budget}});
  }
  return out;
}

}  // namespace hippocrypt::app
