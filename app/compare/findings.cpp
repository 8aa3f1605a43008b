#include "app/compare/findings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cmath>
#include <set>

#include "app/common/text_wrap.hpp"
#include "app/compare/statistics.hpp"
#include "base/text_table.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/common/collusion_fields.hpp"
#include "privacy/statement/spending.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::app::compare {
namespace {

using Json = nlohmann::ordered_json;

/// Returns the second epsilon of all steps that the arm's settings allow.
std::optional<privacy::Collusion> arm_collusion(const Arm& arm) {
  if (arm.hospitals != Hospitals::federated || !arm.config.shares_noise()) return std::nullopt;
  return planned_statement(arm.config).collusion;
}

std::string number_text(const Measure& measure, double value) {
  if (measure.kind == MeasureKind::epsilon && std::isfinite(value))
    return privacy::spent_cell({value}, measure.digits);
  constexpr double rounding_error = 1e-12;
  const double scaled = value * measure.scale, size = std::abs(scaled);
  const bool would_vanish = size > rounding_error && size < std::pow(10.0, -measure.digits) / 2;
  return would_vanish ? fmt::format("{:.0e}", scaled)
                      : fmt::format("{:.{}f}", scaled, measure.digits);
}

std::string estimate_text(const Measure& measure, const Estimate& value) {
  return number_text(measure, value.mean) + " ± " + number_text(measure, value.margin);
}

void add_test(const Measure& measure, const PairedTest& test, std::vector<std::string>& cells) {
  const bool is_higher = test.difference.mean > 0;
  const bool is_more_better =
      measure.kind == MeasureKind::f1 || measure.kind == MeasureKind::accuracy;
  cells.push_back((is_higher ? "+" : "") + estimate_text(measure, test.difference));
  cells.push_back(test.p < 0.001 ? "< 0.001" : fmt::format("{:.3f}", test.p));
  if (test.differs()) {
    cells.emplace_back(is_higher == is_more_better ? "better" : "worse");
  } else if (test.detectable > 0) {
    cells.push_back("unclear; the test needs a difference of " +
                    number_text(measure, test.detectable));
  } else {
    cells.emplace_back(test.difference.mean == 0 ? "equal" : "unclear");
  }
}

bool is_tested(const MeasureValues& taken) {
  return taken.measure.is_random() && taken.values.front().size() > 1;
}

Json estimate_json(const Estimate& value) {
  return {{"mean", value.mean},
          {"low", value.mean - value.margin},
          {"high", value.mean + value.margin},
          {"spread", value.spread}};
}

Json measure_json(const MeasureValues& taken, std::size_t arm) {
  Json out = estimate_json(estimate(taken.values[arm]));
  if (taken.values[arm].size() == 1) out["low"] = out["high"] = out["spread"] = nullptr;
  out["values"] = taken.values[arm];
  if (taken.measure.is_quality()) out["before"] = taken.before[arm];
  if (arm == 0 || !is_tested(taken)) return out;
  const PairedTest test = against_first(taken.values)[arm - 1];
  out["difference"] = estimate_json(test.difference);
  out["p"] = test.p;
  out["differs"] = test.differs();
  out["detectable"] = test.detectable;
  return out;
}

/// Gives the most frequent value of each setting, and the arms that have another.
std::string varying_text(const Arms& arms) {
  if (arms.varying.empty()) return {};
  std::string text = "The recipe has also derived these settings differently for the arms:\n";
  for (const auto& [key, values] : arms.varying) {
    const auto count = [&all = values](const std::string& one) {
      return std::ranges::count(all, one);
    };
    const std::string usual = *std::ranges::max_element(values, {}, count);
    std::string line = usual;
    for (std::size_t i = 0; i < values.size(); ++i) {
      if (values[i] != usual) line += fmt::format("; {} in '{}'", values[i], arms.all[i].name);
    }
    text += fmt::format("  {} = {}\n", key, line);
  }
  return text + '\n';
}

std::string csv_number(double value) { return std::isnan(value) ? "" : fmt::to_string(value); }

}  // namespace

std::vector<std::vector<std::string>> findings_table(const Arms& arms, const MeasureValues& taken) {
  const Measure& measure = taken.measure;
  std::vector<std::string> headings{"arm"};
  if (measure.is_quality()) headings.emplace_back("before");
  headings.emplace_back(measure.title);
  std::vector<PairedTest> tests;
  if (is_tested(taken)) {
    headings.insert(headings.end(), {"difference", "p", "finding"});
    tests = against_first(taken.values);
  }
  std::vector<std::vector<std::string>> rows{headings};
  for (std::size_t i = 0; i < arms.all.size(); ++i) {
    std::vector<std::string> cells{arms.all[i].name};
    if (measure.is_quality()) cells.push_back(number_text(measure, taken.before[i]));
    const Estimate value = estimate(taken.values[i]);
    cells.push_back(is_tested(taken) ? estimate_text(measure, value)
                                     : number_text(measure, value.mean));
    if (i > 0 && is_tested(taken)) add_test(measure, tests[i - 1], cells);
    cells.resize(headings.size());
    rows.push_back(std::move(cells));
  }
  return rows;
}

std::string findings_legend(const Findings& findings) {
  std::set<std::string> units;
  std::set<double> deltas;
  std::string shared;
  for (const Arm& arm : findings.arms.all) {
    units.insert(to_string(arm.config.privacy.unit));
    deltas.insert(arm.config.privacy.delta);
    if (const auto second = arm_collusion(arm))
      shared += fmt::format("{}: {} at most.\n", arm.name, collusion_remark(*second));
  }
  const std::uint32_t seeds = findings.comparison.seeds;
  const std::string basis =
      seeds == 1
          ? "Each figure is from a single run, so any difference may be chance. More --seeds "
            "give intervals and a test."
          : fmt::format(
                "The figures are means of {} seeds with their 95 % intervals. Each "
                "arm is compared with the first, seed by seed; p is corrected for "
                "the number of arms. An unclear finding names the difference that "
                "this many seeds detect nine times in ten.",
                seeds);
  return fmt::format("{}Epsilon is what one run spends with secretly sampled batches, {}.\n{}",
                     wrap_text(basis),
                     privacy::claim_terms(fmt::format("{:g}", fmt::join(deltas, " or ")),
                                          fmt::format("{}", fmt::join(units, " or "))),
                     shared);
}

std::string findings_text(const Findings& findings) {
  std::string text = findings.comparison.title + "\n\n";
  for (const MeasureValues& taken : findings.results.measures) {
    if (!taken.measure.is_shown) continue;
    const auto rows = findings_table(findings.arms, taken);
    std::vector<TextTable::Column> columns;
    for (const std::string& heading : rows.front()) {
      columns.push_back(
          {heading, columns.empty() || heading == "finding" ? Align::left : Align::right});
    }
    TextTable table{std::move(columns)};
    for (std::size_t i = 1; i < rows.size(); ++i) table.add_row(rows[i]);
    text += table.str() + '\n';
  }
  return text + varying_text(findings.arms) + findings_legend(findings);
}

std::string findings_csv(const Findings& findings) {
  std::string csv = "arm,hospitals,target_epsilon,seed";
  for (const MeasureValues& taken : findings.results.measures) {
    csv += fmt::format(",{}", taken.measure.key);
    if (taken.measure.is_quality()) csv += fmt::format(",{}_before", taken.measure.key);
  }
  for (const VaryingSetting& setting : findings.arms.varying) csv += ',' + setting.key;
  for (std::size_t i = 0; i < findings.arms.all.size(); ++i) {
    const Arm& arm = findings.arms.all[i];
    const std::string target = arm.epsilon ? fmt::to_string(*arm.epsilon) : "";
    for (std::uint32_t run = 0; run < findings.comparison.seeds; ++run) {
      csv += fmt::format("\n{},{},{},{}", csv_text_cell(arm.name), to_string(arm.hospitals), target,
                         findings.arms.base.run.seed + run);
      for (const MeasureValues& taken : findings.results.measures) {
        csv += fmt::format(",{}", taken.values[i][run]);
        if (taken.measure.is_quality()) csv += fmt::format(",{}", taken.before[i]);
      }
      for (const VaryingSetting& setting : findings.arms.varying)
        csv += ',' + csv_text_cell(setting.values[i]);
    }
  }
  return csv + '\n';
}

std::string curves_csv(const Findings& findings) {
  std::string csv = "arm,seed,round,loss,heldout_loss\n";
  for (std::size_t i = 0; i < findings.arms.all.size(); ++i) {
    std::uint64_t seed = findings.arms.base.run.seed;
    for (const LearningCurve& curve : findings.results.curves[i]) {
      for (const auto& [round, losses] : curve) {
        csv += fmt::format("{},{},{},{},{}\n", csv_text_cell(findings.arms.all[i].name), seed,
                           round, csv_number(losses.training), csv_number(losses.heldout));
      }
      ++seed;
    }
  }
  return csv;
}

Json findings_json(const Findings& findings) {
  Json arms = Json::array();
  for (std::size_t i = 0; i < findings.arms.all.size(); ++i) {
    const Arm& arm = findings.arms.all[i];
    Json entry{{"name", arm.name},
               {"hospitals", to_string(arm.hospitals)},
               {"folder", findings.results.folders[i].string()},
               {"unit", to_string(arm.config.privacy.unit)},
               {"delta", arm.config.privacy.delta}};
    for (const auto& taken : findings.results.measures)
      entry[taken.measure.key] = measure_json(taken, i);
    entry["target_epsilon"] = arm.epsilon ? Json(fmt::to_string(*arm.epsilon)) : nullptr;
    entry["derived"] = Json::object();
    for (const VaryingSetting& setting : findings.arms.varying)
      entry["derived"][setting.key] = setting.values[i];
    entry["curves"] = Json::array();
    for (const LearningCurve& curve : findings.results.curves[i])
      entry["curves"].push_back(curve_json(curve));
    federation::write_collusion(entry, arm_collusion(arm));
    arms.push_back(std::move(entry));
  }
  return {{"title", findings.comparison.title},
          {"first_seed", findings.arms.base.run.seed},
          {"seeds", findings.comparison.seeds},
          {"relation", to_string(findings.results.relation)},
          {"arms", std::move(arms)},
          {"warnings", findings.results.warnings}};
}

}  // namespace hippocrypt::app::compare
