// A random history of links and versions gives its last state, in any order and in any files.

#include "tests/notes/health_records.hpp"

namespace hippocrypt::notes {
namespace {

class HealthHistory : public HealthRecords {
 protected:
  enum class Format : std::uint8_t { fhir, mdm, oru, cda };
  static constexpr std::size_t people = 5;

  struct Version {
    std::string id, patient, text;
    int number = 1;
    std::string replaced = {};
    bool is_withdrawn = false;
  };

  /// Each person has three IDs, of which the first names them.
  static std::string id_of(std::size_t person, std::size_t which) {
    return fmt::format("{}{}", person + 1, which);
  }

  std::string link(const std::string& a, const std::string& b) {
    if (format_ == Format::cda) return cda("", a, "", "", "<id root='1.2' extension='" + b + "'/>");
    if (format_ != Format::fhir)
      return draw(2) == 0 ? message("ADT^A40", 1, a + "\rMRG|" + b)
                          : message("ADT^A24", 1, a + "\rPID|2||" + b);
    if (draw(2) == 0)
      return resource("Patient", a, "'link':[{'other':{'reference':'Patient/" + b + "'}}]");
    const std::string number = "'identifier':[{'system':'n','value':'" + a + b + "'}]";
    return resource("Patient", a, number) + resource("Patient", b, number);
  }

  std::string record(const Version& v) const {
    if (format_ == Format::mdm) {
      const char* event = v.is_withdrawn        ? "T11"
                          : !v.replaced.empty() ? "T10"
                          : v.number > 1        ? "T08"
                                                : "T02";
      return mdm(event, v.number, v.id + '|' + v.replaced, v.text, v.patient);
    }
    if (format_ == Format::oru) {
      const char* status = v.is_withdrawn ? "X" : v.number > 1 ? "C" : "F";
      return oru(v.number, status, '|' + v.id, v.patient) + obx("D|", v.text, status) +
             (v.number > 1 ? ""
                           : obx("G|", "kept") + oru(28, "P", '|' + v.id, v.patient) +
                                 obx("D|", "pending", "P"));
    }
    if (format_ == Format::cda) {
      return cda(fmt::format("{}.{}", v.id, v.number), v.patient, v.text,
                 fmt::format("<setId root='{}'/><versionNumber value='{}'/><statusCode "
                             "code='{}'/><relatedDocument typeCode='RPLC'><parentDocument><id "
                             "root='{}.{}'/></parentDocument></relatedDocument>",
                             v.id, v.number, v.is_withdrawn ? "nullified" : "completed", v.replaced,
                             v.number - 1));
    }
    if (v.is_withdrawn) return deletion("DocumentReference/" + v.id);
    return reference(v.id, v.patient, v.text,
                     fmt::format(",'meta':{{'versionId':'{}'}},'relatesTo':[{{'code':'replaces','"
                                 "target':{{'reference':'{}'}}}}]",
                                 v.number, v.replaced));
  }

  /// Writes a document, which is then edited, moved, replaced or withdrawn `changes` times.
  void add_document(std::size_t person, std::size_t changes) {
    Version now{fmt::format("d{}", records_.size()), id_of(person, 0),
                fmt::format("t{}", records_.size())};
    records_.push_back(record(now));
    for (; changes > 0 && !now.is_withdrawn; --changes) {
      const std::size_t change = draw(6);
      if (change < 2) person = draw(people);
      now = {now.id, id_of(person, draw(3)), now.text + 'x', now.number + 1, "", change == 5};
      if (change % 3 == 0 && format_ != Format::oru)
        now.replaced = std::exchange(now.id, now.id + 'r');
      records_.insert(records_.end(), 1 + draw(2), record(now));
    }
    if (!now.is_withdrawn)
      expected_.push_back(id_of(person, 0) + ": " + now.text +
                          (format_ == Format::oru ? "\nkept" : ""));
  }

  Texts shuffled_files() {
    Texts files;
    for (std::size_t left = records_.size(); left > 0; --left) {
      std::swap(records_[left - 1], records_[draw(left)]);
      if (files.empty() || format_ == Format::cda || draw(12) == 0) files.emplace_back();
      files.back() += records_[left - 1];
    }
    return files;
  }

  Format format_ = Format::fhir;
  Texts records_, expected_;
};

TEST_F(HealthHistory, AnyOrderAndSplitGivesTheSamePatientsAndTexts) {
  for (int round = 0; round < 40; ++round) {
    format_ = static_cast<Format>(round % 4);
    records_ = expected_ = {};
    for (std::size_t person = 0; person < people; ++person) {
      for (const std::size_t which : {1U, 2U})
        records_.push_back(link(id_of(person, which), id_of(person, draw(which))));
      add_document(person, 0);
      add_document(person, 1 + draw(5));
    }
    std::ranges::sort(expected_);
    for (int order = 0; order < 3; ++order)
      ASSERT_EQ(in_files(shuffled_files()), expected_) << round;
  }
}

}  // namespace
}  // namespace hippocrypt::notes
