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

}  // namespace

privacy::KeyedTags WithdrawalScope::ids() const {
  privacy::KeyedTags all;
  for (const privacy::KeyedTags& own : patients) all.insert(all.end(), own.begin(), own.end());
  privacy::settle_tags(all);
  return all;
}

Result<WithdrawalScope> find_scope(Withdrawal request) {
  WithdrawalScope scope{std::move(request)};
  const std::filesystem::path& home = scope.request.home;
  HIPPOCRYPT_TRY(scope.runs, find_known_runs(home, scope.request.places));
  HIPPOCRYPT_TRY(const IndexesByName indexes, read_indexes(home, scope.runs));
  HIPPOCRYPT_TRY(scope.request.hospital, withdrawing_hospital(scope.request, indexes, scope.runs));
  scope.names = names_of_hospital(home, scope.request.hospital, indexes, scope.runs);
  for (const KnownRun& run : scope.runs) {
    const std::string& pattern = run.about.id_pattern;
    if (scope.concerns(run) && !pattern.empty() &&
        std::ranges::count(scope.id_patterns, pattern) == 0)
      scope.id_patterns.push_back(pattern);
  }
  HIPPOCRYPT_TRY_VOID(privacy::HospitalAccount::check_home(home));
  HIPPOCRYPT_TRY(const auto registry, privacy::RegistryFile::open(home));
  const privacy::TagKeys keys{registry.key};
  for (const std::string& typed : scope.request.patients)
    scope.patients.push_back(given_ids(keys, typed, scope.id_patterns));
  return scope;
}

Result<WithdrawalPlaces> record_withdrawal(const WithdrawalScope& scope) {
  const std::filesystem::path& home = scope.request.home;
  HIPPOCRYPT_TRY(auto registry, privacy::RegistryFile::open(home));
  const auto record_at = [&](const std::string& name) {
    const auto now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
    return record_withdrawn_ids(home, registry, {name, now, HIPPOCRYPT_VERSION}, scope.patients);
  };
  WithdrawalPlaces places;
  for (const std::string& account : privacy::account_names(home)) {
    if (!scope.names.contains(account)) continue;
    HIPPOCRYPT_TRY_VOID(record_at(account));
    places.accounts.push_back(account);
  }
  places.is_without_account = places.accounts.empty();
  if (places.is_without_account) HIPPOCRYPT_TRY_VOID(record_at(scope.request.hospital));
  return places;
}

}  // namespace hippocrypt::app
