#include "app/records/runs/round_attendance.hpp"

#include "app/common/json_output.hpp"
#include "app/records/result/paid_rounds.hpp"
#include "federation/report/attendance.hpp"

namespace hippocrypt::app {

nlohmann::ordered_json rounds_json(const federation::RunRecord& record,
                                   std::span<const HospitalBudget> budgets,
                                   const federation::metrics::Metrics& metrics) {
  const auto attendance = attendance_in(metrics);
  auto list = nlohmann::ordered_json::array();
  for (const PaidRounds& rounds : paid_rounds(record, ledger_rounds(record, budgets), metrics)) {
    list.push_back({{"name", rounds.hospital},
                    {"rounds_paid", or_null(rounds.paid)},
                    {"rounds_counted", rounds.counted},
                    {"late_rounds", rounds.late},
                    {"round_seconds", attendance.of(rounds.hospital).seconds}});
  }
  return list;
}

}  // namespace hippocrypt::app
