// Trying models, and looking at what a blind server receives.

#include <algorithm>
#include <array>

#include <set>
#include "app/common/scratch_folder.hpp"
#include "app/common/shipped_files.hpp"
#include "app/inference/session/adapter_source.hpp"
#include "app/records/report/chart.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "cli/console/child.hpp"
#include "cli/console/json_api.hpp"
#include "cli/console/routes.hpp"
#include "cli/console/run_outcome.hpp"
#include "cli/support/app_names.hpp"
#include "federation/protocol/core/frame.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/ollama_store.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::cli {
namespace {

bool is_builtin_model(const std::string& name) {
  const auto config = model::open_config(name);
  return config && !(*config)->is_foreign();
}

constexpr std::size_t most_record_bytes = std::size_t{256} << 20;
constexpr std::size_t most_shown_bytes = 192;

/// Returns the models that lie directly in the console's folders.
std::set<std::string> models_in_folders(const AllowedPaths& paths) {
  std::vector<std::filesystem::path> folders{".", "models"};
  for (const auto& folder : paths.options().readable) {
    if (folder != shipped_folder() / "data") folders.push_back(folder);
  }
  std::set<std::string> found;
  for (const auto& folder : folders) {
    for (const auto& entry : folder_entries(folder)) {
      if (entry.extension() != ".gguf" && !is_there(entry / "config.json")) continue;
      const std::string name = entry.lexically_normal().string();
      if (paths.check(name, AllowedPaths::Purpose::model) && is_builtin_model(name))
        found.insert(name);
    }
  }
  return found;
}

/// What can be tried: adapters of the runs here, by name, decoders ("models") and encoders.
Result<Json> models(const Workplace& workplace) {
  Json adapters = Json::array();
  for (const auto& [run, place] : workplace.all_runs()) {
    const auto folder = place / "adapter";
    if (!is_there(folder / "adapter_config.json")) continue;
    const auto base = with_base_model({.adapter = folder.string()});  // `generate` shows an error.
    adapters.push_back({{"run", run},
                        {"task", task_of_run(place)},
                        {"has_head", run_has_head(place)},
                        {"has_assertions", run_has_assertions(place)},
                        {"adapter", folder.string()},
                        {"model", base ? base->model : ""}});
  }
  std::vector<std::string> names{"data/model", "data/extraction/model", "data/encoder"};
  for (const std::string& name : model::list_hub_models(model::default_hub_cache())) {
    if (is_builtin_model(name)) names.push_back(name);
  }
  for (const std::string& name : model::list_ollama_models(model::default_ollama_store())) {
    names.push_back("ollama:" + name);
  }
  for (const std::string& name : models_in_folders(workplace.paths())) names.push_back(name);
  Json found{
      {"adapters", std::move(adapters)}, {"models", Json::array()}, {"encoders", Json::array()}};
  for (const std::string& name : names)
    found[model::is_encoder(own_or_shipped(name)) ? "encoders" : "models"].push_back(name);
  return found;
}

/// What a model is, by its shape alone. Errors: those of open_config.
Result<Json> check_model(const std::string& name) {
  HIPPOCRYPT_TRY(const auto config, model::open_config(own_or_shipped(name)));
  std::size_t of_a_block = 0;
  for (std::size_t i = 0; i < model::linear_group_count; ++i) {
    const auto group = static_cast<model::LinearGroup>(i);
    of_a_block += config.out_features(group) * config.in_features(group);
  }
  const std::size_t of_text = config->vocab * config->hidden * (config->tied_head ? 1 : 2);
  return Json{{"parameters", config->blocks * of_a_block + of_text},
              {"is_encoder", config->is_encoder()},
              {"blocks", config->blocks},
              {"max_context", config->max_context}};
}

std::vector<std::string> generate_command(const Json& body) {
  std::vector<std::string> arguments{"generate"};
  add_flag(arguments, "--model", text_in(body, "model"));
  add_flag(arguments, "--adapter", text_in(body, "adapter"));
  add_flag(arguments, body.contains("messages") ? "--conversation" : "--prompt-file", "/dev/stdin");
  if (is_set(body, "encrypted")) arguments.emplace_back("--backend=encrypted");
  if (is_set(body, "base")) arguments.emplace_back("--without-adapter");
  // Unlike --greedy, this keeps an adapter's beam search.
  if (!body.contains("greedy") || is_set(body, "greedy")) arguments.emplace_back("--temperature=0");
  const auto most = body.find("max_tokens");
  if (most != body.end() && most->is_number_unsigned()) {
    add_flag(arguments, "--max-tokens", most->dump());
  }
  return arguments;
}

/// Errors: those of AllowedPaths::check and with_base_model.
Status check_tried_paths(const Json& body, const AllowedPaths& paths) {
  const ModelOptions given{.model = text_in(body, "model"), .adapter = text_in(body, "adapter")};
  HIPPOCRYPT_TRY_VOID(paths.check(given.model, AllowedPaths::Purpose::model));
  HIPPOCRYPT_TRY_VOID(paths.check(given.adapter, AllowedPaths::Purpose::adapter));
  if (!given.model.empty() || given.adapter.empty()) return {};
  HIPPOCRYPT_TRY(const auto found, with_base_model(given));
  return paths.check(found.model, AllowedPaths::Purpose::model);
}

/// Standard input carries the text, for others of this machine can see the command line.
std::string input_of(const Json& body) {
  const auto messages = body.find("messages");
  return messages == body.end() ? text_in(body, "prompt") : messages->dump();
}

/// Sends the text as it comes. If the body asks for notices, a record separator and their list
/// follow.
Status generate(net::HttpExchange& exchange, const AllowedPaths& paths) {
  HIPPOCRYPT_TRY(const Json body, body_of(exchange));
  HIPPOCRYPT_TRY_VOID(check_tried_paths(body, paths));
  bool has_begun = false;
  const auto send = [&](std::string_view piece) -> Status {
    if (!has_begun) exchange.begin({200, "text/plain; charset=utf-8", ""});
    has_begun = true;
    if (exchange.send(piece)) return {};
    return Error{Errc::cancelled, "the browser closed the connection"};
  };
  Json notices = Json::array();
  Status ended = stream_of(generate_command(body), exchange, input_of(body), send, &notices);
  if (ended && is_set(body, "notices"))
    ended = send('\x1e' + notices.dump(-1, ' ', false, Json::error_handler_t::replace));
  if (has_begun) return {};
  if (ended) exchange.answer({200, "text/plain", ""});
  return ended;
}

/// How often each value of a byte occurs, beside what chance gives.
ChartSeries histogram(const std::string& name, ByteView bytes) {
  constexpr std::size_t values = 256, group = 8;
  std::array<double, values / group> counts{};
  for (const std::uint8_t byte : bytes) ++counts[byte / group];
  ChartSeries found{name, {}};
  const double expected = static_cast<double>(bytes.size()) / static_cast<double>(counts.size());
  for (std::size_t i = 0; i < counts.size(); ++i) {
    found.points.push_back({static_cast<double>(i * group), counts[i] / expected});
  }
  return found;
}

std::string histograms(std::vector<ChartSeries> series) {
  LineChart chart;
  chart.title = "Frequency of byte values in the ciphertexts";
  chart.x_label = "byte value, in groups of 8";
  chart.y_label = "relative frequency";
  chart.series = std::move(series);
  chart.levels = {{1, ""}};
  chart.level_name = "uniform distribution";
  chart.from_zero = true;
  return line_chart(chart);
}

/// The first request that a blind server receives for this text.
Result<Bytes> sent_once(const net::HttpExchange& exchange, const Json& body,
                        const std::filesystem::path& file) {
  std::vector<std::string> arguments = generate_command(body);
  for (const std::string flag : {"--backend=encrypted", "--max-tokens=1"})
    arguments.push_back(flag);
  arguments.push_back("--record-request=" + file.string());
  HIPPOCRYPT_TRY_VOID(output_of(arguments, exchange, input_of(body)));
  return read_file(file, most_record_bytes);
}

Result<Json> describe(ByteView bytes, std::vector<ChartSeries>& series) {
  HIPPOCRYPT_TRY(const auto frame, protocol::open_frame(bytes));
  series.push_back(histogram(series.empty() ? "first time" : "second time", frame.body));
  const ByteView shown = frame.body.subspan(0, std::min(frame.body.size(), most_shown_bytes));
  return Json{{"bytes", bytes.size()},
              {"ciphertext_bytes", frame.body.size()},
              {"beginning", to_hex(shown)}};
}

/// Twice, for the same text never looks the same.
Result<Json> sent_bytes(const net::HttpExchange& exchange, Json body) {
  body.erase("encrypted");
  body.erase("max_tokens");
  HIPPOCRYPT_TRY(const auto scratch, ScratchFolder::create("console"));
  Json requests = Json::array();
  std::vector<ChartSeries> series;
  for (int i = 0; i < 2; ++i) {
    HIPPOCRYPT_TRY(const Bytes sent, sent_once(exchange, body, scratch->next() / "request"));
    HIPPOCRYPT_TRY(Json request, describe(sent, series));
    requests.push_back(std::move(request));
  }
  return Json{{"requests", std::move(requests)}, {"histograms", histograms(std::move(series))}};
}

}  // namespace

void add_playground_routes(net::HttpRouter& router, Workplace& workplace) {
  add_json(router, "GET", "/api/models",
           [&](const auto&, const Json&) { return models(workplace); });
  add_json(router, "POST", "/api/models/check", [&](const auto&, const Json& body) -> Result<Json> {
    HIPPOCRYPT_TRY_VOID(check_tried_paths(body, workplace.paths()));
    return check_model(text_in(body, "model"));
  });
  add_route(router, "POST", "/api/generate",
            [&](auto& call) { return generate(call.exchange, workplace.paths()); });
  add_json(router, "POST", "/api/sent-bytes",
           [&](const auto& call, const Json& body) -> Result<Json> {
             HIPPOCRYPT_TRY_VOID(check_tried_paths(body, workplace.paths()));
             return sent_bytes(call.exchange, body);
           });
}

}  // namespace hippocrypt::cli
