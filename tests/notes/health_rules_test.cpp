// The links, statuses, relations and values of the health formats, one by one.

#include "tests/notes/health_records.hpp"

namespace hippocrypt::notes {
namespace {

TEST_F(HealthRecords, EveryLinkOfHl7JoinsOrAsks) {
  const std::string notes = mdm("T02", 1, "A", "a", "71^^^H") + mdm("T02", 1, "B", "b", "72^^^H");
  const auto adt = [](const std::string& event, const std::string& rest) {
    return message("ADT^" + event, 2, "71^^^H" + rest);
  };
  const auto both = [&](const std::string& rest) {
    return adt("A08", rest) + message("ADT^A08", 2, "72^^^H" + rest);
  };
  for (const std::string& link :
       {adt("A40", "\rMRG|72^^^H"), adt("A47", "\rMRG|5^^^A~72^^^H"), adt("A34", "\rMRG||||72^^^H"),
        adt("A24", "\rPID|2||72^^^H"), adt("A08", "|72^^^H"), both("~85^^^N^NH"),
        both("||||||||||||||||321-54-9876"),
        adt("A08", "~85^^^N&1.2") + message("ADT^A08", 2, "72^^^H~85^^^&1.2"),
        adt("A40", "\rMRG|73^^^H\rPID|2||73^^^H\rMRG|72^^^H")}) {
    expect({notes, link}, {"71: a", "71: b"});
    expect({notes, link}, {"H|71: a", "H|71: b"}, {.similar_ids = "different"});
  }
  for (const std::string& link : {adt("A44", "\rMRG|72^^^H"), adt("A40", "\rMRG|0072"), both("|85"),
                                  both("~85^^^H^AN"), adt("A08", "\rPD1||||||||||72^^^H"),
                                  adt("A24", "\rPID|2||72^^^H") + adt("A37", "\rPID|2||72^^^H")}) {
    expect_error(notes + link, Errc::invalid_config, "--similar-ids same");
    expect({notes, link}, {"71: a", "71: b"}, {.similar_ids = "same"});
  }
  for (const std::string& none : {adt("A17", "\rPID|2||72^^^H"), both("~999-99-9999^^^SSN"),
                                  both("||||||||||||||||||85^^^H")}) {
    expect({notes, none}, {"71: a", "72: b"});
  }
  std::string crowd;
  for (int i = 11; i < 20; ++i) crowd += mdm("T02", 1, "", "a", fmt::format("{}^^^H~12345^^^N", i));
  expect_error(crowd, Errc::invalid_config, "shared identifier");
}

TEST_F(HealthRecords, EveryLinkOfFhirJoinsOrAsks) {
  const std::string notes = reference("1", "a", "x") + reference("2", "b", "y");
  const auto both = [](View members) {
    return resource("Patient", "a", members) + resource("Patient", "b", members);
  };
  const std::string number = "'identifier':[{'system':'http://n','value':'4 85'}]";
  for (const std::string& link :
       {both(number), both("'link':[{'other':{'reference':'RelatedPerson/r'}}]"),
        resource("Patient", "b",
                 "'link':[{'type':'replaced-by','other':{'reference':'Patient/a'}}]"),
        resource("Patient", "a", number) +
            resource("Patient", "b",
                     "'link':[{'other':{'identifier':{'system':'http://n','value':'4 85'}}}]"),
        resource(
            "Person", "p",
            "'link':[{'target':{'reference':'Patient/a'}},{'target':{'reference':'Patient/b'}}]"),
        resource("Linkage", "",
                 "'item':[{'resource':{'reference':'Patient/a'}},{'resource':{'reference':'Patient/"
                 "b'}}]")}) {
    expect({notes, link}, {"a: x", "a: y"});
  }
  for (const std::string& link :
       {both("'identifier':[{'value':'485'}]"),
        both("'identifier':[{'system':'http://n/PayerMemberId','value':'485'}]"),
        resource("Patient", "a", number) +
            resource("Patient", "b", "'identifier':[{'system':'https://n/','value':'485'}]"),
        resource("Patient", "a", "'link':[{'other':{'reference':'http://h/Patient/b'}}]"),
        resource("Person", "p",
                 "'link':[{'target':{'reference':'Patient/a'}},{'target':{'reference':'Patient/"
                 "b'},'assurance':'level1'}]")}) {
    expect_error(notes + link, Errc::invalid_config, "--similar-ids same");
  }
  expect({notes, resource("Patient", "a", number),
          resource("Patient", "b", "'identifier':[{'system':'http://m','value':'4 85'}]")},
         {"a: x", "b: y"});
  expect({notes, both(number)}, {"a: x", "b: y"}, {.rules = "1"});
}

TEST_F(HealthRecords, ADocumentIsItsWholeIdentifier) {
  const Texts two{"7: a", "7: b"};
  expect({mdm("T02", 1, "D^RAD", "a"), mdm("T08", 2, "D^PATH", "b")}, two);
  expect({mdm("T02", 1, "D^X^1.2", "a"), mdm("T02", 2, "D^X^1.3", "b")}, two);
  expect({mdm("T02", 1, "D", "a"), mdm("T02", 2, "D", "b", "7", "WARD")}, two);
  expect({oru(1, "F", "5|") + obx("|", "a"), oru(2, "F", "|5") + obx("|", "b")}, two);
  expect({mdm("T02", 1, "D^RAD^1.2", "a"), mdm("T08", 2, "D", "b", "7", "WARD")}, {"7: b"});
  expect({mdm("T02", 1, "D", "a"), mdm("T10", 2, "E|D", "b", "7", "WARD")}, {"7: b"});
  expect({mdm("T02", 1, "D", "a"), mdm("T02", 2, "D", "b", "8"), mdm("T08", 3, "D", "c")},
         {"7: c", "8: b"});
  expect({reference("d", "7", "a"), deletion("DiagnosticReport/d")}, {"7: a"});
  expect({resource("Bundle", "",
                   "'entry':[{'fullUrl':'http://a/DocumentReference/d','resource':" +
                       reference("d", "7", "a") + "}]"),
          deletion("http://b/DocumentReference/d")},
         {"7: a"});
}

TEST_F(HealthRecords, WhatStrangersMayShareJoinsNobodyUnasked) {
  for (const std::string number :
       {"XXX-XX-4821", "***-**-4821", "4821", "000-00-4821", "111-11-1111", "123-45-6789"}) {
    const std::string rest = "^^^H||||||||||||||||" + number;
    const auto notes = mdm("T02", 1, "A", "a", "71" + rest) + mdm("T02", 1, "B", "b", "72" + rest);
    expect_error(notes, Errc::invalid_config, "--similar-ids same");
    expect({notes}, {"H|71: a", "H|72: b"}, {.similar_ids = "different"});
  }
  const View link = "'link':[{'other':{'reference':'#1'}}]";
  expect({reference("1", "a", "x"), reference("2", "b", "y"), resource("Patient", "a", link),
          resource("Patient", "b", link)},
         {"a: x", "b: y"}, {.similar_ids = "different"});
}

TEST_F(HealthRecords, AResultMayGainItsFillerNumberLater) {
  const std::string draft = oru(1, "P", "O1^EHR|") + obx("|", "a", "P");
  const std::string filled = oru(2, "F", "O1^EHR|S1^LAB") + obx("|", "b");
  expect({draft, filled}, {"7: b"});
  expect({draft, filled}, {"7: a", "7: b"}, {.rules = "1"});
  expect({draft, filled, oru(3, "C", "O1^EHR|") + obx("|", "c", "C")}, {"7: c"});
  expect({draft, filled, oru(3, "X", "O1^EHR|"), mdm("T02", 1, "E", "e")}, {"7: e"});
  expect({draft, filled, oru(3, "F", "O1^EHR|S2") + obx("|", "c")}, {"7: a", "7: b", "7: c"});
  expect({draft, oru(2, "F", "O1^EHR|S1", "8") + obx("|", "b")}, {"7: a", "8: b"});
}

TEST_F(HealthRecords, ALongFieldIsNotScannedAgainForEachLaterOne) {
  std::string segment = "OBX|1|TX|||a|" + std::string(400'000, 'u');
  for (int i = 0; i < 50'000; ++i) segment += "|b";
  EXPECT_EQ(in_files({oru(1, "F") + segment + '\r'}), Texts{"7: a"});
}

TEST_F(HealthRecords, StatusOutranksTheTimeOfSending) {
  for (const char* draft : {"P", "A", "R", "I", "S", "M"}) {
    expect({oru(1, "F") + obx("DX|", "a"), oru(2, draft) + obx("NOTE|", "b", "")}, {"7: a"});
  }
  expect({oru(1, "C") + obx("|", "a"), oru(2, "F") + obx("|", "b")}, {"7: a"});
  expect({oru(1, "") + obx("|", "a"), oru(2, "") + obx("|", "b", "P")}, {"7: a"});
  expect({mdm("T02", 1, "D|||||LA", "a"), mdm("T04", 2, "D|||||DO", "b")}, {"7: a"});
  expect({mdm("T02", 1, "D", "b"), mdm("T11", 2, "D", ""), mdm("T02", 3, "D", "b"),
          mdm("T02", 1, "E", "a")},
         {"7: a"});
  expect({oru(1, "F") + obx("|", "a"), oru(2, "P") + obx("|", "b")}, {"7: b"}, {.rules = "1"});
}

TEST_F(HealthRecords, ACorrectionChangesOnlyTheObservationsThatItNames) {
  const std::string report = oru(1, "F") + obx("G|", "a") + obx("G|", "b", "F", 2) +
                             obx("D|1", "c") + "NTE|1||n\r" + obx("D|2", "d");
  expect({report, oru(2, "C") + obx("D|1", "x", "C")}, {"7: a\nb\nx\nd"});
  expect({report, oru(2, "C") + obx("G|", "x", "C", 2)}, {"7: a\nx\nc\nn\nd"});
  expect({report, oru(2, "C") + obx("G|", "", "D"), oru(3, "C") + obx("D|2", "d", "W")},
         {"7: c\nn"});
  expect({report, oru(2, "F") + obx("G|", "", "W"), oru(3, "F") + obx("G|", "x")},
         {"7: x\nc\nn\nd"});
  expect({report, oru(2, "F") + obx("ADD|", "x")}, {"7: a\nb\nc\nn\nd\nx"});
  expect({report, oru(2, "C") + obx("G|", "a") + obx("D|1", "x", "C")}, {"7: a\nx"});
  expect({oru(1, "P") + obx("G|", "a", "P"), oru(2, "F") + obx("G|", "", "U")}, {"7: a"});
}

TEST_F(HealthRecords, EveryWithdrawalRemovesItsDocument) {
  const std::string hl7 = oru(1, "F", "O1|S1") + obx("|", "b") + mdm("T02", 1, "E", "a");
  for (const std::string& notice : {oru(2, "X"), oru(2, "X", "O1|"), oru(2, "X", "|S1", ""),
                                    message("ORU", 2, "7") + "ORC|OC\rOBR|1||S1|BX\r"}) {
    expect({hl7, notice}, {"7: a"});
  }
  for (const std::string& notice :
       {mdm("T11", 2, "D|E", ""), mdm("T03", 2, "D|||||||OB", ""), mdm("T09", 2, "F|D", "")}) {
    expect({mdm("T02", 1, "E", "a"), mdm("T06", 1, "D|E", "b"), notice}, {"7: a"});
  }
  const std::string fhir =
      reference("e", "7", "a") +
      reference("d", "7", "b",
                ",'meta':{'versionId':'3'},'identifier':[{'system':'s','value':'1'}]");
  for (const std::string& notice :
       {deletion("DocumentReference/d"), deletion("DocumentReference?identifier=s|1"),
        deletion("DocumentReference?_id=d"),
        resource("DocumentReference", "d", "'status':'entered-in-error'"),
        resource("DocumentReference", "d", "'docStatus':'deprecated'"),
        reference("d", "7", "%PDF-1", ",'meta':{'versionId':'4'}"),
        reference("f", "8", "%PDF-1",
                  ",'relatesTo':[{'code':{'coding':[{'code':'replaces'}]},'target':{'identifier':{'"
                  "system':'s','value':'1'}}}]")}) {
    expect({fhir, notice}, {"7: a"});
  }
  expect({fhir, deletion("DocumentReference/d", ",'response':{'etag':'W/2'}")}, {"7: a", "7: b"});
  expect({cda("1", "7", "a"), cda("2", "7", "b", "<setId root='9'/>"),
          cda("2", "7", "b", "<statusCode code='nullified'/>")},
         {"7: a"});
  expect({cda("1", "7", "a", "<setId root='9'/><versionNumber value='1'/>"),
          cda("2", "7", "b",
              "<setId root='9'/><versionNumber value='2'/><relatedDocument typeCode='APND'/>")},
         {"7: a", "7: b"});
}

TEST_F(HealthRecords, ADocumentMovesToItsPatient) {
  const std::string wrong = mdm("T02", 1, "D", "a");
  expect({wrong, mdm("T02", 2, "D", "a", "8")}, {"8: a"});
  expect({wrong, mdm("T02", 2, "D", "a", "8"), mdm("T11", 3, "D", "")}, {"8: a"});
  expect({wrong, mdm("T11", 2, "D", ""), mdm("T02", 3, "D", "b", "8")}, {"8: b"});
  expect({wrong, mdm("T08", 2, "D", "b", "8"), mdm("T08", 3, "D", "c")}, {"7: c"});
  expect({wrong, mdm("T06", 2, "D", "c"), mdm("T08", 3, "D", "b", "8")}, {"8: b", "8: c"});
  expect_error(wrong + mdm("T02", 1, "D", "a", "8"), Errc::invalid_config, "under two patients");
}

TEST_F(HealthRecords, ResultsKeepTheirNamesAndCharacters) {
  const std::string results =
      oru(1, "F") +
      "OBX|1|TX|G^Gross||Skin.\rOBX|2|CWE|D^Type||1^Ductal~2^Lobular\rOBX|3|SN|T^Titre||>^1^:^"
      "128\rOBX|4|NM|WBC||17|10^9/L||H\rOBX|5|ST|H^HER2||Negative\r";
  expect({results}, {"7: Gross: Skin.\nType: Ductal, Lobular\nTitre: >1:128\nWBC: 17 10^9/L "
                     "(H)\nHER2: Negative"});
  expect({results}, {"7: Skin.\nNegative"}, {.rules = "1"});
  for (const char* text : {"of ~5 mm (~ 2 %)", "Na 140 | K 4 | Cl 99", "a|b", "a & b^2"}) {
    expect({oru(1, "F") + obx("R^Report|", text)}, {std::string{"7: "} + text});
  }
  expect({oru(1, "F") + obx("A|", "Plan: ~1. Rest~2 days") + obx("B|", "a|b", "W")},
         {"7: Plan: \n1. Rest\n2 days"});
  const std::string report =
      resource("DiagnosticReport", "r",
               "'subject':{'reference':'Patient/"
               "7'},'conclusion':'Ill.','conclusionCode':[{'coding':[{'display':'Gout'}]}],"
               "'contained':[{'resourceType':'Observation','id':'c','code':{'text':'Clear'},'"
               "valueBoolean':false}],"
               "'result':[{'reference':'#c'},{'reference':'Observation/"
               "panel'},{'reference':'Observation/gone'},{'reference':'Observation/foreign'}]");
  expect(
      {report,
       resource("Observation", "panel",
                "'hasMember':[{'reference':'Observation/panel'},{'reference':'Observation/size'}]"),
       resource("Observation", "size", "'status':'preliminary','valueString':'pending'"),
       resource("Observation", "size",
                "'component':[{'code':{'text':'Size'},'valueQuantity':{'comparator':'<','value':1."
                "50,'unit':'mm'}}],'note':[{'text':'Small.'}]"),
       resource("Observation", "gone", "'valueString':'x'"), deletion("Observation/gone"),
       resource("Observation", "foreign", "'subject':{'reference':'Patient/8'},'valueString':'x'")},
      {"7: Clear: no\nSize: <1.50 mm\nSmall.\nIll.\nGout"});
}

TEST_F(HealthRecords, AStatusMayBeSpelledOut) {
  const std::string report = oru(1, "Final") + obx("D|", "a", "Final");
  expect({report, oru(2, "Preliminary") + obx("D|", "b", "")}, {"7: a"});
  expect({report, oru(2, "") + obx("D|", "b", "PRELIM")}, {"7: a"});
  expect({report, oru(2, "Canceled"), mdm("T02", 1, "E", "e")}, {"7: e"});
}

TEST_F(HealthRecords, AnOrcBelongsToItsObr) {
  for (const auto& [type, order] :
       {std::pair{"ORU^R01", "ORC|RE||S1\rOBR|1\r"}, std::pair{"OUL^R22", "OBR|1||S1\rORC|SC\r"}}) {
    const Texts both{message(type, 1, "7") + order + obx("D|", "a", "P"),
                     message(type, 2, "7") + order + obx("D|", "b")};
    expect(both, {"7: b"});
    expect(both, {"7: a", "7: b"}, {.rules = "1"});
  }
  expect({message("OUL^R22", 1, "7") + "OBR|1||S1\rORC|OC\r" + obx("|", "a") + "OBR|2||S2\r" +
          obx("|", "b")},
         {"7: b"});
}

TEST_F(HealthRecords, ASpecimenBelongsToTheOrderAfterIt) {
  const std::string head = message("OUL^R22", 1, "7"), specimen = "SPM|1\r" + obx("S|", "s");
  expect({head + specimen + "OBR|1||S1\r" + obx("D|", "a") + specimen + "OBR|2||S2\r" +
          obx("D|", "b")},
         {"7: s\na", "7: s\nb"});
  expect({head + "OBR|1||S1\r" + obx("D|", "a") + specimen}, {"7: a\ns"});
  expect({head + specimen}, {"7: s"});
}

TEST_F(HealthRecords, TheSegmentsOfASpecimenAreLimitedInSum) {
  std::string bytes = message("OUL^R22", 1, "7") + "SPM|1\r";
  const std::string segment = obx("S|", std::string(std::size_t{1} << 20, 's'));
  for (int i = 0; i < 128; ++i) bytes += segment;
  expect_error(bytes, Errc::limit_exceeded, "before an order take more than 128 MiB");
}

TEST_F(HealthRecords, ANarrativeMayHaveASegmentForEachLine) {
  expect({oru(1, "F") + "OBX|1|ST|&GDT|1|a|||A\rOBX|2|ST|&GDT|1|b|||A\rOBX|3|CE|&IMP|1|^c\r"},
         {"7: a\nb\nc"});
  expect({oru(1, "P") + obx("D|", "a", "P") + obx("D|", "b", "P", 2),
          oru(2, "F") + obx("D|", "", "U") + obx("D|", "", "U", 2)},
         {"7: a\nb"});
  const std::string report = oru(1, "F") + obx("R|1", "a") + obx("R|2", "b") + obx("R|3", "c");
  expect({report, oru(2, "C") + obx("R|1", "a", "C") + obx("R|2", "x", "C")}, {"7: a\nx"});
  const std::string part = obx("R|1", "x", "C") + obx("R|2", "y", "C");
  expect({report, oru(2, "C") + part, oru(3, "C") + part}, {"7: x\ny\nc"});
}

TEST_F(HealthRecords, AnIdThatSeveralPatientsUseMovesNothing) {
  const View first = "<setId root='9'/><versionNumber value='1'/>",
             second = "<setId root='9'/><versionNumber value='2'/>";
  const Texts all{"6: a", "7: b", "8: c"};
  expect({cda("1", "6", "a", first), cda("2", "7", "b", first), cda("3", "8", "c", second)}, all);
  expect({mdm("T02", 1, "D", "a", "6"), mdm("T02", 2, "D", "b"), mdm("T08", 3, "D", "c", "8")},
         all);
}

TEST_F(HealthRecords, AGoldenPatientJoinsThoseWhoAreMatchedWithIt) {
  const View golden =
      ",'extension':[{'url':'https://hapifhir.org/associated-patient-golden-resource/',"
      "'valueReference':{'reference':'Patient/g'}}]";
  const Texts notes{reference("1", "a", "x", golden), reference("2", "b", "y", golden)};
  expect(notes, {"a: x", "a: y"});
  expect(notes, {"a: x", "b: y"}, {.rules = "1"});
}

TEST_F(HealthRecords, AnObservationGivesItsAttachmentOrIsCounted) {
  const NoteFile file = notes_of(
      resource("DiagnosticReport", "r",
               "'subject':{'reference':'Patient/7'},"
               "'result':[{'reference':'1'},{'reference':'2'},{'reference':'3'}]") +
      resource("Observation", "1", "'code':{'text':'A'},'valueAttachment':{'url':'Binary/b'}") +
      resource("Observation", "2", "'code':{'text':'B'},'valueAttachment':{'data':'eQ=='}") +
      resource("Observation", "3", "'code':{'text':'C'}") +
      resource("Binary", "b", "'data':'eA=='"));
  EXPECT_EQ(file.notes.at(0).text, "A\nx\nB\ny");
  EXPECT_EQ(file.report.count_of("missing_results"), 1U);
}

TEST_F(HealthRecords, AnIncompleteExportIsReported) {
  const std::string note = reference("d", "7", "a"), hl7 = mdm("T02", 1, "D", "a"),
                    batch = "BHS|^~\\&\r" + hl7;
  const auto page = [&](const std::string& members) {
    return resource("Bundle", "", members + ",'entry':[{'resource':" + note + "}]");
  };
  const std::string
      first = page("'link':[{'relation':'next','url':'p2'}]"),
      second = page("'link':[{'relation':'self','url':'p2'},{'relation':'previous','url':'p1'}]");
  for (const std::string& bytes :
       {first, second, page("'total':2"), page("'meta':{'tag':[{'code':'SUBSETTED'}]}"),
        note + resource("OperationOutcome", "", "'issue':[{'severity':'error'}]"),
        note + resource("OperationOutcome", "", "'issue':[{'code':'suppressed'}]"), batch,
        batch + "BTS|2\r", hl7 + "DSC|k\r"}) {
    EXPECT_EQ(notes_of(bytes).report.count_of("incomplete_export"), 1U) << bytes;
  }
  for (const std::string& bytes : {second + first, page("'total':1"), batch + "BTS|1\r"}) {
    EXPECT_EQ(notes_of(bytes).report.count_of("incomplete_export"), 0U) << bytes;
  }
  write("bulk/a.ndjson", note);
  for (const std::size_t count : {1U, 2U}) {
    write("bulk/manifest.json",
          fmt::format(R"({{"output":[{{"type":"DocumentReference","count":{}}}],"error":[]}})",
                      count));
    EXPECT_EQ(value_of(read_notes(folder() / "bulk")).report.count_of("incomplete_export"),
              count - 1);
  }
}

}  // namespace
}  // namespace hippocrypt::notes
