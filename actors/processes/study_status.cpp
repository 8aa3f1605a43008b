#include "actors/processes/study_status.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "base/file.hpp"
#include "base/plain_name.hpp"
#include "federation/common/versioned_json.hpp"

namespace hippocrypt::actors {
namespace {

constexpr federation::JsonFormat study_status_format{1, max_study_status_bytes, 8,
                                                     " is damaged; restart the aggregator"};
constexpr std::array member_states{"awaited", "connected", "done", "revoked", "expired"};

/// Throws for any other kind of number, which a cast could not represent.
std::uint64_t count_at(const nlohmann::json& object, const char* key) {
  return object.at(key).get_ref<const nlohmann::json::number_unsigned_t&>();
}

StudyStatus status_of(const nlohmann::json& json) {
  StudyStatus status{json.at("run").get<std::string>(),
                     static_cast<std::uint32_t>(count_at(json, "rounds")),
                     static_cast<std::uint32_t>(count_at(json, "rounds_planned"))};
  federation::require_json(is_plain_name(status.run));
  json.at("settings").get_to(status.settings);
  status.origin = json.value("origin", "");
  for (const auto& entry : json.at("hospitals")) {
    const auto name = entry.at("name").get<std::string>();
    const auto* state = std::ranges::find(member_states, entry.at("state").get<std::string>());
    federation::require_json(state != member_states.end() && is_plain_name(name));
    status.hospitals.push_back({name, static_cast<MemberState>(state - member_states.begin()),
                                static_cast<std::int64_t>(count_at(entry, "since"))});
  }
  return status;
}

}  // namespace

const char* to_string(MemberState state) {
  return member_states.at(static_cast<std::size_t>(state));
}

std::string encode_study_status(const StudyStatus& status) {
  auto hospitals = nlohmann::json::array();
  for (const MemberStatus& each : status.hospitals) {
    hospitals.push_back(
        {{"name", each.name}, {"state", to_string(each.state)}, {"since", each.since}});
  }
  const nlohmann::json json{{"version", study_status_format.version},
                            {"run", status.run},
                            {"rounds", status.rounds},
                            {"rounds_planned", status.rounds_planned},
                            {"hospitals", hospitals},
                            {"settings", status.settings},
                            {"origin", status.origin}};
  return json.dump(1, ' ', false, nlohmann::json::error_handler_t::replace) + '\n';
}

Result<StudyStatus> decode_study_status(std::string_view text) {
  return decode_json(text, "the aggregator's status", study_status_format, status_of);
}

Result<StudyStatus> load_study_status(const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(const auto text,
                 read_text_file(run_folder / study_status_file, max_study_status_bytes));
  return decode_study_status(text);
}

}  // namespace hippocrypt::actors
