#include "notes/reading/health/document_versions.hpp"

#include <fmt/format.h>

#include <chrono>
#include <set>
#include <unordered_map>
#include <unordered_set>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "notes/note_line.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding earlier_versions{"earlier_versions", "left out, as a later version replaces them",
                                   true};
constexpr Finding repeated_reports{"repeated_reports",
                                   "reports that repeat the text of a document and count once"};

using DocumentsByName = std::unordered_map<std::string_view, const HealthDocument*>;

std::string_view series_of(const HealthDocument& document) {
  return document.series.empty() ? document.id : document.series;
}

/// Returns whether `later` replaces `document`. Two complete texts of one version both stay,
/// because nothing says which is right.
bool replaces_version(const HealthDocument& later, const HealthDocument& document) {
  if (later.version != document.version) return later.version > document.version;
  return later.stage > document.stage;
}

/// Returns the notice that takes a document back, or null.
const HealthDocument* find_notice(const DocumentsByName& notices, const HealthDocument& document) {
  for (const std::string_view name : {series_of(document), std::string_view{document.id}}) {
    const auto found = notices.find(name);
    if (found == notices.end()) continue;
    const HealthDocument* notice = found->second;
    if (notice->version == 0 || notice->version >= document.version) return notice;
  }
  return nullptr;
}

void leave_out_replaced(std::span<HealthDocument* const> documents, NoteFileReport& report) {
  DocumentsByName latest, notices;
  for (const HealthDocument* document : documents) {
    if (series_of(*document).empty() || document->stage == DocumentStage::addendum) continue;
    if (document->is_left_out && !document->is_notice()) continue;
    const HealthDocument*& known = (document->is_notice() ? notices : latest)[series_of(*document)];
    const bool is_final_notice = known != nullptr && known->is_notice() && known->version == 0;
    if (known == nullptr || (!is_final_notice && !replaces_version(*known, *document)) ||
        (document->is_notice() && document->version == 0)) {
      known = document;
    }
  }
  for (HealthDocument* document : documents) {
    if (document->is_left_out) continue;
    if (const HealthDocument* notice = find_notice(notices, *document)) {
      document->is_left_out = true;
      report.count(notice->stage == DocumentStage::replaced ? earlier_versions
                                                            : withdrawn_documents);
      continue;
    }
    const auto found = latest.find(series_of(*document));
    if (found == latest.end() || document->stage == DocumentStage::addendum) continue;
    const HealthDocument& last = *found->second;
    const bool is_corrected_again = &last != document && last.stage == DocumentStage::corrected;
    if (!is_corrected_again && !replaces_version(last, *document)) continue;
    document->is_left_out = true;
    report.count(earlier_versions);
  }
}

void leave_out_copies(std::span<HealthDocument* const> documents, NoteFileReport& report) {
  if (std::ranges::none_of(documents, &HealthDocument::may_be_copy)) return;
  std::unordered_set<std::string_view> texts;
  for (const HealthDocument* document : documents) {
    if (!document->is_left_out && !document->may_be_copy)
      texts.insert(without_outer_spaces(document->text));
  }
  for (HealthDocument* document : documents) {
    if (document->is_left_out || !document->may_be_copy) continue;
    document->is_left_out = texts.contains(without_outer_spaces(document->text));
    if (document->is_left_out) report.count(repeated_reports);
  }
}

void make_document_ids_distinct(std::span<HealthDocument* const> documents,
                                NoteFileReport& report) {
  std::set<std::pair<std::string, std::string_view>> seen;
  std::unordered_map<std::string, std::size_t> uses;
  for (HealthDocument* document : documents) {
    if (document->is_left_out || document->id.empty()) continue;
    if (!seen.emplace(document->id, document->text).second) {
      document->is_left_out = true;
      ++report.repeated;
      continue;
    }
    std::size_t& count = uses[document->id];
    if (++count == 1) continue;
    std::string id = fmt::format("{} ({})", document->id, count);
    while (!uses.try_emplace(id, 1).second) id = fmt::format("{} ({})", document->id, ++count);
    document->id = std::move(id);
  }
}

}  // namespace

std::int64_t version_of_time(std::string_view time) {
  // Takes a number of up to `width` digits, after one of the `marks` if it is there.
  const auto take = [&time](std::string_view marks, int width, int otherwise) {
    if (!time.empty() && marks.find(time.front()) != marks.npos) time.remove_prefix(1);
    if (time.empty() || !is_digit(time.front())) return otherwise;
    int number = 0;
    for (int i = 0; i < width; ++i) {
      const bool has_digit = !time.empty() && is_digit(time.front());
      number = number * 10 + (has_digit ? time.front() - '0' : 0);
      if (has_digit) time.remove_prefix(1);
    }
    return number;
  };
  const int year = take("", 4, 0);
  const auto month = static_cast<unsigned>(take("-", 2, 1));
  const auto day = static_cast<unsigned>(take("-", 2, 1));
  const std::chrono::year_month_day date{std::chrono::year{year}, std::chrono::month{month},
                                         std::chrono::day{day}};
  if (year == 0 || !date.ok()) return 0;
  constexpr std::int64_t days_before_1970 = 720'000;  // at least, so that no time is negative
  std::int64_t minutes = std::chrono::sys_days{date}.time_since_epoch().count() + days_before_1970;
  minutes = minutes * 24 + take("T ", 2, 0);
  minutes = minutes * 60 + take(":", 2, 0);
  const std::int64_t seconds = take(":", 2, 0);
  const std::int64_t milliseconds = take(".", 3, 0);
  time.remove_prefix(std::min(time.find_first_of("+-"), time.size()));
  const std::int64_t sign = time.starts_with('-') ? -1 : 1;
  minutes -= sign * 60 * take("+-", 2, 0);
  minutes -= sign * take(":", 2, 0);
  return (minutes * 60 + seconds) * 1000 + milliseconds;
}

void keep_current_versions(std::span<HealthDocument* const> documents, NoteFileReport& report) {
  for (HealthDocument* document : documents) {
    if (document->is_left_out) continue;
    document->is_left_out = document->is_notice() || is_blank(document->text);
  }
  if (documents.size() == 1) return;
  leave_out_replaced(documents, report);
  leave_out_copies(documents, report);
  make_document_ids_distinct(documents, report);
}

}  // namespace hippocrypt::notes
