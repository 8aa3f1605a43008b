#pragma once
// How well found facts agree with the true ones: strictly (the same words) and leniently
// (overlapping words), as the n2c2 shared tasks count them. task/scoring/README.md has the
// rules.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "task/notes/bootstrap.hpp"
#include "task/notes/facts.hpp"

namespace hippocrypt::notes {

/// Facts of one kind.
struct FactCounts {
  std::size_t there = 0;    ///< true ones
  std::size_t found = 0;    ///< that the model wrote
  std::size_t strict = 0;   ///< of the found ones, that are right word for word
  std::size_t lenient = 0;  ///< that overlap a true one, at most one for each

  FactCounts& operator+=(const FactCounts& other);
  friend bool operator==(const FactCounts&, const FactCounts&) = default;
};
using CountsByKind = std::map<std::string, FactCounts>;

/// Both are facts of `text`. A fact that stands in a list twice counts once.
CountsByKind compare_facts(std::string_view text, const std::vector<Mention>& there,
                           const std::vector<Mention>& found);

enum class Match : std::uint8_t { strict, lenient };

/// All 0 where there is nothing to divide by.
struct FactScore {
  double precision = 0, recall = 0, f1 = 0;
};
FactScore score_of(const FactCounts& counts, Match match);

/// The kinds together.
FactCounts sum_of(const CountsByKind& counts);

/// Of F1, over patients; `kind` empty: of all kinds together.
ScoreInterval f1_interval(const std::vector<CountsByKind>& patients, const std::string& kind,
                          Match match);
/// Of the F1 of `after` less that of `before`, for the same patients in the same order.
ScoreInterval f1_change_interval(const std::vector<CountsByKind>& before,
                                 const std::vector<CountsByKind>& after, Match match);

}  // namespace hippocrypt::notes
