#include "privacy/registry/note_tags.hpp"

#include <algorithm>
#include <iterator>

#include "base/byte_reader.hpp"
#include "base/file.hpp"
#include "base/format_version.hpp"
#include "base/parallel.hpp"
#include "base/short_hashes.hpp"
#include "base/sort_by_hash.hpp"

namespace hippocrypt::privacy {
namespace {

// A file is this word, its version, and both lists, each after its length.
constexpr std::string_view tags_magic = "HPCRTAGS";
constexpr std::uint64_t tags_version = 1;
constexpr std::size_t most_tag_bytes = std::size_t{1} << 30;
constexpr std::size_t tags_in_piece = 16'384;  // of work for one thread

std::size_t matching_tags(const std::vector<std::uint64_t>& first,
                          const std::vector<std::uint64_t>& second) {
  std::vector<std::uint64_t> both;
  std::set_intersection(first.begin(), first.end(), second.begin(), second.end(),
                        std::back_inserter(both));
  return both.size();
}

Result<NoteTags> parse_tags(ByteView bytes, const std::string& name) {
  ByteReader reader{bytes};
  HIPPOCRYPT_TRY(const ByteView magic, reader.take(tags_magic.size()));
  if (!std::ranges::equal(magic, as_bytes(tags_magic))) return Error{Errc::malformed, name};
  HIPPOCRYPT_TRY(const auto version, reader.read<std::uint64_t>());
  HIPPOCRYPT_TRY_VOID(check_version(name, version, tags_version));
  NoteTags tags;
  for (auto* list : {&tags.certain, &tags.likely}) {
    HIPPOCRYPT_TRY(const auto count, reader.read<std::uint64_t>());
    HIPPOCRYPT_TRY(*list, reader.read_list<std::uint64_t>(count));
    if (!std::is_sorted(list->begin(), list->end())) return Error{Errc::malformed, name};
  }
  return tags;
}

}  // namespace

void settle_tags(std::vector<std::uint64_t>& tags) {
  sort_by_hash(tags, std::identity{});
  tags.erase(std::unique(tags.begin(), tags.end()), tags.end());
}

void NoteTags::settle() {
  const std::size_t threads = likely.size() > tags_in_piece ? machine_threads() : 1;
  run_pieces(2, threads,
             [this](std::size_t list, std::size_t) { settle_tags(list == 0 ? certain : likely); });
}

NoteTags NoteTags::keyed(const SecretBytes& key) const {
  NoteTags tags = *this;
  const NumberHmac hash{key};
  for (auto* list : {&tags.certain, &tags.likely}) {
    run_ranges(list->size(), tags_in_piece, machine_threads(),
               [&](std::size_t first, std::size_t count) {
                 for (std::uint64_t& tag : std::span{*list}.subspan(first, count))
                   tag = tag_of(hash.of(tag));
               });
  }
  tags.settle();
  return tags;
}

NoteTags NoteTags::joined(const NoteTags& other) const {
  NoteTags tags;
  std::ranges::set_union(certain, other.certain, std::back_inserter(tags.certain));
  std::ranges::set_union(likely, other.likely, std::back_inserter(tags.likely));
  return tags;
}

std::uint64_t tag_of(const Hash256& hash) {
  std::uint64_t tag = 0;
  for (std::size_t i = 0; i < sizeof tag; ++i) tag = tag << 8U | hash[i];
  return tag;
}

bool has_tag(std::span<const std::uint64_t> tags, std::uint64_t tag) {
  const std::size_t place = lower_bound_of_hash(tags, tag, std::identity{});
  return place < tags.size() && tags[place] == tag;
}

std::size_t common_notes(const NoteTags& first, const NoteTags& second) {
  const std::size_t certain = matching_tags(first.certain, second.certain);
  const std::size_t likely = matching_tags(first.likely, second.likely);
  const bool is_beyond_chance =
      likely >= 3 && 5 * likely >= std::min(first.likely.size(), second.likely.size());
  return std::max(certain, is_beyond_chance ? likely : 0);
}

Result<NoteTags> read_tags(const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(const Bytes bytes, read_file(path, most_tag_bytes));
  auto tags = parse_tags(bytes, path.string());
  if (tags || tags.error().code != Errc::malformed) return tags;
  return Error{Errc::malformed, path.string() +
                                    " is damaged; restore it from a backup, or delete it, after "
                                    "which only the notes of later runs are recognised"};
}

Status write_tags(const std::filesystem::path& path, const NoteTags& tags) {
  ByteWriter writer;
  writer.append(as_bytes(tags_magic));
  writer.write(tags_version);
  for (const auto* list : {&tags.certain, &tags.likely}) {
    writer.write<std::uint64_t>(list->size());
    writer.append(raw_bytes(*list));
  }
  return write_file_atomically(path, std::move(writer).take());
}

Status add_tags(const std::filesystem::path& path, const NoteTags& tags) {
  if (!is_there(path)) return write_tags(path, tags);
  HIPPOCRYPT_TRY(const NoteTags known, read_tags(path));
  const NoteTags all = known.joined(tags);
  return all == known ? Status{} : write_tags(path, all);
}

}  // namespace hippocrypt::privacy
