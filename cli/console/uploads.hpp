#pragma once
// Internal to cli/console: files that the page sends.

#include <filesystem>
#include <string>

#include <vector>
#include "base/net/http/exchange.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// Returns the user's name for a file, without folders and without what would hide it.
std::string file_name_of(const std::string& name);

/// Streams the request's body into the upload folder, where only its owner can read it. No file is
/// replaced, so a configuration stays as it was checked: different content under a name that is
/// taken gets a number. Errors: malformed (the name), io, those of read_body.
Result<std::filesystem::path> store_upload(const std::string& name, net::HttpExchange& exchange);

std::vector<std::filesystem::path> list_uploads();

/// Deletes an upload and its account's marker. The account stays. Errors: not_found, io.
Status delete_upload(const std::string& name);

}  // namespace hippocrypt::cli
