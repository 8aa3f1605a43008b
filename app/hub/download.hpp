#pragma once
// Downloads a model into the Hugging Face cache, in the layout that huggingface_hub reads.

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "base/progress_listener.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct DownloadedModel {
  std::string commit;
  std::filesystem::path snapshot;
  std::vector<std::string> files;
  std::uint64_t bytes = 0;           ///< The size of all files.
  std::uint64_t received_bytes = 0;  ///< The part that was not in the cache yet.
};

/// Fetches the configuration, the tokenizer and one copy of the weights of the main branch. Files
/// that are cached and intact are kept. The snapshot appears only when all files are verified.
/// Errors: unsupported (a model that this program cannot open), io, and those of HubClient,
/// fetch_hub_listing and download_blob.
Result<DownloadedModel> download_model(const std::string& name, ProgressListener& progress,
                                       const std::atomic<bool>& stop);

}  // namespace hippocrypt::app
