#include "app/inference/tables/table_notes.hpp"

#include <deque>
#include "app/inference/tables/job_notes.hpp"
#include "base/sha256.hpp"
#include "clinical/pipeline/case_labels.hpp"
#include "task/notes/case_report.hpp"

namespace hippocrypt::app {
namespace {

/// A group's notes may lie anywhere, so the input is read once for each slice of this size.
constexpr std::size_t group_slice_bytes = std::size_t{48} << 20;
constexpr std::uint32_t no_group = UINT32_MAX;

}  // namespace

std::uint32_t TableNotes::add_to_group(const notes::Note& note) {
  const std::string key = per_ == "patient" ? note.patient_id : notes::case_key(note);
  if (per_ == "patient" ? key.empty() : note.case_id == notes::outside_every_case) return no_group;
  auto group = static_cast<std::uint32_t>(group_bytes_.size());
  if (!key.empty()) group = groups_.emplace(key, group).first->second;
  if (group == group_bytes_.size()) group_bytes_.push_back(0);
  group_bytes_[group] += sizeof note + note.text.size() + note.prompt.size();
  return group;
}

Status TableNotes::survey(const Choose& choose) {
  Sha256 hash;
  const auto add = [&](const notes::Note& note) {
    ++notes;
    add_table_note(hash, note);
    if (note.patient_id.empty()) ++without_patient;
    if (per_ == "case") hash.add_field(note.case_id);
  };
  HIPPOCRYPT_TRY_VOID(input_.for_each_batch([&](std::span<const notes::Note> batch) -> Status {
    for (const notes::Note& note : batch) {
      HIPPOCRYPT_TRY(const bool is_chosen, choose(note, is_chosen_.size()));
      is_chosen_.push_back(is_chosen);
      if (is_chosen) add(note);
      if (has_groups()) group_of_note_.push_back(is_chosen ? add_to_group(note) : no_group);
    }
    return {};
  }));
  digest = to_hex(hash.finish());
  return {};
}

void TableNotes::append(notes::Note note) {
  Sha256 hash;
  add_table_note(hash.add_field(digest), note);
  digest = to_hex(hash.finish());
  ++notes;
  appended_.push_back(std::move(note));
}

Status TableNotes::take_groups(std::size_t begin, std::size_t end, const TakeItems& take) const {
  std::deque<notes::Note> slice;
  std::vector<NoteList> groups(end - begin);
  std::size_t position = 0;
  HIPPOCRYPT_TRY_VOID(input_.for_each_batch([&](std::span<const notes::Note> batch) -> Status {
    for (const notes::Note& note : batch) {
      const auto group = position < group_of_note_.size() ? group_of_note_[position++] : no_group;
      if (group >= begin && group < end) groups[group - begin].push_back(&slice.emplace_back(note));
    }
    return {};
  }));
  return take(groups);
}

Status TableNotes::for_each_slice(std::size_t first, const TakeItems& take) const {
  for (std::size_t begin = first, end = first; has_groups() && begin < items(); begin = end) {
    for (std::size_t bytes = 0; end < items() && bytes < group_slice_bytes; ++end)
      bytes += group_bytes_[end];
    HIPPOCRYPT_TRY_VOID(take_groups(begin, end, take));
  }
  if (has_groups() || first >= items()) return {};
  std::size_t position = 0, item = 0;
  const auto take_batch = [&](std::span<const notes::Note> batch) {
    std::vector<NoteList> slice;
    for (const notes::Note& note : batch) {
      // An input that has grown is refused at its end.
      const bool is_chosen = position < is_chosen_.size() && is_chosen_[position++];
      if (is_chosen && item++ >= first) slice.push_back({&note});
    }
    return take(slice);
  };
  HIPPOCRYPT_TRY_VOID(input_.for_each_batch(take_batch));
  std::vector<NoteList> rest;
  for (const notes::Note& note : appended_) {
    if (item++ >= first) rest.push_back({&note});
  }
  return take(rest);
}

}  // namespace hippocrypt::app
