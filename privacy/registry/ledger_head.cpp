#include "privacy/registry/ledger_head.hpp"

#include <fcntl.h>

#include <cerrno>
#include <cstring>

#include <fmt/core.h>

#include "base/descriptor.hpp"
#include "base/file.hpp"
#include "base/parse.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr std::size_t max_file_bytes = 4096;

/// The rest of the next line of `text`, which must start with `word`.
std::optional<std::string> take_line(std::string_view& text, std::string_view word) {
  const std::size_t end = text.find('\n');
  if (end == std::string_view::npos || !text.starts_with(word)) return std::nullopt;
  const std::string value{text.substr(word.size(), end - word.size())};
  text.remove_prefix(end + 1);
  return value;
}

}  // namespace

std::optional<LedgerHead> read_head(const std::filesystem::path& path) {
  const auto file = read_text_file(path, max_file_bytes);
  if (!file) return std::nullopt;
  std::string_view text = *file;
  const auto version = take_line(text, "hippocrypt ledger head 1");
  const auto registry = take_line(text, "registry ");
  const auto hospital = take_line(text, "hospital ");
  const auto rows = take_line(text, "rows ");
  const auto hash = take_line(text, "hash ");
  if (!version || !version->empty() || !registry || !hospital || !rows || !hash) {
    return std::nullopt;
  }
  const auto count = parse_number<std::uint64_t>(*rows);
  const auto last = exact_bytes<Hash256>(from_hex(*hash));
  if (!count || !last) return std::nullopt;
  return LedgerHead{*registry, *hospital, *count, *last};
}

Status write_head(const std::filesystem::path& path, const LedgerHead& head) {
  // Every time of the same length, so that nothing is left of the one before.
  const std::string text =
      fmt::format("hippocrypt ledger head 1\nregistry {}\nhospital {}\nrows {:020}\nhash {}\n",
                  head.registry, head.hospital, head.rows, to_hex(head.hash));
  const Descriptor file{::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600)};
  if (file.get() >= 0 && write_all(file.get(), as_bytes(text))) return {};
  return Error{Errc::io, fmt::format("{} cannot be written ({}); check the folder's permissions "
                                     "and the space on its disk",
                                     path.string(), std::strerror(errno))};
}

Status check_head(std::span<const LedgerRow> rows, const LedgerHead& head,
                  const std::string& where) {
  const bool goes_on =
      head.rows == 0 || (rows.size() >= head.rows && rows[head.rows - 1].hash == head.hash);
  if (goes_on) return {};
  return Error{Errc::tampered,
               fmt::format("the ledger of {} ends at row {}, but held row {} {}, so it is an older "
                           "copy or another ledger; restore the newest backup of the ledger home, "
                           "and do not train on its data until then",
                           head.hospital, rows.size(), head.rows, where)};
}

}  // namespace hippocrypt::privacy
