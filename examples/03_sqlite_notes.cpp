// Trains at one hospital on the table notes(patient_id, text) of an SQLite database.
// Usage: 03_sqlite_notes [DATABASE CONFIG]. Without arguments it uses synthetic notes in memory.

#include <sqlite3.h>

#include <hippocrypt/hippocrypt.hpp>
#include <iostream>

namespace hc = hippocrypt;

constexpr const char* synthetic_notes = R"(
  CREATE TABLE notes AS
  WITH RECURSIVE patients(id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM patients WHERE id < 600)
  SELECT id AS patient_id, 'Discharged after ' || (2 + id % 9) || ' days, without fever.' AS text
  FROM patients)";

class SqliteNotes : public hc::NoteSource {
 public:
  explicit SqliteNotes(sqlite3* database) : database_{database} {}

  hc::Result<std::vector<hc::Note>> read() override {
    // A resumed run must get the same notes, so the query fixes their order.
    const char* query = "SELECT patient_id, text FROM notes ORDER BY patient_id, text";
    sqlite3_stmt* rows = nullptr;
    if (sqlite3_prepare_v2(database_, query, -1, &rows, nullptr) != SQLITE_OK) return failure();
    std::vector<hc::Note> notes;
    while (sqlite3_step(rows) == SQLITE_ROW) {
      notes.push_back({.patient_id = column(rows, 0), .text = column(rows, 1)});
    }
    if (sqlite3_finalize(rows) != SQLITE_OK) return failure();
    return notes;
  }

 private:
  static std::string column(sqlite3_stmt* row, int index) {
    const unsigned char* text = sqlite3_column_text(row, index);
    return text == nullptr ? "" : reinterpret_cast<const char*>(text);
  }
  hc::Error failure() const { return {hc::Errc::io, sqlite3_errmsg(database_)}; }

  sqlite3* database_;
};

void print_warning(const hc::Event& event) {
  if (const auto* warning = std::get_if<hc::events::Warning>(&event)) {
    std::cerr << "warning: " << warning->message() << '\n';
  }
}

// Real notes need a configuration that charges the hospital's privacy account, as the default does,
// and a permanent place for it in privacy.ledger_home or HIPPOCRYPT_HOME.
hc::Status train_on(sqlite3* database, const hc::Result<hc::Config>& loaded) {
  HIPPOCRYPT_TRY(const auto config, loaded);
  HIPPOCRYPT_TRY(const auto hospital, config.get("hospital.0.name"));
  hc::RunOptions options{.on_event = print_warning};
  options.note_sources[hospital] = std::make_shared<SqliteNotes>(database);
  HIPPOCRYPT_TRY(const auto run, hc::train(config, options));
  HIPPOCRYPT_TRY(const auto results, run.hospitals());
  std::cout << hospital << ": loss " << results[0].loss_before << " -> " << results[0].loss_after
            << ", epsilon " << results[0].epsilon << " spent\n";
  return {};
}

int main(int argc, char** argv) {
  sqlite3* database = nullptr;
  hc::Status status = hc::Error{hc::Errc::invalid_config, "give DATABASE and CONFIG, or neither"};
  if (argc == 1) {
    sqlite3_open(":memory:", &database);
    sqlite3_exec(database, synthetic_notes, nullptr, nullptr, nullptr);
    status = train_on(database, hc::Config::load("train_one_hospital",
                                                 {"run.rounds=2", "encryption.oracle=plain-int8"}));
  } else if (argc == 3) {
    const bool is_open = sqlite3_open_v2(argv[1], &database, SQLITE_OPEN_READONLY, {}) == SQLITE_OK;
    status = is_open ? train_on(database, hc::Config::load(argv[2]))
                     : hc::Error{hc::Errc::io, sqlite3_errmsg(database)};
  }
  sqlite3_close(database);
  if (!status) std::cerr << "error: " << status.error().detail << '\n';
  return status ? 0 : 1;
}
