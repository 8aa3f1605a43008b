#include "notes/reading/health/patient_index.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <numeric>
#include <tuple>
#include <unordered_set>

#include "base/text.hpp"
#include "notes/reading/gathering/null_markers.hpp"

namespace hippocrypt::notes {
namespace {

std::string identifier_key(const PatientIdentifier& identifier, std::uint32_t scope) {
  std::string key = identifier.kind == IdentifierKind::resource ? "r" : "i";
  if (scope != 0) key += std::to_string(scope);
  return key.append(1, '\0').append(identifier.authority).append(1, '\0').append(identifier.value);
}

/// Returns whether many people may have this value, as they do 999-99-9999 and UNKNOWN.
bool is_filler_identifier(std::string_view value) {
  const auto digit = std::ranges::find_if(value, is_digit);
  if (digit == value.end()) return true;
  return (*digit == '0' || *digit == '9') &&
         std::ranges::none_of(value, [digit](char c) { return is_alnum(c) && c != *digit; });
}

bool is_missing_identifier(std::string_view value) {
  return value.empty() || is_null_marker(value, ValueKind::id);
}

bool is_better_identifier(const PatientIdentifier& a, const PatientIdentifier& b) {
  return std::tie(a.kind, a.authority, a.value) < std::tie(b.kind, b.authority, b.value);
}

/// Sets of keys that grow by union.
class PatientSets {
 public:
  explicit PatientSets(std::size_t size) : parents_(size) {
    std::iota(parents_.begin(), parents_.end(), PatientKey{0});
  }
  PatientKey root(PatientKey key) {
    while (parents_[key] != key) key = parents_[key] = parents_[parents_[key]];
    return key;
  }
  void unite(PatientKey a, PatientKey b) {
    const PatientKey first = root(a);
    parents_[first] = root(b);
  }

 private:
  std::vector<PatientKey> parents_;
};

}  // namespace

IdentifierKind kind_of_identifier(std::string_view type_code, std::string_view authority) {
  const std::string type = upper(type_code);
  if (type == "SS" || type == "SSN" || authority == "2.16.840.1.113883.4.1" ||
      authority.ends_with("/us-ssn") || authority == "SSN" || authority == "USSSA") {
    return IdentifierKind::social_security;
  }
  if (type == "MR" || type == "MRN" || authority == "MRN") return IdentifierKind::medical_record;
  constexpr std::array<std::string_view, 6> shared{"AN", "VN", "MB", "SN", "GN", "FIN"};
  return std::ranges::count(shared, type) > 0 ? IdentifierKind::shared : IdentifierKind::other;
}

PatientIndex::PatientIndex() : entries_(not_a_patient + 1) {}

PatientKey PatientIndex::add(const PatientIdentifier& identifier, std::uint32_t scope) {
  if (is_missing_identifier(identifier.value)) return unknown_patient;
  const PatientKey fallback = scope == 0 ? unknown_patient : add(identifier);
  const auto [known, is_new] = keys_.try_emplace(identifier_key(identifier, scope),
                                                 static_cast<PatientKey>(entries_.size()));
  if (is_new) entries_.push_back({.identifier = identifier, .fallback = fallback});
  return known->second;
}

PatientKey PatientIndex::find(const PatientIdentifier& identifier) const {
  const auto known = keys_.find(identifier_key(identifier, 0));
  return known == keys_.end() ? unknown_patient : known->second;
}

PatientKey PatientIndex::choose(const std::vector<PatientIdentifier>& identifiers) {
  const PatientIdentifier* best = nullptr;
  for (const PatientIdentifier& identifier : identifiers) {
    if (is_missing_identifier(identifier.value)) continue;
    if (best == nullptr || is_better_identifier(identifier, *best)) best = &identifier;
  }
  if (best == nullptr) return unknown_patient;
  const PatientKey chosen = add(*best);
  for (const PatientIdentifier& other : identifiers) {
    if (other.kind == IdentifierKind::shared || is_filler_identifier(other.value)) continue;
    link(chosen, add(other));
  }
  return chosen;
}

void PatientIndex::refer(PatientKey from, PatientKey to) {
  if (from <= not_a_patient || to == unknown_patient || from == to) return;
  Entry& entry = entries_[from];
  if (entry.target == unknown_patient) entry.target = to;
  if (entry.target == to) return;
  entry.is_ambiguous = true;
}

void PatientIndex::link(PatientKey first, PatientKey second) {
  if (first > not_a_patient && second > not_a_patient && first != second) {
    links_.emplace_back(first, second);
  }
}

PatientKey PatientIndex::resolve(PatientKey key) const {
  constexpr int most_steps = 8;  // real chains have three, and a cycle must end
  for (int step = 0; step < most_steps; ++step) {
    const Entry& entry = entries_[key];
    const PatientKey next = entry.target != unknown_patient ? entry.target : entry.fallback;
    const bool is_resource =
        entry.is_described && entry.identifier.kind == IdentifierKind::resource;
    if (next == unknown_patient || entry.is_ambiguous || is_resource) break;
    key = next;
  }
  return key;
}

/// Links an identifier to the FHIR patient with this record number from another system, and a
/// reference that has several targets to one of them.
void PatientIndex::link_by_record_number(const std::vector<PatientKey>& patients) {
  for (const PatientKey patient : patients) {
    const Entry& entry = entries_[patient];
    if (entry.is_ambiguous) link(patient, entry.target);
    if (entry.identifier.kind == IdentifierKind::resource) continue;
    const PatientKey number = find({.value = entry.identifier.value});
    if (entries_[number].target != unknown_patient) link(patient, number);
  }
}

/// Lets a value without an authority stand for the same value with one. Returns how many values
/// have several authorities; with shows_authority_, only those that also occur without any.
std::size_t PatientIndex::settle_authorities(const std::vector<PatientKey>& patients) {
  struct Holders {
    PatientKey bare = unknown_patient, assigned = unknown_patient;
    bool has_several = false;
  };
  std::unordered_map<std::string_view, Holders> by_value;
  for (const PatientKey patient : patients) {
    const PatientIdentifier& identifier = entries_[patient].identifier;
    Holders& holders = by_value[identifier.value];
    if (identifier.authority.empty()) {
      if (holders.bare != unknown_patient) entries_[patient].named_by = holders.bare;
      if (holders.bare == unknown_patient) holders.bare = patient;
    } else {
      holders.has_several = holders.assigned != unknown_patient;
      holders.assigned = patient;
    }
  }
  std::size_t conflicts = 0;
  for (const auto& [value, holders] : by_value) {
    const bool has_bare = holders.bare != unknown_patient;
    if (holders.has_several && (has_bare || !shows_authority_)) ++conflicts;
    if (has_bare && !holders.has_several) entries_[holders.bare].named_by = holders.assigned;
  }
  for (const PatientKey patient : patients) {
    PatientKey& named_by = entries_[patient].named_by;
    if (entries_[named_by].named_by != unknown_patient) named_by = entries_[named_by].named_by;
  }
  return conflicts;
}

/// Returns how many IDs are linked to a better one, and replaces them with it if `merges`.
std::size_t PatientIndex::settle_links(const std::vector<PatientKey>& patients, bool merges) {
  if (links_.empty()) return 0;
  PatientSets sets{entries_.size()};
  for (const auto& [first, second] : links_) sets.unite(resolve(first), resolve(second));
  std::unordered_map<std::string_view, PatientKey> by_value;
  for (const PatientKey patient : patients) {
    sets.unite(patient,
               by_value.try_emplace(entries_[patient].identifier.value, patient).first->second);
  }
  std::vector<PatientKey> best(entries_.size(), unknown_patient);
  for (const PatientKey patient : patients) {
    PatientKey& known = best[sets.root(patient)];
    if (known == unknown_patient ||
        is_better_identifier(entries_[patient].identifier, entries_[known].identifier)) {
      known = patient;
    }
  }
  std::size_t linked = 0;
  for (const PatientKey patient : patients) {
    const PatientKey chosen = best[sets.root(patient)];
    if (entries_[chosen].identifier.value != entries_[patient].identifier.value) ++linked;
    if (merges) entries_[patient].named_by = chosen;
  }
  return linked;
}

bool PatientIndex::mixes_references_and_identifiers(const std::vector<PatientKey>& patients) const {
  std::unordered_set<std::string_view> described, referenced;
  for (const Entry& entry : entries_) {
    if (entry.is_described) described.insert(entry.identifier.value);
  }
  bool has_undescribed = false;
  for (const PatientKey patient : patients) {
    const PatientIdentifier& identifier = entries_[patient].identifier;
    if (identifier.kind != IdentifierKind::resource) continue;
    referenced.insert(identifier.value);
    has_undescribed = has_undescribed || !described.contains(identifier.value);
  }
  return has_undescribed && std::ranges::any_of(patients, [&](PatientKey patient) {
           const Entry& entry = entries_[patient];
           return !entry.is_described && !referenced.contains(entry.identifier.value);
         });
}

std::vector<PatientDoubt> PatientIndex::settle(const std::vector<PatientKey>& with_notes,
                                               std::string_view similar_ids) {
  std::vector<PatientKey> patients;
  std::vector<bool> is_listed(entries_.size());
  for (const PatientKey key : with_notes) {
    const PatientKey patient = resolve(key);
    if (patient > not_a_patient && !is_listed[patient]) patients.push_back(patient);
    is_listed[patient] = true;
  }
  shows_authority_ = similar_ids == "different";
  std::vector<PatientDoubt> doubts;
  const std::size_t conflicts = settle_authorities(patients);
  if (shows_authority_) {
    if (conflicts == 0) return doubts;
    return {
        {fmt::format("patient IDs that occur without an assigning authority or server, and "
                     "also with several: {}; read the export of each system by itself",
                     conflicts)}};
  }
  link_by_record_number(patients);
  const std::size_t linked = settle_links(patients, similar_ids == "same");
  if (!similar_ids.empty()) return doubts;
  if (conflicts > 0) {
    doubts.push_back({fmt::format(
        "patient IDs that come from more than one assigning authority or server: {}", conflicts)});
  }
  if (linked > 0) {
    doubts.push_back({fmt::format(
        "patient IDs that a shared identifier or a merge connects with another ID: {}", linked)});
  }
  if (mixes_references_and_identifiers(patients)) {
    doubts.push_back(
        {"some notes name their patient by a FHIR reference and others by an "
         "identifier, so one person may count twice; add the Patient resources",
         false});
  }
  return doubts;
}

std::string PatientIndex::id_of(PatientKey key) const {
  const Entry& own = entries_[resolve(key)];
  const PatientIdentifier& identifier =
      own.named_by == unknown_patient ? own.identifier : entries_[own.named_by].identifier;
  if (!shows_authority_ || identifier.authority.empty()) return identifier.value;
  return identifier.authority + '|' + identifier.value;
}

}  // namespace hippocrypt::notes
