#pragma once
// Finds the members of a zip archive, including Zip64, so that they can be read in place and in any
// order. libarchive only streams them. Checksums are not verified.

#include <map>
#include <string_view>

#include "base/bytes.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::model {

inline constexpr std::size_t max_zip_members = std::size_t{1} << 15;

using NamedBytes = std::map<std::string_view, ByteView>;

/// Returns parts of `archive` by their names, without the first folder. Errors: malformed,
/// limit_exceeded, unsupported (a member is compressed or encrypted).
Result<NamedBytes> find_zip_members(ByteView archive);

}  // namespace hippocrypt::model
