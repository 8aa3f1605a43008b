#include "federation/client/data/hidden_withdrawals.hpp"

namespace hippocrypt::federation {
namespace {

Result<IdForms> earlier_id_forms(const std::filesystem::path& home, const std::string& account) {
  if (!account.empty()) {
    HIPPOCRYPT_TRY(IdForms own, recorded_id_forms(home, account));
    if (!own.empty()) return own;
  }
  IdForms all;
  for (const std::string& name : privacy::names_with_readings(home)) {
    HIPPOCRYPT_TRY(const IdForms own, recorded_id_forms(home, name));
    all.insert(all.end(), own.begin(), own.end());
  }
  return all;
}

/// Different people share some templated texts, so most texts must have changed their patient.
bool renames_withdrawn_patient(const privacy::TextIndex& earlier, const privacy::TextIndex& present,
                               const WithdrawnPatients& withdrawn) {
  std::size_t texts = 0;
  std::size_t renamed_texts = 0;
  bool has_withdrawn_text = false;
  earlier.for_each_text_with(present, [&](privacy::TextOwners before, privacy::TextOwners now) {
    if (now.owners.size() != 1) return;
    ++texts;
    bool is_renamed = false;
    for (const privacy::OwnedText& owner : before.owners) {
      if (owner.patient == now.owners.front().patient) continue;
      is_renamed = true;
      has_withdrawn_text |= withdrawn.has_keyed_id(owner.patient);
    }
    if (is_renamed) ++renamed_texts;
  });
  return has_withdrawn_text && 2 * renamed_texts >= texts;
}

Result<bool> has_other_ids(const std::filesystem::path& home, const std::string& account,
                           const WithdrawnPatients& withdrawn, const Reading& reading) {
  HIPPOCRYPT_TRY(const IdForms earlier_forms, earlier_id_forms(home, account));
  if (are_new_id_forms(reading.id_forms, earlier_forms)) return true;
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home));
  const privacy::TextIndex present = index_of_notes(privacy::TagKeys{registry.key}, reading.notes);
  for (const std::string& name : privacy::names_with_readings(home)) {
    HIPPOCRYPT_TRY(const auto earlier, privacy::TextIndex::read(home, name));
    if (renames_withdrawn_patient(earlier, present, withdrawn)) return true;
  }
  return false;
}

}  // namespace

Result<std::string> doubt_about_withdrawals(const std::filesystem::path& home,
                                            const std::string& account,
                                            const WithdrawnPatients& withdrawn,
                                            const Reading& reading, bool has_ids) {
  std::string cause = "is read without patient IDs";
  if (has_ids) {
    HIPPOCRYPT_TRY(const bool have_changed, has_other_ids(home, account, withdrawn, reading));
    if (!have_changed) return std::string{};
    cause = "has other patient IDs than earlier exports";
  }
  return cause + ", so it may hold patients who have withdrawn";
}

}  // namespace hippocrypt::federation
