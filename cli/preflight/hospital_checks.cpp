#include "cli/preflight/hospital_checks.hpp"

#include <fmt/format.h>

#include "cli/preflight/machine_checks.hpp"
#include "federation/client/local_plan.hpp"
#include "federation/client/own_account.hpp"
#include "federation/client/own_check_key.hpp"
#include "federation/common/site_messages.hpp"
#include "model/files/open_weights.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::cli {
namespace {

/// A ledger grows by some hundred bytes a step.
constexpr std::uint64_t ledger_bytes = 1'000'000;

Result<federation::HospitalData> read_data(const federation::FederationConfig& config,
                                           std::size_t index) {
  const std::string path = config.model.path.string();
  HIPPOCRYPT_TRY(const auto text, model::open_model_text(path));
  HIPPOCRYPT_TRY(const auto shape, model::open_config(path));
  HIPPOCRYPT_TRY(auto plan,
                 federation::make_local_plan(config, index, federation::text_codec(text), shape));
  return std::move(plan.data);
}

}  // namespace

std::vector<Check> check_notes(const federation::FederationConfig& config, std::size_t index) {
  constexpr const char* name = "notes";
  const auto data = read_data(config, index);
  if (!data) return {failed(name, data.error().detail)};
  std::vector<Check> checks{passed(name, federation::describe(data->report, data->train.size()))};
  for (const std::string& text : data->report.warnings) checks.push_back(warning(name, text));
  return checks;
}

Check check_account(const federation::FederationConfig& config, std::size_t index) {
  constexpr const char* name = "privacy account";
  if (config.privacy.ledger == federation::LedgerPlace::run) {
    return passed(name, "kept with the run (privacy.ledger = \"run\")");
  }
  const auto place = federation::account_place(config, index);
  if (!place) return failed(name, place.error().detail);
  if (const auto home = privacy::HospitalAccount::check_home(place->home); !home) {
    return failed(name, home.error().detail);
  }
  const Check disk = check_disk(place->home, ledger_bytes, "the privacy ledger");
  if (disk.state == CheckState::failed) return failed(name, disk.text);
  const auto rows = privacy::HospitalAccount::preview(*place);
  if (!rows) return failed(name, rows.error().detail);
  if (privacy::HospitalAccount::is_known(*place)) {
    return passed(name,
                  fmt::format("{} charges so far, in {}", rows->size(), place->home.string()));
  }
  return warning(name,
                 fmt::format("{} has none of {} yet; if these patients were never trained on, "
                             "start the first time with 'join --first-use'",
                             place->home.string(), place->hospital));
}

std::vector<Check> check_server_key(const federation::FederationConfig& config) {
  constexpr const char* name = "check key";
  const std::string unchecked = federation::unchecked_server_warning(config);
  if (!unchecked.empty()) return {warning(name, unchecked)};
  if (!model::is_hospital_part(config.model.path)) return {};
  const auto bundle = model::open_hospital_model(config.model.path.string());
  if (!bundle) return {failed(name, bundle.error().detail)};
  const auto key = federation::check_key_for(config.encryption, *bundle);
  if (!key) return {failed(name, key.error().detail)};
  return {passed(name, "fits the model, so the blind server's answers will be checked")};
}

Check judge_settings(const std::string& where, const SharedBytes& greeting,
                     const federation::FederationConfig& config) {
  const std::string name = "settings of " + where;
  if (!greeting) return skipped(name, "the aggregator was not reached");
  const auto welcome = federation::decode<federation::Welcome>(*greeting);
  if (!welcome) return failed(name, welcome.error().detail);
  const Status same = federation::check_settings(*welcome, config);
  return same ? passed(name, "run " + welcome->run + ", with the settings of this site")
              : failed(name, same.error().detail);
}

}  // namespace hippocrypt::cli
