#include "notes/reading/field_catalogue.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/utf8.hpp"

namespace hippocrypt::notes {

FieldRole FieldCatalogue::role_of(const std::string& name) {
  constexpr std::size_t most_names = 500;  // a hostile file may have a new one in every line
  const auto found = seen_.find(name);
  if (found != seen_.end()) return found->second.role;
  const FieldRole role = finder_.role_of(name);
  if (seen_.size() < most_names) seen_.emplace(name, Seen{role, seen_.size()});
  return role;
}

Result<FieldChoice> FieldCatalogue::choose(const std::vector<std::string>& names) {
  if (!names.empty() && names == last_names_) return last_choice_;
  const auto choice = finder_.choose(names);
  if (!choice) return explain(names, choice.error());
  last_choice_ = choice.value();
  last_names_ = names;
  remember_used(names);
  return last_choice_;
}

Error FieldCatalogue::explain(const std::vector<std::string>& names, const Error& error) {
  const auto is_text = [this](const auto& name) { return role_of(name) >= FieldRole::text; };
  if (std::any_of(names.begin(), names.end(), is_text)) return error;
  std::vector<std::string> all = ignored();
  all.erase(std::remove_if(all.begin(), all.end(), is_text), all.end());
  return finder_.choose(all).error();
}

void FieldCatalogue::remember_used(const std::vector<std::string>& names) {
  for (std::size_t i = 0; i < names.size(); ++i) {
    role_of(names[i]);
    const auto found = seen_.find(names[i]);
    if (found != seen_.end() && last_choice_.uses(i)) found->second.is_used = true;
  }
  const auto keep = [&](std::string& name, FieldRole role, const char* between) {
    const auto place = last_choice_[role];
    if (place) name += (name.empty() ? "" : between) + names[*place];
  };
  if (used_.text.empty()) {
    for (const auto role :
         {FieldRole::text, FieldRole::prompt, FieldRole::completion, FieldRole::instruction,
          FieldRole::input, FieldRole::output, FieldRole::messages}) {
      keep(used_.text, role, ", ");
    }
  }
  if (used_.patient.empty()) keep(used_.patient, FieldRole::patient, "");
  if (used_.note.empty()) keep(used_.note, FieldRole::note, "");
  if (used_.split.empty()) keep(used_.split, FieldRole::split, "");
}

std::vector<std::string> FieldCatalogue::ignored() const {
  std::vector<const std::pair<const std::string, Seen>*> others;
  for (const auto& entry : seen_) {
    if (!entry.second.is_used && !entry.first.empty()) others.push_back(&entry);
  }
  std::sort(others.begin(), others.end(),
            [](const auto* a, const auto* b) { return a->second.order < b->second.order; });
  std::vector<std::string> names;
  names.reserve(others.size());
  for (const auto* entry : others) names.push_back(entry->first);
  return names;
}

Status FieldCatalogue::check_given() const {
  const ReadOptions& given = finder_.names();
  const std::pair<const std::string&, const std::string&> pairs[] = {
      {given.patient, used_.patient}, {given.note, used_.note}, {given.split, used_.split}};
  for (const auto& [wanted, found] : pairs) {
    if (wanted.empty() || !found.empty()) continue;
    return Error{Errc::malformed, fmt::format("there is no field '{}'; the notes have {}",
                                              shown(wanted), list_names(ignored()))};
  }
  return {};
}

}  // namespace hippocrypt::notes
