#include "federation/client/data/note_digest.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <string>

#include "base/parallel.hpp"
#include "base/short_hashes.hpp"
#include "base/sip_hash.hpp"
#include "privacy/registry/note_tags.hpp"
#include "task/notes/reading/patient_id.hpp"

namespace hippocrypt::federation {
namespace {

/// Holds 0 for ASCII white space, and 1 for every other byte.
constexpr auto kept_bytes = [] {
  std::array<std::uint8_t, 256> table{};
  table.fill(1);
  for (const char space : std::string_view{" \t\n\v\f\r"})
    table[static_cast<unsigned char>(space)] = 0;
  return table;
}();

/// The result is valid until the thread's next call.
std::string_view without_white_space(std::string_view text) {
  thread_local std::string buffer;
  if (buffer.size() < text.size()) buffer.resize(text.size());
  char* const bytes = buffer.data();
  std::size_t kept = 0;
  // A branch would be mispredicted at every word.
  const auto append = [&](unsigned char byte) {
    bytes[kept] = static_cast<char>(byte);
    kept += kept_bytes[byte];
  };
  // Loading eight bytes at once is twice as fast, since no load then waits for the stores.
  static_assert(std::endian::native == std::endian::little);
  for (std::uint64_t eight = 0; text.size() >= sizeof eight; text.remove_prefix(sizeof eight)) {
    std::memcpy(&eight, text.data(), sizeof eight);
#pragma GCC unroll 8
    for (unsigned shift = 0; shift < 64; shift += 8)
      append(static_cast<unsigned char>(eight >> shift));
  }
  for (const char byte : text) append(static_cast<unsigned char>(byte));
  return {bytes, kept};
}

std::string_view input_of_note(const notes::Note& note) {
  if (note.turns.empty()) return note.prompt.empty() ? note.text : note.prompt;
  const auto question = std::ranges::find(note.turns, notes::Role::user, &notes::Turn::role);
  return question == note.turns.end() ? std::string_view{} : question->text;
}

}  // namespace

std::uint64_t patient_id_tag(std::string_view id) {
  // The ledger home hashes the result again, under its secret key.
  constexpr std::array<std::uint8_t, SipHash::key_bytes> public_key{};
  thread_local SipHash hash{public_key};
  return hash.of(as_bytes(notes::canonical_id(id, false)));
}

TextDigest digest_text(std::string_view text) {
  const std::string_view bare = without_white_space(text);
  return {privacy::tag_of(sha256_without_allocation(as_bytes(bare))), bare.size() < 32};
}

NoteDigest digest_note(const notes::Note& note) {
  const std::uint64_t patient = patient_id_tag(note.patient_id);
  if (note.is_plain()) return {patient, digest_text(note.text)};
  return {patient, digest_text(notes::whole_text(note)), digest_text(input_of_note(note))};
}

std::vector<NoteDigest> digest_notes(std::span<const notes::Note> notes) {
  constexpr std::size_t notes_in_piece = 4096;
  std::vector<NoteDigest> digests(notes.size());
  run_ranges(notes.size(), notes_in_piece, machine_threads(),
             [&](std::size_t first, std::size_t count) {
               for (std::size_t i = first; i < first + count; ++i)
                 digests[i] = digest_note(notes[i]);
             });
  return digests;
}

}  // namespace hippocrypt::federation
