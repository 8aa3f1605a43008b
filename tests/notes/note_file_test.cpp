#include "task/notes/note_file.hpp"

#include <algorithm>
#include <fstream>
#include <string>

#include "tests/notes/note_files.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::HasSubstr;

class NoteFileTest : public NoteFiles {};

std::string line(const std::string& patient, const std::string& id, const std::string& split,
                 const std::string& text = "Chest clear.") {
  return R"({"patient_id":")" + patient + R"(","note_id":")" + id +
         R"(","speciality":"cardiology","split":")" + split + R"(","text":")" + text + "\"}\n";
}

Note make_note(const std::string& patient, const std::string& id, const std::string& text,
               Split split = Split::train, const std::string& speciality = "oncology") {
  return Note{
      .patient_id = patient, .note_id = id, .speciality = speciality, .text = text, .split = split};
}

TEST_F(NoteFileTest, ReadsNotesAndReports) {
  const auto file =
      notes_of(line("P-2", "N1", "train") + "\n" + line("P-1", "N1", "heldout", "One.") +
               line("P-2", "N2", "train", "Zw\\u00f6lf \\\"quoted\\\"."));
  ASSERT_EQ(file.notes.size(), 3u);
  EXPECT_EQ(file.notes[2].text, "Zw\xC3\xB6lf \"quoted\".");
  EXPECT_EQ(file.report.lines, 4u);
  EXPECT_EQ(file.report.blank_lines, 1u);
  EXPECT_EQ(file.report.notes, 3u);
  EXPECT_EQ(file.report.train_patients, 1u);
  EXPECT_EQ(file.report.heldout_patients, 1u);
  EXPECT_EQ(file.report.invalid_utf8_lines, 0u);
}

TEST_F(NoteFileTest, GroupsByPatientInOrderOfFirstAppearance) {
  const auto file = notes_of(line("P-9", "N1", "train") + line("P-1", "N1", "train") +
                             line("P-5", "N1", "heldout") + line("P-9", "N2", "train"));
  const auto train = file.patients(Split::train);
  ASSERT_EQ(train.size(), 2u);
  EXPECT_EQ(train[0].patient_id, "P-9");
  ASSERT_EQ(train[0].notes.size(), 2u);
  EXPECT_EQ(train[0].notes[1].note_id, "N2");
  EXPECT_EQ(train[1].patient_id, "P-1");
  ASSERT_EQ(file.patients(Split::heldout).size(), 1u);
  EXPECT_EQ(file.patients(Split::heldout)[0].patient_id, "P-5");
}

TEST_F(NoteFileTest, AcceptsByteOrderMarkWindowsLineEndsAndNoFinalLineBreak) {
  std::string bytes = "\xEF\xBB\xBF" + line("P-1", "N1", "train");
  bytes.insert(bytes.size() - 1, "\r");
  std::string last = line("P-1", "N2", "train");
  last.pop_back();
  const auto file = notes_of(bytes + last);
  EXPECT_EQ(file.notes.size(), 2u);
}

TEST_F(NoteFileTest, MissingFileIsNotFound) {
  const auto file = read_notes(folder() / "absent.jsonl");
  ASSERT_FALSE(file.has_value());
  EXPECT_EQ(file.error().code, Errc::not_found);
  EXPECT_THAT(file.error().detail, HasSubstr("absent.jsonl"));
}

TEST_F(NoteFileTest, FileWithoutNotesIsMalformed) {
  expect_error("", Errc::malformed, "no notes");
  expect_error("\n  \n\r\n", Errc::malformed, "no notes");
  expect_error("\xEF\xBB\xBF", Errc::malformed, "no notes");
}

TEST_F(NoteFileTest, LineThatIsNoObjectIsMalformed) {
  const std::string first = line("P-1", "N1", "train");
  expect_error(first + "hello\n", Errc::malformed, ":2: not a JSON object");
  expect_error(first + "\n[1, 2]\n", Errc::malformed, ":3: an array, not a JSON object");
  expect_error("{\"patient_id\":\"P\n", Errc::malformed, ":1: not a JSON object");
  expect_error("{} {}\n", Errc::malformed, ":1: not a JSON object");
  expect_error(first + std::string(8, '\0') + "\n", Errc::malformed, ":2: not a JSON object");
}

TEST_F(NoteFileTest, ATextOfAnotherTypeIsNamed) {
  const std::pair<std::string, std::string> cases[] = {
      {"7", "a number"},     {"-7", "a number"},      {"7.5", "a number"},
      {"true", "a boolean"}, {"[\"a\"]", "an array"}, {"{\"a\":1}", "an object"}};
  for (const auto& [value, type] : cases) {
    expect_error("{\"text\":" + value + "}\n", Errc::malformed,
                 ":1: field 'text' is " + type + "; it must be a string");
  }
}

TEST_F(NoteFileTest, DeepNestingIsRefusedAtOnce) {
  for (const std::string name : {"text", "other", "messages"}) {
    expect_error("{\"" + name + "\":" + std::string(500'000, '[') + "\n", Errc::malformed,
                 "nested more than 64 deep");
  }
}

std::string line_of(const std::string& rest) {
  return R"({"patient_id":"P-1","note_id":"N1","speciality":"x","split":"train",)" + rest + "}\n";
}

TEST_F(NoteFileTest, ReadsPromptsWithCompletionsAndConversations) {
  const auto pair = notes_of(line_of(R"("prompt":"BP? ","completion":"120/80")"));
  EXPECT_EQ(pair.notes[0].prompt, "BP? ");
  EXPECT_EQ(pair.notes[0].text, "120/80");
  EXPECT_EQ(whole_text(pair.notes[0]), "BP? 120/80");
  const auto chat = notes_of(line_of(R"("messages":[{"role":"user","content":"BP?"},)"
                                     R"({"content":"120/80","role":"assistant"}])"));
  EXPECT_EQ(chat.notes[0].turns,
            (std::vector<Turn>{{Role::user, "BP?"}, {Role::assistant, "120/80"}}));
  EXPECT_EQ(whole_text(chat.notes[0]), "BP?\n120/80");
}

TEST_F(NoteFileTest, ANoteHasOneFormAndAllOfIt) {
  const auto malformed = [this](const std::string& rest, const std::string& what) {
    expect_error(line_of(rest), Errc::malformed, what);
  };
  malformed(R"("prompt":"a","text":"b")", "'text' and 'prompt' could both be the text");
  malformed(R"("text":"a","messages":[])", "'text' and 'messages' could both be the text");
  malformed(R"("prompt":"a")", "field 'completion' is missing");
  malformed(R"("completion":"a")", "field 'prompt' is missing");
  malformed(R"("prompt":"a","prompt":"b")", "'prompt' is given twice");
}

TEST_F(NoteFileTest, MalformedConversationsAreNamed) {
  const auto malformed = [this](const std::string& messages, const std::string& what) {
    expect_error(line_of("\"messages\":" + messages), Errc::malformed, what);
  };
  const std::string turn = R"({"role":"assistant","content":"a"})";
  malformed("\"a\"", "field 'messages' is a string; it must be a list");
  malformed("{}", "field 'messages' is an object; it must be a list");
  malformed("[7]", "an entry of the messages is a number; it must be an object");
  malformed("[\"a\"]", "an entry of the messages is a string; it must be an object");
  malformed("[[" + turn + "]]", "an entry of the messages is an array; it must be an object");
  malformed(R"([{"role":["a"]}])", "the role of a message must be");
  malformed(R"([{"content":null}])", "a message has no 'role'");
  malformed(R"([{"role":"doctor"}])", "the role of a message must be");
  malformed(R"([{"role":"user"}])", "a message has no 'content'");
  malformed(R"([{"content":"a"}])", "a message has no 'role'");
  malformed("[" + turn + "],\"messages\":[]", "'messages' is given twice");
}

TEST_F(NoteFileTest, UnknownSplitNamesWhatIsAllowed) {
  expect_error(line("P-1", "N1", "fold 3"), Errc::malformed,
               ":1: the split must be 'train' or 'heldout'");
}

TEST_F(NoteFileTest, OtherFieldsArePassedOverAndListedOnce) {
  const std::string others = R"(,"ward":{"text":"B2","beds":[1,[2]]},"seen":null,"open":true})";
  std::string bytes;
  for (const std::string id : {"N1", "N2"}) {
    bytes += line("P-1", id, "train");
    bytes.replace(bytes.size() - 2, 1, others);
  }
  const auto file = notes_of(bytes);
  EXPECT_EQ(file.notes[1], make_note("P-1", "N2", "Chest clear.", Split::train, "cardiology"));
  EXPECT_EQ(file.report.ignored, (std::vector<std::string>{"ward", "seen", "open"}));
}

TEST_F(NoteFileTest, EndlessNewNamesOfFieldsAreNotAllKept) {
  std::string bytes;
  for (std::size_t i = 0; i < max_columns + 100; ++i) {
    bytes += R"({"text":"a","field)" + std::to_string(i) + "\":1}\n";
  }
  const auto file = notes_of(bytes);
  EXPECT_EQ(file.notes.size(), max_columns + 100);
  EXPECT_LE(file.report.ignored.size(), max_columns);
}

TEST_F(NoteFileTest, OverlongNamesAndControlCharactersAreRefused) {
  expect_error(line(std::string(129, 'P'), "N1", "train"), Errc::malformed,
               "the patient's id must have at most");
  expect_error(line("P-1", "N\\n1", "train"), Errc::malformed, "the note's id must have");
}

TEST_F(NoteFileTest, WhatHasNoTextOrNoPatientIsLeftOutAndCounted) {
  const auto file =
      notes_of(line("P-1", "N1", "train") + line("P-1", "N2", "train", " \\t") +
               line("", "N3", "train") + R"({"patient_id":"P-2","text":null})" + "\n" +
               R"({"patient_id":"P-2","messages":[{"role":"user","content":"a"}]})");
  EXPECT_EQ(file.notes.size(), 1U);
  EXPECT_EQ(file.report.without_text, 3U);
  EXPECT_EQ(file.report.without_patient, 1U);
}

TEST_F(NoteFileTest, LoneSurrogateIsMalformed) {
  expect_error(line("P-1", "N1", "train", "\\ud800"), Errc::malformed, ":1: not a JSON object");
}

TEST_F(NoteFileTest, PatientInBothSplitsIsMismatch) {
  expect_error(
      line("P-1", "N1", "train") + line("P-7", "N1", "heldout") + line("P-7", "N2", "train"),
      Errc::mismatch,
      ":3: the patient is in split 'train' here and in 'heldout' in "
      "line 2");
}

TEST_F(NoteFileTest, RepeatedNoteOfPatientIsMalformed) {
  expect_error(line("P-1", "N1", "train") + line("P-2", "N1", "train") +
                   line("P-1", "N1", "train", "Other."),
               Errc::malformed, ":3: the patient already has another note with this id in line 1");
  const auto twice = notes_of(line("P-1", "N1", "train") + line("P-1", "N1", "train"));
  EXPECT_EQ(twice.notes.size(), 1U);
  EXPECT_EQ(twice.report.repeated, 1U);
}

TEST_F(NoteFileTest, OverlongLineExceedsLimit) {
  expect_error(line("P-1", "N1", "train", std::string(max_note_line_bytes, 'a')),
               Errc::limit_exceeded, ":1: the line is longer than");
}

TEST_F(NoteFileTest, OverlongFileExceedsLimit) {
  std::ofstream{path()} << "x";
  std::filesystem::resize_file(path(), max_note_file_bytes + 1);  // sparse: no disk is used
  const auto file = read_notes(path());
  ASSERT_FALSE(file.has_value());
  EXPECT_EQ(file.error().code, Errc::limit_exceeded);
}

TEST_F(NoteFileTest, WhatIsWrittenReadsBackEqual) {
  const std::vector<Note> notes{
      make_note("P-1", "N1", "Line one.\nTab\t, quote \" and backslash \\."),
      make_note("P-1", "N2",
                "Gr\xC3\xB6\xC3\x9F"
                "e 1,80 m \xE2\x89\xA5 \xF0\x9F\xA9\xBA"),
      make_note("P-2", "N1", std::string{"nul \0 inside", 12}, Split::heldout),
      {.patient_id = "P-3", .note_id = "N1", .speciality = "x", .text = "b", .prompt = "a"},
      {.patient_id = "P-3",
       .note_id = "N2",
       .speciality = "x",
       .text = "",
       .turns = {{Role::system, "s"}, {Role::user, "u"}, {Role::assistant, "a"}}}};
  ASSERT_TRUE(write_notes(path(), notes).has_value());
  const auto file = value_of(read_notes(path()));
  EXPECT_EQ(file.notes, notes);
}

TEST_F(NoteFileTest, WriterRefusesWhatReaderWould) {
  const auto code = [&](const std::vector<Note>& notes) {
    const Status status = write_notes(path(), notes);
    return status.has_value() ? std::string{"ok"} : std::string{to_string(status.error().code)};
  };
  const std::string malformed = to_string(Errc::malformed);
  EXPECT_EQ(code({}), malformed);
  EXPECT_EQ(code({make_note("P-1", "N1", "caf\xE9")}), malformed);
  EXPECT_EQ(code({make_note("P-1", "N1", "")}), malformed);
  EXPECT_EQ(code({make_note("", "N1", "a"), make_note("P-1", "N1", "a")}), malformed);
  Note both = make_note("P-1", "N1", "a");
  both.turns = {{Role::assistant, "a"}};
  EXPECT_EQ(code({both}), malformed);
  EXPECT_EQ(code({make_note("P-1", "N1", "a"), make_note("P-1", "N1", "b")}), malformed);
  EXPECT_EQ(code({make_note("P-1", "N1", "a"), make_note("P-1", "N2", "b", Split::heldout)}),
            to_string(Errc::mismatch));
  EXPECT_EQ(code({make_note("P-1", "N1", std::string(max_note_line_bytes, 'a'))}),
            to_string(Errc::limit_exceeded));
  EXPECT_FALSE(std::filesystem::exists(path()));
}

TEST_F(NoteFileTest, NotesOfNobodyStayNotesOfNobody) {
  const std::vector<Note> notes{make_note("", "N1", "a"), make_note("", "N1", "b", Split::heldout)};
  ASSERT_TRUE(write_notes(path(), notes).has_value());
  const auto file = value_of(read_notes(path()));
  EXPECT_FALSE(file.report.has_patients);
  EXPECT_EQ(file.notes[1].text, "b");
  EXPECT_EQ(file.notes[1].split, Split::heldout);
}

TEST_F(NoteFileTest, TellsFilesThatCanBeChangedLineByLine) {
  const auto is_own = [this](const std::string& bytes) {
    write("notes", bytes);
    return is_own_format(path());
  };
  EXPECT_TRUE(is_own("\n" + line("P-1", "N1", "train") + "broken"));
  EXPECT_TRUE(is_own(""));
  EXPECT_TRUE(is_own("{\"ward\":1,\"prompt\":\"a\"}"));
  EXPECT_TRUE(is_own("{\"text\":\"" + std::string(1 << 20, 'a') + "\"}"));
  EXPECT_TRUE(is_own_format(folder() / "absent"));
  EXPECT_FALSE(is_own("{\"note_text\":\"a\"}"));
  EXPECT_FALSE(is_own("[{\"text\":\"a\"}]"));
  EXPECT_FALSE(is_own("text\na\n"));
  EXPECT_FALSE(is_own("{\"text\":\"caf\xE9\"}"));
  EXPECT_FALSE(is_own("%PDF-1.4"));
  EXPECT_FALSE(is_own_format(folder()));
}

TEST_F(NoteFileTest, WriterReportsIo) {
  std::ofstream{folder() / "file"} << "x";
  const Status status =
      write_notes(folder() / "file" / "notes.jsonl", std::vector{make_note("P-1", "N1", "a")});
  ASSERT_FALSE(status.has_value());
  EXPECT_EQ(status.error().code, Errc::io);
}

TEST(DatasetFingerprint, DependsOnTrainTextsAndNotOnTheirOrder) {
  std::vector<Note> notes{make_note("P-1", "N1", "One."), make_note("P-1", "N2", "Two."),
                          make_note("P-2", "N1", "Three."),
                          make_note("P-3", "N1", "Held out.", Split::heldout)};
  const Hash256 fingerprint = dataset_fingerprint(notes);
  std::vector<Note> shuffled = notes;
  std::reverse(shuffled.begin(), shuffled.end());
  EXPECT_EQ(dataset_fingerprint(shuffled), fingerprint);
  std::vector<Note> without_heldout = notes;
  without_heldout.pop_back();
  EXPECT_EQ(dataset_fingerprint(without_heldout), fingerprint);

  std::vector<Note> other_text = notes;
  other_text[2].text = "Three!";
  EXPECT_NE(dataset_fingerprint(other_text), fingerprint);
  std::vector<Note> other_patient = notes;
  other_patient[2].patient_id = "P-4";
  EXPECT_NE(dataset_fingerprint(other_patient), fingerprint);
  std::vector<Note> repeated = notes;
  repeated.push_back(make_note("P-2", "N9", "Three."));
  EXPECT_NE(dataset_fingerprint(repeated), fingerprint);
  std::vector<Note> prompted = notes;
  prompted[2].prompt = "Count: ";
  EXPECT_NE(dataset_fingerprint(prompted), fingerprint);
}

TEST(DatasetFingerprint, KeepsItsFieldsApart) {
  EXPECT_NE(dataset_fingerprint(std::vector{make_note("P-1", "N1", "0a")}),
            dataset_fingerprint(std::vector{make_note("P-10", "N1", "a")}));
}

}  // namespace
}  // namespace hippocrypt::notes
