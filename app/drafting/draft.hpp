#pragma once
// Drafts the configuration of a new run in memory. `init` and `study create` call it, and the
// console's wizard and Python run those commands.

#include <filesystem>
#include <string>

#include "app/drafting/dialogue.hpp"
#include "app/drafting/draft_options.hpp"
#include "app/drafting/notes_survey.hpp"
#include "app/settings/document.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::app {

struct Draft {
  std::string text;  ///< of the file, with comments
  Document document;
  federation::FederationConfig config;
  std::string invented_pairs = {};  ///< is the table that adapter.public_pairs names, or empty

  /// Keeps a table of that name, which the user may have edited. Errors: io.
  Status write_invented_pairs() const;
};

/// Completes the `given` options from their start, the notes and the answers to questions, and adds
/// what it finds in the notes to `survey`. It writes no file. Errors: invalid_config; those of the
/// notes, the model and `user.ask`.
Result<Draft> draft_config(const DraftOptions& given, const Dialogue& user, NotesSurvey& survey);

/// Lists the accounts of the ledger home, if there are any, before a hospital's name is asked for.
void offer_accounts(const std::filesystem::path& home, const Dialogue& user);

}  // namespace hippocrypt::app
