#include "actors/hospital_events.hpp"

#include "base/phase_timer.hpp"
#include "federation/common/round_messages.hpp"

namespace hippocrypt::actors {
namespace {

const char* status_text(federation::UpdateStatus status) {
  using federation::AbsenceCause, federation::UpdateStatus;
  if (status == UpdateStatus::contributed) return "contributed";
  return to_string(status == UpdateStatus::sat_out ? AbsenceCause::sat_out : AbsenceCause::failed);
}

}  // namespace

std::vector<Notice> opening_notices(const federation::Hospital& hospital) {
  const federation::LocalSite& site = hospital.site();
  std::string text = federation::describe(site.data_report(), site.train_units());
  const std::uint32_t answered = hospital.rounds().state().round;
  if (answered > 0) text += "; continues after round " + std::to_string(answered);
  std::vector<Notice> notices{Notice::info("notes_read", std::move(text))};
  notices.append_range(site.data_report().warnings);
  if (!site.account_note().empty()) notices.push_back(Notice::info("account", site.account_note()));
  return notices;
}

HeldoutSize heldout_size(const federation::Hospital& hospital) {
  const federation::LocalSite& site = hospital.site();
  return {site.name(), site.heldout().size(), federation::predicted_tokens(site.heldout()),
          hospital.patient_losses(), site.data_report().heldout_notes_unused};
}

events::Hospital part_in_round(const federation::Hospital& hospital, std::uint32_t round,
                               const RoundBeginning& began, federation::UpdateStatus status,
                               std::string reason) {
  events::Hospital part = hospital.round_event(round, began.traffic);
  part.status = status_text(status);
  part.detail = std::move(reason);
  part.heldout_loss = began.heldout_loss;
  part.seconds = seconds_since(began.time);
  return part;
}

}  // namespace hippocrypt::actors
