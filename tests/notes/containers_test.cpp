// Compressed files and archives give the notes that they hold, or an error.

#include <algorithm>
#include <random>
#include <sstream>

#include "base/replace_all.hpp"
#include "task/notes/reading/archive.hpp"
#include "task/notes/reading/containers/unpack_limits.hpp"
#include "tests/notes/note_files.hpp"
#include "tests/notes/packed_files.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class ContainersTest : public NoteFiles {
 protected:
  static constexpr const char* filters[] = {"gzip", "zstd", "xz", "bzip2"};

  static Result<NoteFile> piped(const std::string& bytes) {
    std::istringstream pipe{bytes};
    return read_notes(pipe, "pipe");
  }

  static std::string random_text(std::mt19937& random, std::size_t words) {
    const char* const parts[] = {"fever ", "Gr\u00F6\u00DFe ", "\u4E2D ",
                                 "a; b\n", "Na <130 ",         "x\r\ny "};
    std::string text = "Note ";
    while (words-- > 0) text += parts[random() % std::size(parts)];
    return text + std::to_string(random());
  }

  static std::string rows(int from, int to) {
    std::string table;
    for (int i = from; i < to; ++i) {
      table += std::to_string(i) + ",Note number " + std::to_string(i * 7919) + ".\n";
    }
    return table;
  }
};

TEST_F(ContainersTest, BackslashesAlsoSeparateNamesInADosCodePage) {
  const std::string zip = zip_of({{"P1/Ub.txt", "a"}, {"P2/c.txt", "b"}});
  EXPECT_THAT(texts(replace_all(zip, "P1/U", "P1\\\x9A")),
              ::testing::ElementsAre("P1: a", "P2: b"));
  // Some programs flag such names as UTF-8 all the same.
  std::string flagged = replace_all(zip, "P1/U", "P1\\\x9A");
  flagged[flagged.find("PK\x03\x04") + 7] |= 0x08;
  flagged[flagged.find("PK\x01\x02") + 9] |= 0x08;
  EXPECT_THAT(texts(flagged), ::testing::ElementsAre("P1: a", "P2: b"));
}

TEST_F(ContainersTest, ACompressedFileGivesTheNotesOfThePlainOneAlsoFromAPipe) {
  const std::string table = "mrn,text\n" + rows(1, 4000);
  const NoteFile plain = notes_of(table);
  for (const std::string filter : filters) {
    const std::string packed = compressed_with(filter, table);
    const NoteFile file = notes_of(packed);
    EXPECT_EQ(file.notes, plain.notes) << filter;
    EXPECT_EQ(file.report.container, filter);
    EXPECT_FALSE(is_own_format(path()));
    EXPECT_EQ(value_of(piped(packed)).notes, plain.notes) << filter;
  }
  EXPECT_EQ(value_of(piped(zip_of({{"a.csv", table}}))).notes, plain.notes);
  EXPECT_EQ(notes_of(compressed_with("gzip", zip_of({{"a.csv", table}}))).notes, plain.notes);
}

TEST_F(ContainersTest, ReadsAllMembersAndRefusesADamagedLaterOne) {
  for (const std::string filter : filters) {
    const std::string first = compressed_with(filter, "mrn,text\n1,a\n");
    std::string second = compressed_with(filter, "2,b\n");
    EXPECT_THAT(texts(first + second), ElementsAre("1: a", "2: b")) << filter;
    second[1] = '?';
    expect_error(first + second, Errc::malformed, "damaged or cut off");
  }
  EXPECT_THAT(texts(compressed_with("gzip", "mrn,text\n1,a\n") + std::string(999, '\0')),
              ElementsAre("1: a"));
}

TEST_F(ContainersTest, VerifiesTheChecksumOfGzipAlsoAfterTheEndOfATar) {
  for (std::string packed :
       {compressed_with("gzip", "mrn,text\n1,a\n"), tar_of({{"a.txt", "A."}}, "gzip")}) {
    packed[packed.size() - 8] ^= 1;
    expect_error(packed, Errc::malformed, "the gzip data is damaged");
  }
}

TEST_F(ContainersTest, AFileThatIsCutOffOrChangedNeverGivesOtherNotes) {
  std::mt19937 random{44};
  const std::string table = "mrn,text\n" + rows(1, 60);
  const std::vector<Note> notes = notes_of(table).notes;
  std::vector<std::string> files{zip_of({{"a.csv", table}}), tar_of({{"a.csv", table}}, "gzip")};
  for (const char* filter : {"gzip", "xz", "bzip2"})
    files.push_back(compressed_with(filter, table));
  for (const std::string& whole : files) {
    for (int round = 0; round < 60; ++round) {
      const std::size_t at = 10 + random() % (whole.size() - 10);
      EXPECT_FALSE(piped(whole.substr(0, at)).has_value()) << at;
      std::string changed = whole;
      changed[at] = static_cast<char>(changed[at] ^ (1 << random() % 8));
      const auto file = piped(changed);
      EXPECT_TRUE(!file || file->notes == notes) << at;
    }
  }
  const std::string frame = compressed_with("zstd", table);
  for (std::size_t size = 4; size < frame.size(); size += 7) {
    EXPECT_TRUE(fails_with(piped(frame.substr(0, size)), Errc::malformed, "cut off")) << size;
  }
}

TEST_F(ContainersTest, ATarThatEndsBetweenTwoEntriesOrHasAHoleIsDamaged) {
  std::string tar = tar_of({{"a.txt", "A."}, {"b.txt", "B."}, {"c.txt", "C."}});
  EXPECT_EQ(notes_of(tar).notes.size(), 3U);
  expect_error(tar.substr(0, 2048), Errc::malformed, "the tar archive is damaged or cut off");
  expect_error(tar.replace(1024, 1024, 1024, '\0'), Errc::malformed, "damaged or cut off");
}

TEST_F(ContainersTest, AnArchiveGivesTheNotesOfItsFolderInWhateverOrder) {
  std::mt19937 random{5};
  std::vector<PackedEntry> entries;
  for (int i = 0; i < 40; ++i) {
    const char* const patients[] = {"P1", "P1-2", "P1.3", "P10", "\u00DC7", "p 8"};
    const std::string name = patients[random() % 6] + ("/" + std::to_string(i)) + ".txt";
    entries.push_back({"export/" + name, random_text(random, i == 7 ? 30'000 : random() % 40)});
    write("in/" + name, entries.back().bytes);
  }
  const NoteFile unpacked = value_of(read_notes(folder() / "in"));
  ASSERT_EQ(unpacked.notes.size(), 40U);
  for (const std::string filter : {"", "gzip", "zstd", "xz", "bzip2"}) {
    std::shuffle(entries.begin(), entries.end(), random);
    const NoteFile file = notes_of(tar_of(entries, filter));
    EXPECT_EQ(file.notes, unpacked.notes) << filter;
    EXPECT_EQ(file.report.container, filter.empty() ? "tar" : "tar and " + filter);
  }
  EXPECT_EQ(notes_of(zip_of(entries)).notes, unpacked.notes);
}

TEST_F(ContainersTest, PathsNeverLeaveTheArchiveAndSystemFilesAreNoNotes) {
  const std::vector<PackedEntry> entries{
      {"/P1/a.txt", "A."},           {"../P2/b.txt", "B."}, {"./P3/../P2//c.txt", "C."},
      {"__MACOSX/P1/._a.txt", "x"},  {"P1/._a.txt", "x"},   {"P1/Thumbs.db", "x"},
      {"P1/desktop.ini", "[Shell]"}, {"P\xE9/d.txt", "D."}};
  for (const std::string& packed : {zip_of(entries), tar_of(entries)}) {
    EXPECT_THAT(texts(packed), ElementsAre("P1: A.", "P2: B.", "P2: C.", "P%E9: D."));
  }
}

TEST_F(ContainersTest, TakesARepeatedEntryOnceAndRefusesAContradictingOne) {
  EXPECT_EQ(notes_of(tar_of({{"a.txt", "A."}, {"./a.txt", "A."}})).notes.size(), 1U);
  expect_error(zip_of({{"a.txt", "A."}, {"a.txt", "B."}}), Errc::malformed, "two different files");
}

TEST_F(ContainersTest, FollowsLinksOnlyWithinTheArchive) {
  write("secret.txt", "Not in the archive.");
  const std::string tar = tar_of({{.name = "P2/soft.txt", .symbolic_link = "../P1/a.txt"},
                                  {"P1/a.txt", "A."},
                                  {.name = "P3/hard.txt", .hard_link = "P1/a.txt"},
                                  {.name = "P4/up.txt", .symbolic_link = "../../secret.txt"},
                                  {.name = "P4/root.txt", .symbolic_link = "/P1/a.txt"},
                                  {.name = "P4/loop.txt", .symbolic_link = "loop.txt"}});
  EXPECT_THAT(texts(tar), ElementsAre("P1: A.", "P2: A.", "P3: A."));
  EXPECT_EQ(notes_of(tar).report.count_of("broken_links"), 3U);
}

TEST_F(ContainersTest, ReadsAZipWithALongComment) {
  std::string zip = zip_of({{"b.csv", "mrn,text\n2,b\n"}});
  zip.resize(zip.rfind("PK\x05\x06") + 20);  // The comment's length follows.
  EXPECT_THAT(texts(zip + "\xFF\xFF" + std::string(0xFFFF, 'c')), ElementsAre("2: b"));
}

TEST_F(ContainersTest, RefusesAnEncryptedZip) {
  for (const char* method : {"zip:encryption=zipcrypt", "zip:encryption=aes256"}) {
    expect_error(packed_as("zip", "", {{"a.txt", "A."}}, method), Errc::unsupported, "encrypted");
  }
}

TEST_F(ContainersTest, ReadsPackedFilesInAnArchiveToALimitedDepth) {
  EXPECT_THAT(texts(zip_of({{"a.csv.gz", compressed_with("gzip", "mrn,text\n1,a\n")},
                            {"b.csv", "mrn,text\n2,b\n"}})),
              ElementsAre("1: a", "2: b"));
  const std::string two = tar_of(
      {{"P1.zip", zip_of({{"a.txt", "A."}})}, {"P2.tar.gz", tar_of({{"P2/b.txt", "B."}}, "gzip")}});
  EXPECT_THAT(texts(two), ElementsAre("P1: A.", "P2: B."));
  expect_error(zip_of({{"two.tar", two}}), Errc::limit_exceeded, "an archive in an archive in an");
  const auto gzip = [](const std::string& bytes) { return compressed_with("gzip", bytes); };
  EXPECT_THAT(texts(gzip(gzip("mrn,text\n1,a\n"))), ElementsAre("1: a"));
  expect_error(gzip(gzip(gzip("text\na\n"))), Errc::limit_exceeded, "more than twice");
}

TEST_F(ContainersTest, TheLimitsAdmitRepetitiveExportsAndNoBombs) {
  constexpr std::uint64_t gib = std::uint64_t{1} << 30;
  EXPECT_TRUE(check_unpacked("a", 8 * gib / 300, 8 * gib).has_value());
  EXPECT_TRUE(check_unpacked("a", 100, any_ratio_bytes).has_value());
  EXPECT_TRUE(fails_with(check_unpacked("a", gib / 1000, gib), Errc::limit_exceeded, "500 times"));
  EXPECT_TRUE(fails_with(check_unpacked("a", gib * 9, gib * 65), Errc::limit_exceeded, "64 GiB"));
}

TEST_F(ContainersTest, RefusesABombLongBeforeItsEnd) {
  for (const char* filter : {"gzip", "zstd"}) {
    const std::string member = compressed_with(filter, std::string(4 << 20, '\n'));
    std::string bomb;
    for (int i = 0; i < 2500; ++i) bomb += member;  // 10 GB
    expect_error(bomb, Errc::limit_exceeded, "500 times its size");
  }
}

TEST_F(ContainersTest, SmallBombsInOneArchiveCountTogether) {
  const std::string bomb = compressed_with("zstd", std::string(any_ratio_bytes / 4, '\n'));
  std::vector<PackedEntry> entries;
  entries.reserve(100);
  for (int i = 0; i < 100; ++i) entries.push_back({std::to_string(i) + ".csv.zst", bomb});
  expect_error(zip_of(entries), Errc::limit_exceeded, "500 times its size");
}

TEST_F(ContainersTest, RefusesAHeaderThatDemandsTooMuchMemory) {
  // A frame with a window of 2 GiB, and one raw block.
  expect_error(std::string{"\x28\xB5\x2F\xFD\x00\xA8\x09\x00\x00z", 10}, Errc::limit_exceeded,
               "MiB of memory");
}

TEST_F(ContainersTest, AnErrorNamesNoEntryUnlessAskedTo) {
  write("notes", zip_of({{"Miller/a.csv", "mrn,text\n1,a,b\n"}}));
  const std::string hidden = read_notes(path()).error().detail;
  EXPECT_THAT(hidden, ::testing::Not(HasSubstr("Miller")));
  EXPECT_THAT(hidden, HasSubstr("text 1 in the order of the paths"));
  EXPECT_THAT(read_notes(path(), {}, FileNames::shown).error().detail,
              HasSubstr("notes/Miller/a.csv:2:"));
}

TEST_F(ContainersTest, NoNotesSaysWhy) {
  expect_error(zip_of({}), Errc::malformed, "no notes; it is empty");
  expect_error(tar_of({}, "gzip"), Errc::malformed, "no notes; it is empty");
  expect_error(zip_of({{"README.md", "About."}}), Errc::malformed, "such as a README");
  expect_error(zip_of({{"P1/a.pdf", "%PDF-1.7"}}), Errc::unsupported, "no notes; no file in it");
  expect_error(zip_of({{"P1/a.pdf", "%PDF-1.7"}}), Errc::unsupported, "pdftotext");
  expect_error(zip_of({{"a.parquet", "PAR1"}}), Errc::unsupported, "hippocrypt.parquet");
  for (const char* filter : filters) {
    expect_error(compressed_with(filter, "\n"), Errc::malformed, "no notes");
  }
}

TEST_F(ContainersTest, OpensAnEntryWhateverItsCase) {
  const InputFile zip = InputFile::from_bytes("a", zip_of({{"a", "1"}, {"/XL/Book.xml", "2"}}));
  std::string bytes;
  EXPECT_TRUE(value_of(value_of(open_entry(zip, "xl/book.xml"))->read_piece(bytes)));
  EXPECT_EQ(bytes, "2");
  EXPECT_TRUE(fails_with(open_entry(zip, "b"), Errc::not_found));
}

}  // namespace
}  // namespace hippocrypt::notes
