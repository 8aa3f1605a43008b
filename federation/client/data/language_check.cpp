#include "federation/client/data/language_check.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "task/notes/masking.hpp"

namespace hippocrypt::federation {

Status check_masking_fits(const FederationConfig& config, const HospitalNotes& own) {
  if (!config.privacy.deidentify) return {};
  const auto foreign = std::ranges::find_if(own.file.notes, notes::is_in_other_language);
  if (foreign == own.file.notes.end()) return {};
  return Error{Errc::invalid_config,
               fmt::format("{}:{}: this note does not seem to be in English, so privacy.deidentify "
                           "would miss its names; turn that setting off, and mask the notes first "
                           "with `hippocrypt deidentify`, which takes a trained model with --run "
                           "NAME, or the English rules with --rule-set english",
                           config.hospitals[own.index].notes_name(), foreign->line)};
}

}  // namespace hippocrypt::federation
