#include "federation/client/data/task_windows.hpp"

#include <algorithm>
#include <utility>

#include "base/byte_reader.hpp"

namespace hippocrypt::federation {

Setting windows_setting(const std::vector<DataUnit>& units) {
  std::vector<Hash256> windows;
  for (const DataUnit& unit : units) {
    for (const TokenSequence& window : unit.sequences) {
      windows.push_back(
          Sha256{}.add(raw_bytes(window.tokens)).add(raw_bytes(window.row_targets)).finish());
    }
  }
  std::sort(windows.begin(), windows.end());
  Sha256 all;
  for (const Hash256& window : windows) all.add(window);
  return {notes_windows_key, to_hex(all.finish())};
}

}  // namespace hippocrypt::federation
