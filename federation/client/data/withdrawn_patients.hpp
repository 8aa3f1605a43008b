#pragma once
// The one place that says whether a note is that of a patient who has withdrawn. Whatever learns
// from notes, or stores their text or features, asks it first.

#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "privacy/registry/withdrawal_record.hpp"

namespace hippocrypt::federation {

/// Recognises a patient by their ID. Copies share their state, and only one thread at a time may
/// use them.
class WithdrawnPatients {
 public:
  /// Nobody has withdrawn.
  WithdrawnPatients() = default;
  /// An ID also counts as what any of the `id_patterns` finds in it.
  WithdrawnPatients(const privacy::HomeKey& key, privacy::KeyedTags ids,
                    const std::vector<std::string>& id_patterns);

  /// Returns those who count for the account of this name, which need not have begun. Without a
  /// name, it returns those of all accounts and of none. Errors: those of the ledger home's files.
  static Result<WithdrawnPatients> read(const std::filesystem::path& home,
                                        const std::string& account = {});

  bool empty() const { return state_ == nullptr; }
  bool has_id(std::string_view id) const;
  /// Takes the keyed hash of TagKeys::patient.
  bool has_keyed_id(std::uint64_t id) const;

 private:
  struct State;
  std::shared_ptr<const State> state_;
};

/// Returns what a patient_pattern finds in an ID as an export has it, if that is another ID.
std::optional<std::string> id_within(const std::string& pattern, std::string_view id);

/// Adds keyed IDs to the copy in a run folder, by which an older ledger home is noticed. Errors:
/// those of add_tags.
Status keep_withdrawals(const std::filesystem::path& run_folder,
                        const privacy::RegistryFile& registry, privacy::KeyedTags ids);
bool keeps_withdrawals(const std::filesystem::path& run_folder);

/// Returns those of the run folders whose withdrawals were recorded in another ledger home. Errors:
/// tampered (it lacks one of its own, which these or its recorded runs keep), those of its files.
Result<std::vector<std::filesystem::path>> check_kept_withdrawals(
    const std::filesystem::path& home, std::span<const std::filesystem::path> run_folders);

}  // namespace hippocrypt::federation
