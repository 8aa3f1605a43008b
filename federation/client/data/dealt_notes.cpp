#include "federation/client/data/dealt_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "task/notes/partition.hpp"

namespace hippocrypt::federation {
namespace {

using notes::NoteFile;
using notes::Split;

/// All note files that are shared, and their patients.
struct Pools {
  std::vector<std::filesystem::path> files;
  std::vector<notes::ReadOptions> options;         // as many
  std::vector<std::vector<notes::Note>> patients;  // the notes of each
  std::vector<notes::DealtPatient> cards;          // as many
  std::map<std::string, std::size_t> file_of_patient;
  notes::LabelSpellings spellings;
  notes::NoteFileReport report;  // holds what is said about all files together
};

void add_report(notes::NoteFileReport& all, const notes::NoteFileReport& one) {
  all.has_patients &= one.has_patients;
  all.found_notes += one.found_notes;
  all.rounded_ids += one.rounded_ids;
  all.without_text += one.without_text;
  all.without_patient += one.without_patient;
  all.repeated += one.repeated;
  for (const auto& [finding, count] : one.findings) all.count(finding, count);
  all.origins.insert(one.origins.begin(), one.origins.end());
  all.doubts.insert(all.doubts.end(), one.doubts.begin(), one.doubts.end());
  all.cases.warnings.append_range(one.cases.warnings);
}

/// Returns the most frequent value of the patient's notes in the column that was kept, or else the
/// first note's speciality.
std::string value_of_patient(const std::vector<notes::Note>& own,
                             notes::LabelSpellings& spellings) {
  std::map<std::string, std::size_t> counts;
  for (const notes::Note& note : own) {
    if (note.kept) ++counts[spellings.first_spelling(note.kept->back())];
  }
  if (counts.empty()) return spellings.first_spelling(own.front().speciality);
  counts.erase("");
  if (counts.empty()) return "(blank)";
  return std::ranges::max_element(counts, {}, [](const auto& one) { return one.second; })->first;
}

/// Adds the patients of the last of pools.files. Errors: mismatch.
Status add_last_pool(Pools& pools, NoteFile read) {
  const std::size_t file = pools.files.size() - 1;
  add_report(pools.report, read.report);
  pools.report.has_input_units =
      read.report.has_input_units && (file == 0 || pools.report.has_input_units);
  for (const Split split : {Split::train, Split::heldout}) {
    for (const auto& positions : notes::positions_by_patient(read.notes, split)) {
      auto& own = pools.patients.emplace_back();
      own.reserve(positions.size());
      for (const std::uint32_t at : positions) own.push_back(std::move(read.notes[at]));
      pools.cards.push_back(
          {file, value_of_patient(own, pools.spellings), split == Split::heldout});
      const auto [twin, is_new] = pools.file_of_patient.emplace(own.front().patient_id, file);
      if (is_new) continue;
      return Error{
          Errc::mismatch,
          fmt::format("a patient is in both {} and {}, and would be assigned to two hospitals; "
                      "give one of the two a different id",
                      pools.files[twin->second].string(), pools.files[file].string())};
    }
  }
  return {};
}

/// Errors: those of `read` and add_last_pool; invalid_config.
Result<Pools> read_pools(const FederationConfig& config, const ExportReader& read) {
  Pools pools;
  for (const HospitalConfig& hospital : config.hospitals) {
    notes::ReadOptions options = hospital.note_fields;
    if (!hospital.deal.partition_by.empty()) options.kept_fields = {hospital.deal.partition_by};
    for (const auto& path : hospital.deal.pool) {
      const auto file =
          static_cast<std::size_t>(std::ranges::find(pools.files, path) - pools.files.begin());
      if (file == pools.files.size()) {
        pools.files.push_back(path);
        pools.options.push_back(options);
        HIPPOCRYPT_TRY(NoteFile pool, read(path, options));
        HIPPOCRYPT_TRY_VOID(add_last_pool(pools, std::move(pool)));
      } else if (pools.options[file] != options) {
        return Error{Errc::invalid_config,
                     fmt::format("group {} reads {} with other options than an earlier group; "
                                 "give both the same keys in notes = {{...}}",
                                 hospital.deal.group, path.string())};
      }
    }
  }
  return pools;
}

/// The hospitals that share the same files, and how many patients these hold.
struct Table {
  std::vector<std::size_t> files;
  std::vector<std::size_t> hospitals;
  std::size_t train = 0, heldout = 0;
};

std::vector<Table> seat(const FederationConfig& config, const Pools& pools) {
  std::vector<Table> tables;
  std::map<std::vector<std::size_t>, std::size_t> known;
  for (std::size_t i = 0; i < config.hospitals.size(); ++i) {
    std::vector<std::size_t> files;
    for (const auto& path : config.hospitals[i].deal.pool) {
      const auto at = std::find(pools.files.begin(), pools.files.end(), path);
      files.push_back(static_cast<std::size_t>(at - pools.files.begin()));
    }
    if (files.empty()) continue;
    std::sort(files.begin(), files.end());
    files.erase(std::unique(files.begin(), files.end()), files.end());
    const auto [place, is_new] = known.emplace(files, tables.size());
    if (is_new) tables.push_back({files, {}, 0, 0});
    tables[place->second].hospitals.push_back(i);
  }
  for (Table& table : tables) {
    for (const auto& card : pools.cards) {
      if (!std::binary_search(table.files.begin(), table.files.end(), card.file)) continue;
      ++(card.is_heldout ? table.heldout : table.train);
    }
  }
  return tables;
}

/// How many training patients a hospital asks for; 0: what others leave.
std::size_t asked(const DealConfig& deal, const Table& table) {
  if (deal.patients > 0) return deal.patients;
  if (!(deal.share > 0)) return 0;
  return static_cast<std::size_t>(
      std::max(1.0, std::floor(deal.share * static_cast<double>(table.train))));
}

/// Sets how much everybody at the table gets. Errors: out_of_range.
Status size_hands(const FederationConfig& config, const Table& table,
                  std::vector<notes::HandRequest>& requests) {
  std::size_t claimed = 0, unsized = 0;
  const DealConfig* last = nullptr;
  for (const std::size_t i : table.hospitals) {
    last = &config.hospitals[i].deal;
    requests[i].train = asked(*last, table);
    claimed += requests[i].train;
    if (requests[i].train == 0) ++unsized;
  }
  if (claimed + unsized > table.train) {
    return Error{Errc::out_of_range,
                 fmt::format("group {}: {} hospitals share {} patients to train on, but need {}; "
                             "lower count, patients or share, or add note files",
                             last->group, table.hospitals.size(), table.train, claimed + unsized)};
  }
  if (table.hospitals.size() > table.heldout) {
    return Error{Errc::out_of_range,
                 fmt::format("group {}: {} hospitals share {} held-out patients and need one each; "
                             "lower count, or add note files",
                             last->group, table.hospitals.size(), table.heldout)};
  }
  // One each first, so that the sum never exceeds what is there.
  const std::size_t spare = table.heldout - table.hospitals.size();
  for (const std::size_t i : table.hospitals) {
    if (requests[i].train == 0) requests[i].train = (table.train - claimed) / unsized;
    requests[i].heldout = 1 + spare * requests[i].train / table.train;
  }
  return {};
}

/// Divides all patients of the table among its hospitals, which are those of one group.
Status divide_table(const DealConfig& deal, const Table& table, const Pools& pools,
                    std::uint64_t seed, std::vector<notes::Hand>& hands) {
  std::vector<notes::DealtPatient> patients;
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < pools.cards.size(); ++i) {
    if (!std::ranges::binary_search(table.files, pools.cards[i].file)) continue;
    patients.push_back(pools.cards[i]);
    places.push_back(i);
  }
  const std::size_t count = table.hospitals.size();
  const auto parts = deal.dirichlet > 0
                         ? notes::partition_by_dirichlet(patients, count, deal.dirichlet, seed)
                         : notes::partition_by_labels(patients, count);
  if (!parts)
    return Error{Errc::invalid_config, "group " + deal.group + ": " + parts.error().detail};
  for (std::size_t i = 0; i < count; ++i) {
    notes::Hand& hand = hands[table.hospitals[i]];
    for (const std::size_t patient : (*parts)[i].train) hand.train.push_back(places[patient]);
    for (const std::size_t patient : (*parts)[i].heldout) hand.heldout.push_back(places[patient]);
  }
  return {};
}

Result<std::vector<notes::Hand>> deal_hands(const FederationConfig& config, const Pools& pools) {
  std::vector<notes::HandRequest> requests(config.hospitals.size());
  for (std::size_t i = 0; i < requests.size(); ++i) {
    requests[i].name = config.hospitals[i].name;
    requests[i].skew = config.hospitals[i].deal.skew;
  }
  const std::vector<Table> tables = seat(config, pools);
  const auto deal_at = [&config](const Table& table) -> const DealConfig& {
    return config.hospitals[table.hospitals.front()].deal;
  };
  for (const Table& table : tables) {
    if (deal_at(table).has_free_sizes()) continue;
    for (const std::size_t i : table.hospitals) requests[i].files = table.files;
    HIPPOCRYPT_TRY_VOID(size_hands(config, table, requests));
  }
  const std::uint64_t given_seed = config.simulation.partition_seed;
  const std::uint64_t seed = given_seed > 0 ? given_seed : config.run.seed;
  HIPPOCRYPT_TRY(auto hands, notes::deal_patients(pools.cards, requests, seed));
  for (const Table& table : tables) {
    if (deal_at(table).has_free_sizes())
      HIPPOCRYPT_TRY_VOID(divide_table(deal_at(table), table, pools, seed, hands));
  }
  return hands;
}

/// Returns the description of a group, without its hospitals.
Partition described_partition(const DealConfig& deal) {
  const std::string column = deal.partition_by.empty() ? "speciality" : deal.partition_by;
  if (deal.dirichlet > 0) {
    return {column, fmt::format("by {}, with Dirichlet concentration {:g}", column, deal.dirichlet),
            "dirichlet"};
  }
  if (std::isfinite(deal.skew))
    return {column, fmt::format("by {}, with skew {:g}", column, deal.skew), "skew"};
  return {column, deal.has_free_sizes() ? "by the values of " + column : "at random"};
}

NoteFile pick_up(const notes::Hand& hand, Pools& pools) {
  NoteFile file;
  for (const auto* positions : {&hand.train, &hand.heldout}) {
    for (const std::size_t position : *positions) {
      auto own = std::move(pools.patients[position]);
      file.notes.insert(file.notes.end(), std::make_move_iterator(own.begin()),
                        std::make_move_iterator(own.end()));
    }
  }
  file.report = pools.report;
  file.report.lines = file.report.notes = file.notes.size();
  file.report.train_patients = hand.train.size();
  file.report.heldout_patients = hand.heldout.size();
  return file;
}

}  // namespace

Result<DealtNotes> deal_notes(const FederationConfig& config, const ExportReader& read) {
  DealtNotes out{std::vector<std::optional<NoteFile>>(config.hospitals.size())};
  HIPPOCRYPT_TRY(Pools pools, read_pools(config, read));
  if (pools.files.empty()) return out;
  HIPPOCRYPT_TRY(const auto hands, deal_hands(config, pools));
  for (std::size_t i = 0; i < hands.size(); ++i) {
    const HospitalConfig& hospital = config.hospitals[i];
    if (hospital.deal.pool.empty()) continue;
    if (out.partitions.empty() || config.hospitals[i - 1].deal.group != hospital.deal.group)
      out.partitions.push_back(described_partition(hospital.deal));
    Partition::Part part{hospital.name, {}, hands[i].heldout.size()};
    for (const std::size_t patient : hands[i].train) ++part.patients[pools.cards[patient].label];
    out.partitions.back().parts.push_back(std::move(part));
    out.files[i] = pick_up(hands[i], pools);
  }
  return out;
}

}  // namespace hippocrypt::federation
