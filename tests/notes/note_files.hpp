#pragma once
// Note files that a test writes into a folder of its own.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <string>
#include <vector>

#include "task/notes/note_file.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::notes {

/// An error ends the test, and is its message.
template <class T>
T value_of(Result<T> result) {
  if (!result) throw std::runtime_error{result.error().detail};
  return std::move(result).value();
}

class NoteFiles : public ::testing::Test {
 protected:
  const std::filesystem::path& folder() const { return folder_.path(); }
  /// No name tells a format.
  std::filesystem::path path() const { return folder() / "notes"; }

  void write(const std::filesystem::path& name, const std::string& bytes) const {
    std::filesystem::create_directories((folder() / name).parent_path());
    std::ofstream{folder() / name, std::ios::binary} << bytes;
  }
  Result<NoteFile> read(const std::string& bytes, const ReadOptions& fields = {}) const {
    write("notes", bytes);
    return read_notes(path(), fields);
  }

  /// Of bytes that must be read without an error.
  NoteFile notes_of(const std::string& bytes, const ReadOptions& fields = {}) const {
    return value_of(read(bytes, fields));
  }

  /// Expects that reading `bytes` fails with `code` and one line that names the file and `what`.
  void expect_error(const std::string& bytes, Errc code, const std::string& what,
                    const ReadOptions& fields = {}) const {
    const auto file = read(bytes, fields);
    ASSERT_FALSE(file.has_value()) << what;
    EXPECT_EQ(file.error().code, code) << file.error().detail;
    EXPECT_THAT(file.error().detail, ::testing::HasSubstr(path().string()));
    EXPECT_THAT(file.error().detail, ::testing::HasSubstr(what));
    EXPECT_THAT(file.error().detail, ::testing::Not(::testing::HasSubstr("\n")));
  }

  /// "patient: text" of every note, or the error.
  std::vector<std::string> texts(const std::string& bytes, const ReadOptions& fields = {}) const {
    const auto file = read(bytes, fields);
    if (!file) return {file.error().detail};
    std::vector<std::string> out;
    for (const Note& note : file->notes) out.push_back(note.patient_id + ": " + whole_text(note));
    return out;
  }

 private:
  test_support::TemporaryFolder folder_;
};

}  // namespace hippocrypt::notes
