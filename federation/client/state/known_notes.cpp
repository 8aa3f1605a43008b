#include "federation/client/state/known_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "federation/client/data/note_tagging.hpp"
#include "federation/client/data/other_readings.hpp"
#include "federation/client/state/own_account.hpp"
#include "federation/common/hospital_files.hpp"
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

using ReadNotes = std::span<const HospitalNotes* const>;

/// Returns the hospital's notes as this run and as others may have read them.
std::vector<privacy::NotesIdentity> all_readings(const FederationConfig& config,
                                                 const HospitalNotes& read) {
  std::vector<privacy::NotesIdentity> readings{read.participants.identity};
  if (!config.privacy.is_public) readings.front().tags = tags_of_all(read.file.notes);
  readings.append_range(other_readings(config, read));
  return readings;
}

/// Searches the accounts' tags and fingerprints.
Status check_tags(const FederationConfig& config, ReadNotes all,
                  const std::filesystem::path& home) {
  const bool has_accounts = !privacy::all_accounts(home).empty();
  std::vector<privacy::AccountPlace> places;
  std::vector<std::string> files;  // of the places
  for (const HospitalNotes* read : all) {
    HIPPOCRYPT_TRY(const auto place, account_place(config, read->index));
    auto readings =
        has_accounts ? all_readings(config, *read) : std::vector{read->participants.identity};
    for (privacy::NotesIdentity& identity : readings) {
      places.emplace_back(place).identity = std::move(identity);
      files.push_back(config.hospitals[read->index].notes_name());
    }
  }
  HIPPOCRYPT_TRY(const auto standings, privacy::HospitalAccount::standings_of_notes(home, places));
  for (const auto& [file, standing] : std::views::zip(files, standings)) {
    if (standing.overlapping.empty()) continue;
    return known_notes_error(
        config, file,
        "overlap those of the privacy account " + privacy::listed_accounts(standing.overlapping));
  }
  return {};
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
Status check_readings(const FederationConfig& config, ReadNotes all,
                      const std::filesystem::path& home) {
  const std::set<std::string> accounts = privacy::all_accounts(home);
  std::vector<std::string> names = privacy::names_with_readings(home);
  if (!config.privacy.is_public)
    std::erase_if(names, [&accounts](const std::string& name) { return !accounts.contains(name); });
  if (names.empty()) return {};
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home));
  const privacy::TagKeys keys{registry.key};
  std::vector<std::vector<NoteDigest>> digests;
  for (const HospitalNotes* read : all) digests.push_back(digest_notes(read->file.notes));
  for (const std::string& name : names) {
    HIPPOCRYPT_TRY(const auto index, privacy::TextIndex::read(home, name));
    const char* holder = accounts.contains(name) ? "the privacy account" : "an internal run of";
    for (const auto& [read, own] : std::views::zip(all, digests)) {
      if (!has_some_notes(index, keys, own)) continue;
      return known_notes_error(config, config.hospitals[read->index].notes_name(),
                               fmt::format("overlap those of {} '{}'", holder, name));
    }
  }
  return {};
}

}  // namespace

Status check_has_no_mark(const FederationConfig& config, std::size_t hospital) {
  if (!takes_notes_as_unprotected(config)) return {};
  for (const std::filesystem::path& file : note_files_of(config.hospitals[hospital])) {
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

Status check_has_no_account(RunNotes& run_notes, std::span<const std::size_t> hospitals) {
  const FederationConfig& config = run_notes.config();
  if (!takes_notes_as_unprotected(config)) return {};
  const auto home = ledger_home(config.privacy.ledger_home);
  std::vector<const HospitalNotes*> all;
  for (const std::size_t index : hospitals) {
    HIPPOCRYPT_TRY(const HospitalNotes* read, run_notes.of(index));
    HIPPOCRYPT_TRY_VOID(check_has_no_mark(config, index));
    const HospitalConfig& own = config.hospitals[index];
    const bool has_ledger_beside = config.privacy.is_public && home &&
                                   privacy::HospitalAccount::is_known({*home, {}, own.notes});
    if (has_ledger_beside || (!home && !read->participants.identity.accounts.empty()))
      return known_notes_error(config, own.notes_name(), "carry the mark of a privacy account");
    all.push_back(read);
  }
  if (!home) return {};
  HIPPOCRYPT_TRY_VOID(check_tags(config, all, *home));
  return check_readings(config, all, *home);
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
