#include "federation/client/state/step_allowance.hpp"

#include <nlohmann/json.hpp>

#include "base/file.hpp"
#include "federation/common/versioned_json.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::federation {
namespace {

constexpr const char* allowance_file = "allowance.state";
constexpr JsonFormat allowance_format{
    1, 1U << 20, 3, " is damaged, so the run cannot keep to its epsilon; start a new run"};

}  // namespace

Result<std::optional<StepAllowance>> StepAllowance::load(const std::filesystem::path& folder) {
  return load_json(folder / allowance_file, allowance_format, [&](const nlohmann::json& json) {
    const auto &next = json.at("next_step"), &left = json.at("repeats_left");
    require_json(next.is_number_unsigned() && left.is_number_unsigned());
    StepAllowance stored;
    stored.file_ = folder / allowance_file;
    stored.next_step_ = next.get<std::uint64_t>();
    stored.repeats_left_ = left.get<std::uint64_t>();
    require_json(stored.repeats_left_ <= spare_steps);
    stored.uncounted_ = json.value("uncounted_rounds", stored.uncounted_);
    return stored;
  });
}

Result<StepAllowance> StepAllowance::open(const std::filesystem::path& folder, bool is_begun) {
  HIPPOCRYPT_TRY(auto stored, load(folder));
  if (stored) return std::move(*stored);
  StepAllowance allowance;
  allowance.file_ = folder / allowance_file;
  if (is_begun) {
    return Error{Errc::not_found, allowance.file_.string() +
                                      " is missing, so the run cannot keep to its epsilon; restore "
                                      "the file, or end the run with `hippocrypt finish`"};
  }
  std::error_code ignored;  // save() reports it.
  std::filesystem::create_directories(folder, ignored);
  HIPPOCRYPT_TRY_VOID(allowance.save());
  return allowance;
}

Status StepAllowance::take(std::uint64_t step, std::uint32_t round) {
  HIPPOCRYPT_CHECK(forfeited_from(step) == 0);
  StepAllowance next = *this;
  if (step < next_step_) {
    --next.repeats_left_;
  } else {
    next.next_step_ = step + 1;
  }
  if (round > 0) next.uncounted_.insert(round);
  HIPPOCRYPT_TRY_VOID(next.save());
  *this = std::move(next);
  return {};
}

Status StepAllowance::count(std::uint32_t round) {
  return uncounted_.erase(round) > 0 ? save() : Status{};
}

Status StepAllowance::save() const {
  const nlohmann::json document{{"version", allowance_format.version},
                                {"next_step", next_step_},
                                {"repeats_left", repeats_left_},
                                {"uncounted_rounds", uncounted_}};
  return write_file_atomically(file_, as_bytes(document.dump() + '\n'), Readers::owner);
}

}  // namespace hippocrypt::federation
