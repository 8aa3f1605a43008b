#include "app/inference/tables/job_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "base/parse.hpp"
#include "task/notes/prompt_pair.hpp"

namespace hippocrypt::app {
namespace {

std::int64_t omop_note_id(const notes::Note& note) {
  return parse_number<std::int64_t>(note.note_id).value_or(0);
}

std::string job_note_key(const notes::Note& note, bool is_omop) {
  return is_omop ? JobState::key_of("", std::to_string(omop_note_id(note)))
                 : JobState::key_of(note.patient_id, note.note_id);
}

using NoteContent = decltype(ProcessedNote::content);
constexpr std::size_t revision_place = 12;

NoteContent content_of_note(const notes::Note& note, std::int64_t revision) {
  Sha256 hash;
  add_table_note(hash, note);
  NoteContent content{};
  std::copy_n(hash.finish().begin(), content.size(), content.begin());
  for (std::size_t i = revision_place; revision != 0 && i < content.size(); ++i)
    content[i] = static_cast<std::uint8_t>(revision >> 8 * (i - revision_place));
  return content;
}

void report_other_methods(const JobState& state, const std::string& method, std::size_t redone,
                          ProgressListener& progress) {
  if (redone > 0) {
    progress.note(Notice::info(
        "new_model",
        fmt::format("the model, the adapter, the terminology or an option has changed, so "
                    "{} earlier notes are processed again",
                    redone)));
  }
  const auto stale = std::ranges::count_if(state.notes, [&](const ProcessedNote& note) {
    return state.methods[note.method].digest != method;
  });
  if (stale == 0) return;
  progress.note(Notice::warning(
      "stale_rows", fmt::format("{} notes that are not in this export keep the "
                                "rows of another model, adapter, terminology or option; run "
                                "the job once on all notes",
                                stale)));
}

}  // namespace

bool has_note_ids(const notes::NoteFileReport& report) {
  return !report.fields.note.empty() || report.format == notes::NoteFormat::folder;
}

NoteIdCheck::NoteIdCheck(const notes::NoteFileReport& report, const TableFormat& format)
    : is_omop_{format.layout == "omop"}, has_ids_{has_note_ids(report)} {}

Status NoteIdCheck::add(const notes::Note& note) {
  const char* flaw = nullptr;
  if (!has_ids_ || note.note_id.starts_with('#')) {
    flaw = "has no ID";
  } else if (is_omop_ && !parse_number<std::int64_t>(note.note_id)) {
    flaw = "has an ID that is no whole number";
  } else if (!seen_.insert(std::hash<std::string>{}(job_note_key(note, is_omop_))).second) {
    flaw = "has the ID of an earlier one";
  }
  if (flaw == nullptr) return {};
  return Error{
      Errc::invalid_config,
      fmt::format("note {} of the input {}, but {}; export such a column, and name it with --note",
                  seen_.size() + 1, flaw,
                  is_omop_ ? "NOTE_NLP refers to each note by the note_id of NOTE"
                           : "--state recognises each note by an ID of its own")};
}

void add_table_note(Sha256& hash, const notes::Note& note) {
  hash.add_field(note.patient_id).add_field(note.note_id);
  hash.add_field(notes::prompt_pair(note).prompt).add_field(notes::whole_text(note));
  if (!note.kept) return;
  for (const std::string& value : *note.kept) hash.add_field(value);
}

ChangedNotes::ChangedNotes(JobState& state, const TableFormat& format, JobMethod method)
    : state_{state},
      is_omop_{format.layout == "omop"},
      method_{state.number_of(std::move(method))},
      printer_{format} {
  printer_.columns.emplace_back(is_omop_ ? "note_id" : "patient");
  printer_.columns.emplace_back(is_omop_ ? "nlp_system" : "note");
  replaced_ = printer_.header();
}

bool ChangedNotes::add(const notes::Note& note, std::int64_t revision) {
  ProcessedNote now{job_note_key(note, is_omop_), content_of_note(note, revision), method_};
  export_ = Sha256{}.add_field(export_).add_field(now.key).finish();
  ProcessedNote* const earlier = state_.find(now.key);
  if (revision != 0) {
    seen_.insert(earlier);
    if (earlier == nullptr || earlier->content != now.content || earlier->method != method_)
      revisions_ += fmt::format("{} {}\n", now.key, revision);
  }
  if (earlier == nullptr) {
    ++counts_["new"];
    state_.notes.push_back(std::move(now));
    return true;
  }
  const JobMethod& used = state_.methods[earlier->method];
  const bool has_same_method = used.digest == state_.methods[method_].digest;
  if (has_same_method && earlier->content == now.content) {
    ++counts_["unchanged"];
    return false;
  }
  if (!has_same_method) ++counts_["redone"];
  replaced_ += is_omop_ ? printer_.line({omop_note_id(note), used.model_version}, counts_)
                        : printer_.line({note.patient_id, note.note_id}, counts_);
  *earlier = std::move(now);
  return true;
}

bool ChangedNotes::add_stored(const notes::Note& note, std::int64_t revision) {
  const ProcessedNote* const earlier = state_.find(job_note_key(note, is_omop_));
  if (earlier == nullptr || seen_.contains(earlier)) return false;
  const NoteContent content = content_of_note(note, revision);
  const auto is_equal_in = [&](std::size_t first, std::size_t count) {
    return std::ranges::equal(std::span{content}.subspan(first, count),
                              std::span{earlier->content}.subspan(first, count));
  };
  if (is_equal_in(revision_place, content.size() - revision_place)) return false;
  if (!is_equal_in(0, revision_place)) {
    outdated_.insert(earlier);
    return false;
  }
  return add(note, revision);
}

std::string ChangedNotes::decisions_digest() const {
  return revisions_.empty() ? "" : to_hex(sha256(as_bytes(revisions_)));
}

std::string ChangedNotes::finish(ProgressListener& progress) {
  std::erase_if(outdated_, [this](const ProcessedNote* note) { return seen_.contains(note); });
  if (!outdated_.empty()) {
    progress.note(Notice::warning(
        "decisions_not_loaded",
        fmt::format("the rows of {} reviewed notes lack their newest decision, because these notes "
                    "are not in this export; include them in the next one",
                    outdated_.size())));
  }
  report_other_methods(state_, state_.methods[method_].digest, counts_["redone"], progress);
  progress.note(Notice::info(
      "job_notes",
      fmt::format("{} notes are new, {} replace their earlier rows, and {} are unchanged",
                  counts_["new"], counts_["records"], counts_["unchanged"])));
  return std::move(replaced_) + printer_.footer();
}

}  // namespace hippocrypt::app
