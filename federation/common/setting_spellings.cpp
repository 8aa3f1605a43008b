#include "federation/common/setting_spellings.hpp"

#include <algorithm>
#include <set>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "model/lora/lora_config.hpp"

namespace hippocrypt::federation {
namespace {

/// Returns the matrices that a list of targets names. Their order has no effect.
std::set<std::string_view> named_matrices(std::string_view targets) {
  std::set<std::string_view> matrices;
  while (!targets.empty()) matrices.insert(model::short_target_name(cut_at(targets, ',')));
  return matrices;
}

bool means_the_same(const Setting& one, const std::string& other) {
  if (one.key == "adapter.targets") return named_matrices(one.value) == named_matrices(other);
  const auto number = parse_number<double>(one.value);
  return number && number == parse_number<double>(other) && is_real_number(one.key);
}

}  // namespace

void adopt_spellings(const std::vector<Setting>& began, std::vector<Setting>& now) {
  for (std::size_t i = 0; i < began.size() && i < now.size(); ++i) {
    if (began[i].key != now[i].key || began[i].value == now[i].value) continue;
    if (means_the_same(began[i], now[i].value)) now[i].value = began[i].value;
  }
}

}  // namespace hippocrypt::federation
