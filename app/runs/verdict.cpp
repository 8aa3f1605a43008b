#include "app/runs/verdict.hpp"

#include "base/file.hpp"
#include "base/format_version.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::uint64_t verdict_version = 1;
constexpr std::size_t most_verdict_bytes = 16U << 10;

}  // namespace

nlohmann::ordered_json verdict_json(const Verdict& verdict) {
  return {{"outcome", verdict.outcome},
          {"measure", verdict.measure},
          {"before", verdict.before},
          {"after", verdict.after},
          {"notes", verdict.notes},
          {"sentence", verdict.sentence},
          {"likely_cause", verdict.likely_cause},
          {"evaluation", verdict.evaluation}};
}

Status save_verdict(const std::filesystem::path& run_folder, const Verdict& verdict) {
  nlohmann::ordered_json json{{"version", verdict_version}};
  json.update(verdict_json(verdict));
  const auto text = json.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
  return write_file_atomically(run_folder / verdict_file, as_bytes(text), Readers::owner);
}

Result<std::optional<Verdict>> load_verdict(const std::filesystem::path& run_folder) {
  const auto file = run_folder / verdict_file;
  if (!is_there(file)) return std::optional<Verdict>{};
  HIPPOCRYPT_TRY(const auto text, read_text_file(file, most_verdict_bytes));
  try {
    const auto json = nlohmann::json::parse(text);
    HIPPOCRYPT_TRY_VOID(check_version(file.string(), json.at("version"), verdict_version));
    return std::optional{Verdict{json.at("outcome"), json.at("measure"), json.at("before"),
                                 json.at("after"), json.at("notes"), json.at("sentence"),
                                 json.at("likely_cause"), json.at("evaluation")}};
  } catch (const nlohmann::json::exception& error) {
    return Error{Errc::malformed, file.string() + ": " + error.what() + "; delete the file"};
  }
}

std::string verdict_sentence(const std::filesystem::path& run_folder) {
  const auto verdict = load_verdict(run_folder);
  return verdict && *verdict ? (*verdict)->sentence : std::string{};
}

}  // namespace hippocrypt::app
