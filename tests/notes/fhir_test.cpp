// FHIR resources as notes.

#include <nlohmann/json.hpp>

#include "tests/notes/health_files.hpp"

namespace hippocrypt::notes {
namespace {

class Fhir : public HealthFiles {
 protected:
  static std::string data(std::string_view bytes, std::string_view type = "text/plain") {
    return fmt::format(R"({{"contentType":"{}","data":"{}"}})", type, in_base64(bytes));
  }
  static std::string link(std::string_view url) { return fmt::format(R"({{"url":"{}"}})", url); }
  static std::string to(std::string_view url) {
    return fmt::format(R"({{"reference":"{}"}})", url);
  }

  /// `more` has further members, each after a comma.
  static std::string document(std::string_view id, std::string_view subject,
                              const Texts& attachments, std::string_view more = "") {
    std::string content;
    for (const std::string& attachment : attachments) {
      content += fmt::format(R"({}{{"attachment":{}}})", content.empty() ? "" : ",", attachment);
    }
    return fmt::format(
        R"({{"id":"{}","content":[{}],"subject":{},"resourceType":"DocumentReference"{}}})"
        "\n",
        id, content, subject, more);
  }
  static std::string note(const std::string& text, std::string_view url = "Patient/1",
                          std::string_view more = "") {
    return document(text, to(url), {data(text)}, more);
  }
  static std::string patient(std::string_view id, std::string_view number) {
    return fmt::format(R"({{"resourceType":"Patient","id":"{}","identifier":[{{"system":"urn:h",)"
                       R"("type":{{"coding":[{{"code":"MR"}}]}},"value":"{}"}}]}})",
                       id, number);
  }
  static std::string bundle(const std::vector<std::pair<std::string, std::string>>& entries) {
    std::string list;
    for (const auto& [url, resource] : entries) {
      list += fmt::format(R"({}{{"resource":{},"fullUrl":"{}"}})", list.empty() ? "" : ",",
                          resource, url);
    }
    return R"({"resourceType":"Bundle","entry":[)" + list + "]}";
  }
};

TEST_F(Fhir, RandomNotesComeBackFromEveryLayout) {
  for (int round = 0; round < 24; ++round) {
    Texts expected;
    std::string lines;
    auto list = nlohmann::json::array(), entries = nlohmann::json::array();
    for (std::size_t i = 0, count = 1 + draw(5); i < count; ++i) {
      const std::string text = awkward_text(), id = fmt::format("p{}", draw(3));
      auto resource =
          nlohmann::json::parse(document(std::to_string(i), to("Patient/" + id), {data(text)}));
      if (i % 2 == 1) {
        resource = {{"resourceType", "DiagnosticReport"},
                    {"subject", resource["subject"]},
                    {"conclusion", text}};
      }
      expected.push_back(fmt::format("{}: {}", id, text));
      lines += resource.dump(-1, ' ', round % 2 == 0) + "\r\n";
      list.push_back(resource);
      entries.push_back({{"resource", resource}});
    }
    const nlohmann::json all{{"resourceType", "Bundle"}, {"entry", entries}};
    const Texts layouts{lines, list.dump(2), all.dump(), bundle({{"", all.dump(1)}})};
    for (const std::string& bytes : layouts) EXPECT_EQ(texts(bytes), expected);
    expect_safe_when_damaged(layouts[draw(layouts.size())]);
  }
}

TEST_F(Fhir, AttachmentsAreReadInTheirCharsetAndKind) {
  const auto text_of = [this](const Texts& attachments) {
    return notes_of(document("d", to("Patient/1"), attachments)).notes.at(0).text;
  };
  EXPECT_EQ(text_of({data("\xB3\xF3", "text/plain; charset=ISO-8859-2")}), "łó");
  EXPECT_EQ(text_of({data({"o\0k\0", 4}, "text/plain;charset=UTF-16LE")}), "ok");
  EXPECT_EQ(text_of({data("a &lt; b", "text/html")}), "a < b");
  EXPECT_EQ(text_of({data(R"({\rtf1\ansi M\'fcller})", "application/rtf")}), "Müller");
  EXPECT_EQ(text_of({data("<ClinicalDocument><section><text>Well.</text></section>"
                          "</ClinicalDocument>",
                          "application/xml")}),
            "Well.");
  EXPECT_EQ(text_of({data("%PDF-1", "application/pdf"), data("<p>Rich</p>", "text/html"),
                     data("Plain"), data("Plain")}),
            "Plain");
  EXPECT_EQ(text_of({data("Page 1"), data("Page 2")}), "Page 1\n\nPage 2");
  const std::string undeclared = document("d", to("Patient/1"), {data("M\xFCller")});
  expect_error(undeclared, Errc::malformed, "--encoding windows-1252");
  EXPECT_EQ(notes_of(undeclared, {.encoding = "windows-1252"}).notes.at(0).text, "Müller");
}

TEST_F(Fhir, AttachmentsWithoutTextAreCountedAndTheFirstAreNamed) {
  std::string bytes = document("big", to("Patient/1"),
                               {R"({"data":"JVBERi0x)" + std::string(5 << 20, 'A') + R"("})"}) +
                      document("bad", to("Patient/1"), {R"({"data":"not base64!"})"}) +
                      document("scan", to("Patient/1"), {data("x", "image/png")});
  for (int i = 0; i < 30; ++i) bytes += document("far", to("Patient/1"), {link("Binary/9")});
  const NoteFileReport report = notes_of(bytes + note("a")).report;
  EXPECT_EQ(report.notes, 1U);
  EXPECT_EQ(report.count_of("pdf_attachments"), 1U);
  EXPECT_EQ(report.count_of("unreadable_attachments"), 1U);
  EXPECT_EQ(report.count_of("other_attachments"), 1U);
  EXPECT_EQ(report.count_of("linked_attachments"), 30U);
  EXPECT_EQ(report.named_remarks.size(), 13U);
  EXPECT_THAT(report.named_remarks.back(), ::testing::HasSubstr("far (a link to Binary/9)"));
  expect_error(document("far", to("Patient/1"), {link("Binary/9")}), Errc::malformed, "linked");
}

TEST_F(Fhir, BinariesAreFoundInTheResourceItsBundleOrTheExport) {
  const auto binary = [](std::string_view text) {
    return R"({"resourceType":"Binary","id":"b",)" + data(text).substr(1);
  };
  EXPECT_EQ(texts(document("d", to("Patient/1"), {link("#b")},
                           R"(,"contained":[)" + binary("inside") + "]")),
            Texts{"1: inside"});
  const auto with_binary = [&](const std::string& id, std::string_view text) {
    return bundle(
        {{"", document("d", to("Patient/" + id), {link("Binary/b")})}, {"", binary(text)}});
  };
  EXPECT_EQ(texts(with_binary("1", "one") + with_binary("2", "two")), (Texts{"1: one", "2: two"}));
  write("export/Binary.ndjson", binary("apart"));
  write("export/DocumentReference.ndjson",
        document("d", to("Patient/1"), {link("https://h.example/Binary/b")}));
  write("export/Patient.000.ndjson", patient("1", "71"));
  EXPECT_EQ(value_of(read_notes(folder() / "export")).notes.at(0).text, "apart");
}

TEST_F(Fhir, AReportThatRepeatsADocumentOfItsPatientCountsOnce) {
  const auto report = [](std::string_view url) {
    return fmt::format(R"({{"resourceType":"DiagnosticReport","subject":{},)"
                       R"("conclusion":"short","presentedForm":[{}]}})",
                       to(url), data("a"));
  };
  EXPECT_EQ(texts(report("Patient/1") + note("a") + report("Patient/2")), (Texts{"1: a", "2: a"}));
}

TEST_F(Fhir, OnlyCurrentVersionsAreRead) {
  const auto version = [](const std::string& text, const std::string& meta) {
    return document("d", to("Patient/1"), {data(text)}, R"(,"meta":{)" + meta + "}");
  };
  EXPECT_EQ(texts(version("new", R"("versionId":"10")") + version("old", R"("versionId":"9")")),
            Texts{"1: new"});
  EXPECT_EQ(texts(version("old", R"("lastUpdated":"2024-03-01T12:00:00.5+02:00")") +
                  version("new", R"("lastUpdated":"2024-03-01T11:00:00Z")")),
            Texts{"1: new"});
  EXPECT_EQ(texts(version("one", "") + version("two", "") + version("one", "")),
            (Texts{"1: one", "1: two"}));
  EXPECT_EQ(texts(note("a") + note("a", "Patient/1", R"(,"status":"entered-in-error")") +
                  note("b", "Patient/1", R"(,"docStatus":"entered-in-error")") +
                  note("c", "Patient/1", R"(,"status":"superseded")") + note("d") +
                  note("e", "Patient/1",
                       R"(,"relatesTo":[{"code":"replaces","target":)" + to("DocumentReference/d") +
                           "}]")),
            (Texts{"1: c", "1: e"}));
}

TEST_F(Fhir, EveryKindOfReferenceLeadsToOnePatient) {
  const std::string bytes = bundle({
      {"", note("a", "Patient/7")},
      {"", note("b", "https://h.example/fhir/Patient/7/_history/2")},
      {"", note("c", "urn:uuid:5f0c")},
      {"", note("d", "Patient?identifier=urn:h%7C4711")},
      {"", document("e", R"({"identifier":{"system":"urn:h","value":"4711"}})", {data("e")})},
      {"", note("f", "#p1", R"(,"contained":[)" + patient("p1", "4711") + "]")},
      {"", note("g", "#p1", R"(,"contained":[)" + patient("p1", "4712") + "]")},
      {"", note("h", "Group/7")},
      {"", note("i", "urn:uuid:d0")},
      {"urn:uuid:d0", R"({"resourceType":"Device"})"},
      {"urn:uuid:5f0c", patient("7", "4711")},
  });
  EXPECT_EQ(texts(bytes), (Texts{"7: a", "7: b", "7: c", "7: d", "7: e", "7: f", "4712: g"}));
  EXPECT_EQ(notes_of(bytes).report.count_of("not_about_one_patient"), 2U);
}

TEST_F(Fhir, AnEntrysUrnHoldsWithinItsBundle) {
  const auto upload = [](std::string_view urn, std::string_view number, const std::string& text) {
    return bundle({{std::string{urn}, patient("", number)}, {"", note(text, urn)}});
  };
  EXPECT_EQ(texts(upload("urn:uuid:a", "71", "x") + upload("urn:uuid:a", "72", "y") +
                  upload("urn:uuid:b", "71", "z")),
            (Texts{"71: x", "72: y", "71: z"}));
}

TEST_F(Fhir, DoubtsAboutThePatientNameTheSetting) {
  const std::string servers =
      note("a", "https://a.example/Patient/1") +
      bundle({{"https://b.example/DocumentReference/b", note("b", "Patient/1")}});
  expect_error(servers, Errc::invalid_config, "--similar-ids different");
  EXPECT_EQ(texts(servers, {.similar_ids = "same"}), (Texts{"1: a", "1: b"}));
  EXPECT_EQ(texts(servers, {.similar_ids = "different"}),
            (Texts{"a.example|1: a", "b.example|1: b"}));
  EXPECT_EQ(notes_of(servers, {.needs_patients = false}).report.doubts.size(), 1U);

  const std::string twice =
      patient("1", "71") + patient("2", "71") + note("a") + note("b", "Patient/2");
  expect_error(twice, Errc::invalid_config, "shared identifier", {.rules = "1"});
  EXPECT_EQ(texts(twice), (Texts{"1: a", "1: b"}));
  expect_error(note("a") + note("b", "Patient?identifier=urn:h|71"), Errc::invalid_config,
               "add the Patient resources");
}

TEST_F(Fhir, OtherInputIsRefusedWithItsCause) {
  expect_error(R"(<Bundle xmlns="http://hl7.org/fhir"/>)", Errc::unsupported, "FHIR in XML");
  expect_error(patient("1", "71"), Errc::malformed, "DocumentReference");
  expect_error(note("a") + note("b").substr(0, 40), Errc::malformed, ":2: the JSON does not end");
  expect_error(note("a") + R"({"text":"b"})", Errc::malformed, "no resourceType");
  expect_error(note("a") + R"({"x":)" + std::string(9999, '['), Errc::limit_exceeded, "nested");
}

TEST_F(Fhir, AFlattenedExportStaysJsonLines) {
  EXPECT_EQ(texts(R"({"resourceType":"DocumentReference","patient_id":"1","text":"a"})"),
            Texts{"1: a"});
}

}  // namespace
}  // namespace hippocrypt::notes
