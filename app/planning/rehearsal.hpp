#pragma once
// Turns a configuration for real notes into a simulation on public or synthetic ones, which has the
// same noise and charges no privacy account.

#include <filesystem>
#include <string>
#include <vector>

#include "app/planning/notes_source.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct Rehearsal {
  std::filesystem::path file;
  std::vector<Notice> notices = {};
};

/// Writes the simulation's configuration beside `config`, with `overrides` applied. Its hospitals
/// divide the notes among them. Errors: invalid_config (the notes are real, the run is internal, or
/// a file of the user's is in the way), io; those of read_config and check_has_no_account.
Result<Rehearsal> write_rehearsal(const std::filesystem::path& config,
                                  const std::vector<std::string>& overrides, NotesSource notes);

}  // namespace hippocrypt::app
