// A new training: notes, a configuration and what it will cost.

#include <algorithm>
#include <cmath>
#include <set>
#include <string>

#include "base/file.hpp"
#include "cli/config/load_config.hpp"
#include "cli/console/json_api.hpp"
#include "cli/console/routes.hpp"
#include "cli/report/chart.hpp"
#include "cli/support/shipped_files.hpp"
#include "federation/common/federation_config.hpp"
#include "privacy/accounting/budget_accountant.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::uint64_t most_upload_bytes = std::uint64_t{4} << 30;
constexpr std::size_t most_config_bytes = std::size_t{1} << 20;
constexpr const char* upload_folder = "notes";

/// The user's name for the file, without folders and what would hide it.
std::string file_name_of(const std::string& name) {
  constexpr std::size_t most_bytes = 200;
  std::string own = name.substr(name.find_last_of("/\\") + 1);
  for (char& c : own) {
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) c = '-';
  }
  own.erase(0, std::min(own.find_first_not_of("-. "), own.size()));
  if (own.size() > most_bytes) own.erase(0, own.size() - most_bytes);
  // Not in the middle of a letter.
  while (!own.empty() && (static_cast<unsigned char>(own.front()) & 0xC0) == 0x80) own.erase(0, 1);
  return own;
}

/// Streams the body into notes/. A file of the same name is replaced: it is a newer export of the
/// same patients, whose account goes by that name.
Result<Json> upload(const net::HttpCall& call) {
  const std::string name = file_name_of(call.parameter("name"));
  if (name.empty()) return Error{Errc::malformed, "the file has no name"};
  const auto path = std::filesystem::path{upload_folder} / name;
  HIPPOCRYPT_TRY(AtomicFile file, AtomicFile::create(path));
  HIPPOCRYPT_TRY_VOID(call.exchange.read_body(
      most_upload_bytes, [&file](std::string_view piece) { return file.append(as_bytes(piece)); }));
  HIPPOCRYPT_TRY_VOID(file.commit());
  std::error_code ignored;
  std::filesystem::permissions(path, std::filesystem::perms{0600}, ignored);
  return Json{{"path", path.string()}};
}

std::vector<std::string> texts_in(const Json& body, const char* key) {
  std::vector<std::string> texts;
  const auto list = body.find(key);
  if (list == body.end() || !list->is_array()) return texts;
  for (const Json& value : *list) {
    if (value.is_string()) texts.push_back(value.get<std::string>());
  }
  return texts;
}

Result<Json> check_chosen_notes(const net::HttpCall& call, const Json& body) {
  std::vector<std::string> arguments{"notes", "check", "--json"};
  add_flag(arguments, "--text", text_in(body, "text"));
  add_flag(arguments, "--patient", text_in(body, "patient"));
  arguments.emplace_back("--");
  arguments.push_back(text_in(body, "path"));
  HIPPOCRYPT_TRY(const std::string output, output_of(arguments, call.exchange));
  return Json::parse(output, nullptr, false);
}

/// Epsilon after each round against the budget, as an SVG; a sentence without noise.
std::string epsilon_curve(const federation::FederationConfig& config) {
  constexpr std::uint32_t most_points = 20;
  const std::uint32_t rounds = config.run.rounds;
  const auto& settings = config.privacy;
  ChartSeries series{"epsilon", {}};
  const privacy::SampledGaussian round{settings.sampling_rate, settings.noise_multiplier,
                                       config.run.steps_per_round};
  const bool is_private = settings.noise_multiplier > 0;
  const std::uint32_t stride = std::max(1U, rounds / most_points);
  privacy::BudgetAccountant account;
  for (std::uint32_t i = 1; is_private && i <= rounds; ++i) {
    account.add(round);
    if (i % stride != 0 && i != rounds) continue;
    series.points.push_back({static_cast<double>(i), account.spent(settings.delta).epsilon});
  }
  LineChart chart;
  chart.title = "Epsilon after each round";
  chart.x_label = "round";
  chart.y_label = "epsilon";
  chart.series = {std::move(series)};
  chart.from_zero = true;
  const double budget =
      config.hospitals.empty() ? settings.budget : config.budget_of(config.hospitals.front());
  if (std::isfinite(budget)) chart.levels = {{budget, "budget"}};
  return line_chart(chart);
}

/// Configurations that the wizard has written and nobody has started yet.
class Drafts {
 public:
  /// The configuration that follows from the answers, and what it costs but for the time. An
  /// earlier draft is replaced. Errors: those of init and plan.
  Result<Json> write(const net::HttpCall& call, const Json& body) {
    const std::string file = reserve(text_in(body, "name"), text_in(body, "replaces"));
    std::vector<std::string> arguments{"init", "--output=" + file};
    for (const char* key :
         {"model", "text", "patient", "epsilon", "patients", "rounds", "oracle"}) {
      add_flag(arguments, "--" + std::string{key}, text_in(body, key));
    }
    for (const std::string& path : texts_in(body, "notes")) add_flag(arguments, "--notes", path);
    for (const std::string& setting : texts_in(body, "settings")) {
      add_flag(arguments, "--set", setting);
    }
    if (body.value("practice", false)) arguments.emplace_back("--practice");
    HIPPOCRYPT_TRY_VOID(output_of(arguments, call.exchange));
    HIPPOCRYPT_TRY(const std::string text, read_text_file(file, most_config_bytes));
    // Nothing is charged, and the time is measured when it is asked for.
    HIPPOCRYPT_TRY(Json plan, json_of({"plan", file, "--no-calibration"}, call.exchange));
    HIPPOCRYPT_TRY(const auto config, load_config(file, {}));
    return Json{{"file", file},
                {"toml", text},
                {"plan", std::move(plan)},
                {"curve", epsilon_curve(config)}};
  }
  void keep(const std::string& file) {
    const std::lock_guard lock{mutex_};
    files_.erase(file);
  }

 private:
  /// A file that does not exist, or no longer.
  std::string reserve(const std::string& name, const std::string& replaced) {
    const std::lock_guard lock{mutex_};
    std::error_code ignored;
    if (files_.erase(replaced) != 0) std::filesystem::remove(replaced, ignored);
    std::string stem = file_name_of(name);
    if (stem.empty()) stem = "training";
    std::string file = stem + ".toml";
    for (int i = 2; std::filesystem::exists(file, ignored); ++i) {
      file = stem + '-' + std::to_string(i) + ".toml";
    }
    files_.insert(file);
    return file;
  }

  std::mutex mutex_;  // guards the set
  std::set<std::string> files_;
};

}  // namespace

void add_training_routes(net::HttpRouter& router, Workplace& workplace) {
  const auto drafts = std::make_shared<Drafts>();
  router.add("POST", "/api/notes", [](net::HttpCall& call) {
    const auto value = upload(call);
    value ? answer_json(call.exchange, 200, *value) : answer_error(call.exchange, value.error());
  });
  add_json(router, "POST", "/api/notes/check", check_chosen_notes);
  add_json(router, "GET", "/api/settings", [](const auto& call, const Json&) -> Result<Json> {
    HIPPOCRYPT_TRY(const std::string schema, output_of({"config", "schema"}, call.exchange));
    return Json::parse(schema, nullptr, false);
  });
  add_json(router, "POST", "/api/drafts",
           [drafts](const auto& call, const Json& body) { return drafts->write(call, body); });
  add_json(router, "POST", "/api/plan", [](const auto& call, const Json& body) {
    return json_of({"plan", own_or_example(text_in(body, "config"))}, call.exchange);
  });
  add_json(router, "POST", "/api/trainings",
           [&workplace, drafts](const auto&, const Json& body) -> Result<Json> {
             const std::string config = text_in(body, "config");
             HIPPOCRYPT_TRY(const std::string run,
                            workplace.trainings().start(own_or_example(config)));
             drafts->keep(config);
             return Json{{"run", run}};
           });
}

}  // namespace hippocrypt::cli
