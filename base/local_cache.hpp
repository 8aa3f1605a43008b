#pragma once
// The user's cache: results that are slow to compute, and that anybody may delete at any time.

#include <chrono>
#include <cstring>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include "base/bytes.hpp"

namespace hippocrypt {

/// Returns the folder `name` in $HIPPOCRYPT_CACHE, $XDG_CACHE_HOME/hippocrypt or
/// ~/.cache/hippocrypt; empty if none of them is known.
std::filesystem::path cache_folder_named(std::string_view name);

/// One small value in a folder of the cache, for its owner only. A cache that is missing, damaged
/// or read-only has no values, which is no error.
class CachedValue {
 public:
  /// The key must name all that the value depends on. Only its hash is stored.
  CachedValue(std::string_view folder, std::string_view key, std::chrono::seconds lifetime);

  template <class Value>
  requires std::is_trivially_copyable_v<Value> std::optional<Value> load()
  const {
    const Bytes bytes = read(sizeof(Value));
    if (bytes.size() != sizeof(Value)) return std::nullopt;
    Value value{};
    std::memcpy(&value, bytes.data(), sizeof(Value));
    return value;
  }

  /// Also deletes the folder's values that have outlived the lifetime.
  template <class Value>
  requires std::is_trivially_copyable_v<Value>
  void store(const Value& value) const {
    write({reinterpret_cast<const std::uint8_t*>(&value), sizeof(Value)});
  }

  /// Returns an empty text if there is none of at most `most_bytes`.
  std::string load_text(std::size_t most_bytes) const;
  void store_text(std::string_view text) const;

 private:
  bool is_fresh(const std::filesystem::path& file) const;
  Bytes read(std::size_t most_bytes) const;
  void write(ByteView value) const;

  std::filesystem::path file_;
  std::chrono::seconds lifetime_;
};

}  // namespace hippocrypt
