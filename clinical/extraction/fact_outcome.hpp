#pragma once
// What one model found in notes whose facts are known, as text and as JSON.

#include <array>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "clinical/annotations/fact_scores.hpp"
#include "clinical/annotations/mention_scores.hpp"

namespace hippocrypt::task {

/// Holds 0, and then every number of two significant digits from 0.000001 to 0.99.
inline constexpr auto fact_thresholds = [] {
  std::array<double, 1 + 6 * 90> thresholds{};
  std::size_t step = 1;
  for (int divisor = 10'000'000; divisor >= 100; divisor /= 10) {
    for (int digits = 10; digits < 100; ++digits) {
      thresholds[step++] = static_cast<double>(digits) / divisor;
    }
  }
  return thresholds;
}();

struct FactOutcome {
  std::string name;                           ///< of the adapter
  std::vector<notes::CountsByKind> patients;  ///< the same, in the same order, for every model
  std::size_t unanswered = 0;                 ///< notes whose prompts were too long
  std::size_t cut_short = 0;                  ///< notes with an answer that reached its token limit
  std::size_t outside = 0;                    ///< predicted facts of kinds that are not scored
  std::array<notes::FactCounts, fact_thresholds.size()> by_threshold = {};  ///< strict only
  /// By patient and scheme; empty if no note has spans.
  std::vector<std::array<notes::MentionCounts, notes::mention_scheme_names.size()>> mentions;
  std::size_t mention_notes = 0;  ///< that are scored by their mentions

  notes::CountsByKind counts() const;
};

/// Returns the document that task/scoring/README.md describes.
nlohmann::ordered_json outcomes_json(const std::vector<FactOutcome>& outcomes, std::size_t notes);

/// Returns the kinds of the models up to `detailed`, its mentions and thresholds, and all models.
std::string outcomes_text(const std::vector<FactOutcome>& outcomes, std::size_t detailed,
                          bool is_brief = false);

}  // namespace hippocrypt::task
