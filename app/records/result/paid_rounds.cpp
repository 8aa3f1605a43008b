#include "app/records/result/paid_rounds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "app/common/text_wrap.hpp"
#include "base/text_table.hpp"
#include "federation/report/attendance.hpp"

namespace hippocrypt::app {

std::vector<PaidRounds> paid_rounds(const federation::RunRecord& record,
                                    const LedgerRounds& ledgers,
                                    const federation::metrics::Metrics& metrics) {
  const auto attendance = attendance_in(metrics);
  std::vector<PaidRounds> all;
  for (const federation::HospitalRecord& hospital : record.hospitals) {
    auto [counted, late, seconds, is_connected] = attendance.of(hospital.name);
    const auto own = ledgers.find(hospital.name);
    std::optional<std::size_t> paid;
    if (own != ledgers.end() && !hospital.ledger.empty() && federation::is_private(record)) {
      const std::set<std::uint64_t>& charged = own->second;
      // With shared noise, a hospital is also in the sums to which it sent noise alone.
      std::erase_if(counted, [&charged](std::uint32_t round) { return !charged.contains(round); });
      paid = charged.size();
    }
    all.push_back({hospital.name, paid, counted.size(), late.size()});
  }
  return all;
}

std::string hospital_list(std::span<const std::string> names) {
  return names.size() > 12 ? fmt::format("{} hospitals", names.size()) : word_list(names, "and");
}

std::string rounds_entry(const federation::RunRecord& record,
                         std::span<const PaidRounds> hospitals) {
  if (record.rounds_planned == 0 || hospitals.empty()) return {};
  std::map<std::pair<std::size_t, std::string>, std::vector<std::string>> groups;
  for (const auto& [name, paid, counted, late] : hospitals) {
    if (!paid && hospitals.size() == 1) return {};
    std::string words = paid ? fmt::format("paid for {}, of which {} counted", *paid, counted)
                             : fmt::format("counted in {}", counted);
    if (late > 0) words += fmt::format(" ({} late)", late);
    groups[{counted, words}].push_back(name);
  }
  std::vector<std::string> clauses;
  for (const auto& [figures, names] : groups) {
    clauses.push_back(fmt::format("{}{} {}", hospital_list(names), names.size() > 1 ? " each" : "",
                                  figures.second));
  }
  return wrap_entry("rounds:", 9, fmt::format("{}", fmt::join(clauses, "; ")));
}

}  // namespace hippocrypt::app
