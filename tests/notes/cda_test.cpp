// CDA documents as notes, and the limits of the XML reader.

#include "tests/notes/health_files.hpp"

namespace hippocrypt::notes {
namespace {

class Cda : public HealthFiles {
 protected:
  static std::string target(std::string_view ids) {
    return fmt::format("<recordTarget><patientRole>{}</patientRole></recordTarget>", ids);
  }
  static std::string with_body(std::string_view body, const std::string& header = seven()) {
    return fmt::format(
        "<ClinicalDocument xmlns='urn:hl7-org:v3'>{}<component>{}</component></ClinicalDocument>",
        header, body);
  }
  static std::string with_text(std::string_view text, const std::string& header = seven()) {
    return with_body(fmt::format("<structuredBody><component><section><text>{}</text></section>"
                                 "</component></structuredBody>",
                                 text),
                     header);
  }
  static std::string seven() { return target("<id root='1.2' extension='7'/>"); }
};

TEST_F(Cda, RandomNotesComeBack) {
  for (int round = 0; round < 30; ++round) {
    const std::string text = awkward_text();
    std::string xml;
    for (const char c : text) {
      if (c == '\n') {
        xml += Texts{"<br/>\n  ", "</paragraph>\r\n<paragraph>"}[draw(2)];
      } else if (c == '<' || c == '&' || c == '>') {
        xml += fmt::format("<content>&#{};</content>", int{c});
      } else {
        xml += c == ' ' ? Texts{" ", "\n\t ", " <!-- x -->"}[draw(3)] : std::string{c};
      }
    }
    const std::string bytes = with_text("<paragraph>" + xml + "</paragraph>");
    EXPECT_EQ(texts(bytes), Texts{"7: " + text});
    expect_safe_when_damaged(bytes);
  }
}

TEST_F(Cda, TheNarrativeKeepsItsLayoutAndNothingElse) {
  EXPECT_EQ(texts(with_body(R"(<structuredBody><component><section><title>Plan</title>
    <text>Give <content revised="delete">5<br/>0</content>10 mg.<list><item>Rest</item>
      <item><paragraph>Fluids</paragraph></item></list>
      <table><tr><th/><th>WBC</th></tr><tr><td><paragraph>Mon</paragraph></td><td/>
      <td>4 x 10<sup>9</sup></td></tr></table></text>
    <entry><act><text>coded</text></act></entry>
    <component><section><title>Diet</title><text>Soft</text></section></component>
    </section></component></structuredBody>)")),
            Texts{"7: Plan\nGive 10 mg.\nRest\nFluids\n\tWBC\nMon\t\t4 x 10^9\n\nDiet\nSoft"});
}

TEST_F(Cda, ThePrologAndPrefixesDoNotMatter) {
  EXPECT_EQ(texts("<?xml version='1.0' encoding='windows-1250'?><?xml-stylesheet href='a'?><!--" +
                  std::string(70'000, 'x') + "-->" + with_text("\xB3")),
            Texts{"7: ł"});
  const std::string declared = "<?xml version='1.0' encoding='utf-16'?>" + with_text("a");
  std::string wide = "\xFF\xFE";
  for (const char c : declared) wide += {c, '\0'};
  EXPECT_EQ(texts(wide), Texts{"7: a"});
  EXPECT_EQ(texts("\n" + declared), Texts{"7: a"});
  EXPECT_EQ(texts("<h:ClinicalDocument xmlns:h='urn:hl7-org:v3'>" + seven() +
                  "<h:section><h:text>a</h:text></h:section></h:ClinicalDocument>"),
            Texts{"7: a"});
}

TEST_F(Cda, ABodyThatIsNoXmlIsDecodedOrCounted) {
  const auto body = [](std::string_view attributes, std::string_view content) {
    return with_body(
        fmt::format("<nonXMLBody><text {}>{}</text></nonXMLBody>", attributes, content));
  };
  EXPECT_EQ(texts(body("", "a\n b")), Texts{"7: a\n b"});
  EXPECT_EQ(texts(body("mediaType='text/rtf' representation='B64'",
                       "\n " + in_base64(R"({\rtf1\ansi M\'fcller})"))),
            Texts{"7: Müller"});
  expect_error(body("mediaType='application/pdf' representation='B64'", "JVBERi0x"),
               Errc::malformed, "PDF");
  expect_error(body("compression='DF' representation='B64'", "AAAA"), Errc::malformed, "decoded");
  expect_error(body("", "<reference value='note.txt'/>"), Errc::malformed, "linked");
}

TEST_F(Cda, ThePatientIsTheRecordTarget) {
  const std::string social = "<id root='2.16.840.1.113883.4.1' extension='111-22-3333'/>";
  EXPECT_EQ(texts(with_text("a", target(social + "<id root='1.1' nullFlavor='UNK'/>"
                                                 "<id root='2.25.9' extension='71'/>"))),
            Texts{"71: a"});
  EXPECT_EQ(texts(with_text("a", target(social))), Texts{"111-22-3333: a"});
  EXPECT_FALSE(notes_of(with_text("a", "")).report.has_patients);
  expect_error(with_text("a", target("<id nullFlavor='NI'/>")), Errc::invalid_config,
               "'recordTarget' is empty");
  expect_error(with_text("a", seven() + target(social)), Errc::malformed, "several patients");
}

TEST_F(Cda, ALaterVersionReplacesThePatientsEarlierOne) {
  const auto version = [](int number, const std::string& patient) {
    return fmt::format("<id root='1.{0}'/><setId root='9'/><versionNumber value='{0}'/>{1}", number,
                       patient);
  };
  write("export/a.xml", with_text("new", version(2, seven())));
  write("export/b.xml", with_text("old", version(1, seven())));
  write("export/c.xml", with_text("other", version(1, target("<id root='1.2' extension='8'/>"))));
  const NoteFile file = value_of(read_notes(folder() / "export"));
  ASSERT_EQ(file.notes.size(), 2U);
  EXPECT_EQ(file.notes[0].text, "new");
  EXPECT_EQ(file.notes[1].text, "other");
}

TEST_F(Cda, NoEntityIsReadOrExpanded) {
  write("other.txt", "other");
  const std::string url = "'file://" + (folder() / "other.txt").string() + "'";
  for (const std::string& dtd : Texts{"[<!ENTITY e SYSTEM " + url + ">]", "SYSTEM " + url,
                                      "[<!ENTITY d 'aa'><!ENTITY e '&d;&d;'>]"}) {
    expect_error("<!DOCTYPE ClinicalDocument " + dtd + ">" + with_text("&e;"), Errc::unsupported,
                 "DTD");
  }
}

TEST_F(Cda, DamagedAndExcessiveXmlIsRefused) {
  expect_error("\n" + with_text("a").substr(0, 90), Errc::malformed, ":2: the XML cannot be read");
  std::string deep;
  for (int i = 0; i < 300; ++i) deep += "<content>";
  expect_error(with_text(deep), Errc::limit_exceeded, "nested");
  expect_error(with_text("<content ID='" + std::string(9 << 20, 'x') + "'/>"), Errc::limit_exceeded,
               "longer than");
}

}  // namespace
}  // namespace hippocrypt::notes
