#include "federation/client/data/note_tagging.hpp"

#include <algorithm>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "notes/reading/patient_id.hpp"

namespace hippocrypt::federation {
namespace {

/// Two hospitals may well have a shorter text under the same id.
constexpr std::size_t least_certain_bytes = 32;

struct TaggedText {
  std::string_view patient;
  std::uint64_t text;
  bool is_short;
  notes::Split split;
  bool is_boilerplate = false;

  std::uint64_t with_patient() const {
    return privacy::tag_of(Sha256{}.add_field(patient).add_u64(text).finish());
  }
};

TaggedText tagged(const notes::Note& note) {
  std::string text = notes::whole_text(note);
  // A branch would be mispredicted at every word.
  std::size_t kept = 0;
  char* const bytes = text.data();
  for (const char c : std::string_view{text}) {
    bytes[kept] = c;
    kept += static_cast<std::size_t>(c != ' ') &
            static_cast<std::size_t>(static_cast<unsigned char>(c - '\t') > '\r' - '\t');
  }
  text.resize(kept);
  return {note.patient_id, privacy::tag_of(sha256(as_bytes(text))),
          text.size() < least_certain_bytes, note.split};
}

std::vector<TaggedText> tagged_notes(std::span<const notes::Note> notes) {
  std::vector<TaggedText> texts;
  texts.reserve(notes.size());
  for (const notes::Note& note : notes) texts.push_back(tagged(note));
  return texts;
}

/// Returns the wanted texts, and marks those that several of their patients have.
template <class Filter>
std::vector<TaggedText> tagged_texts(std::span<const TaggedText> all, const Filter& is_wanted) {
  std::vector<TaggedText> texts;
  std::unordered_map<std::uint64_t, std::string_view> first_patient;
  std::unordered_set<std::uint64_t> boilerplate;
  first_patient.reserve(all.size());
  for (const TaggedText& one : all) {
    if (!is_wanted(one)) continue;
    texts.push_back(one);
    if (first_patient.try_emplace(one.text, one.patient).first->second != one.patient) {
      boilerplate.insert(one.text);
    }
  }
  for (TaggedText& one : texts) one.is_boilerplate = boilerplate.contains(one.text);
  return texts;
}

std::uint64_t scoped_id_tag(std::string_view id, std::string_view scope) {
  return privacy::tag_of(
      Sha256{}.add_field(scope).add_field(notes::canonical_id(id, false)).finish());
}

void add_patient_tags(const TaggedText& one, std::string_view id_scope, privacy::NoteTags& tags) {
  tags.certain.push_back(scoped_id_tag(one.patient, id_scope));
  if (one.is_boilerplate) return;
  tags.likely.push_back(one.text);
  if (!one.is_short) tags.certain.push_back(one.text);
}

privacy::NoteTags tags_of_split(std::span<const TaggedText> all, notes::Split split) {
  const auto texts = tagged_texts(all, [split](const auto& note) { return note.split == split; });
  privacy::NoteTags tags;
  std::unordered_set<std::string_view> with_own_text;
  for (const TaggedText& one : texts) {
    if (one.is_boilerplate) continue;
    with_own_text.insert(one.patient);
    tags.likely.push_back(one.text);
    if (!one.is_short) tags.certain.push_back(one.with_patient());
  }
  for (const TaggedText& one : texts) {
    if (!with_own_text.contains(one.patient)) tags.likely.push_back(one.with_patient());
  }
  tags.settle();
  return tags;
}

privacy::NoteTags charged_tags_of(const FederationConfig& config, std::span<const TaggedText> all) {
  privacy::NoteTags tags = tags_of_split(all, notes::Split::train);
  if (!config.evaluation.is_enabled() || config.privacy.is_public) return tags;
  return tags.joined(tags_of_split(all, notes::Split::heldout));
}

/// Returns patient_tags for each side of the split, without the tags that both sides have.
privacy::SplitTags split_tags(std::span<const TaggedText> all, const notes::NoteFile& file,
                              const notes::ReadOptions& options) {
  privacy::SplitTags tags;
  tags.id_rule.certain = {id_rule_tag(file.report, options)};
  // A patient who is held out for want of others is neither trained on nor scored.
  const auto is_used = [&file](const auto& note) {
    return note.patient != file.report.forced_heldout;
  };
  for (const TaggedText& one : tagged_texts(all, is_used))
    add_patient_tags(one, {}, one.split == notes::Split::train ? tags.trained : tags.heldout);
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

privacy::NoteTags charged_tags(const FederationConfig& config, std::span<const notes::Note> notes) {
  return charged_tags_of(config, tagged_notes(notes));
}

privacy::NotesIdentity identity_of(const FederationConfig& config, const notes::NoteFile& file,
                                   const notes::ReadOptions& options) {
  const std::vector<TaggedText> all = tagged_notes(file.notes);
  privacy::NotesIdentity identity{charged_tags_of(config, all),
                                  {notes::dataset_fingerprint(file.notes)}};
  if (config.privacy.ledger == LedgerPlace::dataset && !file.report.has_split)
    identity.split = split_tags(all, file, options);
  return identity;
}

privacy::NoteTags patient_tags(std::span<const notes::Note> notes, std::string_view id_scope) {
  privacy::NoteTags tags;
  for (const TaggedText& one : tagged_texts(tagged_notes(notes), [](const auto&) { return true; }))
    add_patient_tags(one, id_scope, tags);
  tags.settle();
  return tags;
}

}  // namespace hippocrypt::federation
