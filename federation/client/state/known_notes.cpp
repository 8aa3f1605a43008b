#include "federation/client/state/known_notes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "federation/client/data/note_tagging.hpp"
#include "federation/client/data/other_readings.hpp"
#include "federation/client/state/own_account.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/registry/account_list.hpp"
#include "privacy/registry/tag_keys.hpp"
#include "privacy/registry/text_index.hpp"

namespace hippocrypt::federation {
namespace {

bool takes_notes_as_unprotected(const FederationConfig& config) {
  return config.privacy.ledger == LedgerPlace::run && !config.privacy.is_internal;
}

Error known_notes_error(const FederationConfig& config, const std::string& notes,
                        const std::string& evidence) {
  const char* consequence =
      config.privacy.is_public
          ? "so they are not public; train on them without --public, or choose public or synthetic "
            "notes"
          : "and this run would not charge it; leave out --practice and privacy.ledger = \"run\", "
            "use `train --internal` for a model that stays in the hospital, or choose public or "
            "synthetic notes";
  return {Errc::mismatch, fmt::format("the notes in {} {}, {}", notes, evidence, consequence)};
}

/// Returns the accounts whose tags or fingerprints show these notes, however they were read.
Result<std::vector<std::string>> accounts_with_tags(const FederationConfig& config,
                                                    const HospitalNotes& read) {
  HIPPOCRYPT_TRY(auto place, account_place(config, read.index));
  place.hospital.clear();  // Every account counts as another one, whatever its name.
  std::vector<privacy::NotesIdentity> readings{read.participants.identity};
  if (!privacy::all_accounts(place.home).empty()) {
    if (!config.privacy.is_public) readings.front().tags = tags_of_all(read.file.notes);
    readings.append_range(other_readings(config, read));
  }
  for (privacy::NotesIdentity& identity : readings) {
    place.identity = std::move(identity);
    HIPPOCRYPT_TRY(auto standing, privacy::HospitalAccount::standing(place));
    if (!standing.overlapping.empty()) return std::move(standing.overlapping);
  }
  return std::vector<std::string>{};
}

/// Returns whether the index has one of the texts under the same ID, or three under any IDs.
/// Short texts and stock phrases tell nothing.
bool has_some_notes(const privacy::TextIndex& index, const privacy::TagKeys& keys,
                    std::span<const NoteDigest> digests) {
  constexpr std::size_t fewest_texts = 3;
  std::vector<std::uint64_t> known;
  for (const NoteDigest& note : digests) {
    const TextDigest text = note.input.value_or(note.whole);
    const auto owners = index.find(keys.text(text.tag)).owners;
    if (text.is_short || owners.empty()) continue;
    if (std::ranges::contains(owners, keys.patient(note.patient), &privacy::OwnedText::patient))
      return true;
    if (!std::ranges::contains(known, text.tag)) known.push_back(text.tag);
    if (known.size() == fewest_texts) return true;
  }
  return false;
}

/// Searches all that runs on real notes have read. That finds a few notes among many others, notes
/// of other cohorts, and held-out notes of which an earlier release kept no tags.
Status check_readings(const FederationConfig& config, const HospitalNotes& read,
                      const std::filesystem::path& home) {
  const std::set<std::string> accounts = privacy::all_accounts(home);
  std::vector<std::string> names = privacy::names_with_readings(home);
  if (!config.privacy.is_public)
    std::erase_if(names, [&accounts](const std::string& name) { return !accounts.contains(name); });
  if (names.empty()) return {};
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home));
  const privacy::TagKeys keys{registry.key};
  const std::vector<NoteDigest> digests = digest_notes(read.file.notes);
  for (const std::string& name : names) {
    HIPPOCRYPT_TRY(const auto index, privacy::TextIndex::read(home, name));
    if (!has_some_notes(index, keys, digests)) continue;
    return known_notes_error(
        config, config.hospitals[read.index].notes_name(),
        fmt::format("overlap those of {} '{}'",
                    accounts.contains(name) ? "the privacy account" : "an internal run of", name));
  }
  return {};
}

}  // namespace

Status check_has_no_mark(const FederationConfig& config, std::size_t hospital) {
  if (!takes_notes_as_unprotected(config)) return {};
  const HospitalConfig& own = config.hospitals[hospital];
  std::vector<std::filesystem::path> files = own.deal.pool;
  files.push_back(own.notes);
  for (const auto option : notes::split_file_options) files.emplace_back(own.note_fields.*option);
  for (const std::filesystem::path& file : files) {
    const auto marker = privacy::NotesMarker::read(file);
    if (!marker)
      return known_notes_error(config, file.string(), "carry the mark of a privacy account");
    if (const std::optional<privacy::NotesMarker>& found = *marker) {
      return known_notes_error(
          config, file.string(),
          fmt::format("carry the mark of the privacy account '{}'", found->hospital));
    }
  }
  return {};
}

Status check_has_no_account(const FederationConfig& config, const HospitalNotes& read) {
  if (!takes_notes_as_unprotected(config)) return {};
  HIPPOCRYPT_TRY_VOID(check_has_no_mark(config, read.index));
  const HospitalConfig& own = config.hospitals[read.index];
  const auto home = ledger_home(config.privacy.ledger_home);
  const bool has_ledger_beside = config.privacy.is_public && home &&
                                 privacy::HospitalAccount::is_known({*home, {}, own.notes});
  if (has_ledger_beside || (!home && !read.participants.identity.accounts.empty()))
    return known_notes_error(config, own.notes_name(), "carry the mark of a privacy account");
  if (!home) return {};
  HIPPOCRYPT_TRY(const auto accounts, accounts_with_tags(config, read));
  if (accounts.empty()) return check_readings(config, read, *home);
  return known_notes_error(
      config, own.notes_name(),
      "overlap those of the privacy account " + privacy::listed_accounts(accounts));
}

Result<std::optional<privacy::NotesMarker>> account_of_notes(std::span<const notes::Note> notes) {
  const auto home = ledger_home({});
  if (!home || privacy::account_names(*home).empty()) return std::optional<privacy::NotesMarker>{};
  privacy::AccountPlace place{*home, {}, {}};
  place.identity.tags = tags_of_all(notes);
  HIPPOCRYPT_TRY(const auto standing, privacy::HospitalAccount::standing(place));
  if (standing.overlapping.empty()) return std::optional<privacy::NotesMarker>{};
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(*home));
  return std::optional{privacy::NotesMarker{registry.id, standing.overlapping.front()}};
}

}  // namespace hippocrypt::federation
