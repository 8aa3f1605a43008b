#include "app/settings/written_changes.hpp"

#include <fmt/format.h>

#include <utility>

#include "app/settings/load_config.hpp"
#include "app/settings/suggest.hpp"
#include "base/utf8.hpp"
#include "federation/common/run_settings.hpp"

namespace hippocrypt::app {
namespace {

Result<std::vector<federation::Setting>> settings_in_effect(const Document& document) {
  HIPPOCRYPT_TRY(const auto config, read_config(document, {.all_notes = true, .strategy = true}));
  return federation::federation_settings(config);
}

Result<Document> without_change(Document document, const SettingChange& change) {
  document.remove(change.key);
  if (!change.before.empty()) HIPPOCRYPT_TRY_VOID(document.apply(change.key + '=' + change.before));
  return document;
}

struct EffectiveChanges {
  std::vector<SettingChange> changes;
  std::optional<federation::SettingDifference> difference;  ///< the first that the last one makes
};

/// Takes the changes back one by one, and returns those that make a difference.
EffectiveChanges effective_changes(Document now, std::vector<SettingChange> changes) {
  EffectiveChanges effective;
  auto in_effect = settings_in_effect(now);
  // An old value may be valid only together with another, so it gets a second try.
  for (int pass = 0; pass < 2 && in_effect; ++pass) {
    for (const SettingChange& change : std::exchange(changes, {})) {
      auto before = without_change(now, change);
      auto then = before ? settings_in_effect(*before) : before.error();
      if (!then) {
        changes.push_back(change);
        continue;
      }
      if (auto difference = federation::first_difference(*then, *in_effect)) {
        effective.changes.push_back(change);
        effective.difference = std::move(difference);
      }
      now = std::move(*before);
      in_effect = std::move(then);
    }
  }
  return effective;
}

}  // namespace

std::vector<SettingChange> offered_changes(const Document& own, const toml::table& offered) {
  auto changes = changed_settings(shared_settings(own.root()), offered);
  std::erase_if(changes, [](const SettingChange& change) { return change.key == "model.path"; });
  return changes;
}

ChangeWords change_words(const std::vector<SettingChange>& changes, const char* verb) {
  constexpr std::size_t most_changes = 12, most_bytes = 200;
  const auto value = [](const std::string& text) {
    return text.empty() ? std::string{"the default"} : shown(text, most_bytes);
  };
  std::vector<std::string> after, before;
  for (const SettingChange& change : changes) {
    if (after.size() == most_changes) break;
    after.push_back(shown(change.key, most_bytes) + verb + value(change.after));
    before.push_back(value(change.before));
  }
  return {word_list(after, "and"), word_list(before, "and")};
}

std::optional<ChangesSinceStart> changes_since_start(Document now,
                                                     std::vector<SettingChange> changes) {
  if (changes.empty()) return std::nullopt;
  const auto [effective, difference] = effective_changes(std::move(now), std::move(changes));
  if (effective.empty()) return std::nullopt;
  const ChangeWords words = change_words(effective, " is ");
  const bool is_one = effective.size() == 1;
  return ChangesSinceStart{
      fmt::format(
          "{}, but {} {} when the run began, and a run can only resume with unchanged settings",
          words.after, is_one ? "was" : "they were", words.before),
      is_one && difference && difference->key == effective.front().key &&
          difference->second == effective.front().after};
}

}  // namespace hippocrypt::app
