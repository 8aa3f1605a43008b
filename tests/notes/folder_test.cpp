// What the paths in a folder say about patients and splits, and which of its files hold notes.

#include "tests/notes/note_files.hpp"
#include "tests/notes/packed_files.hpp"
#include "tests/support/errors.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class FolderTest : public NoteFiles {
 protected:
  using Strings = std::vector<std::string>;

  Result<NoteFile> read_files(const std::vector<PackedEntry>& files,
                              const ReadOptions& options = {}) const {
    std::filesystem::remove_all(folder() / "in");
    for (const PackedEntry& file : files) write("in/" + file.name, file.bytes);
    return read_notes(folder() / "in", options, FileNames::shown);
  }

  /// The text of each file is its path.
  Result<NoteFile> read_paths(const Strings& paths, const ReadOptions& options = {}) const {
    std::vector<PackedEntry> files;
    for (const std::string& name : paths) files.push_back({name, name});
    return read_files(files, options);
  }

  /// "patient:note" of every note, or the error.
  static Strings ids(const Result<NoteFile>& file) {
    if (!file) return {file.error().detail};
    Strings out;
    for (const Note& note : file->notes) {
      out.push_back((file->report.has_patients ? note.patient_id : "") + ":" + note.note_id);
    }
    return out;
  }

  /// The texts that the paths hold out, or the error.
  static Strings held_out(const Result<NoteFile>& file) {
    if (!file) return {file.error().detail};
    if (!file->report.has_split) return {"no split"};
    Strings out;
    for (const Note& note : file->notes) {
      if (note.split == Split::heldout) out.push_back(note.text);
    }
    return out;
  }
};

TEST_F(FolderTest, FoldersNamedAfterSplitsGiveTheSplitAtAnyLevel) {
  const auto flat =
      read_paths({"corpus1/Train/a.txt", "corpus1/Train/b.txt", "corpus1/test/a.txt"});
  EXPECT_THAT(held_out(flat), ElementsAre("corpus1/test/a.txt"));
  EXPECT_THAT(ids(flat), ElementsAre(":Train/a.txt", ":Train/b.txt", ":test/a.txt"));
  EXPECT_EQ(flat->report.count_of("split_by_path"), 3U);
  const auto above = read_paths({"training_20180910/P1/a.txt", "test_data/P2/a.txt"});
  EXPECT_THAT(ids(above), ElementsAre("P2:test_data/a.txt", "P1:training_20180910/a.txt"));
  EXPECT_THAT(held_out(above), ElementsAre("test_data/P2/a.txt"));
  EXPECT_THAT(held_out(read_paths({"P1/train/a.txt", "P2/devel/a.txt"})),
              ElementsAre("P2/devel/a.txt"));
  EXPECT_THAT(ids(read_paths({"train_017/a.txt", "test_003/a.txt"}, {.patient = "folder1"})),
              ElementsAre("test_003:a.txt", "train_017:a.txt"));
  EXPECT_TRUE(fails_with(read_paths({"train/P1/a.txt", "test/P1/b.txt"}), Errc::mismatch));
}

TEST_F(FolderTest, WithoutASplitTheFirstFolderCanStillBeThePatient) {
  const auto file =
      read_paths({"train/a.txt", "test/b.txt"}, {.patient = "folder1", .split = "none"});
  EXPECT_THAT(ids(file), ElementsAre("test:b.txt", "train:a.txt"));
  EXPECT_THAT(value_of(file).report.findings, IsEmpty());
}

TEST_F(FolderTest, ABloodTestIsNoSplit) {
  const auto file =
      read_paths({"P1/blood_test.txt", "P1/gait_training.txt", "P2/test.txt", "P3/a.txt"});
  EXPECT_THAT(held_out(file), ElementsAre("no split"));
  EXPECT_THAT(ids(read_paths({"train/a.txt", "train/b.txt"})),
              ElementsAre(":train/a.txt", ":train/b.txt"));
}

TEST_F(FolderTest, TheNamesOfExportsGiveTheSplit) {
  const std::pair<std::string, std::string> names[] = {
      {"train.csv", "test.csv"},
      {"data/train-00000-of-00001.csv", "data/validation-00000-of-00001.csv"},
      {"MTS-Dialog-TrainingSet.csv", "MTS-Dialog-TestSet-1-MEDIQA-Chat-2023.csv"},
      {"ncbi_train.tsv", "ncbi_devel.tsv"},
      {"train/part-0", "dev/part-0"}};
  for (const auto& [train, test] : names) {
    EXPECT_THAT(held_out(read_files({{train, "mrn,text\n1,a\n2,b\n"}, {test, "mrn,text\n3,c\n"}})),
                ElementsAre("c"));
  }
  const std::string table = "mrn,text\n1,a\n";
  EXPECT_TRUE(
      fails_with(read_files({{"train.csv", table}, {"dev.csv", table}, {"train_dev.csv", table}}),
                 Errc::malformed, "two splits"));
}

TEST_F(FolderTest, ASingleSubfolderIsAPatientUnlessItsNameIsGeneric) {
  const auto single = read_paths({"P1/a.txt", "P1/b.txt"});
  EXPECT_THAT(ids(single), ElementsAre("P1:a.txt", "P1:b.txt"));
  EXPECT_THAT(single->report.findings, IsEmpty());
  EXPECT_EQ(single->report.fields.patient, "folder1");
  EXPECT_EQ(single->report.container, "folder");
  const Strings wrapped{"data/P1/a.txt", "data/P2/a.txt"};
  EXPECT_THAT(ids(read_paths(wrapped)), ElementsAre("P1:data/a.txt", "P2:data/a.txt"));
  EXPECT_THAT(ids(read_paths(wrapped, {.patient = "folder1"})),
              ElementsAre("data:P1/a.txt", "data:P2/a.txt"));
}

TEST_F(FolderTest, TwoLevelsAreADoubtThatTheOptionSettles) {
  const Strings paths{"A/P1/7_a.txt", "A/P2/8_a.txt", "B/P1/7_b.txt", "B/P3/9_a.txt"};
  const auto asked = read_paths(paths);
  EXPECT_TRUE(fails_with(asked, Errc::invalid_config,
                         "folder1 gives 2 patients, folder2 gives 3 patients"));
  EXPECT_TRUE(fails_with(asked, Errc::invalid_config, "--patient NAME"));
  EXPECT_THAT(value_of(read_paths(paths, {.needs_patients = false})).report.doubts,
              ElementsAre(HasSubstr("folders within folders")));
  EXPECT_THAT(ids(read_paths(paths, {.patient = "folder1"})),
              ElementsAre("A:P1/7_a.txt", "A:P2/8_a.txt", "B:P1/7_b.txt", "B:P3/9_a.txt"));
  EXPECT_THAT(ids(read_paths(paths, {.patient = "folder2"})),
              ElementsAre("P1:A/7_a.txt", "P2:A/8_a.txt", "P1:B/7_b.txt", "P3:B/9_a.txt"));
  EXPECT_THAT(ids(read_paths(paths, {.patient = "file", .patient_pattern = "^[0-9]+"})),
              ElementsAre("7:A/P1/7_a.txt", "8:A/P2/8_a.txt", "7:B/P1/7_b.txt", "9:B/P3/9_a.txt"));
  EXPECT_FALSE(value_of(read_paths(paths, {.patient = "none"})).report.has_patients);
  EXPECT_TRUE(
      fails_with(read_paths(paths, {.patient = "folder3"}), Errc::invalid_config, "no folder3"));
  // Here P1 would count twice.
  EXPECT_TRUE(fails_with(read_paths({"P1/a.txt", "P2/a.txt", "P3/a.txt", "old/P1/b.txt"}),
                         Errc::invalid_config));
}

TEST_F(FolderTest, FoldersThatAreEvidentlyNoPatientsAreADoubt) {
  const std::pair<std::string, std::string> categories[] = {
      {"2019", "2020"},  {"2020-01", "2020-02"},
      {"Ward 3", "ICU"}, {"radiology", "discharge_summaries"},
      {"pos", "neg"},    {"P1", "test"}};
  for (const auto& [a, b] : categories) {
    const Strings paths{a + "/x.txt", b + "/y.txt"};
    EXPECT_TRUE(fails_with(read_paths(paths), Errc::invalid_config, "folder1 gives 2 patients"))
        << a;
    EXPECT_TRUE(read_paths(paths, {.patient = "folder1"}).has_value());
  }
  for (const Strings& patients :
       {Strings{"1998", "4711", "5000"}, Strings{"Ward_Ann", "Li_Wei", "Roth"},
        Strings{"patient_1_notes", "10023_notes"}}) {
    Strings paths;
    for (const std::string& patient : patients) paths.push_back(patient + "/x.txt");
    EXPECT_TRUE(read_paths(paths).has_value()) << patients[0];
  }
}

TEST_F(FolderTest, HintsAtFilesWithoutAPatientAndAtIdsInFileNames) {
  const NoteFile beside = value_of(read_paths({"P1/a.txt", "P2/a.txt", "loose.txt"}));
  EXPECT_EQ(beside.report.without_patient, 1U);
  EXPECT_THAT(beside.report.remarks, Contains(HasSubstr("beside the patients' folders")));
  const Strings flat{"12345_1.txt", "12345_2.txt", "678_1.txt"};
  EXPECT_THAT(value_of(read_paths(flat)).report.remarks,
              Contains(HasSubstr("--patient-pattern '^([^0-9]*[0-9]+)'")));
  EXPECT_THAT(ids(read_paths(flat, {.patient = "file", .patient_pattern = "^([^0-9]*[0-9]+)"})),
              ElementsAre("12345:12345_1.txt", "12345:12345_2.txt", "678:678_1.txt"));
  EXPECT_THAT(value_of(read_paths({"doc1.txt", "doc2.txt"})).report.remarks, IsEmpty());
}

TEST_F(FolderTest, ReadsExportsIntoOneSetOfNotesAndNamesTheOtherFiles) {
  const std::string second = "mrn,text\n1,c\n";
  const NoteFile file = value_of(read_files({{"a.csv", "mrn,text\n1,a\n2,b\n"},
                                             {"a.csv.account", "{}"},
                                             {"b.csv.gz", compressed_with("gzip", second)},
                                             {"LICENSE", "Free."},
                                             {"README.md", "About."},
                                             {"_SUCCESS", ""},
                                             {"manifest.json", "{\"output\": []}"}}));
  EXPECT_THAT(ids(file), ElementsAre("1:1", "2:1", "1:2"));
  EXPECT_EQ(file.report.format, NoteFormat::table);
  EXPECT_THAT(file.report.ignored_files,
              ElementsAre("LICENSE", "README.md", "_SUCCESS", "a.csv.account", "manifest.json"));
  EXPECT_THAT(ids(read_files({{"b.csv", second}, {"b.csv.gz", compressed_with("gzip", second)}})),
              ElementsAre("1:1"));
  EXPECT_TRUE(fails_with(read_files({{"a.csv", second}, {"a.jsonl", "{\"text\":\"c\"}"}}),
                         Errc::malformed, "keep one format"));
  EXPECT_TRUE(fails_with(read_files({{"a.csv", second}, {"b.csv", second}, {"c.txt", "Text."}}),
                         Errc::malformed, "c.txt: is a single text"));
  const std::string brat = zip_of({{"a.txt", "Aspirin."}, {"a.ann", "T1\tDrug 0 7\tAspirin\n"}});
  EXPECT_TRUE(fails_with(read_files({{"a.csv", second}, {"b.zip", brat}}), Errc::malformed,
                         "name one of the files"));
}

TEST_F(FolderTest, ABackupAmongTextsIsLeftOutAndCounted) {
  const NoteFile file = value_of(read_files(
      {{"P1/a.txt", "A."}, {"P2/b.txt", "B."}, {"backup.zip", zip_of({{"P1/a.txt", "A."}})}}));
  EXPECT_THAT(ids(file), ElementsAre("P1:a.txt", "P2:b.txt"));
  EXPECT_EQ(file.report.count_of("exports_among_texts"), 1U);
}

TEST_F(FolderTest, AReadmeThatWasANoteChangesTheReading) {
  EXPECT_EQ(value_of(read_paths({"a.txt", "README"})).report.count_of("auxiliary_files"), 1U);
  EXPECT_THAT(value_of(read_paths({"P1/a.txt", "README"})).report.findings, IsEmpty());
}

TEST_F(FolderTest, RichTextsAndWebPagesAreTextsInTheirOwnCharset) {
  const NoteFile file = value_of(read_files(
      {{"P1/a.rtf", "{\\rtf1\\ansi M\\'fcller}"},
       {"P2/b.html", "<html><head><meta charset=\"windows-1250\"></head><p>Ma\xB3y</p></html>"}}));
  ASSERT_EQ(file.notes.size(), 2U);
  EXPECT_EQ(file.notes[0].text, "M\u00FCller");
  EXPECT_EQ(file.notes[1].text, "Ma\u0142y");
}

}  // namespace
}  // namespace hippocrypt::notes
