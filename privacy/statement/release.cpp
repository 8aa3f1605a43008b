#include "privacy/statement/release.hpp"

#include <fmt/format.h>

#include <array>
#include <set>
#include <utility>

namespace hippocrypt::privacy {
namespace {

struct ReleaseWords {
  const char* name;
  const char* answer;
  const char* before_path;
};

const ReleaseWords& words_of(Release release) {
  static constexpr std::array<ReleaseWords, 5> all{{
      {"yes",
       "Yes. It may leave the hospital as far as this guarantee goes, once the points that its "
       "statement lists are checked. Consent and the law are for the hospital to judge.",
       "This may be shared"},
      {"if_synthetic",
       "Not on this statement alone. It comes from a practice run, which kept a record of its own "
       "and charged no privacy account. It may leave the hospital only if that run's notes were "
       "synthetic.",
       "This may be shared if the notes are synthetic"},
      {"after_review",
       "Not on this statement alone. It has reservations, which somebody must assess first.",
       "Read its reservations before you share this"},
      {"no", "No. It descends from training without noise, and can repeat what the notes say.",
       "This is NOT private, and is as confidential as the notes"},
      {"no_model", "There is no model, because the run has not finished.", "This run has no model"},
  }};
  return all.at(std::to_underlying(release));
}

}  // namespace

const char* to_string(Release release) { return words_of(release).name; }

Release release_of(const Statement& statement) {
  if (statement.progress == RunProgress::untrained) return Release::no_model;
  // The checkpoints of an unfinished run without noise must stay, too.
  if (statement.status == StatementStatus::not_private) return Release::no;
  if (statement.progress == RunProgress::unfinished) return Release::no_model;
  if (statement.status == StatementStatus::unconfirmed || statement.unit == "note")
    return Release::after_review;
  return statement.has_practice_runs ? Release::if_synthetic : Release::yes;
}

const char* release_answer(Release release) { return words_of(release).answer; }

Passage release_passage(const Statement& statement) {
  const Release release = release_of(statement);
  Passage passage{release_question, {release_answer(release)}};
  if (release != Release::after_review) return passage;
  std::set<std::string> codes;
  for (const Clause& one : statement.reservations) codes.insert(one.code);
  if (statement.has_practice_runs) codes.insert("own_ledger");
  if (statement.unit == "note") codes.insert("unit_is_note");
  for (const std::string& code : codes) passage.items.push_back(clause(code).sentence());
  return passage;
}

std::string sharing_line(Release release, std::string_view page) {
  return fmt::format("{}: {}\n", words_of(release).before_path, page);
}

}  // namespace hippocrypt::privacy
