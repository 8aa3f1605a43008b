#pragma once
// Files that are not what their names say, as downloads and copies leave them: the sentence that
// names the cause and the way out. The tokenizer, which reads files too, may include it.

#include <array>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "hippocrypt/result.hpp"

namespace hippocrypt::model {

/// As much of a file's beginning as tells what it is.
inline constexpr std::size_t mistaken_file_bytes = 512;

/// Returns whether a file begins as those of torch.save do.
bool is_pytorch(std::string_view begin);

/// How programs end the names of what they have not finished to download.
inline constexpr std::array<std::string_view, 5> unfinished_endings{
    ".part", ".partial", ".incomplete", ".crdownload", ".download"};

/// What is wrong with a file that begins like this: it is empty, a Git LFS pointer, a web page, a
/// server's error, a link that became text, or an archive; nothing for other contents. `source`
/// names the file. Its code is malformed.
std::optional<Error> mistaken_content(std::string_view begin, const std::string& source);

/// The same of a file on disk; nothing also when it cannot be read.
std::optional<Error> mistaken_file(const std::filesystem::path& path);

/// The sentence for a file that does not exist; it names the unfinished download where there is
/// one. Its code is not_found.
/// `advice` ends the sentence unless there is such a download.
Error missing_file(const std::filesystem::path& path, const std::string& advice = {});

/// `result` with the name of a file, or of a place in it, before the sentence of its error.
template <class T>
Result<T> with_source(const std::string& source, Result<T> result) {
  if (result.has_value()) return result;
  return result.error().with_detail(source + ": " + result.error().detail);
}

/// Returns the sentence for a symbolic link that leads nowhere, and nothing for any other path.
std::optional<Error> broken_link(const std::filesystem::path& path);

}  // namespace hippocrypt::model
