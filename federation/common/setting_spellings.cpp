#include "federation/common/setting_spellings.hpp"

#include <algorithm>
#include <set>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "model/lora/lora_config.hpp"

namespace hippocrypt::federation {
namespace {

std::uint32_t stored_count(const std::vector<Setting>& settings, const char* key) {
  const auto found = std::ranges::find(settings, key, &Setting::key);
  return found == settings.end() ? 0 : parse_number<std::uint32_t>(found->value).value_or(0);
}

bool trains_lora(const std::vector<Setting>& settings) {
  FederationConfig config;
  config.run.rounds = stored_count(settings, "run.rounds");
  config.head.layer = stored_count(settings, "head.layer");
  config.head.rounds = stored_count(settings, "head.rounds");
  config.head.output_tokens = stored_count(settings, "head.output_tokens");
  return config.trains_lora();
}

/// Returns the matrices that a list of targets names. Their order has no effect.
std::set<std::string_view> named_matrices(std::string_view targets) {
  std::set<std::string_view> matrices;
  while (!targets.empty()) matrices.insert(model::short_target_name(cut_at(targets, ',')));
  return matrices;
}

bool means_the_same(const Setting& one, const std::string& other, const std::vector<Setting>& run) {
  if (one.key == "adapter.targets")
    return !trains_lora(run) || named_matrices(one.value) == named_matrices(other);
  const auto number = parse_number<double>(one.value);
  return number && number == parse_number<double>(other) && is_real_number(one.key);
}

}  // namespace

void adopt_spellings(const std::vector<Setting>& began, std::vector<Setting>& now) {
  for (std::size_t i = 0; i < began.size() && i < now.size(); ++i) {
    if (began[i].key != now[i].key || began[i].value == now[i].value) continue;
    if (means_the_same(began[i], now[i].value, began)) now[i].value = began[i].value;
  }
}

}  // namespace hippocrypt::federation
