#include "clinical/terms/term_files.hpp"

#include <algorithm>

#include "base/folder_entries.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/archive.hpp"
#include "task/notes/reading/containers/unwrap.hpp"

namespace hippocrypt::task {
namespace {

using TermPaths = std::vector<std::filesystem::path>;

TermPaths with_companions(const std::filesystem::path& concepts, const TermPaths& all) {
  TermPaths tables{concepts};
  for (const char* name : {"concept_synonym", "concept_relationship", "concept_cpt4"}) {
    const auto found = std::ranges::find_if(all, [&](const auto& path) {
      return is_omop_table(path, name) && path.parent_path() == concepts.parent_path();
    });
    if (found != all.end()) tables.push_back(*found);
  }
  return tables;
}

// Appends the snapshots of one kind of RF2 file.
void add_snomed_snapshots(const TermPaths& all, const std::string& content, TermPaths& files) {
  for (const auto& path : all) {
    const std::string name = lower(path.filename().string());
    if (is_snomed_file(path, content) && name.find("snapshot") != name.npos) files.push_back(path);
  }
}

Result<TermPaths> pick_tables(const std::filesystem::path& place, const TermPaths& all) {
  for (const auto& path : all) {
    if (is_omop_table(path, "concept")) return with_companions(path, all);
  }
  TermPaths release;
  add_snomed_snapshots(all, "description", release);
  if (!release.empty()) {
    add_snomed_snapshots(all, "concept", release);
    return release;
  }
  return Error{Errc::not_found, place.string() +
                                    " holds no CONCEPT.csv and no sct2_Description_Snapshot file; "
                                    "give Athena's download, a release of SNOMED CT, or the one "
                                    "file that has the terms"};
}

TermPaths sorted_paths_in(const std::filesystem::path& folder) {
  TermPaths paths;
  for (const auto& entry : folder_entries(folder.empty() ? "." : folder)) {
    paths.push_back(folder / entry.filename());
  }
  return paths;
}

Result<TermPaths> tables_in_archive(const notes::InputFile& archive) {
  HIPPOCRYPT_TRY(const auto reader, notes::ArchiveReader::open(archive));
  TermPaths names;
  while (true) {
    HIPPOCRYPT_TRY(const bool is_entry, reader->next());
    if (!is_entry) break;
    const std::filesystem::path name = reader->entry().name;
    if (reader->entry().type == notes::ArchiveEntry::Type::file &&
        !name.filename().string().starts_with('.')) {
      names.push_back(name);
    }
  }
  if (names.size() == 1) return names;
  return pick_tables(archive.name(), names);
}

}  // namespace

bool is_omop_table(const std::filesystem::path& path, const std::string& table) {
  const std::string name = lower(notes::without_container_endings(path.filename().string()));
  return name == table + ".csv" || name == table + ".tsv" || name == table + ".txt";
}

bool is_snomed_file(const std::filesystem::path& path, const std::string& content) {
  const std::string name = lower(path.filename().string()), start = "sct2_" + content;
  return name.starts_with(start) || name.starts_with('x' + start);  // The x marks a beta release.
}

Result<TermPaths> find_term_files(const std::filesystem::path& table) {
  std::error_code failure;
  if (std::filesystem::is_directory(table, failure)) {
    TermPaths all = sorted_paths_in(table);
    for (const char* inner : {"Terminology", "Snapshot/Terminology"})
      std::ranges::copy(sorted_paths_in(table / inner), std::back_inserter(all));
    return pick_tables(table, all);
  }
  if (is_snomed_file(table, "description")) {
    TermPaths release{table};
    add_snomed_snapshots(sorted_paths_in(table.parent_path()), "concept", release);
    return release;
  }
  if (!is_omop_table(table, "concept")) return TermPaths{table};
  return with_companions(table, sorted_paths_in(table.parent_path()));
}

Result<std::vector<notes::InputFile>> open_term_files(const TermPaths& files) {
  std::vector<notes::InputFile> tables;
  for (const auto& path : files) {
    HIPPOCRYPT_TRY(const notes::InputFile packed, notes::InputFile::from_path(path));
    HIPPOCRYPT_TRY(const notes::Unwrapped input, notes::unwrap(packed));
    if (input.content == notes::Unwrapped::Content::workbook) {
      return Error{Errc::unsupported,
                   path.string() + " is an Excel workbook; save the sheet of terms as 'CSV UTF-8'"};
    }
    if (input.content == notes::Unwrapped::Content::text) {
      tables.push_back(input.file);
      continue;
    }
    HIPPOCRYPT_TRY(const TermPaths names, tables_in_archive(input.file));
    for (const auto& name : names) {
      tables.emplace_back(path / shown(name.filename().string()), std::nullopt,
                          [archive = input.file, entry = name.string()] {
                            return notes::open_entry(archive, entry);
                          });
    }
  }
  return tables;
}

}  // namespace hippocrypt::task
