#pragma once
// The options of a new configuration. The flags of `init` and `study create`, the fields of the
// console's requests and forms, and so Python's keywords, all come from these rows.

#include <string>
#include <variant>
#include <vector>

#include "app/drafting/draft_options.hpp"

namespace hippocrypt::app {

struct DraftOption {
  const char* key;    ///< in the console's requests
  const char* flags;  ///< with commas between them; the first is the usual one
  std::variant<std::string*, DraftNumber*, std::vector<std::string>*, bool*, std::size_t*> value;
  /// Names the value in help. The console checks a FILE, PATH, MODEL, DIR or URL before it is
  /// opened.
  const char* value_name;
  std::string help;
  std::vector<std::string> choices = {};  ///< empty: any text
  bool takes_one = false;  ///< Each flag gives a list one value, so that an argument may follow.
  bool splits_at_commas = false;  ///< One flag may give several values of the list.

  bool is_list() const { return std::holds_alternative<std::vector<std::string>*>(value); }
};

/// Returns the rows that apply to a study, or else to a run on this machine's notes, which also
/// takes notes::option_rows(). They point into `options`.
std::vector<DraftOption> option_rows(DraftOptions& options);

}  // namespace hippocrypt::app
