#include "clinical/formats/document_versions.hpp"

#include <chrono>
#include <map>
#include <set>

#include "base/text.hpp"
#include "task/notes/reading/gathering/gathered_notes.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding earlier_versions{"earlier_versions", "left out, as a later version replaces them",
                                   true};
constexpr Finding unordered_versions{
    "unordered_versions", "different texts of one document that no version, status or time orders",
    true};
constexpr Finding reused_document_ids{
    "reused_document_ids", "documents kept although another patient has one with their ID", true};

constexpr std::size_t most_versions = 1000;  // that are compared, which keeps the time linear
using Stage = DocumentStage;
using History = std::vector<HealthDocument*>;

/// Orders the records of one document. The status outranks the time of sending.
auto precedence(const HealthDocument* record) {
  return std::tuple{record->version, record->stage != Stage::preliminary,
                    record->changed, record->stage >= Stage::corrected,
                    record->sent,    record->stage};
}

bool only_withdraws(const HealthDocument* record) {
  return record->is_notice() ||
         (record->text.empty() &&
          std::ranges::count(record->parts, Stage::withdrawn, &DocumentPart::stage) > 0);
}

void leave_out(HealthDocument& record, const Finding& finding, NoteFileReport& report) {
  if (!std::exchange(record.is_left_out, true) && !record.text.empty()) report.count(finding);
}

/// Sorts by precedence. A number or a time is ignored if a record that may be the last lacks it.
void sort_history(History& history) {
  using Record = HealthDocument;
  for (const auto measure : {&Record::version, &Record::changed, &Record::sent}) {
    const bool is_lacking = std::ranges::any_of(history, [measure](const Record* r) {
      return r->*measure == 0 && (r->stage >= Stage::corrected || r->changed + r->sent > 0);
    });
    for (Record* record : history) record->*measure *= is_lacking ? 0 : 1;
  }
  // A new text that follows the withdrawal of an earlier one is its correction.
  std::ranges::stable_sort(history, {}, [](auto* r) { return 2 * r->sent + only_withdraws(r); });
  std::set<std::string_view> texts;
  std::set<std::uint32_t> withdrawn;
  for (HealthDocument* record : history) {
    if (only_withdraws(record) && !texts.empty()) withdrawn.insert(record->person);
    const bool is_new = record->stage == Stage::complete && texts.insert(record->text).second;
    if (is_new && withdrawn.contains(record->person)) record->stage = Stage::corrected;
  }
  std::ranges::stable_sort(history, {}, precedence);
}

/// Adds the parts of `earlier` that `later` does not name, unless they are outdated as preliminary
/// or `later` is the whole report again, as an unchanged part shows.
void inherit_parts(const HealthDocument& earlier, HealthDocument& later) {
  // Numbers that do not count from 1 are those of the lines that are meant.
  std::set<std::pair<std::size_t, std::uint32_t>> lines;
  for (const DocumentPart& part : earlier.parts) lines.emplace(part.key, part.number);
  const bool names_lines = !later.parts.empty() && later.parts.back().number > later.parts.size() &&
                           std::ranges::all_of(later.parts, [&](const auto& p) {
                             return lines.contains({p.key, p.number});
                           });
  const auto key_of = [&](const DocumentPart& p) {
    return std::pair{p.key, names_lines ? p.number : 0};
  };
  std::map<std::pair<std::size_t, std::uint32_t>, std::vector<DocumentPart>> named;
  for (const DocumentPart& part : later.parts) named[key_of(part)].push_back(part);
  std::vector<DocumentPart> parts;
  const auto take = [&](auto& own) {
    std::ranges::move(std::exchange(own, {}), std::back_inserter(parts));
  };
  std::string text = later.text;
  for (DocumentPart part : earlier.parts) {
    const std::string_view old = std::string_view{earlier.text}.substr(part.begin, part.size);
    if (const auto found = named.find(key_of(part)); found != named.end()) {
      std::vector<DocumentPart>& own = found->second;
      const bool repeats = !own.empty() && own[0].stage == Stage::complete;
      // Some senders mark every line of a corrected narrative as corrected.
      const bool is_one_of_all =
          own.size() == 1 && named.size() > 1 && !part.needs_label && part.stage == Stage::complete;
      if ((repeats || is_one_of_all) && later.stage == Stage::corrected &&
          later.sent >= earlier.sent && own[0].size > 0 &&
          text.compare(own[0].begin, own[0].size, old) == 0)
        return;
      if (!repeats || (own.size() > 1 && !later.text.empty()) || own[0].size > 0) {
        take(own);
        continue;
      }
      part.stage = Stage::complete;  // Only its status was sent.
    }
    if (part.stage == Stage::preliminary && later.stage != Stage::preliminary &&
        !only_withdraws(&later))
      continue;
    part.begin = text.size();
    text += old;
    parts.push_back(std::move(part));
  }
  for (const DocumentPart& part : later.parts) take(named[key_of(part)]);
  later.parts = std::move(parts);
  later.text = std::move(text);
}

/// Applies one patient's records in order. Originals that nothing orders all stay.
void replay_history(History& history, NoteFileReport& report) {
  std::ranges::stable_sort(history, {}, precedence);
  History current, addenda;
  std::size_t remaining = history.size(), last_text = 0;
  for (HealthDocument* record : history) {
    const bool inherits =
        remaining-- <= most_versions && record->may_be_partial && !record->is_notice();
    const bool differs =
        std::exchange(last_text, hash_of_name(record->text)) != hash_of_name(record->text);
    const bool is_tied = !current.empty() && precedence(current.back()) == precedence(record);
    if (is_tied && differs) report.count(unordered_versions);
    const bool adds = is_tied && record->stage < Stage::corrected && (differs || !inherits);
    for (HealthDocument* earlier :
         adds || record->stage == Stage::addendum ? History{} : std::exchange(current, {})) {
      if (inherits && !earlier->is_left_out) inherit_parts(*earlier, *record);
      leave_out(*earlier, record->is_notice() ? withdrawn_documents : earlier_versions, report);
      std::string{}.swap(earlier->text);
      earlier->parts = std::vector<DocumentPart>{};
    }
    (record->stage == Stage::addendum ? addenda : current).push_back(record);
    if (!record->is_notice()) continue;
    for (HealthDocument* added : std::exchange(addenda, {}))
      leave_out(*added, withdrawn_documents, report);
  }
}

/// Returns whether a document went to another patient, rather than its ID being used twice.
bool has_moved(const History& from, const History& to) {
  const HealthDocument &old = *from.back(), &now = *to.back();
  if (old.sent > now.sent || std::ranges::binary_search(to, precedence(&old), {}, precedence))
    return false;
  return old.version < now.version ||
         ((old.version | old.sent) == 0 && old.changed < now.changed) || old.text == to[0]->text ||
         (old.stage == Stage::preliminary && to[0]->stage != old.stage) ||
         from[0]->stage == Stage::corrected || to[0]->stage == Stage::corrected;
}

/// Returns whether two patients' different originals have one ID, so that it proves no move.
bool is_id_reused(const HealthDocument* a, const HealthDocument* b) {
  return a->person != b->person && a->stage == Stage::complete && b->stage == Stage::complete &&
         a->version == b->version && (a->sent != 0 || a->changed == b->changed) &&
         a->text != b->text;
}

/// Settles the records of one document. Returns false if two patients keep the same text.
bool settle_document(History& history, bool has_first_rules, NoteFileReport& report) {
  if (!has_first_rules) sort_history(history);
  std::map<std::uint32_t, History> texts, own;  // by person
  const HealthDocument* last = nullptr;
  for (HealthDocument* record : history) {
    if (!only_withdraws(record)) last = texts[record->person].emplace_back(record);
  }
  if (last == nullptr) return true;
  const History& holder = texts[last->person];
  const bool is_reused = std::ranges::adjacent_find(history, is_id_reused) != history.end();
  HealthDocument* for_all = nullptr;
  for (HealthDocument* record : history) {
    const History& from = texts[record->person];
    // What is withdrawn from the wrong patient stays with the right one.
    const bool stays = only_withdraws(record) && precedence(record) > precedence(holder[0]);
    const bool moves =
        from.empty() ? record->sent >= last->sent : !stays && !is_reused && has_moved(from, holder);
    if (record->is_notice() && record->patient == unknown_patient && from.empty()) for_all = record;
    if (moves && !has_first_rules)
      std::tie(record->person, record->patient) = std::pair{last->person, last->patient};
    own[record->person].push_back(record);
  }
  for (auto& [person, records] : own) {
    if (for_all != nullptr) records.push_back(for_all);
    replay_history(records, report);
  }
  return has_first_rules || last->is_result ||
         std::ranges::none_of(history, [&](const auto* other) {
           if (other->text.empty() || last->text.empty() || other->person == last->person)
             return false;
           report.count(reused_document_ids);
           return other->text == last->text;
         });
}

/// Splits records with one value by who issued it. Where that is open, the patient decides.
std::vector<History> split_by_issuer(History records) {
  std::ranges::stable_sort(records, {}, [](const HealthDocument* r) {
    return std::tuple{~r->name.universal, ~r->name.local, r->stage, r->name.sender, r->sent};
  });
  std::vector<History> documents;
  for (HealthDocument* record : records) {
    const DocumentName& name = record->name;
    const bool may_amend = !name.has_authority() && record->stage >= Stage::corrected;
    std::pair<int, History*> best{0, nullptr};
    for (History& known : std::span{documents}.last(std::min(documents.size(), most_versions))) {
      const int is_own = known[0]->person == record->person ? 1 : 0;
      const int fit = name.has_issuer_of(known[0]->name) ? 2 + is_own : may_amend ? is_own : 0;
      if (fit > best.first) best = {fit, &known};
    }
    (best.second != nullptr ? *best.second : documents.emplace_back()).push_back(record);
  }
  return documents;
}

/// Names an HL7 result that has only a placer number by the filler number that its sender gives
/// that order of that patient, unless there are several.
void adopt_filler_numbers(std::deque<HealthDocument>& documents) {
  std::map<std::tuple<std::uint32_t, std::size_t, std::string>, std::pair<History, History>> orders;
  for (HealthDocument& r : documents) {
    if (r.name.value.ends_with("|P"))
      orders[{r.person, r.name.sender, r.name.value}].first.push_back(&r);
  }
  for (HealthDocument& r : documents) {
    if (orders.empty() || r.aliases.empty() || !r.name.value.ends_with("|F")) continue;
    orders[{r.person, r.name.sender, r.aliases[0]}].second.push_back(&r);
  }
  const auto differ = [](auto* a, auto* b) { return a->name.value != b->name.value; };
  for (const auto& order : orders) {
    const auto& [placed, filled] = order.second;
    if (filled.empty() || std::ranges::adjacent_find(filled, differ) != filled.end()) continue;
    for (HealthDocument* r : placed) r->aliases = {std::exchange(r->name, filled[0]->name).value};
  }
}

/// Leaves out what another record names as replaced, or withdraws by an alias. If the patient of
/// that record has such a document, no other patient's is meant.
void apply_replacements(std::deque<HealthDocument>& documents, bool has_first_rules,
                        NoteFileReport& report) {
  std::unordered_map<std::string_view, std::multimap<std::uint32_t, HealthDocument*>> named;
  for (HealthDocument& record : documents) {
    if (record.is_notice() && !record.name.value.empty()) record.replaces.push_back(record.name);
    for (const DocumentName& target : record.replaces) named[target.value];
  }
  for (HealthDocument& record : documents) {
    const auto enter = [&](const std::string& value) {
      const bool is_successor =
          std::ranges::count(record.replaces, value, &DocumentName::value) > 0;
      if (named.contains(value) && !is_successor) named[value].emplace(record.person, &record);
    };
    if (!record.name.value.empty()) enter(record.name.value);
    std::ranges::for_each(record.aliases, enter);
  }
  for (const HealthDocument& record : documents) {
    for (const DocumentName& target : record.replaces) {
      auto& found = named[target.value];
      auto [at, end] = found.equal_range(record.person);
      const bool is_alone = at != end && std::next(at) == end && !target.has_authority();
      if (at == end && !has_first_rules) std::tie(at, end) = std::pair{found.begin(), found.end()};
      for (auto left = most_versions; at != end && left > 0; ++at, --left) {
        HealthDocument& old = *at->second;
        if (old.name.value == target.value && target.value == record.name.value) continue;
        if (is_alone || target.has_issuer_of(old.name)) leave_out(old, earlier_versions, report);
      }
    }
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

bool keep_current_versions(std::deque<HealthDocument>& documents, bool has_first_rules,
                           NoteFileReport& report) {
  if (!has_first_rules) adopt_filler_numbers(documents);
  const auto value = [&](std::size_t i) -> const std::string& { return documents[i].name.value; };
  const auto firsts = first_equals(
      documents.size(), [&](auto i) { return hash_of_name(value(i)); },
      [&](auto a, auto b) { return value(a) == value(b); });
  std::map<std::uint32_t, History> by_value;
  for (std::size_t i = 0; i < firsts.size(); ++i) {
    if (firsts[i] == i || value(i).empty()) continue;
    by_value.try_emplace(firsts[i], 1, &documents[firsts[i]])
        .first->second.push_back(&documents[i]);
  }
  bool is_settled = true;
  for (auto& [first, records] : by_value) {
    for (History& history : split_by_issuer(std::move(records))) {
      is_settled &= settle_document(history, has_first_rules, report);
    }
  }
  apply_replacements(documents, has_first_rules, report);
  return is_settled;
}

}  // namespace hippocrypt::notes
