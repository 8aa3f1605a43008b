#pragma once
// The loss on a hospital's held-out notes, with reports of progress.

#include <vector>

#include "federation/client/local_site.hpp"
#include "federation/client/training/work_report.hpp"

namespace hippocrypt::federation {

/// Sums the losses of the learned tokens, without the notes whose loss is not finite.
/// Local compute takes the notes in parts and reports
/// after each; a blind server gets them in one padded batch. Errors: those of the oracle.
Result<LossSum> heldout_loss_of(LocalSite& site, const std::vector<float>& values, WorkKind kind,
                                const WorkListener& listener);

}  // namespace hippocrypt::federation
