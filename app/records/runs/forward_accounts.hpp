#pragma once
// DP-Forward's accounts of a run's hospitals: shown beside DP-SGD's, never added to them.

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "federation/common/run_record.hpp"
#include "hippocrypt/result.hpp"
#include "privacy/dp_forward/forward_account.hpp"
#include "privacy/dp_forward/matrix_gaussian.hpp"

namespace hippocrypt::app {

struct HospitalForward {
  std::string name;
  privacy::ForwardReport report;
};

/// The hospitals whose ledgers hold releases of embeddings, by
/// this run or another. Errors: those of privacy::Ledger::open and privacy::forward_report.
Result<std::vector<HospitalForward>> read_forward_accounts(const std::filesystem::path& run_folder,
                                                           const federation::RunRecord& record);

/// The norms of a sequence's signal and noise, and their ratio.
std::string noise_sentence(const privacy::MatrixGaussianParams& params);

/// For people, with what is claimed and what is not; empty without accounts.
std::string forward_text(const federation::RunRecord& record,
                         const std::vector<HospitalForward>& accounts);

/// [{name, mechanism, unit, relation, releases, epsilon, delta, budget}]; an infinite budget or
/// epsilon is null.
nlohmann::ordered_json forward_json(const std::vector<HospitalForward>& accounts);

}  // namespace hippocrypt::app
