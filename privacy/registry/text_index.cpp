#include "privacy/registry/text_index.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/format_version.hpp"
#include "base/sort_by_hash.hpp"
#include "privacy/registry/note_tags.hpp"
#include "privacy/registry/tag_keys.hpp"

namespace hippocrypt::privacy {
namespace {

// A file is this word, its version, the number of entries, and the two hashes of each.
constexpr std::string_view index_magic = "HPCRTEXT";
constexpr std::uint64_t index_version = 1;
constexpr std::size_t most_index_bytes = std::size_t{1} << 31;

// These stand in the place of a patient. Only release 0.5.0 wrote the second.
constexpr std::uint64_t stock_mark = 0, shared_mark = 1;

std::filesystem::path index_file(const std::filesystem::path& home, const std::string& name) {
  return readings_folder(home, name) / "texts.index";
}

/// Removes the entries at the beginning that have this text, and returns them.
std::span<const OwnedText> take_text(std::span<const OwnedText>& entries, std::uint64_t text) {
  std::size_t count = 0;
  while (count < entries.size() && entries[count].text == text) ++count;
  return std::exchange(entries, entries.subspan(count)).first(count);
}

TextOwners owners_in(std::span<const OwnedText> same) {
  if (!same.empty() && same.front().patient == stock_mark) return {.is_stock = true};
  return {.owners = same};
}

Result<std::vector<OwnedText>> parse_index(ByteView bytes, const std::string& name) {
  ByteReader reader{bytes};
  HIPPOCRYPT_TRY(const ByteView magic, reader.take(index_magic.size()));
  if (!std::ranges::equal(magic, as_bytes(index_magic))) return Error{Errc::malformed, name};
  HIPPOCRYPT_TRY(const auto version, reader.read<std::uint64_t>());
  HIPPOCRYPT_TRY_VOID(check_version(name, version, index_version));
  HIPPOCRYPT_TRY(const auto count, reader.read<std::uint64_t>());
  if (count > bytes.size()) return Error{Errc::malformed, name};
  HIPPOCRYPT_TRY(const auto hashes, reader.read_list<std::uint64_t>(2 * count));
  std::vector<OwnedText> entries(count);
  for (std::size_t i = 0; i < entries.size(); ++i) entries[i] = {hashes[2 * i], hashes[2 * i + 1]};
  if (!std::ranges::is_sorted(entries)) return Error{Errc::malformed, name};
  std::erase_if(entries, [](const OwnedText& one) { return one.patient == shared_mark; });
  for (OwnedText& one : entries) one.text &= TagKeys::text_mask;
  return entries;
}

}  // namespace

std::filesystem::path readings_folder(const std::filesystem::path& home, const std::string& name) {
  return home / "readings" / name;
}

std::vector<std::string> names_with_readings(const std::filesystem::path& home) {
  std::vector<std::string> names;
  for (const auto& folder : folder_entries(home / "readings"))
    names.push_back(folder.filename().string());
  return names;
}

TextIndex::TextIndex(std::vector<OwnedText> texts) {
  sort_by_hash(texts, &OwnedText::text);
  texts.erase(std::unique(texts.begin(), texts.end()), texts.end());
  entries_.reserve(texts.size());
  for (std::span<const OwnedText> rest = texts; !rest.empty();) {
    const auto same = take_text(rest, rest.front().text);
    if (same.size() >= stock_phrase_patients) {
      entries_.push_back({same.front().text, stock_mark});
    } else {
      entries_.insert(entries_.end(), same.begin(), same.end());
    }
  }
}

Result<TextIndex> TextIndex::read(const std::filesystem::path& home, const std::string& name) {
  TextIndex index;
  const auto file = index_file(home, name);
  if (!is_there(file)) return index;
  HIPPOCRYPT_TRY(const Bytes bytes, read_file(file, most_index_bytes));
  auto entries = parse_index(bytes, file.string());
  if (!entries && entries.error().code == Errc::malformed)
    return Error{Errc::malformed, file.string() + " is damaged; restore it from a backup"};
  HIPPOCRYPT_TRY(index.entries_, std::move(entries));
  return index;
}

Status TextIndex::add_to(const std::filesystem::path& home, const std::string& name) const {
  HIPPOCRYPT_TRY(const TextIndex stored, read(home, name));
  std::vector<OwnedText> all;
  all.reserve(stored.entries_.size() + entries_.size());
  std::ranges::set_union(stored.entries_, entries_, std::back_inserter(all));
  if (all.size() == stored.entries_.size()) return {};
  ByteWriter writer;
  writer.append(as_bytes(index_magic));
  writer.write(index_version);
  writer.write<std::uint64_t>(all.size());
  for (const OwnedText& one : all) {
    writer.write(one.text);
    writer.write(one.patient);
  }
  return write_file_atomically(index_file(home, name), std::move(writer).take());
}

TextOwners TextIndex::find(std::uint64_t text) const {
  const std::span all{entries_};
  auto rest = all.subspan(lower_bound_of_hash(all, text, &OwnedText::text));
  return owners_in(take_text(rest, text));
}

void TextIndex::for_each_text_with(const TextIndex& other, const Visit& visit) const {
  std::span<const OwnedText> own = entries_, others = other.entries_;
  const auto next = [](auto rest) { return rest.empty() ? UINT64_MAX : rest.front().text; };
  while (!own.empty() || !others.empty()) {
    const std::uint64_t text = std::min(next(own), next(others));
    visit(owners_in(take_text(own, text)), owners_in(take_text(others, text)));
  }
}

bool TextIndex::has_patients_of(const TextIndex& other) const {
  constexpr std::size_t fewest_texts = 3;
  std::vector<OwnedText> both;
  std::ranges::set_intersection(entries_, other.entries_, std::back_inserter(both));
  std::erase_if(both, [](const OwnedText& one) { return one.patient == stock_mark; });
  return both.size() >= fewest_texts;
}

}  // namespace hippocrypt::privacy
