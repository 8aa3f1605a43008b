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
    if (json.contains("uncounted_rounds"))
      json["uncounted_rounds"].get_to(stored.uncounted_.emplace());
    return stored;
  });
}

Result<std::optional<StepAllowance>> StepAllowance::open(const std::filesystem::path& folder,
                                                         bool is_begun) {
  HIPPOCRYPT_TRY(auto allowance, load(folder));
  if (allowance || is_begun) return allowance;
  allowance.emplace().file_ = folder / allowance_file;
  allowance->uncounted_.emplace();
  std::error_code ignored;  // save() reports it.
  std::filesystem::create_directories(folder, ignored);
  HIPPOCRYPT_TRY_VOID(allowance->save());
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
  if (round > 0 && uncounted_) next.uncounted_->insert(round);
  HIPPOCRYPT_TRY_VOID(next.save());
  *this = std::move(next);
  return {};
}

Status StepAllowance::count(std::uint32_t round) {
  return uncounted_ && uncounted_->erase(round) > 0 ? save() : Status{};
}

Status StepAllowance::save() const {
  nlohmann::json document{{"version", allowance_format.version},
                          {"next_step", next_step_},
                          {"repeats_left", repeats_left_}};
  if (uncounted_) document["uncounted_rounds"] = *uncounted_;
  return write_file_atomically(file_, as_bytes(document.dump() + '\n'), Readers::owner);
}

}  // namespace hippocrypt::federation
