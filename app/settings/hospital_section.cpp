#include <algorithm>

#include "app/settings/section_reader.hpp"
#include "app/settings/sections.hpp"
#include "base/file.hpp"
#include "federation/common/upload_marks.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* how_to_write =
    "write one [[hospital]] section with a name and a notes file for each hospital, or a "
    "[[group]] of simulated ones";

void check_public_key(SectionReader& reader, const std::string& key,
                      const std::vector<federation::HospitalConfig>& before) {
  if (key.empty()) return;
  if (key.size() != 64 || key.find_first_not_of("0123456789abcdef") != std::string::npos) {
    reader.complain("public_key",
                    "must be 64 hexadecimal digits in lower case, as `hippocrypt provision show` "
                    "prints them for the hospital's certificate");
  } else if (std::ranges::count(before, key, &federation::HospitalConfig::public_key) > 0) {
    reader.complain("public_key",
                    "another hospital has the same key; every hospital needs its own");
  }
}

Result<federation::HospitalConfig> read_hospital(
    const Document& document, std::size_t position, const Elsewhere& elsewhere,
    const std::vector<federation::HospitalConfig>& before) {
  federation::HospitalConfig config;
  SectionReader reader{document, "hospital." + std::to_string(position)};
  reader.read(settings_of(config));
  const auto same_name = [&](const federation::HospitalConfig& other) {
    return other.name == config.name;
  };
  const auto twin = std::find_if(before.begin(), before.end(), same_name);
  if (twin != before.end()) {
    reader.complain("name", "hospital." + std::to_string(twin - before.begin()) +
                                " has the same name; every hospital needs its own");
  }
  const std::string& shown = config.title.empty() ? config.name : config.title;
  for (const auto& other : before) {
    const bool is_taken = shown == other.title || (!config.title.empty() && shown == other.name);
    if (!is_taken) continue;
    reader.complain(config.title.empty() ? "name" : "title",
                    "is what reports call " + other.name + "; every hospital needs its own");
  }
  check_public_key(reader, config.public_key, before);
  const auto& supplied = elsewhere.notes_of;
  const bool needs_notes = !elsewhere.all_notes && std::find(supplied.begin(), supplied.end(),
                                                             config.name) == supplied.end();
  if (needs_notes) {
    reader.require(
        "notes",
        "the hospital's notes, for example a CSV file; in a real federation the hospital's own "
        "site.toml names them, and you give that file to 'join', 'preflight' or 'plan'");
  }
  if (needs_notes && reader.has("notes") && !is_there(config.notes)) {
    const char* advice = federation::is_missing_upload(config.notes)
                             ? federation::missing_upload_advice
                             : "give the hospital's notes, for example a CSV file";
    reader.complain("notes", "there is no file or folder " + config.notes.string() + "; " + advice);
  }
  HIPPOCRYPT_TRY_VOID(reader.finish());
  return config;
}

}  // namespace

Result<std::vector<federation::HospitalConfig>> read_hospitals(const Document& document,
                                                               const Elsewhere& elsewhere) {
  const toml::node* node = document.find("hospital");
  if (node == nullptr && document.find("group") != nullptr) {
    return std::vector<federation::HospitalConfig>{};
  }
  if (node == nullptr) return document.problem("hospital", std::string{"missing: "} + how_to_write);
  const toml::array* array = node->as_array();
  if (array == nullptr)
    return document.problem("hospital",
                            "must be a list, not " + kind_text(*node) + ": " + how_to_write);
  if (array->empty())
    return document.problem("hospital", std::string{"the list is empty: "} + how_to_write);
  if (array->size() > federation::most_hospitals)
    return document.problem("hospital", "at most " + std::to_string(federation::most_hospitals) +
                                            " hospitals can take part");
  std::vector<federation::HospitalConfig> hospitals;
  for (std::size_t i = 0; i < array->size(); ++i) {
    HIPPOCRYPT_TRY(federation::HospitalConfig hospital,
                   read_hospital(document, i, elsewhere, hospitals));
    hospitals.push_back(std::move(hospital));
  }
  return hospitals;
}

}  // namespace hippocrypt::app
