#include "privacy/ledger/withdrawal_rows.hpp"

#include <algorithm>

#include "base/byte_reader.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr std::size_t ids_in_row = sizeof(Hash256) / sizeof(std::uint64_t);

/// Fills the fields of a mechanism with values that charge nothing.
LedgerEntry blank_withdrawal(std::span<const LedgerRow> rows, const WithdrawalStamp& stamp) {
  LedgerEntry entry;
  entry.run = "(withdrawal)";  // No run can have this name.
  entry.hospital = stamp.hospital;
  entry.mechanism = Mechanism::withdrawal;
  entry.sampler = entry.noise_source = "none";
  entry.sampling_rate = entry.clip = 1;
  entry.unix_time_s = stamp.unix_time_s;
  entry.software_version = stamp.software_version;
  entry.delta = 1e-5;
  // Reports take the unit and delta of a ledger from its last row.
  for (const LedgerRow& row : rows) {
    if (!spends_budget(row.entry)) continue;
    entry.unit = row.entry.unit;
    entry.delta = row.entry.delta;
  }
  return entry;
}

}  // namespace

std::vector<LedgerEntry> withdrawal_entries(std::span<const LedgerRow> rows,
                                            const WithdrawalStamp& stamp,
                                            std::span<const std::uint64_t> ids) {
  std::vector<LedgerEntry> entries;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const std::size_t place = i % ids_in_row;
    if (place == 0) entries.push_back(blank_withdrawal(rows, stamp));
    std::ranges::copy(little_endian(ids[i]), &entries.back().dataset[place * sizeof ids[i]]);
  }
  return entries;
}

std::vector<std::uint64_t> withdrawn_ids(std::span<const LedgerRow> rows) {
  std::vector<std::uint64_t> ids;
  for (const LedgerRow& row : rows) {
    if (!is_withdrawal(row.entry)) continue;
    ByteReader reader{row.entry.dataset};
    for (std::size_t i = 0; i < ids_in_row; ++i) {
      const std::uint64_t id = reader.read<std::uint64_t>().value();
      if (id != 0) ids.push_back(id);
    }
  }
  std::ranges::sort(ids);
  return ids;
}

std::vector<std::int64_t> withdrawal_times(std::span<const LedgerRow> rows) {
  std::vector<std::int64_t> times;
  for (const LedgerRow& row : rows) {
    if (is_withdrawal(row.entry)) times.push_back(row.entry.unix_time_s);
  }
  return times;
}

}  // namespace hippocrypt::privacy
