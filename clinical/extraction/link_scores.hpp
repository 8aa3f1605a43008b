// Scores the links of a model against the annotated ones.
#pragma once

#include "task/scoring/report.hpp"

namespace hippocrypt::task {

/// Links the mentions that reach the model's threshold, and the marked ones, to their nearest
/// mentions. Each rule replaces the links of its name.
void link_by_rules(std::span<const std::string> rules, ScoredModel& model);

/// Gives the F1 of each link between the marked mentions, beside that of the nearest mention, and
/// the F1 between the model's own mentions. Both ends of a right link have their exact offsets.
Report link_report(const ScoredModel& model);

/// Returns the missed and the spurious links, as the F1 between the model's own mentions counts
/// them.
std::vector<Mistake> link_mistakes(const Request& request, const Document& document,
                                   const Prediction& prediction);

}  // namespace hippocrypt::task
