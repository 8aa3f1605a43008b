#include "clinical/annotations/kind_choice.hpp"

#include <fmt/format.h>
#include <utf8proc.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::notes {
namespace {

std::string composed_kind(std::string_view kind) {
  utf8proc_uint8_t* bytes = nullptr;
  const auto size = utf8proc_map(reinterpret_cast<const utf8proc_uint8_t*>(kind.data()),
                                 std::ssize(kind), &bytes, UTF8PROC_COMPOSE);
  const std::unique_ptr<void, void (*)(void*)> owner{bytes, std::free};
  return size < 0 ? std::string{kind} : std::string{bytes, bytes + size};
}

}  // namespace

std::string kind_name(std::string_view text, bool composes) {
  text = without_outer_spaces(text);
  return composes ? lower(composed_kind(text)) : lower(text);
}

Status KindChoice::add(std::string_view entry) {
  const std::size_t equals = entry.rfind('=');
  const bool renames = equals != std::string_view::npos;
  Rule rule{.from = kind_name(entry.substr(0, equals)),
            .to = renames ? kind_name(entry.substr(equals + 1), false) : ""};
  if (rule.from.empty() || (renames && rule.to.empty()) || rule.to == "*" ||
      valid_utf8_prefix(entry) < entry.size()) {
    return Error{Errc::invalid_config,
                 fmt::format("the kind '{}' cannot be read; write KIND to keep a kind, KIND=NAME "
                             "to rename it, or *=NAME to merge all others",
                             shown(entry))};
  }
  const Rule* earlier = rule_for(rule.from);
  if (earlier != nullptr && earlier->to != rule.to) {
    return Error{Errc::invalid_config,
                 fmt::format("the kind '{}' is given two names; keep one", shown(rule.from))};
  }
  if (earlier == nullptr) rules_.push_back(std::move(rule));
  return {};
}

KindChoice::Rule* KindChoice::rule_for(std::string_view from) {
  const auto found = std::ranges::find(rules_, composed_kind(from), &Rule::from);
  return found == rules_.end() ? nullptr : &*found;
}

std::optional<std::string> KindChoice::choose(std::string_view prefixes, std::string_view kind) {
  const std::string whole = std::string{prefixes}.append(kind);
  if (keeps_all()) return whole;
  Rule* const of_whole = rule_for(lower(whole));
  Rule* rule = rule_for(lower(kind));
  if (rule != nullptr) rule->is_met = true;
  if (of_whole != nullptr) {
    of_whole->is_met = true;
    return of_whole->to.empty() ? whole : of_whole->to;
  }
  if (rule == nullptr) rule = rule_for("*");
  if (rule == nullptr) return {};
  rule->is_met = true;
  return rule->to.empty() ? whole : std::string{prefixes} + rule->to;
}

std::vector<std::string> KindChoice::missing() const {
  std::vector<std::string> kinds;
  for (const Rule& rule : rules_) {
    if (!rule.is_met && rule.from != "*") kinds.push_back(rule.from);
  }
  return kinds;
}

}  // namespace hippocrypt::notes
