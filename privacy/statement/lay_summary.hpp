#pragma once
// The half page with which a statement begins, for a reader who does not know differential privacy.

#include "privacy/statement/wording.hpp"

namespace hippocrypt::privacy {

/// Says whether the model may leave the hospital, what the guarantee means, and what must be
/// checked. `meaning` is a lay_passage(). `has_reservations` also counts those of an account.
std::vector<Passage> lay_summary(bool is_private, bool has_reservations, Passage meaning);

}  // namespace hippocrypt::privacy
