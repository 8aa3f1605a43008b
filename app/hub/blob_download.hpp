#pragma once
// Downloads one file into the blobs of a model's folder. Until its checksum is right, it is called
// HASH.incomplete, and a later call continues it.

#include <filesystem>

#include "app/hub/listing.hpp"
#include "base/progress_listener.hpp"

namespace hippocrypt::app {

/// Returns the number of bytes that were received. The caller holds the blob's lock. Errors: io,
/// limit_exceeded (the disk is too full), tampered (the checksum), and those of HubClient::get.
Result<std::uint64_t> download_blob(const HubClient& client, const std::string& url,
                                    const HubFile& file, const std::filesystem::path& blob,
                                    ProgressListener& progress);

}  // namespace hippocrypt::app
