#include "task/config/name_list.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <unordered_map>

#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "task/config/label_fields.hpp"

namespace hippocrypt::task {
namespace {

class NameEntryParser {
 public:
  explicit NameEntryParser(const TaskConfig& task) : labels_{task.labels.size()} {
    for (const std::string& label : task.labels) places_.emplace(label, places_.size());
    for (std::size_t f = 0; f < task.fields.size(); ++f)
      places_.emplace(task.fields[f], labels_ + f);
    if (task.fields.empty()) places_.emplace("label", labels_);
  }

  /// A label may itself hold a colon, so each is tried, and the longest label counts.
  std::optional<LabelName> parse(std::string_view entry) const {
    for (std::size_t at = entry.rfind(':'); at != entry.npos && at > 0;
         at = entry.rfind(':', at - 1)) {
      const auto label = places_.find(entry.substr(0, at));
      if (label == places_.end()) continue;
      const std::string_view text = without_outer_spaces(entry.substr(at + 1));
      const bool is_pattern = text.size() > 2 && text.starts_with('/') && text.ends_with('/');
      if (label->second >= labels_)
        return LabelName{label->second - labels_, text, is_pattern, true};
      for (const auto& [mark, use] :
           {std::pair{code_mark, NameUse::listed_code}, {name_mark, NameUse::listed_name}}) {
        if (text.starts_with(mark))
          return LabelName{.label = label->second, .text = text.substr(mark.size()), .use = use};
      }
      return LabelName{label->second, is_pattern ? text.substr(1, text.size() - 2) : text,
                       is_pattern};
    }
    return {};
  }

 private:
  std::size_t labels_;
  std::unordered_map<std::string_view, std::size_t> places_;  ///< The fields follow the labels.
};

std::string fault_of_name(const std::string& entry, const std::optional<LabelName>& name) {
  if (!name || name->text.empty())
    return "is not LABEL: NAME with a label of task.labels; correct or remove it";
  if (entry.size() > most_name_bytes || valid_utf8_prefix(entry) != entry.size())
    return fmt::format("is not UTF-8 of at most {} bytes; shorten it", most_name_bytes);
  if (!name->is_pattern) return {};
  if (name->is_of_field) return "gives a field a pattern; list its names instead";
  const auto pattern = compile_name_pattern(name->text);
  if (!pattern->ok()) {
    return fmt::format("is no regular expression of RE2, which has no lookaround ({}); correct it",
                       shown(pattern->error()));
  }
  return RE2::PartialMatch("", *pattern) ? "matches every text; make it ask for a word" : "";
}

/// Beside codes such as N0 and N1, NX says that there is no value. Returns that name, if any.
std::string_view name_of_no_value(const std::vector<std::string>& values) {
  constexpr std::string_view names = "AXBXCXDXEXFXGXHXIXJXKXLXMXNXOXPXQXRXSXTXUXVXWXXXYXZX";
  static const RE2 code{"[A-Z][0-9][a-z]*"};
  const auto first =
      std::ranges::find_if(values, [](const auto& one) { return RE2::FullMatch(one, code); });
  if (first == values.end()) return {};
  const std::string_view name = names.substr(2 * static_cast<std::size_t>(first->front() - 'A'), 2);
  return std::ranges::count(values, label_key(name), label_key) > 0 ? "" : name;
}

}  // namespace

std::vector<std::optional<LabelName>> parsed_names(const TaskConfig& task) {
  const NameEntryParser parser{task};
  std::vector<std::optional<LabelName>> names;
  for (const std::string& entry : *task.names) names.push_back(parser.parse(entry));
  return names;
}

std::vector<LabelName> names_of_labels(const TaskConfig& task) {
  std::vector<LabelName> names;
  for (const LabelField& field : label_fields(task)) {
    for (std::size_t label = field.first; label < field.first + field.size; ++label)
      names.push_back({label, std::string_view{task.labels[label]}.substr(field.prefix().size())});
  }
  for (std::size_t label = 0; label < task.label_names.size(); ++label)
    names.push_back({label, task.label_names[label]});
  for (const auto& name : parsed_names(task)) {
    if (name && !name->is_of_field && name->use != NameUse::listed_code) names.push_back(*name);
  }
  for (const LabelField& field : label_fields(task)) {
    const auto own = field.of(task.labels);
    const auto none = std::ranges::find_if(own, is_no_value);
    if (none == own.end() || !task.reads_context()) continue;
    names.push_back({field.first + static_cast<std::size_t>(none - own.begin()),
                     name_of_no_value(values_of_field(own, field.name))});
  }
  return names;
}

std::vector<LabelName> names_of_fields(const TaskConfig& task) {
  std::vector<LabelName> names;
  names.reserve(task.fields.size());
  for (const std::string& field : task.fields) names.push_back({names.size(), field, false, true});
  for (const auto& name : parsed_names(task)) {
    if (name && name->is_of_field) names.push_back(*name);
  }
  return names;
}

void add_names_of_task(const TaskConfig& other, TaskConfig& task) {
  const NameEntryParser parser{task};
  for (const std::string& entry : *other.names) {
    if (parser.parse(entry)) task.names.edit().push_back(entry);
  }
}

std::string name_fault(const TaskConfig& task) {
  const NameEntryParser parser{task};
  std::size_t patterns = 0;
  for (const std::string& entry : *task.names) {
    const auto name = parser.parse(entry);
    patterns += name && name->is_pattern ? 1U : 0U;
    if (patterns > most_patterns || task.names->size() > most_names) {
      return fmt::format("has more than {} names or {} patterns; list fewer", most_names,
                         most_patterns);
    }
    if (const std::string fault = fault_of_name(entry, name); !fault.empty())
      return fmt::format("'{}' {}", shown(entry), fault);
  }
  return {};
}

std::string name_count_words(const TaskConfig& task) {
  if (task.names->empty()) return {};
  const auto patterns = static_cast<std::size_t>(
      std::ranges::count(names_of_labels(task), true, &LabelName::is_pattern));
  const std::size_t names = task.names->size() - patterns;
  const auto ending = [](std::size_t count) { return count == 1 ? "" : "s"; };
  return fmt::format(
      "{} public name{}{}", names, ending(names),
      patterns > 0 ? fmt::format(" and {} pattern{}", patterns, ending(patterns)) : "");
}

std::unique_ptr<RE2> compile_name_pattern(std::string_view pattern) {
  RE2::Options options{RE2::Quiet};
  options.set_case_sensitive(false);
  options.set_max_mem(1 << 20);
  return std::make_unique<RE2>(re2::StringPiece{pattern.data(), pattern.size()}, options);
}

}  // namespace hippocrypt::task
