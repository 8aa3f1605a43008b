#pragma once
// Turns the noisy sums of a count of patients into intervals and sentences (docs/how-to/counts.md).

#include <string>
#include <vector>

#include "federation/evaluation/evaluation_result.hpp"

namespace hippocrypt::federation {

/// Returns with how many entries of the list a patient counts fully. The totals always do.
double entries_within_clip(const EvaluationConfig& settings);

/// Returns half the width of an interval, for a sum over so many hospitals.
double count_margin(const EvaluationConfig& settings, std::uint32_t hospitals);

/// Returns the totals and then the entries, as whole numbers from 0; none if nobody has counted,
/// or if the counts are void.
std::vector<task::Estimate> patient_estimates(const EvaluationResult& result);

/// Returns "good", "partial" or "poor" as `plan` would, or null if there is no basis for that.
const char* study_outlook(const EvaluationResult& result);

/// Says in whole sentences what was counted. For annotations, it ends in whether the study can
/// work.
std::string count_verdict(const EvaluationResult& result);

/// Says what the intervals are intervals of.
std::string count_explanation(const EvaluationResult& result);

/// Tells a hospital what it is asked to count.
std::string count_terms(const EvaluationConfig& settings);

}  // namespace hippocrypt::federation
