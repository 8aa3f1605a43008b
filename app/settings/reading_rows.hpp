#pragma once
// The keys of a `notes = {...}` table besides its path.

#include "federation/common/settings/tables.hpp"

namespace hippocrypt::app {

/// Returns a row for each of notes::option_rows, which reads into `options`.
federation::SettingRows reading_rows(notes::ReadOptions& options);

}  // namespace hippocrypt::app
