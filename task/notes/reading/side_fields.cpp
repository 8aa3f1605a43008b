#include "task/notes/reading/side_fields.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/field_names.hpp"

namespace hippocrypt::notes {

SideFields::SideFields(const FieldFinder& finder, ClinicalReader& cases)
    : finder_{&finder},
      cases_{&cases},
      is_kept_found_(finder.names().kept_fields.size()),
      kept_(is_kept_found_.size()) {
  if (options().is_verbatim) use_plain_ids();
}

bool SideFields::wants(std::string_view name) const {
  const auto is_kept = [name](const std::string& kept) {
    return simplified(kept) == simplified(name);
  };
  return rank_label_name(name) > 0 || (uses_plain_ids_ && rank_plain_id_name(name) > 0) ||
         std::ranges::any_of(options().kept_fields, is_kept) || cases_->wants(name);
}

void SideFields::find_places(std::span<const std::string> names) {
  last_names_.assign(names.begin(), names.end());
  id_ = uses_plain_ids_ ? best_name(names, rank_plain_id_name) : std::nullopt;
  label_ = options().label.empty() ? best_name(names, rank_label_name) : std::nullopt;
  if (id_ && finder_->role_of(names[*id_]) != FieldRole::other) id_.reset();
  if (label_ && finder_->role_of(names[*label_]) != FieldRole::other) label_.reset();
  for (std::size_t i = 0; i < kept_.size(); ++i) {
    kept_[i] = place_of_field(names, options().kept_fields[i]);
    if (kept_[i]) is_kept_found_[i] = true;
  }
}

SideValues SideFields::read(std::span<const std::string> names, std::span<const std::string> values,
                            const std::string& path) {
  if (!std::ranges::equal(names, last_names_)) find_places(names);
  has_paths_ |= !path.empty();
  SideValues side{.cells = cases_->pack(names, values)};
  if (id_) {
    side.id = without_outer_spaces(values[*id_]);
    side.id_field = names[*id_];
  }
  if (label_) {
    side.label = values[*label_];
    side.label_field = names[*label_];
  }
  for (std::size_t i = 0; i < kept_.size(); ++i) {
    const bool is_path = !kept_[i] && !path.empty() && options().kept_fields[i] == "file";
    if (is_path) is_kept_found_[i] = true;
    side.kept.push_back(kept_[i] ? values[*kept_[i]] : is_path ? path : std::string{});
  }
  return side;
}

Status SideFields::check_kept(const NoteFileReport& report) const {
  const auto missing = std::find(is_kept_found_.begin(), is_kept_found_.end(), false);
  if (missing == is_kept_found_.end()) return {};
  std::vector<std::string> names;
  if (has_paths_) names.emplace_back("file");
  if (report.format <= NoteFormat::table || report.format == NoteFormat::workbook ||
      report.format == NoteFormat::label_studio) {
    names.insert(names.end(), report.ignored.begin(), report.ignored.end());
    names.push_back(report.fields.text);
    for (const NamedRole& role : named_roles) {
      if (!(report.fields.*role.used).empty()) names.push_back(report.fields.*role.used);
    }
  }
  const auto place = static_cast<std::size_t>(missing - is_kept_found_.begin());
  return Error{Errc::invalid_config,
               fmt::format("there is no column '{}'; the columns are {}",
                           shown(options().kept_fields[place]), list_names(names, 100))};
}

}  // namespace hippocrypt::notes
