#pragma once
// Internal to cli/console: the privacy statement as a document that a data-protection officer
// signs.

#include "cli/console/json_fields.hpp"

namespace hippocrypt::cli {

/// Returns one hospital's part of `budget --statement --json` as HTML: a page in plain words, and
/// a technical appendix. Errors: not_found (the hospital's ledger is not on this machine).
Result<std::string> statement_page(const Json& statement, const std::string& hospital);

}  // namespace hippocrypt::cli
