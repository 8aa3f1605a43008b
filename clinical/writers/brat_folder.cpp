#include "clinical/writers/brat_folder.hpp"

#include <fmt/format.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "base/file.hpp"
#include "clinical/writers/suggested_spans.hpp"
#include "task/config/links.hpp"
#include "task/notes/suggestions.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t most_brat_name_bytes = 200;

bool can_name_brat_folder(const std::string& patient) {
  return !patient.starts_with('.') && patient.find('/') == std::string::npos &&
         patient.size() <= most_brat_name_bytes;
}

Status write_brat_document(const nlohmann::json& record, const std::filesystem::path& folder,
                           const std::string& origins) {
  const auto field = [&record](const char* name) {
    return record.contains(name) && record[name].is_string() ? record[name].get<std::string>() : "";
  };
  if (field("text").empty() || !can_name_brat_folder(field("patient_id")))
    return Error{Errc::io, "the unfinished output is damaged; discard it with --restart"};
  std::string id = field("note_id");
  if (id.ends_with(".txt") && id.size() > 4) id.resize(id.size() - 4);
  const std::string stem =
      (folder / field("patient_id") / brat_name(id.substr(0, most_brat_name_bytes))).string();
  std::string name = stem;
  for (int copy = 2; is_there(name + ".txt"); ++copy) name = fmt::format("{}-{}", stem, copy);
  if (const auto marks = folder / field("patient_id") / notes::origin_file_name; !is_there(marks))
    HIPPOCRYPT_TRY_VOID(write_file_atomically(marks, as_bytes(origins + '\n'), Readers::owner));
  HIPPOCRYPT_TRY_VOID(
      write_file_atomically(name + ".txt", as_bytes(field("text")), Readers::owner));
  return write_file_atomically(name + ".ann", as_bytes(field("label")), Readers::owner);
}

}  // namespace

Status check_brat_patient(const notes::Note& note, std::size_t position) {
  if (can_name_brat_folder(note.patient_id)) return {};
  return Error{Errc::invalid_config,
               fmt::format("the patient ID of note {} cannot name a folder for brat; shorten the "
                           "IDs with --patient-pattern, or choose another --format",
                           position + 1)};
}

Status prepare_brat_folder(const std::filesystem::path& folder) {
  std::error_code failure;
  if (std::filesystem::is_directory(std::filesystem::symlink_status(folder, failure)))
    std::filesystem::remove(folder, failure);
  if (!is_there(folder)) return {};
  return Error{
      Errc::invalid_config,
      folder.string() + " exists and may hold annotators' work; name a new folder with --output"};
}

Status write_brat_folder(const std::filesystem::path& records, const std::filesystem::path& folder,
                         const task::TaskConfig& task, const std::string& origins) {
  const std::filesystem::path unfinished = records.string() + ".brat";
  std::error_code failure;
  std::filesystem::remove_all(unfinished, failure);
  HIPPOCRYPT_TRY_VOID(create_private_folder(unfinished));
  std::string types = fmt::format("[entities]\n{}\n", notes::unreviewed_mark);
  for (const std::string& kind : task.kinds) types.append(brat_name(kind)).push_back('\n');
  types += "[relations]\n<OVERLAP>\tArg1:<ENTITY>, Arg2:<ENTITY>, <OVL-TYPE>:<ANY>\n";
  for (const task::LinkType& link : task::link_types(task.links))
    types += brat_name(link.name) + "\tArg1:<ENTITY>, Arg2:<ENTITY>\n";
  types += "[events]\n[attributes]\n";
  for (const std::string& name : task.assertions) types += name + "\tArg:<ENTITY>\n";
  HIPPOCRYPT_TRY_VOID(write_file_atomically(unfinished / "annotation.conf", as_bytes(types)));
  std::ifstream lines{records, std::ios::binary};
  for (std::string line; std::getline(lines, line);)
    HIPPOCRYPT_TRY_VOID(
        write_brat_document(nlohmann::json::parse(line, nullptr, false), unfinished, origins));
  if (!lines.eof()) return Error{Errc::io, records.string() + ": cannot be read"};
  std::filesystem::rename(unfinished, folder, failure);
  if (!failure) return {};
  return Error{Errc::io, fmt::format("{}: cannot create: {}", folder.string(), failure.message())};
}

}  // namespace hippocrypt::app
