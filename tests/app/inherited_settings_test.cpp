// A continued run inherits every setting of the table, apart from those that this test names.
#include "app/planning/inherited_settings.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "app/settings/reference.hpp"

namespace hippocrypt::app {
namespace {

namespace rows = federation::settings;

/// Returns whether a value of the setting, written in a start's file, reaches the next run.
bool reaches_next_run(const SectionReference& section, const rows::Row& row,
                      const Continuation& continuation) {
  const bool is_hospital = section.name == "hospital";
  const char* value = std::holds_alternative<rows::Path>(row.field) ? "\"/\"" : "1";
  std::string text = section.heading() + '\n' + row.key + " = " + value + '\n';
  if (is_hospital && row.key != std::string{"name"}) text += "name = \"anna\"\n";
  const SettingTexts texts =
      inheritable_settings(Document::parse(text, "start.toml", {}).value(), continuation);
  return texts.contains(section.name + (is_hospital ? ".anna." : ".") + row.key);
}

std::vector<std::string> settings_that(bool are_inherited, const Continuation& continuation) {
  const Reference reference;
  std::vector<std::string> keys;
  for (const SectionReference& section : reference.federation_file()) {
    if (section.name == "task" || section.name == "group") continue;
    for (const rows::Row& row : section.rows) {
      if (reaches_next_run(section, row, continuation) == are_inherited)
        keys.push_back(section.name + '.' + row.key);
    }
  }
  return keys;
}

TEST(InheritedSettingsTest, OnlyTheseStayBehind) {
  EXPECT_THAT(
      settings_that(false, {}),
      testing::UnorderedElementsAre(
          "run.name", "model.path", "model.weight_scale", "model.tokenizer", "model.matrix_scales",
          "adapter.start", "adapter.frozen_factor", "adapter.invocation_tokens", "training.notes",
          "privacy.noise_multiplier", "privacy.ledger", "privacy.public", "privacy.internal",
          "hospital.name", "hospital.notes", "adapter.public_pairs"));
}

TEST(InheritedSettingsTest, ARunOfAnotherKindKeepsWhatProtectsTheNotes) {
  EXPECT_THAT(settings_that(true, {.is_same_kind = false}),
              testing::UnorderedElementsAre("privacy.deidentify", "privacy.constant_time",
                                            "privacy.ledger_home"));
}

/// Gives the setting another value than it has.
void change_value(const rows::Field& field) {
  if (const auto* whole = std::get_if<rows::Whole>(&field)) return whole->set(whole->now + 1);
  if (const auto* choice = std::get_if<rows::Choice>(&field))
    return choice->set((choice->now + 1) % choice->words.size());
  if (const auto* values = std::get_if<rows::Values>(&field)) return values->value->push_back("x");
  if (const auto* real = std::get_if<rows::Real>(&field)) {
    *real->value += 0.25;
  } else if (const auto* flag = std::get_if<rows::Flag>(&field)) {
    *flag->value = !*flag->value;
  } else {
    *std::get<rows::Text>(field).value += 'x';  // Any further kind of field fails the test here.
  }
}

TEST(InheritedSettingsTest, EverySettingOfTheTaskIsComparedUnlessTheNotesGiveIt) {
  task::TaskConfig next{.type = "generation"};
  std::vector<std::string> unnoticed;
  for (std::size_t i = 0; i < federation::settings_of(next).size(); ++i) {
    task::TaskConfig start = next;
    const rows::Row row = federation::settings_of(start)[i];
    change_value(row.field);
    const std::vector<SettingChange> changes = task_changes(start, next);
    if (changes.empty()) unnoticed.emplace_back(row.key);
    for (const SettingChange& change : changes)
      EXPECT_TRUE(is_toml_value(change.before)) << change.key;
  }
  EXPECT_THAT(unnoticed, testing::UnorderedElementsAre("type", "kinds", "terms", "labels",
                                                       "label_names", "fields", "input_columns",
                                                       "answer_column", "answer_values"));
}

}  // namespace
}  // namespace hippocrypt::app
