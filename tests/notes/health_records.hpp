#pragma once
// Writes short records of HL7 v2, FHIR and CDA for the tests of identity and versions.

#include <fmt/ranges.h>

#include <algorithm>

#include "tests/notes/health_files.hpp"

namespace hippocrypt::notes {

class HealthRecords : public HealthFiles {
 protected:
  using View = std::string_view;

  static std::string message(View type, int day, View patient, View sender = "LAB") {
    return fmt::format("MSH|^~\\&|{}|H|||202401{:02}||{}|m|P|2.5\rPID|1||{}\r", sender, day, type,
                       patient);
  }
  /// `name` is OBX-3 and OBX-4.
  static std::string obx(View name, View text, View status = "F", int number = 1) {
    return fmt::format("OBX|{}|TX|{}|{}||||||{}\r", number, name, text, status);
  }
  static std::string oru(int day, View status, View numbers = "|S1", View patient = "7",
                         View sender = "LAB") {
    return message("ORU^R01", day, patient, sender) +
           fmt::format("OBR|1|{}|BX{:|>21}{}\r", numbers, "", status);
  }
  /// `numbers` begins at TXA-12.
  static std::string mdm(const std::string& event, int day, View numbers, View text,
                         View patient = "7", View sender = "LAB") {
    return message("MDM^" + event, day, patient, sender) +
           fmt::format("TXA|1|||||||||||{}\r", numbers) + (text.empty() ? "" : obx("|", text));
  }

  /// `members` has single quotation marks.
  static std::string resource(View type, View id, View members) {
    std::string json = fmt::format("{{'resourceType':'{}','id':'{}',{}}}\n", type, id, members);
    std::ranges::replace(json, '\'', '"');
    return json;
  }
  static std::string reference(View id, View patient, View text, View more = "") {
    return resource(
        "DocumentReference", id,
        fmt::format(
            "'subject':{{'reference':'Patient/{}'}},'content':[{{'attachment':{{'data':'{}'}}}}]{}",
            patient, in_base64(text), more));
  }
  static std::string deletion(const std::string& url, const std::string& more = "") {
    return resource("Bundle", "",
                    "'entry':[{'request':{'method':'DELETE','url':'" + url + "'}" + more + "}]");
  }

  static std::string cda(View id, View patient, View text, View header = "", View other_id = "") {
    return fmt::format(
        "<ClinicalDocument><id root='{}'/>{}<recordTarget><patientRole><id root='1.2' "
        "extension='{}'/>{}</patientRole></recordTarget><section><text>{}</text></section></"
        "ClinicalDocument>",
        id, header, patient, other_id, text);
  }

  /// Returns the sorted notes of a new folder with these files, or the error.
  Texts in_files(const Texts& files, const ReadOptions& options = {}) {
    std::filesystem::remove_all(folder() / "export");
    for (std::size_t i = 0; i < files.size(); ++i) write(fmt::format("export/{}", i), files[i]);
    const auto file = read_notes(folder() / "export", options);
    if (!file) return {file.error().detail};
    Texts all;
    for (const Note& note : file->notes) all.push_back(note.patient_id + ": " + note.text);
    std::ranges::sort(all);
    return all;
  }

  /// Expects the same notes from the records in their order and in reverse.
  void expect(const Texts& records, const Texts& notes, const ReadOptions& options = {}) {
    SCOPED_TRACE(fmt::format("{}", records));
    EXPECT_EQ(in_files(records, options), notes);
    EXPECT_EQ(in_files({records.rbegin(), records.rend()}, options), notes);
  }
};

}  // namespace hippocrypt::notes
