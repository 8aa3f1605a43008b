#include "app/planning/placement/placement_table.hpp"

#include <fmt/format.h>

#include <cmath>

#include "app/common/json_output.hpp"
#include "app/common/quantities.hpp"
#include "base/text_table.hpp"

namespace hippocrypt::app {
namespace {

using federation::ServerLine;
using nlohmann::ordered_json;

constexpr double assumed_round_trip_s = 0.005;

std::string rate_text(double megabits) {
  return megabits < 999.5 ? fmt::format("{:.3g} Mbit/s", megabits)
                          : fmt::format("{:.3g} Gbit/s", megabits / 1000);
}

std::string advice_text(const PlacementTable& table) {
  const std::size_t least = table.rows.front().home.server_blocks;
  std::string text = "advice:   ";
  if (least > 0) {
    text += fmt::format(
        "this hospital lacks the weights or the memory for {} of {} layers (see `model client-part "
        "--local-layers`)\n          ",
        least, table.blocks);
  }
  if (least < table.blocks) {
    text += table.break_even_megabits ? "a remote blind server is much faster above " +
                                            rate_text(*table.break_even_megabits) + "; "
                                      : "no bandwidth makes a blind server much faster; ";
  }
  text += "this run computes " + split_text(table.server_blocks, table.blocks);
  return text + (table.is_automatic ? "\n" : "; --backend auto chooses as in the table\n");
}

ordered_json split_json(const federation::Placement& split) {
  return {{"server_blocks", split.server_blocks},
          {"step_seconds", split.step_seconds},
          {"run_seconds", split.run_seconds}};
}

}  // namespace

PlacementTable placement_table(const federation::FederationConfig& config,
                               const model::ModelConfig& shape, const Survey& found,
                               AssumedServer assumed) {
  PlacementTable table;
  table.blocks = shape->blocks;
  table.server_blocks = config.encryption.blocks_at_server(shape->blocks);
  table.is_automatic = config.encryption.oracle == federation::OracleKind::automatic;
  federation::Circumstances given = found.circumstances;
  const auto add_row = [&](ServerLine line, bool is_measured) {
    given.line = line;
    const std::uint32_t chosen = is_measured ? chosen_blocks(config, shape, found)
                                             : choose_server_blocks(config, shape, given);
    table.rows.push_back(
        {line.up_bytes_per_s * 8e-6, is_measured,
         time_placement(config, shape, given, given.least_server_blocks),
         time_placement(config, shape, given, static_cast<std::uint32_t>(shape->blocks)),
         time_placement(config, shape, given, chosen)});
  };
  const double round_trip = given.line ? given.line->round_trip_s : assumed_round_trip_s;
  table.assumptions = fmt::format("{} tokens per patient, a latency of {:.1f} ms, and ",
                                  config.training.max_patient_tokens, round_trip * 1e3);
  if (config.head.tokens > 0)
    table.assumptions.insert(0, fmt::format("the features of {} tokens, ", config.head.tokens));
  if (given.line) {
    table.assumptions += "the server as measured";
    if (!found.against_server.empty()) table.assumptions += " (" + found.against_server + ")";
    add_row(*given.line, true);
  } else {
    table.assumptions +=
        fmt::format("a remote server {:g} times as fast as this machine", assumed.speed);
    given.speeds.server_weight /= assumed.speed;
  }
  if (!found.server_failure.empty()) table.assumptions += " (" + found.server_failure + ")";
  for (const double megabits : {assumed.megabits, 100.0, 1000.0, 10'000.0}) {
    if (megabits > 0) add_row(ServerLine::of_megabits(megabits, round_trip), false);
  }
  table.break_even_megabits = break_even_megabits(config, shape, given);
  return table;
}

std::string placement_text(const PlacementTable& table, bool is_relative) {
  const double local_seconds = table.rows.front().home.run_seconds;
  const auto time_text = [&](double seconds) {
    if (!is_relative || !std::isfinite(seconds)) return duration_text(seconds);
    return fmt::format("{:.2f} x", seconds / local_seconds);
  };
  const bool all_fit = table.rows.front().home.server_blocks == 0;
  TextTable text{{{"bandwidth"},
                  {all_fit ? "local" : "local as far as it fits", Align::right},
                  {"blind server", Align::right},
                  {"auto", Align::right},
                  {"with"}}};
  for (const PlacementTable::Row& row : table.rows) {
    text.add_row({rate_text(row.megabits) + (row.is_measured ? " (measured)" : ""),
                  time_text(row.home.run_seconds), time_text(row.server.run_seconds),
                  time_text(row.chosen.run_seconds),
                  split_text(row.chosen.server_blocks, table.blocks)});
  }
  const char* title = is_relative ? "compute backend: time relative to local compute\n"
                                  : "compute backend: time of one hospital's run, if every "
                                    "patient has training.max_patient_tokens\n";
  return title + text.str() + "assumes:  " + table.assumptions + '\n' + advice_text(table);
}

ordered_json placement_json(const PlacementTable& table) {
  ordered_json lines = ordered_json::array();
  for (const PlacementTable::Row& row : table.rows) {
    lines.push_back({{"mbit", row.megabits},
                     {"measured", row.is_measured},
                     {"home", split_json(row.home)},
                     {"server", split_json(row.server)},
                     {"fastest", split_json(row.chosen)}});
  }
  return {{"blocks", table.blocks},
          {"server_blocks", table.server_blocks},
          {"break_even_mbit", or_null(table.break_even_megabits)},
          {"assumes", table.assumptions},
          {"lines", std::move(lines)}};
}

}  // namespace hippocrypt::app
