#include "clinical/formats/patient_index.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <tuple>
#include <unordered_set>

#include "base/text.hpp"
#include "task/notes/reading/gathering/null_markers.hpp"
#include "task/notes/words.hpp"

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

/// Returns whether a value may be masked, shortened or made up, as XXX-XX-4821 and 111111 are.
bool is_vague_identifier(IdentifierKind kind, std::string value) {
  if (value.find("**") != value.npos || lower(value).starts_with("xxx")) return true;
  std::erase_if(value, [](char c) { return !is_alnum(c); });
  if (value.size() < 6 || value.starts_with("00000"))
    return kind == IdentifierKind::social_security;
  return value == "123456789" || value.find_first_not_of(value[0]) == value.npos;
}

bool is_missing_identifier(std::string_view value) {
  return value.empty() || is_null_marker(value, ValueKind::id);
}

/// Returns a value or an authority without what systems write differently.
std::string plain_spelling(std::string_view text) {
  std::string plain = lower(text.substr(text.starts_with("http") ? text.find(':') + 1 : 0));
  std::erase_if(plain, [](char c) { return c == ' ' || c == '-' || c == '/'; });
  return plain.erase(0, plain.find_first_not_of('0'));
}

}  // namespace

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
  /// Returns how many sets these keys lie in.
  std::ptrdiff_t count(const std::vector<PatientKey>& keys) {
    std::vector<bool> is_root(parents_.size());
    for (const PatientKey key : keys) is_root[root(key)] = true;
    return std::count(is_root.begin(), is_root.end(), true);
  }

 private:
  std::vector<PatientKey> parents_;
};

IdentifierKind kind_of_identifier(std::string_view type_code, std::string_view authority) {
  const std::string type = upper(type_code);
  if (type == "SS" || type == "SSN" || authority == "2.16.840.1.113883.4.1" ||
      authority.ends_with("/us-ssn") || authority == "SSN" || authority == "USSSA") {
    return IdentifierKind::social_security;
  }
  if (type == "MR" || type == "MRN" || authority == "MRN") return IdentifierKind::medical_record;
  return has_word("AN VN MB SN GN FIN", type) ? IdentifierKind::shared : IdentifierKind::other;
}

PatientKey PatientIndex::add(const PatientIdentifier& identifier, std::uint32_t scope) {
  if (is_missing_identifier(identifier.value)) return unknown_patient;
  const PatientKey fallback = scope == 0 ? unknown_patient : add(identifier);
  const auto [known, is_new] = keys_.try_emplace(identifier_key(identifier, scope),
                                                 static_cast<PatientKey>(entries_.size()));
  if (is_new) entries_.push_back({.identifier = identifier, .fallback = fallback});
  IdentifierKind& kind = entries_[known->second].identifier.kind;
  if (!has_first_rules_) kind = std::min(kind, identifier.kind);
  return known->second;
}

PatientKey PatientIndex::choose(const std::vector<PatientIdentifier>& identifiers) {
  const PatientIdentifier* best = nullptr;
  for (const PatientIdentifier& identifier : identifiers) {
    if (is_missing_identifier(identifier.value)) continue;
    if (best == nullptr || identifier < *best) best = &identifier;
  }
  if (best == nullptr) return unknown_patient;
  const PatientKey chosen = add(*best);
  for (const PatientIdentifier& other : identifiers) {
    const bool is_weak = other.kind == IdentifierKind::shared || is_filler_identifier(other.value);
    if (&other != best) identify(chosen, other, is_weak ? 2 : 1);
  }
  return chosen;
}

void PatientIndex::identify(PatientKey patient, const PatientIdentifier& identifier, int since) {
  const auto& [kind, authority, value] = identifier;
  const bool is_filler = is_filler_identifier(value), is_shared = kind == IdentifierKind::shared;
  if (is_filler && value.size() > 3 && is_digit(value.back()) && !has_first_rules_) return;
  if (is_shared && authority.empty()) return;
  const bool is_insurance = authority.ends_with("MemberId");  // A family may share it.
  const bool is_weak = is_filler || is_insurance || is_shared || authority.empty() ||
                       is_vague_identifier(kind, value);
  link(patient, add(identifier), !is_weak, since);
}

void PatientIndex::refer(PatientKey from, PatientKey to) {
  if (from <= not_a_patient || to == unknown_patient || from == to) return;
  Entry& entry = entries_[from];
  if (entry.target == unknown_patient) entry.target = to;
  if (entry.target != to) entry.is_ambiguous = true;
}

void PatientIndex::link(PatientKey first, PatientKey second, bool is_certain, int since) {
  if (std::min(first, second) <= not_a_patient || (has_first_rules_ && since > 1)) return;
  if (first != second) links_.push_back({first, second, is_certain && !has_first_rules_});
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

/// Links identifiers that may be one: they are spelled differently, or one lacks its authority.
void PatientIndex::link_spellings(const std::vector<PatientKey>& patients) {
  std::vector<bool> is_used(entries_.size());
  for (const PatientKey patient : patients) {
    const Entry& entry = entries_[patient];
    is_used[patient] = true;
    if (entry.is_ambiguous) link(patient, entry.target, false, 1);
    if (entry.identifier.kind == IdentifierKind::resource) continue;
    // A FHIR patient may have this record number from another system.
    const auto number = keys_.find(identifier_key({.value = entry.identifier.value}, 0));
    if (number == keys_.end() || entries_[number->second].target == unknown_patient) continue;
    link(patient, number->second, false, 1);
  }
  if (links_.empty()) return;
  for (const Link& one : links_) is_used[one.first] = is_used[one.second] = true;
  std::vector<std::tuple<std::string, std::string, PatientKey>> plain;  // value, authority, key
  for (PatientKey key = 0; key < entries_.size(); ++key) {
    const auto& [kind, authority, value] = entries_[key].identifier;
    if (!is_used[key] || entries_[key].fallback != unknown_patient) continue;
    plain.emplace_back(kind == IdentifierKind::resource ? '/' + value : plain_spelling(value),
                       kind == IdentifierKind::social_security ? "ssn" : plain_spelling(authority),
                       key);
  }
  std::ranges::sort(plain);
  for (std::size_t i = 1, first = 0; i < plain.size(); ++i) {
    const auto& [value, authority, key] = plain[i];
    const auto& [first_value, first_authority, first_key] = plain[first];
    if (value != first_value || (!first_authority.empty() && authority != first_authority))
      first = i;
    if (first != i) link(first_key, key, false);
  }
}

/// Takes the certainty from the links of a group that is disputed, or too large for one person.
void PatientIndex::doubt_large_groups(const std::vector<PatientKey>& patients) {
  constexpr std::size_t most_ids = 8;
  PatientSets sets{entries_.size()};
  for (Link& one : links_) {
    one = {resolve(one.first), resolve(one.second), one.is_certain};
    if (std::min(one.first, one.second) == not_a_patient) one = {};
    if (one.is_certain) sets.unite(one.first, one.second);
  }
  std::vector<std::size_t> sizes(entries_.size());
  for (const PatientKey patient : patients) ++sizes[sets.root(patient)];
  for (const PatientKey patient : disputed_) sizes[sets.root(patient)] += most_ids;
  for (Link& one : links_)
    one.is_certain = one.is_certain && sizes[sets.root(one.first)] <= most_ids;
}

/// Joins patients with equal values, and returns how many were apart by their authorities. With
/// shows_authority_ those stay apart, and count only if their value also occurs without one.
std::size_t PatientIndex::join_equal_values(const std::vector<PatientKey>& patients,
                                            PatientSets& sets) {
  std::unordered_map<std::string_view, std::pair<PatientKey, bool>> holders(patients.size());
  std::size_t conflicts = 0;
  for (const bool is_bare : {false, true}) {
    for (const PatientKey patient : patients) {
      const PatientIdentifier& identifier = entries_[patient].identifier;
      if (identifier.authority.empty() != is_bare) continue;
      auto& [first, has_several] =
          holders.try_emplace(identifier.value, patient, false).first->second;
      if (sets.root(first) == sets.root(patient)) continue;
      has_several = has_several || !is_bare;
      if (has_several && is_bare == shows_authority_) ++conflicts;
      if (!has_several || !shows_authority_) sets.unite(first, patient);
    }
  }
  return conflicts;
}

/// Names the patients of each set by their best identifier.
void PatientIndex::name_groups(const std::vector<PatientKey>& patients, PatientSets& sets) {
  const auto rank = [this](PatientKey key) {
    const PatientIdentifier& identifier = entries_[key].identifier;
    return std::pair{shows_authority_ && identifier.authority.empty(), std::tie(identifier)};
  };
  for (const PatientKey patient : patients) {
    PatientKey& best = entries_[sets.root(patient)].named_by;
    if (best == unknown_patient || rank(patient) < rank(best)) best = patient;
  }
  for (PatientKey key = 0; key < entries_.size(); ++key) {
    entries_[key].named_by = entries_[sets.root(key)].named_by;
  }
  for (const PatientKey patient : patients) {
    const Entry& entry = entries_[patient];
    if (entry.identifier.value != entries_[entry.named_by].identifier.value) ++joined_ids_;
  }
}

bool PatientIndex::mixes_references_and_identifiers(const std::vector<PatientKey>& patients) const {
  const auto is_referenced = [this](PatientKey key) {
    return entries_[key].identifier.kind == IdentifierKind::resource;
  };
  if (std::ranges::all_of(patients, is_referenced)) return false;
  std::unordered_set<std::string_view> described, referenced;
  for (const Entry& entry : entries_) {
    if (entry.is_described) described.insert(entry.identifier.value);
  }
  bool has_undescribed = false;
  for (const PatientKey patient : patients) {
    const PatientIdentifier& identifier = entries_[patient].identifier;
    if (!is_referenced(patient)) continue;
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
  for (const PatientKey patient : with_notes) {
    if (patient > not_a_patient && !is_listed[patient]) patients.push_back(patient);
    is_listed[patient] = true;
  }
  shows_authority_ = similar_ids == "different";
  std::vector<PatientDoubt> doubts;
  link_spellings(patients);
  doubt_large_groups(patients);
  PatientSets certain{entries_.size()};
  for (const Link& one : links_) {
    if (one.is_certain) certain.unite(one.first, one.second);
  }
  const std::size_t conflicts = join_equal_values(patients, certain);
  PatientSets possible = certain;
  for (const Link& one : links_) possible.unite(one.first, one.second);
  name_groups(patients, similar_ids == "same" ? possible : certain);
  const auto ask = [&doubts](auto count, const char* which, const char* remedy = "") {
    if (count > 0)
      doubts.push_back({fmt::format("patient IDs that {}: {}{}", which, count, remedy)});
  };
  ask(shows_authority_ ? conflicts : 0,
      "occur without an assigning authority or server, and also with several",
      "; read the export of each system by itself");
  if (!similar_ids.empty()) return doubts;
  ask(conflicts, "come from more than one assigning authority or server");
  ask(certain.count(patients) - possible.count(patients),
      "a shared identifier or a merge may connect with another ID");
  if (mixes_references_and_identifiers(patients)) {
    doubts.push_back(
        {"some notes name their patient by a FHIR reference and others by an "
         "identifier, so one person may count twice; add the Patient resources",
         false});
  }
  return doubts;
}

PatientKey PatientIndex::person_of(PatientKey key) const {
  return entries_[key].named_by == unknown_patient ? key : entries_[key].named_by;
}

std::string PatientIndex::id_of(PatientKey key) const {
  const PatientIdentifier& identifier = entries_[person_of(key)].identifier;
  if (!shows_authority_ || identifier.authority.empty()) return identifier.value;
  return identifier.authority + '|' + identifier.value;
}

}  // namespace hippocrypt::notes
