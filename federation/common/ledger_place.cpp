#include "federation/common/ledger_place.hpp"

#include <cstdlib>

#include "base/folder_entries.hpp"

namespace hippocrypt::federation {
namespace {

/// The variable's value; empty if it is not set.
std::filesystem::path from_environment(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

}  // namespace

Result<std::filesystem::path> ledger_home(const std::filesystem::path& configured) {
  if (!configured.empty()) return std::filesystem::absolute(configured);
  const auto own = from_environment("HIPPOCRYPT_HOME");
  if (!own.empty()) return std::filesystem::absolute(own);
  const auto data = from_environment("XDG_DATA_HOME");
  if (data.is_absolute()) return data / "hippocrypt";
  const auto user = from_environment("HOME");
  if (user.empty()) {
    return Error{Errc::invalid_config,
                 "HOME is not set, so there is no default folder for the privacy ledgers; set "
                 "HOME, HIPPOCRYPT_HOME "
                 "or privacy.ledger_home"};
  }
  return std::filesystem::absolute(user) / ".local" / "share" / "hippocrypt";
}

Status check_ledger_place(const PrivacyConfig& config) {
  if (config.ledger == LedgerPlace::run) return {};
  HIPPOCRYPT_TRY_VOID(ledger_home(config.ledger_home));
  return {};
}

bool is_ledger_home_chosen(const std::filesystem::path& configured) {
  return !configured.empty() || !from_environment("HIPPOCRYPT_HOME").empty();
}

std::filesystem::path ledger_of(const PrivacyConfig& config, const std::string& hospital) {
  const auto place = std::filesystem::path{"hospitals"} / hospital / "ledger.sqlite";
  if (config.ledger == LedgerPlace::run) return place;
  const auto home = ledger_home(config.ledger_home);
  return home ? home.value() / place : place;
}

std::filesystem::path ledger_head_of(const std::filesystem::path& run_folder,
                                     const std::string& hospital) {
  return run_folder / "hospitals" / hospital / "ledger.head";
}

std::vector<std::filesystem::path> ledger_heads_in(const std::filesystem::path& runs,
                                                   const std::string& hospital) {
  std::vector<std::filesystem::path> heads;
  for (const auto& run : folder_entries(runs)) {
    auto head = ledger_head_of(run, hospital);
    std::error_code ignored;
    if (std::filesystem::exists(head, ignored)) heads.push_back(std::move(head));
  }
  return heads;
}

}  // namespace hippocrypt::federation
