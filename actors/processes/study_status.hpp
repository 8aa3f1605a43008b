#pragma once
// What an aggregator tells its operator and the hospitals about a run. It depends on no notes.

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::actors {

inline constexpr const char* study_status_file = "status.json";
inline constexpr std::size_t max_study_status_bytes = std::size_t{4} << 20;

/// `done` has the final adapter. `expired` also stands for a certificate that is not valid yet.
enum class MemberState : std::uint8_t { awaited, connected, done, revoked, expired };
const char* to_string(MemberState state);

struct MemberStatus {
  std::string name;
  MemberState state = MemberState::awaited;
  std::int64_t since = 0;  ///< Unix time in seconds
};

struct StudyStatus {
  std::string run;
  std::uint32_t rounds = 0, rounds_planned = 0;
  std::vector<MemberStatus> hospitals = {};
  std::string settings = {};  ///< the TOML that the aggregator offers to the hospitals
  std::string origin = {};    ///< the document of its StudyOrigin; an earlier release has none
};

std::string encode_study_status(const StudyStatus& status);
/// Errors: malformed, unsupported (another version).
Result<StudyStatus> decode_study_status(std::string_view text);
/// Errors: those of read_text_file and decode_study_status.
Result<StudyStatus> load_study_status(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::actors
