#include "privacy/statement/lay_summary.hpp"

namespace hippocrypt::privacy {

std::vector<Passage> lay_summary(bool is_private, bool has_reservations, Passage meaning) {
  Passage release{"May this model leave the hospital?"};
  Passage checks{"What must be checked"};
  if (!is_private) {
    release.paragraphs = {"No. It was trained without noise, and can repeat what the notes say."};
    checks.items = {"The model and all that it writes are kept as safely as the notes."};
    return {release, std::move(meaning), checks};
  }
  release.paragraphs = {
      has_reservations
          ? "Not on this statement alone. It has reservations, which somebody must assess first."
          : "Yes, as far as this guarantee goes, once the points below are checked. Consent and "
            "the law are for the hospital to judge."};
  checks.items = {
      "No label, instruction or example identifies a patient, because those leave unprotected.",
      "Each patient has one ID, and no training or tuning on their notes went unrecorded.",
      "Only the adapter's folder leaves, and no run folder, internal report or extracted table."};
  return {release, std::move(meaning), checks};
}

}  // namespace hippocrypt::privacy
