#include "app/patients/withdrawal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "app/patients/hospital_names.hpp"
#include "base/text_table.hpp"
#include "privacy/registry/account_list.hpp"
#include "privacy/registry/hospital_account.hpp"
#include "task/notes/reading/patient_id.hpp"

namespace hippocrypt::app {
namespace {

Result<std::string> withdrawing_hospital(const Withdrawal& request, const IndexesByName& indexes,
                                         std::span<const KnownRun> runs) {
  const std::string& given = request.hospital;
  const auto is_named = [&given](const KnownRun& run) { return run.about.hospital == given; };
  if (indexes.contains(given) || std::ranges::any_of(runs, is_named)) return given;
  const std::vector<std::string> accounts = privacy::account_names(request.home);
  if (given.empty() && accounts.size() == 1) return accounts.front();
  std::vector<std::string> names;
  for (const auto& [name, index] : indexes) {
    if (given.empty() && accounts.empty() &&
        names_of_hospital(request.home, name, indexes, runs).size() == indexes.size())
      return name;
    names.push_back(name);
  }
  return Error{Errc::invalid_config,
               fmt::format("name the patient's hospital with --hospital, as its runs do; {} has {}",
                           request.home.string(),
                           names.empty() ? "no account, and no run on real notes"
                                         : "the hospitals " + word_list(names, "and"))};
}

void append_tags(privacy::KeyedTags& tags, std::span<const std::uint64_t> further) {
  tags.insert(tags.end(), further.begin(), further.end());
}

privacy::KeyedTags given_ids(const privacy::TagKeys& keys, const std::string& typed,
                             const std::vector<std::string>& patterns) {
  const auto keyed = [&keys](std::string_view id) {
    return keys.patient(federation::patient_id_tag(notes::plain_id(id)));
  };
  privacy::KeyedTags ids{keyed(typed)};
  for (const std::string& pattern : patterns) {
    if (const auto found = federation::id_within(pattern, typed)) ids.push_back(keyed(*found));
  }
  privacy::settle_tags(ids);
  return ids;
}

/// Finds the patients' distinctive notes in the hospital's indexes, with one pass over each.
void add_texts(const IndexesByName& indexes, WithdrawalScope& scope) {
  std::multimap<std::uint64_t, PatientTrace*> by_id;
  for (PatientTrace& patient : scope.patients) {
    for (const std::uint64_t id : patient.given) by_id.emplace(id, &patient);
  }
  for (const auto& [name, index] : indexes) {
    if (!scope.names.contains(name)) continue;
    for (const privacy::OwnedText& own : index.own_texts_of(scope.ids_at(name))) {
      for (auto [at, end] = by_id.equal_range(own.patient); at != end; ++at)
        at->second->texts.push_back(own.text);
    }
  }
}

void add_other_ids(const IndexesByName& indexes, PatientTrace& patient) {
  for (const auto& [name, index] : indexes) {
    for (const std::uint64_t text : patient.texts) {
      const privacy::TextOwners found = index.find(text);
      if (found.is_shared) continue;
      for (const privacy::OwnedText& owner : found.owners)
        patient.ids[name].push_back(owner.patient);
    }
  }
  for (auto& [name, ids] : patient.ids) privacy::settle_tags(ids);
}

std::vector<privacy::KeyedTags> ids_by_patient(const WithdrawalScope& scope,
                                               const std::string& name) {
  std::vector<privacy::KeyedTags> all;
  for (const PatientTrace& patient : scope.patients) {
    if (patient.ids.contains(name)) all.push_back(patient.ids.at(name));
  }
  return all;
}

}  // namespace

privacy::KeyedTags WithdrawalScope::ids_at(const std::string& name) const {
  privacy::KeyedTags all;
  for (const privacy::KeyedTags& own : ids_by_patient(*this, name)) append_tags(all, own);
  privacy::settle_tags(all);
  return all;
}

privacy::KeyedTags WithdrawalScope::texts() const {
  privacy::KeyedTags all;
  for (const PatientTrace& patient : patients) append_tags(all, patient.texts);
  privacy::settle_tags(all);
  return all;
}

bool WithdrawalScope::concerns(const KnownRun& run) const {
  const std::string& name = run.about.hospital;
  return std::ranges::any_of(patients, [&name](const auto& one) { return one.ids.contains(name); });
}

Result<WithdrawalScope> find_scope(Withdrawal request) {
  WithdrawalScope scope{std::move(request)};
  const std::filesystem::path& home = scope.request.home;
  HIPPOCRYPT_TRY(scope.runs, find_known_runs(home, scope.request.places));
  HIPPOCRYPT_TRY(const IndexesByName indexes, read_indexes(home, scope.runs));
  HIPPOCRYPT_TRY(scope.request.hospital, withdrawing_hospital(scope.request, indexes, scope.runs));
  scope.names = names_of_hospital(home, scope.request.hospital, indexes, scope.runs);
  for (const auto& [name, index] : indexes) {
    if (!scope.names.contains(name)) scope.other_names.push_back(name);
  }
  for (const KnownRun& run : scope.runs) {
    const std::string& pattern = run.about.id_pattern;
    if (scope.names.contains(run.about.hospital) && !pattern.empty() &&
        std::ranges::count(scope.id_patterns, pattern) == 0)
      scope.id_patterns.push_back(pattern);
  }
  HIPPOCRYPT_TRY_VOID(privacy::HospitalAccount::check_home(home));
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home));
  const privacy::TagKeys keys{registry.key};
  for (const std::string& typed : scope.request.patients) {
    PatientTrace& patient = scope.patients.emplace_back();
    patient.given = given_ids(keys, typed, scope.id_patterns);
    for (const std::string& name : scope.names) patient.ids[name] = patient.given;
  }
  add_texts(indexes, scope);
  for (PatientTrace& patient : scope.patients) add_other_ids(indexes, patient);
  return scope;
}

Result<WithdrawalPlaces> record_withdrawal(const WithdrawalScope& scope) {
  const std::filesystem::path& home = scope.request.home;
  HIPPOCRYPT_TRY(auto registry, privacy::RegistryFile::open(home));
  const auto record_at = [&](const std::string& name) {
    const auto now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
    return record_withdrawn_ids(home, registry, {name, now, HIPPOCRYPT_VERSION},
                                ids_by_patient(scope, name));
  };
  WithdrawalPlaces places;
  bool has_own_account = false;
  for (const std::string& account : privacy::account_names(home)) {
    if (scope.ids_at(account).empty()) continue;
    HIPPOCRYPT_TRY_VOID(record_at(account));
    places.accounts.push_back(account);
    has_own_account |= scope.names.contains(account);
  }
  places.is_without_account = !has_own_account;
  if (places.is_without_account) HIPPOCRYPT_TRY_VOID(record_at(scope.request.hospital));
  HIPPOCRYPT_TRY_VOID(registry.database.in_transaction(
      [&] { return privacy::record_withdrawn_texts(home, scope.texts()); }));
  return places;
}

}  // namespace hippocrypt::app
