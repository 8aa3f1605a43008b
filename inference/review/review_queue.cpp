#include "inference/review/review_queue.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/format_version.hpp"
#include "base/random.hpp"
#include "base/sqlite/sqlite_file.hpp"
#include "base/utf8.hpp"
#include "federation/common/versioned_json.hpp"

namespace hippocrypt::app {
namespace {

constexpr SqliteDatabase::Options queue_options{.largest_value_bytes = std::size_t{1} << 29,
                                                .kind = "review queue"};

constexpr const char* queue_schema = R"(
  PRAGMA user_version = 1;
  CREATE TABLE model (body TEXT NOT NULL);
  CREATE TABLE cases (key TEXT NOT NULL UNIQUE, is_waiting INTEGER, is_check INTEGER,
                      is_decided INTEGER, shown INTEGER DEFAULT 0, body TEXT NOT NULL);
  CREATE INDEX by_turn ON cases (is_waiting, shown);
  CREATE INDEX by_state ON cases (is_waiting, is_check);)";

std::string queue_text(const nlohmann::json& value) {
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

template <class Value>
Result<Value> queue_value(const std::string& text) {
  return federation::decode_json(
      text, "the review queue",
      {1, queue_options.largest_value_bytes, 8, " is damaged; restore it from a backup", true},
      [](const nlohmann::json& json) { return json.get<Value>(); });
}

Status check_decision(const ReviewField& field, const std::vector<std::string>& values) {
  const auto is_valid = [&](const std::string& value) {
    const bool is_special = value == value_not_stated || value == value_not_listed;
    return is_special ? values.size() == 1 : std::ranges::count(field.values, value) > 0;
  };
  if ((values.size() == 1 || (field.multi_label && !values.empty())) &&
      std::ranges::all_of(values, is_valid))
    return {};
  return Error{Errc::invalid_config,
               fmt::format("'{}' is no answer for {}; choose {} of its values, {} or {}",
                           shown(fmt::to_string(fmt::join(values, "; "))), shown(field.name),
                           field.multi_label ? "any" : "one", value_not_stated, value_not_listed)};
}

}  // namespace

bool ReviewCase::is_waiting() const {
  return std::ranges::any_of(fields, [this](auto& one) { return !decisions.contains(one.name); });
}

ReviewCase ReviewCase::for_reviewer() const {
  ReviewCase blind = *this;
  for (AskedField& field : blind.fields) {
    if (is_check) field = {field.name};
  }
  return blind;
}

Result<ReviewQueue> ReviewQueue::open(const std::filesystem::path& file) {
  if (!is_there(file)) {
    return Error{Errc::not_found,
                 file.string() + " does not exist; `classify --accuracy 0.95` begins a queue"};
  }
  HIPPOCRYPT_TRY(SqliteDatabase database, SqliteDatabase::open(file, queue_options));
  HIPPOCRYPT_TRY(const std::string model, database.query_text("SELECT body FROM model"));
  HIPPOCRYPT_TRY(const std::int64_t version, database.query_integer("PRAGMA user_version"));
  HIPPOCRYPT_TRY_VOID(check_version(file.string(), static_cast<std::uint64_t>(version), 1));
  HIPPOCRYPT_TRY_VOID(database.execute("PRAGMA synchronous = FULL"));
  ReviewQueue queue{std::move(database)};
  HIPPOCRYPT_TRY(queue.model_, queue_value<ReviewedModel>(model));
  return queue;
}

Result<ReviewQueue> ReviewQueue::store(const std::filesystem::path& file, ReviewedModel model) {
  model.basis = to_hex(sha256(as_bytes(queue_text({model.by_case, model.by_note})))).substr(0, 16);
  model.salt = std::to_string(SystemRandom{}.next_u64());
  const auto fill = [&](SqliteDatabase& database) -> Status {
    HIPPOCRYPT_TRY_VOID(database.execute(queue_schema));
    return database.run("INSERT INTO model VALUES (?)", queue_text(model));
  };
  if (!is_there(file)) HIPPOCRYPT_TRY_VOID(create_sqlite_file(file, fill, queue_options));
  HIPPOCRYPT_TRY(ReviewQueue queue, open(file));
  if (queue.model_.identity != model.identity) {
    return Error{Errc::mismatch,
                 file.string() + " belongs to another model; name a new file with --review"};
  }
  model.salt = queue.model_.salt;
  HIPPOCRYPT_TRY_VOID(queue.database_.run("UPDATE model SET body = ?", queue_text(model)));
  queue.model_ = std::move(model);
  return queue;
}

Status ReviewQueue::write(const ReviewCase& one) {
  return database_.run(
      "INSERT INTO cases (key, is_waiting, is_check, is_decided, body) VALUES (?1, ?2, ?3, ?4, ?5) "
      "ON CONFLICT (key) DO UPDATE SET is_waiting = ?2, is_check = ?3, is_decided = ?4, body = ?5",
      one.key, std::int64_t{one.is_waiting()}, std::int64_t{one.is_check},
      std::int64_t{!one.decisions.empty()}, queue_text(one));
}

Status ReviewQueue::add(std::span<ReviewCase> cases) {
  return database_.in_transaction([&]() -> Status {
    for (ReviewCase& one : cases) {
      const Result<ReviewCase> earlier = find(one.key);
      if (!earlier && earlier.error().code != Errc::not_found) return earlier.error();
      if (earlier) one.decisions = earlier->decisions;
      // A case that was reviewed with the model's suggestions never becomes a check.
      if (!one.decisions.empty() && earlier->is_check != one.is_check) continue;
      if (!one.fields.empty() || !one.decisions.empty()) {
        HIPPOCRYPT_TRY_VOID(write(one));
      } else if (earlier) {
        HIPPOCRYPT_TRY_VOID(database_.run("DELETE FROM cases WHERE key = ?", one.key));
      }
    }
    return {};
  });
}

Result<ReviewCase> ReviewQueue::find(const std::string& key) {
  HIPPOCRYPT_TRY(auto row, database_.prepare("SELECT body FROM cases WHERE key = ?"));
  row.bind(key);
  HIPPOCRYPT_TRY(const bool has_row, row.step());
  if (has_row) return queue_value<ReviewCase>(row.text(0).value_or(""));
  return Error{Errc::not_found, "this case is not in the queue; continue with the next one"};
}

Result<std::string> ReviewQueue::show_next() {
  std::string key;
  HIPPOCRYPT_TRY_VOID(database_.in_transaction([&]() -> Status {
    HIPPOCRYPT_TRY(key, database_.query_text("SELECT coalesce((SELECT key FROM cases WHERE "
                                             "is_waiting = 1 ORDER BY shown, rowid LIMIT 1), '')"));
    return database_.run(
        "UPDATE cases SET shown = 1 + (SELECT max(shown) FROM cases WHERE is_waiting = 1) "
        "WHERE key = ?",
        key);
  }));
  return key;
}

Status ReviewQueue::decide(const std::string& key, const std::string& field,
                           std::vector<std::string> values,
                           const std::vector<std::string>& replaced) {
  const auto known = std::ranges::find(model_.fields, field, &ReviewField::name);
  if (known == model_.fields.end())
    return Error{Errc::not_found, fmt::format("the model has no field '{}'", shown(field))};
  std::ranges::sort(values);
  values.erase(std::unique(values.begin(), values.end()), values.end());
  HIPPOCRYPT_TRY_VOID(check_decision(*known, values));
  return database_.in_transaction([&]() -> Status {
    HIPPOCRYPT_TRY(ReviewCase one, find(key));
    std::vector<std::string>& stored = one.decisions[field];
    if (stored != replaced && stored != values) {
      return Error{Errc::unavailable,
                   fmt::format("{} was decided elsewhere as '{}'; decide again to replace that",
                               shown(field), shown(fmt::to_string(fmt::join(stored, "; "))))};
    }
    stored = values;
    return write(one);
  });
}

Result<std::size_t> ReviewQueue::erase_patients(
    const std::function<bool(const std::string&)>& is_erased) {
  std::vector<std::string> keys;
  const auto erase = [&]() -> Status {
    HIPPOCRYPT_TRY(auto rows, database_.prepare("SELECT key, body ->> 'patient' FROM cases"));
    for (;;) {
      HIPPOCRYPT_TRY(const bool has_row, rows.step());
      if (!has_row) break;
      if (is_erased(rows.text(1).value_or(""))) keys.push_back(rows.text(0).value_or(""));
    }
    for (const std::string& key : keys)
      HIPPOCRYPT_TRY_VOID(database_.run("DELETE FROM cases WHERE key = ?", key));
    return {};
  };
  HIPPOCRYPT_TRY_VOID(database_.in_transaction(erase));
  // Free pages and the log also hold earlier forms of the cases, even of those that were removed.
  HIPPOCRYPT_TRY_VOID(database_.execute("VACUUM; PRAGMA wal_checkpoint(TRUNCATE)"));
  return keys.size();
}

Status ReviewQueue::for_each(Part part, const std::function<void(const ReviewCase&)>& take) {
  constexpr const char* queries[] = {
      "SELECT body FROM cases WHERE is_waiting ORDER BY rowid",
      "SELECT body FROM cases WHERE is_decided ORDER BY rowid",
      "SELECT body FROM cases WHERE is_decided AND is_check ORDER BY rowid DESC"};
  HIPPOCRYPT_TRY(auto rows, database_.prepare(queries[static_cast<std::size_t>(part)]));
  for (;;) {
    HIPPOCRYPT_TRY(const bool has_row, rows.step());
    if (!has_row) return {};
    HIPPOCRYPT_TRY(const auto one, queue_value<ReviewCase>(rows.text(0).value_or("")));
    take(one);
  }
}

Result<nlohmann::ordered_json> ReviewQueue::counts() {
  HIPPOCRYPT_TRY(auto row,
                 database_.prepare("SELECT sum(is_waiting), sum(is_waiting AND is_check), "
                                   "sum(NOT is_waiting) FROM cases"));
  HIPPOCRYPT_TRY_VOID(row.step());
  return nlohmann::ordered_json{{"waiting", row.integer(0).value_or(0)},
                                {"waiting_checks", row.integer(1).value_or(0)},
                                {"reviewed", row.integer(2).value_or(0)}};
}

}  // namespace hippocrypt::app
