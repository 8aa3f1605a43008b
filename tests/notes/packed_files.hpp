#pragma once
// Compressed files and archives that a test builds in memory.

#include <archive.h>
#include <archive_entry.h>

#include <stdexcept>
#include <string>
#include <vector>

namespace hippocrypt::notes {

struct PackedEntry {
  std::string name;
  std::string bytes = {};
  std::string symbolic_link = {}, hard_link = {};
};

/// `format` and `filter` are libarchive's names; an empty filter is none.
inline std::string packed_as(const std::string& format, const std::string& filter,
                             const std::vector<PackedEntry>& entries,
                             const std::string& options = {}) {
  const auto require = [](bool is_done) {
    if (!is_done) throw std::runtime_error{"libarchive cannot write the test's file"};
  };
  std::string out;
  archive* const writer = archive_write_new();
  require(archive_write_set_format_by_name(writer, format.c_str()) == ARCHIVE_OK);
  require(filter.empty() || archive_write_add_filter_by_name(writer, filter.c_str()) == ARCHIVE_OK);
  require(archive_write_set_options(writer, options.c_str()) == ARCHIVE_OK);
  archive_write_set_passphrase(writer, "used only with the option of encryption");
  archive_write_set_bytes_per_block(writer, 0);
  const auto append = [](archive*, void* to, const void* bytes, std::size_t size) {
    static_cast<std::string*>(to)->append(static_cast<const char*>(bytes), size);
    return static_cast<la_ssize_t>(size);
  };
  require(archive_write_open(writer, &out, nullptr, append, nullptr) == ARCHIVE_OK);
  for (const PackedEntry& entry : entries) {
    archive_entry* const header = archive_entry_new();
    archive_entry_set_pathname(header, entry.name.c_str());
    archive_entry_set_mode(header, (entry.symbolic_link.empty() ? AE_IFREG : AE_IFLNK) | 0644U);
    archive_entry_set_size(header, static_cast<la_int64_t>(entry.bytes.size()));
    if (!entry.symbolic_link.empty())
      archive_entry_set_symlink(header, entry.symbolic_link.c_str());
    if (!entry.hard_link.empty()) archive_entry_set_hardlink(header, entry.hard_link.c_str());
    require(archive_write_header(writer, header) >= ARCHIVE_WARN);
    if (!entry.bytes.empty()) archive_write_data(writer, entry.bytes.data(), entry.bytes.size());
    archive_entry_free(header);
  }
  require(archive_write_free(writer) == ARCHIVE_OK);
  return out;
}

inline std::string compressed_with(const std::string& filter, const std::string& bytes) {
  return packed_as("raw", filter, {{"data", bytes}});
}
inline std::string zip_of(const std::vector<PackedEntry>& entries) {
  return packed_as("zip", "", entries);
}
inline std::string tar_of(const std::vector<PackedEntry>& entries, const std::string& filter = {}) {
  return packed_as("gnutar", filter, entries);
}

}  // namespace hippocrypt::notes
