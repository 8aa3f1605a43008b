#include "app/embedding/withdrawn_notes.hpp"

#include <algorithm>
#include <utility>

#include "federation/client/data/hidden_withdrawals.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/registry/account_list.hpp"

namespace hippocrypt::app {
namespace {

void remove_notes_of(const federation::WithdrawnPatients& withdrawn,
                     federation::NoteSequences& read) {
  std::vector<notes::Note> all = std::exchange(read.notes, {});
  auto sequences = std::exchange(read.sequences, {});
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (withdrawn.has_id(all[i].patient_id)) continue;
    read.notes.push_back(std::move(all[i]));
    read.sequences.push_back(std::move(sequences[i]));
  }
  read.fingerprint = notes::dataset_fingerprint(read.notes);
}

}  // namespace

Status leave_out_withdrawn(federation::NoteSequences& read, const std::string& file,
                           const std::string& hospital) {
  HIPPOCRYPT_TRY(const auto home, federation::ledger_home({}));
  const bool has_account = std::ranges::contains(privacy::account_names(home), hospital);
  const std::string account = has_account ? hospital : "";
  HIPPOCRYPT_TRY(const auto withdrawn, federation::WithdrawnPatients::read(home, account));
  if (withdrawn.empty()) return {};
  remove_notes_of(withdrawn, read);
  if (read.notes.empty())
    return Error{Errc::out_of_range,
                 "every patient in " + file + " has withdrawn; give other notes"};
  const federation::Reading reading{.notes = federation::digest_notes(read.notes),
                                    .id_forms = federation::usual_id_forms(read.notes)};
  HIPPOCRYPT_TRY(const std::string doubt, doubt_about_withdrawals(home, account, withdrawn, reading,
                                                                  read.reading.has_patients));
  if (doubt.empty()) return {};
  return Error{Errc::mismatch, file + ' ' + doubt +
                                   "; read it with the IDs that they had, or name the account of "
                                   "another hospital with --hospital"};
}

}  // namespace hippocrypt::app
