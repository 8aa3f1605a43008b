#include <gtest/gtest.h>

#include <memory>
#include <utility>

#include "task/notes/note.hpp"

namespace hippocrypt::notes {
namespace {

std::vector<Note> notes_of_every_shape() {
  return {{"b", "1", "any", "zebra"},
          {"a", "1", "any", "b", Split::train, "a"},
          {"c", "1", "any", "unseen", Split::heldout},
          {"a", "2", "any", "\xC3\xA4"},
          {"a", "3", "any", "", Split::train, "", {{Role::user, "a"}, {Role::assistant, "c"}}},
          {"a", "4", "any", "aa"},
          {"b", "2", "any", "ant"}};
}

// Runs and ledgers of earlier releases hold this value.
TEST(NoteIdentity, TheFingerprintHashesTheSortedPatientsAndTexts) {
  const std::pair<const char*, const char*> sorted[] = {
      {"a", "a\nc"}, {"a", "aa"}, {"a", "ab"}, {"a", "\xC3\xA4"}, {"b", "ant"}, {"b", "zebra"}};
  Sha256 hash;
  hash.add_field("hippocrypt notes fingerprint 1").add_u64(std::size(sorted));
  for (const auto& [patient, text] : sorted) hash.add_field(patient).add_field(text);
  EXPECT_EQ(dataset_fingerprint(notes_of_every_shape()), hash.finish());
}

TEST(NoteIdentity, PatientsAreInTheOrderOfTheirFirstNotes) {
  using Positions = std::vector<std::vector<std::uint32_t>>;
  EXPECT_EQ(positions_by_patient(notes_of_every_shape(), Split::train),
            (Positions{{0, 6}, {1, 3, 4, 5}}));
  EXPECT_EQ(positions_by_patient(notes_of_every_shape(), Split::heldout), Positions(1, {2}));
}

TEST(NoteIdentity, AnnotationsAreComparedByValue) {
  const auto labelled = [](std::vector<std::string> labels) {
    Note note = notes_of_every_shape().front();
    note.annotations = std::make_shared<Annotations>(Annotations{.labels = std::move(labels)});
    return note;
  };
  EXPECT_EQ(labelled({"urgent"}), labelled({"urgent"}));
  EXPECT_NE(labelled({"urgent"}), labelled({"routine"}));
  EXPECT_NE(labelled({"urgent"}), notes_of_every_shape().front());
  EXPECT_EQ(labelled({}), notes_of_every_shape().front());
}

}  // namespace
}  // namespace hippocrypt::notes
