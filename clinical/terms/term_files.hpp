// Finds the tables of a terminology in a file, a folder or an archive.
#pragma once

#include <filesystem>
#include <vector>

#include "task/notes/reading/input_file.hpp"

namespace hippocrypt::task {

// Takes the table's name in lower case.
bool is_omop_table(const std::filesystem::path& path, const std::string& table);

// Takes "concept" or "description".
bool is_snomed_file(const std::filesystem::path& path, const std::string& content);

// Returns the files on disk that `table` stands for, with the one that has the terms first.
// Errors: not_found.
Result<std::vector<std::filesystem::path>> find_term_files(const std::filesystem::path& table);

// Returns their tables in the same order, unpacked while they are read.
Result<std::vector<notes::InputFile>> open_term_files(
    const std::vector<std::filesystem::path>& files);

}  // namespace hippocrypt::task
