#include "federation/client/data/loss_check.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "task/notes/reading/pair_notices.hpp"
#include "task/notes/report_warnings.hpp"

namespace hippocrypt::federation {
namespace {

/// A few patients must not decide whether their hospital takes part.
constexpr std::size_t fewest_lost_notes = 10;

struct Loss {
  std::size_t notes = 0;
  const char* cause = "";
  const char* remedy = "";
};

/// Returns the losses among NoteFileReport::found_notes, except those of characters.
std::vector<Loss> incomplete_notes(const notes::NoteFileReport& report) {
  return {{report.without_patient, "have no patient ID", "add the IDs, or remove them"},
          {report.count_of("tool_conversations"),
           "are conversations that consist mostly of results of tools, which are left out",
           "write the results into the user's messages, or remove these conversations"}};
}

/// Returns the losses of files and records that never became a note. An empty row loses no text.
std::vector<Loss> unread_notes(const notes::NoteFileReport& report) {
  const auto count = [&report](std::string_view key) { return report.count_of(key); };
  return {{count("unreadable_files") + count("pdf_attachments") + count("unreadable_attachments") +
               count("linked_attachments"),
           "are files or attachments without readable text, such as PDFs",
           "export their text, or remove them"},
          {count("exports_among_texts"), "are exports or archives among single texts",
           "give the exports and the texts folders of their own"},
          {count("overlong_documents"), "are longer than 4 MiB", "split or remove them"},
          {count("misfitting_annotations"), "have annotations that do not fit their text",
           "export the texts with their annotations again, or remove them"}};
}

}  // namespace

std::string export_name(const HospitalConfig& hospital) {
  if (hospital.deal.pool.empty()) return hospital.notes_name();
  return fmt::to_string(fmt::join(
      hospital.deal.pool | std::views::transform([](const auto& file) { return file.string(); }),
      ", "));
}

Status check_little_is_lost(const notes::NoteFileReport& report, const std::string& name,
                            const notes::ReadOptions& options) {
  if (options.is_of_earlier_run) return {};
  std::vector<Loss> losses;
  std::size_t all = report.found_notes - report.count_of("other_split");
  if (options.where.empty()) {
    losses = unread_notes(report);
    for (const Loss& loss : losses) all += loss.notes;
    losses.append_range(incomplete_notes(report));
  } else {
    // Those losses are counted before `where` chooses, so they may all be unwanted notes.
    all -= report.count_of("unchosen_notes") + report.without_patient;
  }
  losses.push_back({report.count_of(notes::unsettled_answers.key), "have a blank answer",
                    "say that it means none with --uncoded none, or that it is not known with "
                    "--uncoded unknown (in a configuration, `uncoded` is a key of `notes`)"});
  all += losses.back().notes;
  losses.push_back({report.count_of(notes::garbled_notes.key),
                    "have lost many characters to replacement characters or question marks",
                    "export them from their source again, as UTF-8"});
  std::size_t lost = 0;
  for (const Loss& loss : losses) lost += loss.notes;
  if (lost < fewest_lost_notes || 4 * lost <= all) return {};
  const Loss largest = std::ranges::max(losses, {}, &Loss::notes);
  return Error{Errc::invalid_config,
               fmt::format("{}: {} of {} notes {}, so too much is lost to train on the rest; {}",
                           name, largest.notes, all, largest.cause, largest.remedy)};
}

std::vector<Notice> reading_forecast(const notes::NoteFileReport& report, const std::string& name,
                                     const notes::ReadOptions& options) {
  std::vector<Notice> notices = notes::losses_and_changes(report, name);
  if (const Status whole = check_little_is_lost(report, name, options); !whole) {
    notices.push_back(
        Notice::warning("run_refused", "a run will be refused: " + whole.error().detail));
  }
  return notices;
}

}  // namespace hippocrypt::federation
