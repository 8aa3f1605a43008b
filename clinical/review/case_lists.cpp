// Counts, lists and searches the cases of a store.

#include <fmt/format.h>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "clinical/review/case_store.hpp"
#include "clinical/review/review_sql.hpp"

namespace hippocrypt::app {
namespace {

/// Each condition is a range of the index cases_by_state.
Result<std::string> condition_of_state(const std::string& state) {
  const std::string waits = fmt::format("state = {}", state_waiting);
  const std::map<std::string, std::string> conditions{
      {"waiting", waits},
      {"changed", waits + " AND is_check IN (0, 1) AND is_changed = 1"},
      {"checks", waits + " AND is_check = 1"},
      {"reviewed", fmt::format("state = {}", state_reviewed)},
      {"all", fmt::format("state > {}", state_idle)}};
  if (conditions.contains(state)) return conditions.at(state);
  return Error{Errc::invalid_config,
               fmt::format("'{}' is no state of a case; ask for waiting, changed, checks, reviewed "
                           "or all",
                           shown(state))};
}

Result<std::size_t> count_cases(SqliteDatabase& database, const std::string& state) {
  HIPPOCRYPT_TRY(const std::string condition, condition_of_state(state));
  HIPPOCRYPT_TRY(const std::int64_t count,
                 database.query_integer(("SELECT count(*) FROM cases WHERE " + condition).c_str()));
  return static_cast<std::size_t>(count);
}

}  // namespace

Result<std::string> CaseStore::show_next() {
  std::string key;
  const auto take_turn = [&]() -> Status {
    HIPPOCRYPT_TRY(
        const auto ids,
        query_integers(database_, "SELECT id FROM cases WHERE state = ? ORDER BY shown, id LIMIT 1",
                       state_waiting));
    if (ids.empty()) return {};
    HIPPOCRYPT_TRY(const ReviewCase one, body_of(ids.front()));
    key = one.key;
    return database_.run(
        "UPDATE cases SET shown = 1 + (SELECT max(shown) FROM cases WHERE state = ?) WHERE id = ?",
        state_waiting, ids.front());
  };
  HIPPOCRYPT_TRY_VOID(database_.in_transaction(take_turn));
  return key;
}

Status CaseStore::for_each(Part part, const std::function<void(const ReviewCase&)>& take) {
  // A check still counts when its text has been replaced.
  const std::string queries[] = {
      fmt::format("SELECT id FROM cases WHERE state = {} ORDER BY id", state_waiting),
      fmt::format("SELECT id FROM cases WHERE state > {} AND is_decided ORDER BY id", state_idle),
      "SELECT id FROM cases WHERE is_check AND id IN (SELECT id FROM decisions) ORDER BY id DESC"};
  const auto take_row = [&](const SqliteStatement& row) -> Status {
    HIPPOCRYPT_TRY(const ReviewCase one, case_of(row.integer(0).value_or(0)));
    take(one);
    return {};
  };
  return for_each_row(database_, take_row, queries[static_cast<std::size_t>(part)].c_str());
}

Result<CaseList> CaseStore::list(const CaseFilter& filter) {
  HIPPOCRYPT_TRY(const std::string condition, condition_of_state(filter.state));
  const std::string field = filter.field.empty() ? "" : '\n' + filter.field + '\n';
  const std::string search = lower(without_outer_spaces(filter.search));
  // A search must read all rows to count its matches. Otherwise the index has their number.
  const bool searches = !field.empty() || !search.empty();
  const std::string sql = fmt::format(
      "SELECT id FROM cases NOT INDEXED WHERE {} AND instr(fields, ?) AND instr(words, ?) "
      "ORDER BY id LIMIT ?",
      condition);
  CaseList found;
  const auto take = [&](const SqliteStatement& row) -> Status {
    if (found.total++ < filter.offset || found.cases.size() == filter.limit) return {};
    HIPPOCRYPT_TRY(ReviewCase one, case_of(row.integer(0).value_or(0)));
    found.cases.push_back(std::move(one));
    return {};
  };
  const auto most = searches ? -1 : static_cast<std::int64_t>(filter.offset + filter.limit);
  HIPPOCRYPT_TRY_VOID(for_each_row(database_, take, sql.c_str(), field, search, most));
  if (searches) return found;
  HIPPOCRYPT_TRY(found.total, count_cases(database_, filter.state));
  return found;
}

Result<nlohmann::ordered_json> CaseStore::counts() {
  nlohmann::ordered_json counts;
  for (const auto& [name, state] : {std::pair{"waiting", "waiting"},
                                    {"waiting_checks", "checks"},
                                    {"reviewed", "reviewed"},
                                    {"changed", "changed"}}) {
    HIPPOCRYPT_TRY(counts[name], count_cases(database_, state));
  }
  return counts;
}

}  // namespace hippocrypt::app
