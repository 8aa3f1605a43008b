#pragma once
// Keeps the base model's keys and values of prompts on disk, so that a model with an activated
// adapter need not read the same prompts again.

#include <map>

#include "base/sealed_file.hpp"
#include "model/transformer/kv_cache.hpp"

namespace hippocrypt::model {

/// The file is encrypted, has no name, and ends with the object. A prompt that cannot be stored or
/// found is simply computed, so nothing here fails. It is not thread-safe.
class PromptStore {
 public:
  PromptStore(const ModelConfig& config, std::filesystem::path folder);

  /// Stores the tokens [first, end) of a cache that holds `prompt`, unless they are there.
  void keep(std::span<const std::uint32_t> prompt, const KvCache& cache, std::size_t first,
            std::size_t end);
  /// Continues a cache that holds a beginning of `prompt`, up to the token `end` at most.
  void restore(std::span<const std::uint32_t> prompt, KvCache& cache, std::size_t end) const;

 private:
  struct Entry {
    std::size_t first, end;
    std::vector<std::uint64_t> places;  ///< of each layer's [keys; values]
  };
  Status write(const KvCache& cache, Entry& entry);

  ModelConfig config_;
  std::filesystem::path folder_;
  std::unique_ptr<SealedFile> file_;
  bool is_full_ = false;
  std::map<std::vector<std::uint32_t>, Entry> entries_;
};

}  // namespace hippocrypt::model
