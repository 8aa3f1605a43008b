#include "clinical/annotations/fact_scores.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>

#include "hippocrypt/check.hpp"
#include "task/notes/fact_place.hpp"

namespace hippocrypt::notes {
namespace {

struct Placed {
  std::string key;
  std::optional<TextPlace> place;
};
using PlacedByKind = std::map<std::string, std::vector<Placed>>;

PlacedByKind place_facts(std::string_view text, const std::vector<Mention>& facts) {
  PlacedByKind out;
  std::set<std::pair<std::string, std::string>> seen;
  for (const Mention& fact : facts) {
    std::string key = same_value_key(fact.value);
    if (!seen.emplace(fact.kind, key).second) continue;
    out[fact.kind].push_back({std::move(key), find_value(text, fact.value)});
  }
  return out;
}

bool overlap(const Placed& a, const Placed& b) {
  if (a.key == b.key) return true;
  return a.place && b.place && a.place->begin < b.place->end && b.place->begin < a.place->end;
}

/// The most pairs of overlapping facts in which each has one partner at most (Kuhn's algorithm).
std::size_t most_pairs(const std::vector<Placed>& there, const std::vector<Placed>& found) {
  std::vector<const Placed*> partner(there.size());
  std::vector<bool> asked;
  const std::function<bool(const Placed&)> find_partner = [&](const Placed& fact) {
    for (std::size_t i = 0; i < there.size(); ++i) {
      if (asked[i] || !overlap(there[i], fact)) continue;
      asked[i] = true;
      if (partner[i] == nullptr || find_partner(*partner[i])) {
        partner[i] = &fact;
        return true;
      }
    }
    return false;
  };
  std::size_t pairs = 0;
  for (const Placed& fact : found) {
    asked.assign(there.size(), false);
    if (find_partner(fact)) ++pairs;
  }
  return pairs;
}

/// The middle 95 % of a figure of the patients that are drawn.
ScoreInterval resample(std::size_t patients,
                       const std::function<double(const std::vector<std::size_t>&)>& figure) {
  if (patients == 0) return {};
  std::vector<double> figures;
  for_each_draw(patients, [&](const auto& drawn) { figures.push_back(figure(drawn)); });
  return interval_of(std::move(figures));
}

double f1_of(const std::vector<FactCounts>& patients, const std::vector<std::size_t>& drawn,
             Match match) {
  FactCounts sum;
  for (const std::size_t patient : drawn) sum += patients[patient];
  return score_of(sum, match).f1;
}

std::vector<FactCounts> sums_of(const std::vector<CountsByKind>& patients) {
  std::vector<FactCounts> sums;
  sums.reserve(patients.size());
  for (const CountsByKind& patient : patients) sums.push_back(sum_of(patient));
  return sums;
}

}  // namespace

FactCounts& FactCounts::operator+=(const FactCounts& other) {
  there += other.there;
  found += other.found;
  strict += other.strict;
  lenient += other.lenient;
  return *this;
}

CountsByKind compare_facts(std::string_view text, const std::vector<Mention>& there,
                           const std::vector<Mention>& found) {
  CountsByKind counts;
  const PlacedByKind true_facts = place_facts(text, there);
  const PlacedByKind found_facts = place_facts(text, found);
  for (const auto& [kind, facts] : true_facts) counts[kind].there = facts.size();
  for (const auto& [kind, facts] : found_facts) {
    FactCounts& count = counts[kind];
    count.found = facts.size();
    const auto known = true_facts.find(kind);
    if (known == true_facts.end()) continue;
    for (const Placed& fact : facts) {
      const auto is_same = [&](const Placed& other) { return other.key == fact.key; };
      if (std::any_of(known->second.begin(), known->second.end(), is_same)) ++count.strict;
    }
    count.lenient = most_pairs(known->second, facts);
  }
  return counts;
}

FactScore score_of(const FactCounts& counts, Match match) {
  const auto share = [](std::size_t part, std::size_t whole) {
    return whole == 0 ? 0.0 : static_cast<double>(part) / static_cast<double>(whole);
  };
  const std::size_t right = match == Match::strict ? counts.strict : counts.lenient;
  return {share(right, counts.found), share(right, counts.there),
          share(2 * right, counts.found + counts.there)};
}

FactCounts sum_of(const CountsByKind& counts) {
  FactCounts sum;
  for (const auto& [kind, count] : counts) sum += count;
  return sum;
}

ScoreInterval f1_interval(const std::vector<CountsByKind>& patients, const std::string& kind,
                          Match match) {
  std::vector<FactCounts> counts = sums_of(patients);
  if (!kind.empty()) {
    for (std::size_t i = 0; i < patients.size(); ++i) {
      const auto found = patients[i].find(kind);
      counts[i] = found == patients[i].end() ? FactCounts{} : found->second;
    }
  }
  FactCounts all;
  for (const FactCounts& own : counts) all += own;
  if (score_of(all, match).f1 >= 1) {
    const auto with_facts =
        std::ranges::count_if(counts, [](const FactCounts& own) { return own.there > 0; });
    return wilson_interval(1, static_cast<double>(with_facts));
  }
  return resample(counts.size(), [&](const std::vector<std::size_t>& drawn) {
    return f1_of(counts, drawn, match);
  });
}

ScoreInterval f1_change_interval(const std::vector<CountsByKind>& before,
                                 const std::vector<CountsByKind>& after, Match match) {
  HIPPOCRYPT_CHECK(before.size() == after.size());
  const std::vector<FactCounts> first = sums_of(before), second = sums_of(after);
  return resample(first.size(), [&](const std::vector<std::size_t>& drawn) {
    return f1_of(second, drawn, match) - f1_of(first, drawn, match);
  });
}

}  // namespace hippocrypt::notes
