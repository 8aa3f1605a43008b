#include "task/table.hpp"

#include <fmt/format.h>

namespace hippocrypt::task {

double as_in_table(double fraction) {
  return std::strtod(fmt::format("{:.6g}", fraction).c_str(), nullptr);
}

std::string table_summary(const TableCounts& counts) {
  const auto found = counts.find("without_patient");
  if (found == counts.end() || found->second == 0) return {};
  return fmt::format("; {} notes without a patient", found->second);
}

}  // namespace hippocrypt::task
