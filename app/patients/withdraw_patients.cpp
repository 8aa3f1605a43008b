#include "app/patients/withdraw_patients.hpp"

namespace hippocrypt::app {

Result<WithdrawalOutcome> withdraw_patients(const Withdrawal& request,
                                            const std::vector<std::filesystem::path>& queues) {
  HIPPOCRYPT_TRY(WithdrawalScope scope, find_scope(request));
  HIPPOCRYPT_TRY(const PatientUses before, find_uses(scope));
  HIPPOCRYPT_TRY(WithdrawalPlaces places, record_withdrawal(scope));
  // Until the row was written, runs could begin and take steps with these patients.
  HIPPOCRYPT_TRY(scope.runs, find_known_runs(request.home, request.places));
  HIPPOCRYPT_TRY(Erasure erased, erase_stored_notes(scope, queues));
  HIPPOCRYPT_TRY(PatientUses uses, find_uses(scope));
  for (std::size_t i = 0; i < uses.patients.size(); ++i)
    uses.patients[i].had_withdrawn = before.patients[i].had_withdrawn;
  return WithdrawalOutcome{std::move(scope), std::move(uses), std::move(places), std::move(erased)};
}

}  // namespace hippocrypt::app
