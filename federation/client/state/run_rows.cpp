#include "federation/client/state/run_rows.hpp"

#include "federation/common/ledger_place.hpp"
#include "privacy/registry/ledger_head.hpp"

namespace hippocrypt::federation {

std::span<const privacy::LedgerRow> rows_until_end_of_run(std::span<const privacy::LedgerRow> rows,
                                                          const std::filesystem::path& run_folder,
                                                          const std::string& run,
                                                          const std::string& hospital) {
  const auto head = privacy::read_head(ledger_head_of(run_folder, hospital));
  std::size_t end = 0;
  for (const privacy::LedgerRow& row : rows) {
    if (!privacy::spends_budget(row.entry) || row.entry.run != run) continue;
    // After a crash, the head may lack the last rows. Those of another run begin with round 1.
    const bool continues = end > 0 && row.entry.round >= rows[end - 1].entry.round &&
                           row.entry.dataset == rows[end - 1].entry.dataset;
    if (head && row.id > head->rows && end > 0 && !continues) break;
    end = row.id;
  }
  return end == 0 ? rows : rows.first(end);
}

}  // namespace hippocrypt::federation
