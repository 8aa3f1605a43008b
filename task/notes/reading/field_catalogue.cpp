#include "task/notes/reading/field_catalogue.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/placeholders.hpp"
#include "base/utf8.hpp"
#include "task/notes/limits.hpp"

namespace hippocrypt::notes {

FieldCatalogue::Seen FieldCatalogue::look_up(const std::string& name) {
  const auto found = seen_.find(name);
  if (found != seen_.end()) return found->second;
  const Seen seen{finder_.role_of(name), rank_id_name(name).kind, seen_.size()};
  if (seen_.size() < max_columns) seen_.emplace(name, seen);  // Every line may have new names.
  return seen;
}

bool FieldCatalogue::is_watched(const std::string& name) {
  return finder_.names().patient.empty() && id_kind_of(name) != IdName::none;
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
  const bool has_text = std::ranges::count_if(names, is_text) > 0;  // This records every name.
  const ReadOptions& options = finder_.names();
  if (!options.pairs.input.empty() || !find_placeholders(options.answer).empty()) return error;
  if (has_text && (options.answer.empty() || !last_names_.empty())) return error;
  std::vector<std::string> all = ignored();
  if (!has_text) std::erase_if(all, is_text);
  const auto again = finder_.choose(all);
  return again ? error : again.error();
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
    for (const std::size_t place : last_choice_.parts) {
      if (place != last_choice_[FieldRole::prompt])
        used_.text += (used_.text.empty() ? "" : ", ") + names[place];
    }
    for (const auto role :
         {FieldRole::text, FieldRole::prompt, FieldRole::completion, FieldRole::instruction,
          FieldRole::input, FieldRole::output, FieldRole::messages}) {
      const auto& parts = last_choice_.answer_parts;
      if (parts.empty() || last_choice_[role] != parts.back()) keep(used_.text, role, ", ");
    }
    for (const std::size_t place : last_choice_.answer_parts) used_.text += ", " + names[place];
  }
  for (const NamedRole& named : named_roles) {
    if ((used_.*named.used).empty()) keep(used_.*named.used, named.role, "");
  }
}

void FieldCatalogue::count_pair(const FieldChoice& choice, std::span<const std::string> names) {
  constexpr std::size_t most_counted = 100;
  const auto count = [&](FieldCounts& counts, std::size_t place) {
    for (auto& [name, records] : counts) {
      if (name != names[place]) continue;
      ++records;
      return;
    }
    if (counts.size() < most_counted) counts.emplace_back(names[place], 1);
  };
  ++pairs_;
  for (const std::size_t place : choice.inputs()) count(input_counts_, place);
  for (const auto role : {FieldRole::completion, FieldRole::output}) {
    if (const auto place = choice[role]) count(answer_counts_, *place);
  }
}

PairReport FieldCatalogue::pair_fields() const {
  PairReport report;
  for (const auto& [name, records] : input_counts_) {
    report.inputs.push_back(name);
    if (2 * records > pairs_) report.usual_inputs.push_back(name);
  }
  for (const auto& [name, records] : answer_counts_) {
    if (2 * records > pairs_)
      report.answer = finder_.is_answer_part(name) ? finder_.names().answer : name;
  }
  return report;
}

std::vector<std::string> FieldCatalogue::ignored() const {
  std::vector<std::string> names(seen_.size());
  for (const auto& [name, seen] : seen_) {
    if (!seen.is_used) names[seen.order] = name;
  }
  std::erase(names, "");
  return names;
}

Status FieldCatalogue::check_given(const FieldNames& used) const {
  for (const NamedRole& named : named_roles) {
    const std::string& wanted = finder_.names().*named.option;
    if (wanted.empty() || is_switched_off(wanted) || !(used.*named.used).empty()) continue;
    return Error{Errc::malformed, fmt::format("there is no field '{}'; the notes have {}",
                                              shown(wanted), list_names(ignored()))};
  }
  return {};
}

}  // namespace hippocrypt::notes
