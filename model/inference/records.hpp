#pragma once
// The records of JSON Lines or of a table as JSON objects, each named by file and place in errors.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::model {

/// Calls body(object) for every line that is not blank, until one fails. The object names itself
/// "source:line". Errors: malformed (a line that is no JSON object), limit_exceeded (nested too
/// deep, or a line above 16 MiB), the body's.
Status for_each_json_line(std::string_view text, const std::string& source,
                          const std::function<Status(const JsonObject&)>& body);

/// Calls body(object) for every row of comma-separated values (RFC 4180) below the first, which
/// names the columns, until one fails. The object names itself "source: row N". Cells are text, but
/// in the columns of `json_columns` JSON where they can be, and empty cells are left out. Returns
/// the columns in their order. Errors: malformed (not UTF-8, a quote that does not end, a row with
/// more cells than columns), limit_exceeded (a row above 16 MiB), the body's.
Result<std::vector<std::string>> for_each_csv_record(
    std::string_view text, const std::string& source, const std::vector<std::string>& json_columns,
    const std::function<Status(const JsonObject&)>& body);

}  // namespace hippocrypt::model
