// Counts, lists and searches the cases of a store.

#include <fmt/format.h>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "inference/review/case_store.hpp"
#include "inference/review/review_sql.hpp"

namespace hippocrypt::app {
namespace {

Result<std::string> condition_of_state(const std::string& state) {
  const std::map<std::string, std::string> conditions{{"waiting", "+state = 1"},
                                                      {"changed", "+state = 1 AND is_changed"},
                                                      {"checks", "+state = 1 AND is_check"},
                                                      {"reviewed", "+state = 2"},
                                                      {"all", "+state > 0"}};
  if (conditions.contains(state)) return conditions.at(state);
  return Error{Errc::invalid_config,
               fmt::format("'{}' is no state of a case; ask for waiting, changed, checks, reviewed "
                           "or all",
                           shown(state))};
}

}  // namespace

Result<std::string> CaseStore::show_next() {
  std::string key;
  const auto take_turn = [&]() -> Status {
    HIPPOCRYPT_TRY(
        const auto ids,
        query_integers(database_,
                       "SELECT id FROM cases WHERE state = 1 ORDER BY shown, id LIMIT 1"));
    if (ids.empty()) return {};
    HIPPOCRYPT_TRY(const ReviewCase one, body_of(ids.front()));
    key = one.key;
    return database_.run(
        "UPDATE cases SET shown = 1 + (SELECT max(shown) FROM cases WHERE state = 1) WHERE id = ?",
        ids.front());
  };
  HIPPOCRYPT_TRY_VOID(database_.in_transaction(take_turn));
  return key;
}

Status CaseStore::for_each(Part part, const std::function<void(const ReviewCase&)>& take) {
  // A check still counts when its text has been replaced.
  constexpr const char* queries[] = {
      "SELECT id FROM cases WHERE state = 1 ORDER BY id",
      "SELECT id FROM cases WHERE state > 0 AND is_decided ORDER BY id",
      "SELECT id FROM cases WHERE is_check AND id IN (SELECT id FROM decisions) ORDER BY id DESC"};
  const auto take_row = [&](const SqliteStatement& row) -> Status {
    HIPPOCRYPT_TRY(const ReviewCase one, case_of(row.integer(0).value_or(0)));
    take(one);
    return {};
  };
  return for_each_row(database_, take_row, queries[static_cast<std::size_t>(part)]);
}

Result<CaseList> CaseStore::list(const CaseFilter& filter) {
  HIPPOCRYPT_TRY(const std::string condition, condition_of_state(filter.state));
  // The plus sign in the condition makes SQLite read the table once, in the order of the list.
  const std::string sql = fmt::format(
      "SELECT id FROM cases WHERE {} AND instr(fields, ?) AND instr(words, ?) ORDER BY id",
      condition);
  CaseList found;
  const auto take = [&](const SqliteStatement& row) -> Status {
    if (found.total++ < filter.offset || found.cases.size() == filter.limit) return {};
    HIPPOCRYPT_TRY(ReviewCase one, case_of(row.integer(0).value_or(0)));
    found.cases.push_back(std::move(one));
    return {};
  };
  HIPPOCRYPT_TRY_VOID(for_each_row(database_, take, sql.c_str(),
                                   filter.field.empty() ? "" : '\n' + filter.field + '\n',
                                   lower(without_outer_spaces(filter.search))));
  return found;
}

Result<nlohmann::ordered_json> CaseStore::counts() {
  HIPPOCRYPT_TRY(auto row, database_.prepare("SELECT sum(state = 1), sum(state = 1 AND is_check), "
                                             "sum(state = 2), sum(state = 1 AND is_changed) "
                                             "FROM cases"));
  HIPPOCRYPT_TRY_VOID(row.step());
  return nlohmann::ordered_json{{"waiting", row.integer(0).value_or(0)},
                                {"waiting_checks", row.integer(1).value_or(0)},
                                {"reviewed", row.integer(2).value_or(0)},
                                {"changed", row.integer(3).value_or(0)}};
}

}  // namespace hippocrypt::app
