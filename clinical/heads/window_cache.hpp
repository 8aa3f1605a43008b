#pragma once
// Remembers a head's outputs for recent windows. Archives repeat headings, templates and copied
// passages, and a window's outputs depend on nothing beside it.

#include <cstddef>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/sha256.hpp"

namespace hippocrypt::task {

/// It keeps no text, and at most twice generation_bytes. Any thread may use it.
class WindowCache {
 public:
  std::optional<std::vector<float>> find(const Hash256& window) {
    const std::lock_guard lock{mutex_};
    if (const auto found = young_.find(window); found != young_.end()) return found->second;
    auto old = old_.extract(window);
    if (!old) return std::nullopt;
    add(window, old.mapped());
    return std::move(old.mapped());
  }

  void keep(const Hash256& window, std::span<const float> outputs) {
    const std::lock_guard lock{mutex_};
    add(window, outputs);
  }

 private:
  static constexpr std::size_t generation_bytes = std::size_t{16} << 20, entry_bytes = 112;

  void add(const Hash256& window, std::span<const float> outputs) {
    young_bytes_ += entry_bytes + outputs.size_bytes();
    young_.try_emplace(window, outputs.begin(), outputs.end());
    if (young_bytes_ < generation_bytes) return;
    old_ = std::exchange(young_, {});
    young_bytes_ = 0;
  }

  std::mutex mutex_;
  std::map<Hash256, std::vector<float>> young_, old_;
  std::size_t young_bytes_ = 0;
};

}  // namespace hippocrypt::task
