#include "cli/console/account_notices.hpp"

#include <algorithm>

#include "app/common/json_output.hpp"
#include "app/planning/toy_model.hpp"
#include "base/notice_texts.hpp"
#include "cli/support/app_names.hpp"
#include "federation/client/state/account_check.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/config_warnings.hpp"
#include "federation/plan/budget_forecast.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::cli {

Result<Json> account_notices(federation::FederationConfig loaded) {
  federation::RunNotes notes{std::move(loaded)};
  const federation::FederationConfig& config = notes.config();
  Json overlap = nullptr;
  bool has_changed_ids = false;
  HIPPOCRYPT_TRY(const auto accounts, federation::inspect_accounts(notes));
  std::vector<Notice> warnings = federation::setting_warnings(config);
  Json hospitals = Json::array();
  for (std::size_t i = 0; i < accounts.size(); ++i) {
    const federation::AccountCheck& account = accounts[i];
    if (overlap.is_null() && !account.refusal.empty()) {
      overlap = account.refusal;
      has_changed_ids = account.overlap.empty();
    }
    std::ranges::copy(account.of_patients, std::back_inserter(warnings));
    HIPPOCRYPT_TRY(const auto forecast, federation::forecast_account(notes, i));
    std::ranges::move(raise_notices(account.hospital, forecast), std::back_inserter(warnings));
    hospitals.push_back(
        {{"name", account.hospital},
         {"is_new", account.is_new},
         {"others", account.others},
         {"patients", account.patients},
         {"before", forecast.before.epsilon},
         {"after", forecast.after.epsilon},
         {"at_most", forecast.at_most},
         {"before_text",
          privacy::spent_cell({forecast.before.epsilon, forecast.collusion_before}, 2)},
         {"after_text", privacy::spent_cell({forecast.at_most, forecast.collusion_at_most}, 2)},
         {"budget", forecast.budget},
         {"left", forecast.left()},
         {"covers_run", forecast.covers_run()},
         {"sentence", federation::spending_sentence(account.hospital, forecast)}});
    federation::write_collusion(hospitals.back(), forecast.collusion_at_most);
    const auto toy = Notice::warning("toy_model", toy_model_warning(config, i));
    if (!toy.text.empty() && std::ranges::count(warnings, toy) == 0) warnings.push_back(toy);
  }
  return Json{{"overlap", overlap},
              {"changed_ids", has_changed_ids},
              {"warnings", texts_of(warnings)},
              {"notices", notices_json(warnings)},
              {"hospitals", hospitals}};
}

}  // namespace hippocrypt::cli
