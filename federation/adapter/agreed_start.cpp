#include "federation/adapter/agreed_start.hpp"

#include "base/file.hpp"
#include "federation/adapter/statement_json.hpp"

namespace hippocrypt::federation {

AgreedStart AgreedStart::announced(const std::filesystem::path& settings_file) {
  return AgreedStart{settings_file.parent_path() / "announced_start.json"};
}

AgreedStart AgreedStart::accepted(const std::filesystem::path& settings_file) {
  return AgreedStart{settings_file.parent_path() / "accepted_start.json"};
}

Status AgreedStart::keep(const AdapterStatement& start) const {
  return write_file_atomically(file_, as_bytes(history_text(start)));
}

Result<std::optional<AdapterStatement>> AgreedStart::read() const {
  return load_json(file_, statement_format, &history_in);
}

Result<bool> AgreedStart::allows(const AdapterStatement& start,
                                 const std::optional<std::filesystem::path>& begun) const {
  if (start.empty()) return true;
  // A run's ID is derived from its weights, so two adapters of private runs never compare equal.
  const std::string text = history_text(start);
  HIPPOCRYPT_TRY(const auto agreed, read());
  if (!agreed || history_text(*agreed) == text) return true;
  // A folder that has kept no origin gives an unknown one too.
  if (!begun || start.has_unknown_origin) return false;
  HIPPOCRYPT_TRY(const auto kept, read_kept_origin(*begun));
  return history_text(kept) == text;
}

}  // namespace hippocrypt::federation
