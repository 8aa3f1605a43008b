#include "federation/client/data/run_readings.hpp"

#include <algorithm>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/sort_by_hash.hpp"
#include "federation/common/versioned_json.hpp"
#include "privacy/registry/hospital_account.hpp"

namespace hippocrypt::federation {
namespace {

constexpr std::size_t most_record_bytes = 1U << 20;
constexpr JsonFormat recorded_run_format{1, most_record_bytes, 4,
                                         " is damaged; restore it from a backup"};

std::filesystem::path absolute_place(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::weakly_canonical(std::filesystem::absolute(path, ignored), ignored);
}

std::string name_of_place(const std::filesystem::path& path) {
  return to_hex(sha256(as_bytes(path.string()))).substr(0, 16);
}

Status record_place(const std::filesystem::path& records, const std::filesystem::path& path) {
  const std::filesystem::path place = absolute_place(path);
  const auto file = records / (name_of_place(place) + ".path");
  return is_there(file) ? Status{} : write_file_atomically(file, as_bytes(place.string()));
}

Result<std::vector<std::filesystem::path>> recorded_places(const std::filesystem::path& records) {
  std::vector<std::filesystem::path> places;
  for (const auto& file : folder_entries(records)) {
    if (file.extension() != ".path") continue;
    HIPPOCRYPT_TRY(places.emplace_back(), read_text_file(file, most_record_bytes));
  }
  return places;
}

/// A run that takes the folder of a deleted one gets the same files.
std::filesystem::path file_of_run(const std::filesystem::path& home, const RecordedRun& run,
                                  const char* extension) {
  return privacy::readings_folder(home, run.hospital) / "runs" /
         (name_of_place(run.folder) + extension);
}

std::filesystem::path id_forms_file(const std::filesystem::path& home,
                                    const std::string& hospital) {
  return privacy::readings_folder(home, hospital) / "id_forms.tags";
}

/// A path need not be UTF-8, so JSON holds its bytes in hexadecimal.
std::filesystem::path path_in(const nlohmann::json& json, const char* key) {
  const auto bytes = from_hex(json.at(key).get<std::string>());
  require_json(bytes.has_value());
  return std::string{bytes->begin(), bytes->end()};
}

Status write_recorded_run(const std::filesystem::path& file, const RecordedRun& run) {
  const nlohmann::ordered_json json{{"version", recorded_run_format.version},
                                    {"run", run.run},
                                    {"folder", to_hex(as_bytes(run.folder.string()))},
                                    {"notes", to_hex(as_bytes(run.notes.string()))},
                                    {"id_pattern", run.id_pattern},
                                    {"has_ids", run.has_ids},
                                    {"lacks_noise", run.lacks_noise}};
  const std::string text = json.dump(1, ' ', false, nlohmann::json::error_handler_t::replace);
  return write_file_atomically(file, as_bytes(text + '\n'), Readers::owner);
}

}  // namespace

privacy::TextIndex index_of_notes(const privacy::TagKeys& keys, std::span<const NoteDigest> notes) {
  // A note without an input repeats its one text, which the index counts once.
  const bool has_inputs =
      std::ranges::any_of(notes, [](const auto& one) { return one.input.has_value(); });
  const std::size_t texts_of_note = has_inputs ? 2 : 1;
  std::vector<privacy::OwnedText> texts(texts_of_note * notes.size());
  keys.for_each_index(texts.size(), [&](const privacy::TagKeys& own, std::size_t i) {
    const NoteDigest& note = notes[i / texts_of_note];
    const TextDigest text = i % texts_of_note == 0 ? note.whole : note.input.value_or(note.whole);
    texts[i] = {own.text(text.tag), own.patient(note.patient)};
  });
  return privacy::TextIndex{std::move(texts)};
}

privacy::NoteTags tags_of_used_patients(const privacy::TagKeys& keys, const Reading& reading) {
  std::vector<std::pair<std::uint64_t, std::uint64_t>> texts(reading.used.size());
  keys.for_each_index(texts.size(), [&](const privacy::TagKeys& own, std::size_t i) {
    texts[i] = {own.patient(reading.used[i].patient), reading.used[i].whole.tag};
  });
  sort_by_hash(texts, [](const auto& text) { return text.first; });
  privacy::NoteTags tags;
  for (const auto& [patient, text] : texts) {
    if (tags.certain.empty() || tags.certain.back() != patient) {
      tags.certain.push_back(patient);
      tags.likely.push_back(patient);
    }
    tags.likely.back() += text;
  }
  tags.likely = keys.patients(tags.likely);
  tags.settle();
  return tags;
}

Result<privacy::NoteTags> record_reading(const std::filesystem::path& home, const RecordedRun& run,
                                         const Reading& reading) {
  HIPPOCRYPT_TRY_VOID(privacy::HospitalAccount::check_home(home));
  HIPPOCRYPT_TRY(auto registry, privacy::RegistryFile::open(home));
  RecordedRun placed = run;
  placed.folder = absolute_place(run.folder);
  if (!run.notes.empty()) placed.notes = absolute_place(run.notes);
  const privacy::TagKeys keys{registry.key};
  const privacy::TextIndex index = index_of_notes(keys, reading.notes);
  privacy::NoteTags used = tags_of_used_patients(keys, reading);
  const auto store = [&]() -> Status {
    HIPPOCRYPT_TRY_VOID(index.add_to(home, run.hospital));
    HIPPOCRYPT_TRY_VOID(
        privacy::add_tags(id_forms_file(home, run.hospital), {reading.id_forms, {}}));
    HIPPOCRYPT_TRY_VOID(privacy::add_tags(file_of_run(home, placed, ".tags"), {used.certain, {}}));
    return write_recorded_run(file_of_run(home, placed, ".json"), placed);
  };
  HIPPOCRYPT_TRY_VOID(registry.database.in_transaction(store));
  return used;
}

Result<std::vector<RecordedRun>> recorded_runs(const std::filesystem::path& home,
                                               const std::string& hospital) {
  const auto decode = [&hospital](const nlohmann::json& json) {
    return RecordedRun{hospital,
                       json.at("run"),
                       path_in(json, "folder"),
                       path_in(json, "notes"),
                       json.at("id_pattern"),
                       json.at("has_ids"),
                       json.at("lacks_noise")};
  };
  std::vector<RecordedRun> runs;
  for (const auto& file : folder_entries(privacy::readings_folder(home, hospital) / "runs")) {
    if (file.extension() != ".json") continue;
    HIPPOCRYPT_TRY(auto run, load_json(file, recorded_run_format, decode));
    if (run) runs.push_back(std::move(*run));
  }
  return runs;
}

Result<std::vector<std::uint64_t>> patients_of_run(const std::filesystem::path& home,
                                                   const RecordedRun& run) {
  HIPPOCRYPT_TRY(auto tags, privacy::read_tags(file_of_run(home, run, ".tags")));
  return std::move(tags.certain);
}

Result<IdForms> recorded_id_forms(const std::filesystem::path& home, const std::string& hospital) {
  if (!is_there(id_forms_file(home, hospital))) return IdForms{};
  HIPPOCRYPT_TRY(auto tags, privacy::read_tags(id_forms_file(home, hospital)));
  return std::move(tags.certain);
}

Status record_queue(const std::filesystem::path& home, const std::string& hospital,
                    const std::filesystem::path& queue) {
  return record_place(privacy::readings_folder(home, hospital) / "queues", queue);
}

Result<std::vector<std::filesystem::path>> recorded_queues(const std::filesystem::path& home,
                                                           const std::string& hospital) {
  return recorded_places(privacy::readings_folder(home, hospital) / "queues");
}

Status record_console(const std::filesystem::path& home, const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY_VOID(create_private_folder(home));
  return record_place(home / "consoles", folder);
}

Result<std::vector<std::filesystem::path>> recorded_consoles(const std::filesystem::path& home) {
  return recorded_places(home / "consoles");
}

}  // namespace hippocrypt::federation
