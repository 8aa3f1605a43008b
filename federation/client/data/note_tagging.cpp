#include "federation/client/data/note_tagging.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "base/byte_reader.hpp"
#include "base/parallel.hpp"
#include "base/short_hashes.hpp"
#include "base/sort_by_hash.hpp"
#include "task/notes/reading/patient_id.hpp"

namespace hippocrypt::federation {
namespace {

struct TaggedText {
  std::uint64_t text = 0;
  std::uint64_t with_patient = 0;  ///< of the text and the ID as it is spelled
  std::uint64_t id = 0;            ///< of the ID in any spelling, within its scope
  const notes::Note* note = nullptr;
  notes::Split split = notes::Split::train;
  bool is_short = false;  ///< Two hospitals may well have such a text under the same ID.

  bool operator<(const TaggedText& other) const { return text < other.text; }
};

/// Returns the tag that Sha256 gives for the `fields`, followed by the `rest`.
std::uint64_t tag_of_fields(std::initializer_list<std::string_view> fields, ByteView rest = {}) {
  thread_local Bytes message;
  message.clear();
  const auto append = [](ByteView bytes) {
    message.insert(message.end(), bytes.begin(), bytes.end());
  };
  for (const std::string_view field : fields) {
    append(little_endian(std::uint64_t{field.size()}));
    append(as_bytes(field));
  }
  append(rest);
  return privacy::tag_of(sha256_without_allocation(message));
}

std::uint64_t scoped_id_tag(std::string_view id, std::string_view scope) {
  return tag_of_fields({scope, notes::canonical_id(id, false)});
}

/// Returns the notes in the order of their texts' tags, so that equal texts follow each other.
std::vector<TaggedText> tagged_notes(std::span<const notes::Note> notes,
                                     std::span<const NoteDigest> digests,
                                     std::string_view id_scope = {}) {
  constexpr std::size_t notes_in_piece = 4096;
  std::vector<TaggedText> texts(notes.size());
  const auto tag = [&](std::size_t first, std::size_t count) {
    for (std::size_t i = first; i < first + count; ++i) {
      const notes::Note& note = notes[i];
      const TextDigest& whole = digests[i].whole;
      texts[i] = {whole.tag,
                  tag_of_fields({note.patient_id}, little_endian(whole.tag)),
                  scoped_id_tag(note.patient_id, id_scope),
                  &note,
                  note.split,
                  whole.is_short};
    }
  };
  run_ranges(notes.size(), notes_in_piece, machine_threads(), tag);
  sort_by_hash(texts, &TaggedText::text);
  return texts;
}

std::vector<TaggedText> tagged_notes(std::span<const notes::Note> notes) {
  return tagged_notes(notes, digest_notes(notes));
}

/// Calls `visit` for each wanted note, and tells it whether several patients have the text.
template <class Filter, class Visit>
void for_each_tagged(std::span<const TaggedText> all, const Filter& is_wanted, const Visit& visit) {
  std::vector<const TaggedText*> same;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (is_wanted(all[i])) same.push_back(&all[i]);
    if (i + 1 < all.size() && all[i + 1].text == all[i].text) continue;
    const bool is_boilerplate = std::ranges::any_of(same, [&same](const TaggedText* one) {
      return one->with_patient != same.front()->with_patient;
    });
    for (const TaggedText* one : same) visit(*one, is_boilerplate);
    same.clear();
  }
}

void add_patient_tags(const TaggedText& one, bool is_boilerplate, privacy::NoteTags& tags) {
  tags.certain.push_back(one.id);
  if (is_boilerplate) return;
  tags.likely.push_back(one.text);
  if (!one.is_short) tags.certain.push_back(one.text);
}

privacy::NoteTags tags_of_split(std::span<const TaggedText> all, notes::Split split) {
  const auto is_wanted = [split](const TaggedText& one) { return one.split == split; };
  privacy::NoteTags tags;
  std::vector<const TaggedText*> boilerplate;
  std::unordered_set<std::string_view> without_own_text;
  for_each_tagged(all, is_wanted, [&](const TaggedText& one, bool is_boilerplate) {
    if (is_boilerplate) {
      boilerplate.push_back(&one);
      without_own_text.insert(one.note->patient_id);
      return;
    }
    tags.likely.push_back(one.text);
    if (!one.is_short) tags.certain.push_back(one.with_patient);
  });
  for_each_tagged(all, is_wanted, [&](const TaggedText& one, bool is_boilerplate) {
    if (!is_boilerplate && !without_own_text.empty()) without_own_text.erase(one.note->patient_id);
  });
  for (const TaggedText* one : boilerplate) {
    if (without_own_text.contains(one->note->patient_id)) tags.likely.push_back(one->with_patient);
  }
  tags.settle();
  return tags;
}

privacy::NoteTags tags_of_both_splits(std::span<const TaggedText> all) {
  return tags_of_split(all, notes::Split::train).joined(tags_of_split(all, notes::Split::heldout));
}

/// Returns patient_tags for each side of the split, without the tags that both sides have.
privacy::SplitTags split_tags(std::span<const TaggedText> all, const notes::NoteFile& file,
                              const notes::ReadOptions& options) {
  privacy::SplitTags tags;
  tags.id_rule.certain = {id_rule_tag(file.report, options)};
  // A patient who is held out for want of others is neither trained on nor scored.
  const std::string& unused = file.report.forced_heldout;
  const auto is_used = [&unused](const TaggedText& one) {
    return unused.empty() || one.note->patient_id != unused;
  };
  for_each_tagged(all, is_used, [&tags](const TaggedText& one, bool is_boilerplate) {
    add_patient_tags(one, is_boilerplate,
                     one.split == notes::Split::train ? tags.trained : tags.heldout);
  });
  tags.trained.settle();
  tags.heldout.settle();
  // With similar_ids = "different", two spellings of an ID may be on both sides.
  std::vector<std::uint64_t> both;
  std::ranges::set_intersection(tags.trained.certain, tags.heldout.certain,
                                std::back_inserter(both));
  for (auto* side : {&tags.trained, &tags.heldout})
    std::erase_if(side->certain,
                  [&both](auto tag) { return std::ranges::binary_search(both, tag); });
  return tags;
}

}  // namespace

/// Without patients the ID is derived from the text, and so from all that shapes the text.
std::uint64_t id_rule_tag(const notes::NoteFileReport& report, const notes::ReadOptions& options) {
  Sha256 hash;
  hash.add_field(report.fields.patient).add_field(options.patient_pattern);
  hash.add_u64(options.similar_ids == "same" ? 1 : 0);
  if (!report.has_patients) {
    hash.add_field(report.fields.text).add_field(report.fields.line);
    hash.add_field(options.markup).add_field(options.quotes);
    if (report.has_input_units) hash.add_field("by input").add_field(options.pairs.input);
  }
  return privacy::tag_of(hash.finish());
}

std::uint64_t split_id_tag(std::string_view id) { return scoped_id_tag(id, {}); }

privacy::NoteTags tags_of(std::span<const notes::Note> notes, notes::Split split) {
  return tags_of_split(tagged_notes(notes), split);
}

privacy::NoteTags tags_of_all(std::span<const notes::Note> notes) {
  return tags_of_both_splits(tagged_notes(notes));
}

privacy::NotesIdentity identity_of(const FederationConfig& config, const notes::NoteFile& file,
                                   const notes::ReadOptions& options,
                                   std::span<const NoteDigest> digests) {
  const std::vector<TaggedText> all =
      digests.empty() ? tagged_notes(file.notes) : tagged_notes(file.notes, digests);
  privacy::NotesIdentity identity{tags_of_both_splits(all), {}};
  if (config.privacy.ledger == LedgerPlace::dataset && !file.report.has_split)
    identity.split = split_tags(all, file, options);
  return identity;
}

privacy::NoteTags patient_tags(std::span<const notes::Note> notes, std::string_view id_scope) {
  privacy::NoteTags tags;
  for_each_tagged(
      tagged_notes(notes, digest_notes(notes), id_scope), [](const TaggedText&) { return true; },
      [&tags](const TaggedText& one, bool is_boilerplate) {
        add_patient_tags(one, is_boilerplate, tags);
      });
  tags.settle();
  return tags;
}

}  // namespace hippocrypt::federation
