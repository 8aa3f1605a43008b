#pragma once
// A ledger home and notes folders of one test.

#include <fstream>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "privacy/registry/hospital_account.hpp"
#include "tests/privacy/ledger/ledger_fixture.hpp"

namespace hippocrypt::privacy {

class AccountTest : public LedgerTest {
 protected:
  /// The account of notes in this folder. The notes file itself is not needed.
  AccountPlace notes_in(const std::string& folder = "data") const {
    AccountPlace place;
    place.home = home_;
    place.hospital = "st-elsewhere";
    place.notes = folder_ / folder / "notes.jsonl";
    std::filesystem::create_directories(place.notes.parent_path());
    return place;
  }
  /// The same for a run that keeps the ledger's head in a folder of its own.
  AccountPlace in_run(const std::string& run, const std::vector<std::string>& earlier = {}) const {
    AccountPlace place = notes_in();
    place.head = folder_ / run;
    for (const auto& other : earlier) place.other_heads.push_back(folder_ / other);
    return place;
  }

  static std::shared_ptr<HospitalAccount> open(const AccountPlace& place) {
    return HospitalAccount::open(place).value();
  }

  static LedgerEntry entry_of(const std::string& run) {
    LedgerEntry entry = sample_entry(1);
    entry.run = run;
    return entry;
  }

  /// One row, as an engine charges it.
  static void charge(HospitalAccount& account, Ledger& ledger, const LedgerEntry& entry) {
    const auto row = ledger.charge(entry);
    ASSERT_TRUE(row.has_value());
    ASSERT_TRUE(account.note_head(row->id, row->hash).has_value());
  }

  /// A training: one row, and everything is closed again.
  static void spend(const AccountPlace& place, const std::string& run) {
    const auto account = open(place);
    Ledger ledger = account->open_ledger().value();
    charge(*account, ledger, entry_of(run));
  }

  /// How many rows count.
  static std::size_t counted(const AccountPlace& place) {
    return open(place)->open_ledger().value().rows().size();
  }

  std::filesystem::path ledger_file() const {
    return HospitalAccount::ledger_file(home_, "st-elsewhere");
  }

  std::filesystem::path home_ = folder_ / "home";
};

}  // namespace hippocrypt::privacy
