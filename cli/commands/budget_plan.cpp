// What a training would cost, before there is any: every accountant's epsilon of planned steps.

#include <fmt/format.h>

#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>

#include "app/common/quantities.hpp"
#include "base/text_table.hpp"
#include "cli/commands/budget.hpp"
#include "cli/support/output.hpp"
#include "privacy/accounting/amplification.hpp"
#include "privacy/accounting/budget_accountant.hpp"
#include "privacy/accounting/calibration.hpp"

namespace hippocrypt::cli {
namespace {

using nlohmann::ordered_json;
using privacy::SampledGaussian;

constexpr double most_planned_steps = 1e15;
constexpr const char* assumptions =
    "assumed: Poisson sampling of secret batches, each unit's gradient clipped to C, noise of "
    "sigma C on the\n"
    "sum, data sets that differ by one unit, (q, sigma, steps) fixed in advance. For fixed or\n"
    "shuffled batches, only the last line of the table can be shown to hold.\n";

Error bad(const char* flag, const char* allowed) {
  return {Errc::invalid_config, fmt::format("--plan needs {}: {}", flag, allowed)};
}

Status check(const PlanQuestion& question) {
  const auto inside = [](const std::optional<double>& value, double low, double high) {
    return value.has_value() && *value > low && *value <= high;
  };
  if (!inside(question.sampling_rate, 0.0, 1.0)) {
    return bad("--sampling-rate", "a number above 0 and at most 1");
  }
  if (!question.steps.has_value() || *question.steps == 0 ||
      static_cast<double>(*question.steps) > most_planned_steps) {
    return bad("--steps", "1 to 1e15");
  }
  if (!(question.delta > 0.0 && question.delta < 1.0)) {
    return bad("--delta", "a number above 0 and below 1");
  }
  const bool has_target = question.target_epsilon.has_value();
  if (has_target && !inside(question.target_epsilon, 0.0, 1e6)) {
    return bad("--target-epsilon", "a number above 0 and at most 1e6");
  }
  if (!question.noise_multiplier.has_value() && has_target) return {};
  if (!inside(question.noise_multiplier, 0.0, 1e9)) {
    return bad("--noise-multiplier",
               "a number above 0 and at most 1e9, or a --target-epsilon to "
               "find it for");
  }
  return {};
}

std::string figure(double value) { return epsilon_text(value, 6); }

/// Returns the table of every accountant's epsilon, and adds the same figures to `document`.
std::string describe_plan(const SampledGaussian& event, double delta, ordered_json& document) {
  privacy::BudgetAccountant account;
  account.add(event);
  const privacy::SpentEpsilon spent = account.spent(delta);
  const auto refined = privacy::rdp_epsilon_refined({&event, 1}, delta);
  const auto classic = privacy::rdp_epsilon_classic({&event, 1}, delta);
  const auto bound = privacy::epsilon_without_amplification({&event, 1}, delta);
  const double unamplified = bound ? *bound : std::numeric_limits<double>::infinity();
  const auto remarks = privacy::remarks(spent, event.steps, delta);
  document.update({{"q", event.sampling_rate},
                   {"sigma", event.noise_multiplier},
                   {"steps", event.steps},
                   {"delta", delta},
                   {"epsilon", spent.epsilon},
                   {"epsilon_rdp", spent.rdp.epsilon},
                   {"rdp_order", spent.rdp.order},
                   {"epsilon_rdp_any_order", refined.epsilon},
                   {"epsilon_rdp_classic", classic.epsilon},
                   {"epsilon_pld", or_null(spent.pld)},
                   {"epsilon_without_amplification", unamplified},
                   {"remarks", remarks}});

  std::string text = fmt::format("q {:g}, sigma {:.9g}, {} steps, delta {:g}\n",
                                 event.sampling_rate, event.noise_multiplier, event.steps, delta);
  TextTable table{{{"accountant"}, {"epsilon", Align::right}, {"how"}}};
  table.add_row({"PLD", spent.pld.has_value() ? figure(*spent.pld) : std::string{"-"},
                 "tight; connect-the-dots, both directions composed, an upper bound"});
  table.add_row(
      {"RDP", figure(spent.rdp.epsilon),
       fmt::format("on Opacus' orders, best {:g}; improved conversion", spent.rdp.order)});
  table.add_row(
      {"RDP, any order", figure(refined.epsilon), fmt::format("best {:.3f}", refined.order)});
  table.add_row(
      {"RDP, classic", figure(classic.epsilon), "the conversion of older papers, for comparison"});
  table.add_row({"not amplified", figure(unamplified),
                 "each unit used once in 1/q steps, as in shuffled epochs"});
  text += table.str();
  for (const auto& remark : remarks) text += remark + '\n';
  return text;
}

}  // namespace

Status show_plan(const PlanQuestion& question, bool as_json) {
  HIPPOCRYPT_TRY_VOID(check(question));
  ordered_json document;
  std::string text;
  if (question.noise_multiplier.has_value()) {
    const SampledGaussian event{*question.sampling_rate, *question.noise_multiplier,
                                *question.steps};
    text = describe_plan(event, question.delta, document);
    if (question.target_epsilon.has_value()) {
      const std::uint64_t fit = privacy::steps_for(event, *question.target_epsilon, question.delta);
      document["steps_that_fit"] = fit;
      text += fmt::format("{} steps fit epsilon {:g}\n", fit, *question.target_epsilon);
    }
  }
  if (question.target_epsilon.has_value()) {
    const privacy::NoiseTarget target{*question.target_epsilon, question.delta,
                                      *question.sampling_rate, *question.steps};
    HIPPOCRYPT_TRY(const double sigma,
                   privacy::noise_multiplier_for(target, privacy::Accountant::smaller));
    document["target_epsilon"] = target.epsilon;
    document["sigma_needed"] = sigma;
    if (!question.noise_multiplier.has_value()) {
      text = describe_plan({target.sampling_rate, sigma, target.steps}, target.delta, document);
    }
    text += fmt::format("{} steps need sigma {:.6g} for epsilon {:g}\n", target.steps, sigma,
                        target.epsilon);
  }
  document["relation"] = "add_remove";
  document["sampler"] = "poisson";
  print_either(as_json, document, text + assumptions);
  return {};
}

}  // namespace hippocrypt::cli
