// HL7 v2 messages as notes.

#include "tests/notes/health_files.hpp"

namespace hippocrypt::notes {
namespace {

class Hl7 : public HealthFiles {
 protected:
  static std::string header(std::string_view type, std::string_view time = "202401011200",
                            std::string_view charset = "") {
    return fmt::format("MSH|^~\\&|A|B|C|D|{}||{}|m1|P|2.5||||||{}\r", time, type, charset);
  }
  static std::string obx(std::string_view value, std::string_view type = "TX",
                         std::string_view status = "F") {
    return fmt::format("OBX|1|{}|||{}||||||{}\r", type, value, status);
  }
  static std::string result(std::string_view patient, const std::string& segments) {
    return fmt::format("{}PID|1||{}\rOBR|1\r{}", header("ORU^R01"), patient, segments);
  }
  static std::string document(const std::string& event, std::string_view time,
                              std::string_view numbers, const std::string& segments) {
    return fmt::format("{}PID|1||7\rTXA|1|DS||||||||||{}\r{}", header("MDM^" + event, time),
                       numbers, segments);
  }
  std::string text_of(const std::string& segments) {
    return notes_of(result("7", segments)).notes.at(0).text;
  }

  /// Writes a message with the delimiters `marks`, and breaks lines in all three ways.
  std::string write_message(const std::string& marks, const std::string& end,
                            const std::string& patient, const std::string& text) {
    const std::string bar = marks.substr(0, 1), escape = marks.substr(3, 1);
    const std::string begin = fmt::format("{0}OBX{1}1{1}FT{1}{1}{1}", end, bar);
    std::string message = fmt::format("MSH{0}{1}{1}{1}{1}{1}{1}{1}ORU{2}PID{1}{1}{1}{3}{4}", marks,
                                      bar, end, patient, begin);
    const Texts breaks{begin, marks.substr(2, 1), escape + ".br" + escape};
    for (const char c : text) {
      if (marks.find(c) != marks.npos) {
        message += fmt::format("{0}{1}{0}", escape, "FSRET"[marks.find(c)]);
      } else {
        message += c == '\n' ? breaks[draw(3)] : std::string{c};
      }
    }
    return message + end;
  }
};

TEST_F(Hl7, RandomNotesComeBackWithAnyDelimitersAndFrames) {
  for (std::size_t round = 0; round < 36; ++round) {
    const std::string marks = round % 2 == 0 ? "|^~\\&" : "#$*!@";
    const std::string end = Texts{"\r", "\n", "\r\n"}[round % 3];
    std::string bytes = round % 4 == 3 ? fmt::format("FHS{0}{1}BHS{0}{1}", marks, end) : "";
    Texts expected;
    for (std::size_t count = 1 + draw(4); count > 0; --count) {
      const std::string patient = fmt::format("p{}", draw(3)), text = awkward_text();
      const std::string message = write_message(marks, end, patient, text);
      bytes += round % 5 == 0 ? "\x0B" + message + "\x1C\r" : message;
      expected.push_back(fmt::format("{}: {}", patient, text));
    }
    EXPECT_EQ(texts(bytes), expected) << bytes;
    expect_safe_when_damaged(bytes);
  }
}

TEST_F(Hl7, EscapesAndContinuationsAreResolved) {
  EXPECT_EQ(text_of(obx(R"(\H\a\N\\.sp 2\\XC3\\XBC\\X0D0A\\.in+4\C:\dir 3^2)")),
            "a\n\nü\nC:\\dir 3^2");
  EXPECT_EQ(text_of(obx("a") + obx("") + obx("120", "NM") + obx("b", "ST") + "NTE|1||c\r"),
            "a\n\nb\nc");
  EXPECT_EQ(text_of("OBX|1|TX|||con\rADD|tin\rADD|ued||||||F\r"), "continued");
  EXPECT_EQ(text_of(obx("one\n\ntwo")), "one\n\ntwo");
  EXPECT_EQ(text_of(obx("a") + "DSC|k9\rMSH|^~\\&|||||||ORU^R01|m2|P|2.5||k9\r" + obx("b")),
            "a\nb");
  EXPECT_EQ(texts(result("1", "OBX|1|TX|||a") + result("2", obx("b"))), (Texts{"1: a", "2: b"}));
}

TEST_F(Hl7, EachMessageHasItsOwnCharset) {
  EXPECT_EQ(texts(header("ORU", "", "8859/2") + "PID|||1\r" + obx("\xB3\\XB3\\") +
                  header("ORU", "", "UNICODE UTF-8") + "PID|||2\r" + obx("ł") +
                  header("ORU", "", "GB 18030-2000") + "PID|||3\r" + obx("\x83|")),
            (Texts{"1: łł", "2: ł", "3: 億"}));
  for (const char* text : {"M\xFCller", "M\\XFC\\ller"}) {
    const std::string undeclared = result("1", obx(text));
    expect_error(undeclared, Errc::malformed, "--encoding windows-1252");
    EXPECT_EQ(texts(undeclared, {.encoding = "windows-1252"}), Texts{"1: Müller"});
    EXPECT_EQ(texts(undeclared, {.is_of_earlier_run = true}), Texts{"1: Müller"});
  }
}

TEST_F(Hl7, EncapsulatedDataIsDecodedOrCounted) {
  EXPECT_EQ(text_of(obx("^TEXT^^Base64^" + in_base64("Clear."), "ED")), "Clear.");
  EXPECT_EQ(text_of(obx("^text^html^Hex^6126616D703B62", "ED")), "a&b");
  const std::string rtf = in_base64(R"({\rtf1\ansi M\'fcller})");
  EXPECT_EQ(text_of(obx("^AP^RTF^Base64^" + rtf.substr(0, 9), "ED") +
                    obx("^AP^RTF^Base64^" + rtf.substr(9), "ED")),
            "Müller");
  EXPECT_EQ(text_of(obx(R"({\E\rtf1\E\ansi M\E\'fcller})", "FT")), "Müller");
  const NoteFile file = notes_of(result(
      "7", obx("^application^pdf^Base64^JVBERi0x", "ED") + obx("http://h/1", "RP") + obx("a")));
  EXPECT_EQ(file.notes.at(0).text, "a");
  EXPECT_EQ(file.report.count_of("pdf_attachments"), 1U);
  EXPECT_EQ(file.report.count_of("linked_attachments"), 1U);
}

TEST_F(Hl7, EveryPatientAndOrderOfAMessageHasItsOwnNote) {
  const std::string bytes =
      result("1", obx("a") + "OBR|2\r" + obx("b") + "PID|2||2\rOBR|1\r" + obx("c")) +
      header("ORU") + obx("nobody's") + result("3", obx("5", "NM")) + header("ADT^A01") +
      "PID|1||4\r" + obx("d");
  EXPECT_EQ(texts(bytes), (Texts{"1: a", "1: b", "2: c"}));
  const NoteFileReport report = notes_of(bytes).report;
  EXPECT_EQ(report.without_patient, 1U);
  EXPECT_EQ(report.without_text, 1U);
  EXPECT_EQ(report.count_of("other_messages"), 1U);
}

TEST_F(Hl7, TheRecordNumberNamesThePatientInAnyOrder) {
  EXPECT_EQ(texts(result("123^^^USSSA^SS~71^^^H^MR", obx("a")) +
                  result("71^^^H&1.2&ISO^MR~5^^^H^AN", obx("b")) + result("71", obx("c")) +
                  result("999999999^^^^SS~72^^^H^MR~6^^^H^AN", obx("d")) +
                  result("999999999^^^^SS~73^^^H^MR", obx("e"))),
            (Texts{"71: a", "71: b", "71: c", "72: d", "73: e"}));
}

TEST_F(Hl7, DoubtsAboutThePatientNameTheSetting) {
  const std::string two = result("71^^^A^MR", obx("a")) + result("71^^^B^MR", obx("b"));
  expect_error(two, Errc::invalid_config, "assigning authority");
  EXPECT_EQ(texts(two, {.similar_ids = "different"}), (Texts{"A|71: a", "B|71: b"}));
  expect_error(two + result("71", obx("c")), Errc::invalid_config, "by itself",
               {.similar_ids = "different"});
}

TEST_F(Hl7, LaterMessagesReplaceAndCancelDocuments) {
  EXPECT_EQ(texts(document("T08", "202401021200", "A", obx("edited")) +
                  document("T02", "202401011200", "A", obx("first")) +
                  document("T06", "202401031200", "A", obx("addendum")) +
                  document("T02", "202401011200", "B", obx("cancelled")) +
                  document("T11", "202401011200", "B", "") +
                  document("T02", "202401011200", "C", obx("replaced")) +
                  document("T10", "202401021200", "D|C", obx("replacement"))),
            (Texts{"7: edited", "7: addendum", "7: replacement"}));
  const std::string order = header("ORU") + "PID|1||7\rOBR|1||F1\r";
  EXPECT_EQ(texts(order + obx("wrong patient") + order + obx("wrong patient", "TX", "W") +
                  result("8", obx("deleted", "TX", "D") + obx("kept"))),
            Texts{"8: kept"});
}

}  // namespace
}  // namespace hippocrypt::notes
