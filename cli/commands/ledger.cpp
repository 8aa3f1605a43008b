// hippocrypt ledger: verifies, shows and exports the ledgers of runs and of patients.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "app/common/quantities.hpp"
#include "app/inference/writers/table_format.hpp"
#include "app/patients/recognition.hpp"
#include "app/records/runs/ledger_target.hpp"
#include "app/settings/run_lookup.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/output.hpp"
#include "cli/support/standard_output.hpp"
#include "federation/common/collusion_fields.hpp"
#include "privacy/ledger/cohort_rows.hpp"
#include "privacy/ledger/guarantee.hpp"
#include "privacy/ledger/ledger.hpp"
#include "privacy/ledger/ledger_entry.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::cli {
namespace {

using nlohmann::ordered_json;

struct LedgerFlags {
  std::string target;
  std::string home;
  std::string format;
  std::string out;
  bool all = false;
  bool json = false;
};

bool has_shared_row(std::span<const privacy::LedgerRow> rows) {
  return std::ranges::any_of(rows, [](const auto& row) { return row.entry.sharing.is_shared(); });
}

ordered_json sharing_columns(const privacy::LedgerEntry& entry) {
  return {{"contributors", entry.sharing.contributors},
          {"colluders", entry.sharing.colluders},
          {"roster", to_hex(entry.roster)}};
}

ordered_json to_json(const privacy::LedgerRow& row) {
  const privacy::LedgerEntry& entry = row.entry;
  ordered_json json{{"id", row.id},
                    {"run", entry.run},
                    {"hospital", entry.hospital},
                    {"round", entry.round},
                    {"dataset", to_hex(entry.dataset)},
                    {"unit", to_string(entry.unit)},
                    {"relation", to_string(entry.relation)},
                    {"mechanism", to_string(entry.mechanism)},
                    {"sampler", entry.sampler},
                    {"q", entry.sampling_rate},
                    {"noise_multiplier", entry.noise_multiplier},
                    {"clip", entry.clip},
                    {"clipping", to_string(entry.clipping)},
                    {"noise", to_string(entry.noise)},
                    {"noise_source", entry.noise_source},
                    {"steps", entry.steps},
                    {"delta", entry.delta},
                    {"overflow_probability", entry.overflow_probability},
                    {"unix_time_s", entry.unix_time_s},
                    {"software_version", entry.software_version},
                    {"row_version", row.version},
                    {"previous", to_hex(row.previous)},
                    {"hash", to_hex(row.hash)},
                    {"split", to_string(entry.split)},
                    {"cohorts", cohort_limits_text(entry.cohorts)}};
  if (entry.sharing.is_shared()) json.update(sharing_columns(entry));
  return json;
}

/// Follow each other, of one round, and with the same constants: shown as one.
bool is_same_round(const privacy::LedgerEntry& a, const privacy::LedgerEntry& b) {
  return a.run == b.run && a.hospital == b.hospital && a.round == b.round &&
         a.dataset == b.dataset && a.unit == b.unit && a.mechanism == b.mechanism &&
         a.sampling_rate == b.sampling_rate && a.noise_multiplier == b.noise_multiplier &&
         a.relation == b.relation && a.sampler == b.sampler && a.noise == b.noise &&
         a.sharing == b.sharing && a.roster == b.roster && a.cohorts == b.cohorts;
}

/// Looks at every ledger, though one is damaged; the first error decides the exit code.
Status verify(const LedgerFlags& flags) {
  HIPPOCRYPT_TRY(const auto paths, ledgers_of(flags.target, flags.home));
  std::optional<Error> first;
  ordered_json list = ordered_json::array();
  for (const auto& path : paths) {
    const auto ledger = privacy::Ledger::open_to_read(path);
    if (!ledger) {
      if (!first) first = ledger.error().with_detail(path.string() + ": " + ledger.error().detail);
      list.push_back(
          {{"ledger", path.string()}, {"is_sound", false}, {"error", ledger.error().detail}});
      if (!flags.json) std::cout << path.string() << ": " << ledger.error().detail << '\n';
      continue;
    }
    const std::string head = to_hex(ledger->head_hash());
    list.push_back({{"ledger", path.string()},
                    {"is_sound", true},
                    {"rows", ledger->rows().size()},
                    {"head", head}});
    if (!flags.json) {
      std::cout << fmt::format(
          "{}: {} rows, hash chain intact\n"
          "head {}\n",
          path.string(), ledger->rows().size(), head);
    }
  }
  if (flags.json) print_result({{"ledgers", std::move(list)}});
  if (first) return *first;
  return {};
}

std::string randomness_cell(const privacy::LedgerEntry& entry) {
  if (!entry.sharing.is_shared()) return entry.noise_source;
  return fmt::format("{}, shared by {} with at most {} colluding, hash of the keys {:.16}",
                     entry.noise_source, entry.sharing.contributors, entry.sharing.colluders,
                     to_hex(entry.roster));
}

std::string table_of(std::span<const privacy::LedgerRow> rows, bool all) {
  TextTable table{{{"rows"},
                   {"time (UTC)"},
                   {"hospital"},
                   {"run"},
                   {"round", Align::right},
                   {"mechanism"},
                   {"unit"},
                   {"q", Align::right},
                   {"sigma", Align::right},
                   {"clip", Align::right},
                   {"steps", Align::right},
                   {"randomness"},
                   {"cohort=limit"}}};
  for (std::size_t i = 0; i < rows.size();) {
    const privacy::LedgerEntry& entry = rows[i].entry;
    std::size_t end = i + 1;
    std::uint64_t steps = entry.steps;
    for (; !all && end < rows.size() && is_same_round(rows[end].entry, entry); ++end) {
      steps += rows[end].entry.steps;
    }
    const privacy::LedgerRow& last = rows[end - 1];
    table.add_row(
        {end - i == 1 ? std::to_string(rows[i].id) : fmt::format("{}-{}", rows[i].id, last.id),
         utc_text(last.entry.unix_time_s), entry.hospital, entry.run, std::to_string(entry.round),
         std::string{to_string(entry.mechanism)}, std::string{to_string(entry.unit)},
         fmt::format("{:g}", entry.sampling_rate), fmt::format("{:g}", entry.noise_multiplier),
         fmt::format("{:g}", entry.clip), std::to_string(steps), randomness_cell(entry),
         cohort_limits_text(entry.cohorts)});
    i = end;
  }
  return table.str();
}

Status show(const LedgerFlags& flags) {
  HIPPOCRYPT_TRY(const auto paths, ledgers_of(flags.target, flags.home));
  ordered_json list = ordered_json::array();
  for (const auto& path : paths) {
    HIPPOCRYPT_TRY(const auto ledger, privacy::Ledger::open_to_read(path));
    const std::string head = to_hex(ledger.head_hash());
    // A row's sigma is that of the sum, which by itself would suggest only the first epsilon.
    const auto spent = has_shared_row(ledger.rows())
                           ? privacy::guarantee_of(ledger.rows(), ledger.rows().back().entry.delta)
                           : privacy::Guarantee{};
    if (flags.json) {
      ordered_json rows = ordered_json::array();
      for (const auto& row : ledger.rows()) rows.push_back(to_json(row));
      list.push_back({{"ledger", path.string()}, {"head", head}, {"rows", std::move(rows)}});
      if (spent.collusion) list.back().update({{"delta", spent.delta}, {"epsilon", spent.epsilon}});
      federation::write_collusion(list.back(), spent.collusion);
      continue;
    }
    std::cout << fmt::format("{}\n{}head {} ({} rows)\n", path.string(),
                             table_of(ledger.rows(), flags.all), head, ledger.rows().size());
    if (spent.collusion) {
      const bool has_cohorts = privacy::cohorts_in(ledger.rows()).size() > 1;
      std::cout << fmt::format("{}{} at delta {:g}{}\n", privacy::spent_text({spent.epsilon}),
                               has_cohorts ? " in the cohort " + spent.cohort : "", spent.delta,
                               privacy::collusion_condition(spent.collusion));
    }
  }
  if (flags.json) print_result({{"ledgers", std::move(list)}});
  return {};
}

ordered_json exported(const std::string& ledger, const privacy::LedgerRow& row) {
  ordered_json entry{{"ledger", replace_invalid_utf8(ledger).text}};
  entry.update(to_json(row));
  return entry;
}

/// The names of the columns and a line for each entry. Texts with a comma, a quote or a line break
/// are quoted (RFC 4180). Doubles have as many digits as give the same double again.
std::string csv_of(const ordered_json& entries) {
  const ordered_json blank = entries.empty() ? exported("", {}) : entries.front();
  std::vector<std::string> cells;
  for (const auto& column : blank.items()) cells.push_back(column.key());
  std::string csv = fmt::format("{}\n", fmt::join(cells, ","));
  for (const ordered_json& entry : entries) {
    cells.clear();
    for (const ordered_json& value : entry) {
      cells.push_back(value.is_string()         ? csv_cell(value.get<std::string>())
                      : value.is_number_float() ? fmt::format("{}", value.get<double>())
                                                : value.dump());
    }
    csv += fmt::format("{}\n", fmt::join(cells, ","));
  }
  return csv;
}

Status export_rows(const LedgerFlags& flags) {
  const std::string form = flags.format.empty() ? format_in_name(flags.out) : flags.format;
  if (!form.empty() && form != "csv" && form != "json")
    return Error{Errc::invalid_config,
                 "a ledger is exported as CSV or JSON; end the name with .csv or .json"};
  HIPPOCRYPT_TRY(const auto paths, ledgers_of(flags.target, flags.home));
  ordered_json list = ordered_json::array();
  for (const auto& path : paths) {
    HIPPOCRYPT_TRY(const auto ledger, privacy::Ledger::open_to_read(path));
    for (const auto& row : ledger.rows()) list.push_back(exported(path.string(), row));
  }
  // All rows of an export have the same columns.
  const auto is_shared = [](const ordered_json& row) { return row.contains("roster"); };
  if (std::any_of(list.begin(), list.end(), is_shared)) {
    for (ordered_json& row : list) {
      if (!is_shared(row)) row.update(sharing_columns({}));
    }
  }
  const std::string text = form == "json" ? list.dump(2) + "\n" : csv_of(list);
  if (!flags.out.empty()) return write_file_atomically(flags.out, as_bytes(text));
  std::cout << text;
  return {};
}

Status recognise(const std::string& run) {
  HIPPOCRYPT_TRY(const auto folder, find_run(run));
  HIPPOCRYPT_TRY(const auto accounts, recognise_patients(folder));
  for (const auto& [hospital, cohort, missing_runs] : accounts) {
    std::cout << fmt::format(
        "{}: the run's patients are on record in the cohort {}; {}\n", hospital, cohort,
        missing_runs.empty() ? "new cohorts can begin"
                             : fmt::format("do the same for {}", fmt::join(missing_runs, ", ")));
  }
  return {};
}

}  // namespace

void add_ledger(CLI::App& app, int& exit_code) {
  CLI::App& command =
      add_group(app, "ledger", "Verify, show or export a ledger: the record of privacy spending");
  const auto flags = std::make_shared<LedgerFlags>();
  const auto add = [&](const char* name, const char* help, Status (*action)(const LedgerFlags&)) {
    CLI::App* part = command.add_subcommand(name, help);
    add_required(
        *part, "target", flags->target,
        "A ledger file, a run (name or folder), notes that were trained on, or a folder of "
        "privacy accounts");
    part->add_option("--home", flags->home,
                     "Folder of the privacy accounts; default: $HIPPOCRYPT_HOME, or hippocrypt in "
                     "the user's data folder");
    part->callback([flags, action, &exit_code] { exit_code = conclude(action(*flags)); });
    return part;
  };
  CLI::App* check =
      add("verify", "Check the ledger's hash chain for altered or missing rows", verify);
  check->add_flag("--json", flags->json, "Print JSON");
  CLI::App* table = add("show", "Print the ledger, with the batches of a round on one line", show);
  table->add_flag("--all", flags->all, "Print one line per batch instead of one per round");
  table->add_flag("--json", flags->json, "Print JSON, one object per row");
  CLI::App* rows = add("export", "Write every row with its hashes as CSV or JSON", export_rows);
  add_choice(*rows, "--format", flags->format,
             "Output format; default: by the output's name, or else csv", {"csv", "json"});
  allow_standard_output(rows->add_option("-o,--output,--out", flags->out,
                                         "Write to this file instead of standard output"));
  CLI::App& record = *command.add_subcommand(
      "recognise", "Record the patients of an earlier release's run, so that cohorts can begin");
  record.alias("recognize");
  add_required(record, "run", set_work<std::string>(record, recognise, exit_code),
               "Name or folder of the run, whose notes must still be where it read them");
  command.footer(
      "Examples:\n  hippocrypt ledger verify three_hospitals\n"
      "  hippocrypt ledger show data/cardiology.jsonl\n"
      "  hippocrypt ledger export three_hospitals --format csv --out rows.csv");
}

}  // namespace hippocrypt::cli
