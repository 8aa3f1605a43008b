#include "app/settings/reading_rows.hpp"

#include "task/notes/option_table.hpp"

namespace hippocrypt::app {
namespace {

federation::settings::Field reading_field(const notes::OptionRow& row,
                                          notes::ReadOptions& options) {
  namespace kinds = federation::settings;
  if (row.list != nullptr) return kinds::Words{&(options.*row.list), {}};
  std::string& word = options.*row.word;
  if (row.choices.empty()) return kinds::text(word);
  return kinds::Choice{row.choices, 0, [&row, &word](std::size_t at) { word = row.choices[at]; }};
}

}  // namespace

federation::SettingRows reading_rows(notes::ReadOptions& options) {
  federation::SettingRows rows;
  for (const notes::OptionRow& row : notes::option_rows()) {
    rows.push_back(
        {row.key, reading_field(row, options), federation::settings::Use::other, row.help});
  }
  return rows;
}

}  // namespace hippocrypt::app
