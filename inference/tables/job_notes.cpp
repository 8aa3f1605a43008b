#include "inference/tables/job_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "base/parse.hpp"
#include "notes/prompt_pair.hpp"

namespace hippocrypt::app {
namespace {

std::int64_t omop_note_id(const notes::Note& note) {
  return parse_number<std::int64_t>(note.note_id).value_or(0);
}

std::string job_note_key(const notes::Note& note, bool is_omop) {
  return is_omop ? JobState::key_of("", std::to_string(omop_note_id(note)))
                 : JobState::key_of(note.patient_id, note.note_id);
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

NoteIdCheck::NoteIdCheck(const notes::NoteFileReport& report, const TableFormat& format)
    : is_omop_{format.layout == "omop"},
      has_ids_{!report.fields.note.empty() || report.format == notes::NoteFormat::folder} {}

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

bool ChangedNotes::add(const notes::Note& note) {
  Sha256 hash;
  add_table_note(hash, note);
  ProcessedNote now{job_note_key(note, is_omop_), {}, method_};
  std::copy_n(hash.finish().begin(), now.content.size(), now.content.begin());
  ProcessedNote* const earlier = state_.find(now.key);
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

std::string ChangedNotes::finish(ProgressListener& progress) {
  report_other_methods(state_, state_.methods[method_].digest, counts_["redone"], progress);
  progress.note(Notice::info(
      "job_notes",
      fmt::format("{} notes are new, {} replace their earlier rows, and {} are unchanged",
                  counts_["new"], counts_["records"], counts_["unchanged"])));
  return std::move(replaced_) + printer_.footer();
}

}  // namespace hippocrypt::app
