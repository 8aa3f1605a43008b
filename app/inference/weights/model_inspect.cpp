#include "app/inference/weights/model_inspect.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <optional>
#include <vector>

#include "app/common/json_output.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "crypto/core/params.hpp"
#include "federation/protocol/core/limits.hpp"
#include "federation/protocol/core/setup_layout.hpp"
#include "model/core/config.hpp"
#include "model/core/weights.hpp"
#include "model/files/encoder_head.hpp"
#include "model/files/home_blocks.hpp"
#include "model/files/model_family.hpp"
#include "model/tokenizer/chat.hpp"
#include "task/heads/head_tasks.hpp"

namespace hippocrypt::app {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t ring_dims[] = {2048, 1024};

/// Ciphertext bytes of one token of a full tile, at the usual 24 bits up and 16 down.
struct TokenTraffic {
  std::uint64_t forward = 0;
  std::uint64_t backward = 0;  ///< without the first block's qkv
  std::uint64_t step() const { return forward + backward; }
};

/// The setup's body: hints of both directions and row scales, for rings of `ring_dim`. Nothing for
/// a model beyond the protocol's limits.
std::optional<std::uint64_t> hint_bytes(const model::ModelConfig& config, std::size_t ring_dim) {
  std::vector<protocol::SiteEntry> sites;
  if (config->blocks * model::linear_group_count > protocol::max_sites) return {};
  for (const auto& [block, group] : model::linear_sites(0, config->blocks)) {
    const std::size_t rows = config.out_features(group), cols = config.in_features(group);
    if (std::max(rows, cols) > protocol::max_features) return {};
    protocol::SiteEntry& site = sites.emplace_back();
    site.out = static_cast<std::uint32_t>(rows);
    site.in = static_cast<std::uint32_t>(cols);
  }
  return protocol::lay_out_setup(sites, ring_dim).body_bytes;
}

TokenTraffic token_traffic(const model::ModelConfig& config) {
  constexpr auto up = crypto::upload_bytes_per_value, down = crypto::download_bytes_per_value;
  TokenTraffic out;
  for (const auto& [block, group] : model::linear_sites(0, config->blocks)) {
    const std::size_t rows = config.out_features(group), cols = config.in_features(group);
    out.forward += cols * up + rows * down;
    // Only the embedding's gradient would need the first qkv backward.
    if (block > 0 || group != model::LinearGroup::qkv) out.backward += rows * up + cols * down;
  }
  return out;
}

const char* family(const model::ModelConfig& config) {
  constexpr std::array encoders{"", "BERT (encoder)", "DistilBERT (encoder)",
                                "RoBERTa, XLM-R or CamemBERT (encoder)", "ModernBERT (encoder)"};
  if (config->is_encoder()) return encoders.at(static_cast<std::size_t>(config->encoder));
  return family_of(config.literal()).title;
}

const char* family_key(const model::ModelConfig& config) {
  constexpr std::array encoders{"", "bert", "distilbert", "roberta", "modernbert"};
  return config->is_encoder() ? encoders.at(static_cast<std::size_t>(config->encoder))
                              : family_of(config.literal()).name;
}

/// Describes an encoder's own head; null if it has none.
Json classifier_json(const model::ModelBundle& bundle) {
  const auto head = model::open_classifier_head(bundle.name, bundle.model.config);
  if (!head) return {{"error", head.error().detail}};
  if (!*head) return nullptr;
  return {{"task", (*head)->labels_tokens() ? "extraction" : "classification"},
          {"labels", (*head)->labels},
          {"multi_label", (*head)->multi_label}};
}

std::string output_head_text(const model::ModelBundle& bundle) {
  const model::ModelConfig& config = bundle.model.config;
  if (!config->is_encoder()) return config->tied_head ? "tied to the embedding" : "not tied";
  const Json head = classifier_json(bundle);
  if (head.is_null()) return "none for extraction or classification";
  if (head.contains("error")) return without_controls(head.at("error").get<std::string>());
  const auto labels = head.at("labels").get<std::vector<std::string>>();
  return fmt::format("{}, {} labels: {}", head.at("task").get<std::string>(), labels.size(),
                     shown(fmt::format("{}", fmt::join(labels, ", ")), 80));
}

const char* kind_name(model::RopeScalingKind kind) {
  return std::array{"none", "linear", "llama3", "factors", "yarn", "longrope"}.at(
      static_cast<std::size_t>(kind));
}

std::string rope_text(const model::ModelConfig& config) {
  if (config->learned_positions) return "none; positions are learned";
  const auto& scaling = config->rope_scaling;
  std::string text =
      fmt::format("theta {:g}, scaling {}", config->rope_theta, kind_name(scaling.kind));
  if (scaling.kind == model::RopeScalingKind::linear ||
      scaling.kind == model::RopeScalingKind::yarn ||
      scaling.kind == model::RopeScalingKind::llama3) {
    text += fmt::format(" by {:g}", scaling.factor);
  }
  if (scaling.kind == model::RopeScalingKind::factors) {
    text += fmt::format(" for each of {} pairs", scaling.divisors.size());
  }
  return text;
}

std::string file_size_text(std::uint64_t bytes) {
  const auto size = static_cast<double>(bytes);
  if (size < 1e6) return fmt::format("{:.1f} kB", size / 1e3);
  return size < 1e9 ? fmt::format("{:.1f} MB", size / 1e6) : fmt::format("{:.2f} GB", size / 1e9);
}

std::string tokenizer_text(const model::Tokenizer& tokenizer) {
  const model::TokenizerParts& parts = tokenizer.parts();
  if (parts.kind == model::TokenizerKind::sentencepiece) return "SentencePiece BPE";
  if (parts.kind == model::TokenizerKind::wordpiece) {
    return task::lowercases_text(tokenizer) ? "WordPiece, lowercased" : "WordPiece";
  }
  if (parts.kind == model::TokenizerKind::unigram) return "Unigram";
  if (!parts.split_steps.empty()) return "byte-level BPE, words by its own expression";
  return fmt::format("byte-level BPE, words as {}", to_string(parts.split));
}

std::string chat_text(const model::ModelBundle& bundle) {
  const auto& style = bundle.chat;
  if (!style) return "none";
  if (style->uses_own) return "its own template";
  return style->refusal.empty() ? to_string(style->format) : "an unknown template";
}

std::string token_text(std::optional<std::uint64_t> id) {
  return id ? std::to_string(*id) : std::string{"none"};
}

std::string end_text(const model::SpecialTokenIds& special) {
  return special.ends.empty() ? "none" : fmt::format("{}", fmt::join(special.ends, ", "));
}

/// The reports of one group.
std::vector<MatrixReport> of_group(std::vector<MatrixReport> reports, model::LinearGroup group) {
  std::erase_if(reports, [group](const auto& report) { return report.site.group != group; });
  return reports;
}

std::string facts_text(const model::ModelBundle& bundle) {
  const model::ModelConfig& config = bundle.model.config;
  const model::ParameterCounts counts = model::parameter_counts(config);
  const TokenTraffic traffic = token_traffic(config);
  TextTable table{{{"what", Align::left}, {"value", Align::left}}};
  table.add_row({"family", family(config)});
  table.add_row({"layers", std::to_string(config->blocks)});
  table.add_row({"hidden size", fmt::format("{}, feed-forward {}", config->hidden, config->ffn)});
  table.add_row({"heads", fmt::format("{} of size {}, {} for keys and values", config->heads,
                                      config->head_dim, config->kv_heads)});
  table.add_row({"rotary positions", rope_text(config)});
  table.add_row({"context length", fmt::format("{} tokens", config->max_context)});
  table.add_row({"norm epsilon", fmt::format("{:g}", config->rms_epsilon)});
  table.add_row({"output head", output_head_text(bundle)});
  table.add_row({"vocabulary", fmt::format("{} rows, tokenizer of {}", config->vocab,
                                           bundle.tokenizer.vocab_size())});
  table.add_row({"tokenizer", tokenizer_text(bundle.tokenizer)});
  if (!config->is_encoder()) {
    table.add_row({"chat format", chat_text(bundle)});
    table.add_row({"special tokens", fmt::format("begin {}, end {}", token_text(bundle.special.bos),
                                                 end_text(bundle.special))});
  }
  table.add_row({"parameters",
                 fmt::format("{:.1f} M: {:.1f} M behind the blind server, {:.1f} M at hospitals",
                             static_cast<double>(counts.total()) / 1e6,
                             static_cast<double>(counts.frozen) / 1e6,
                             static_cast<double>(counts.total() - counts.frozen) / 1e6)});
  table.add_row({"int8 weights", file_size_text(config->blocks * model::int8_block_bytes(config))});
  for (const std::size_t ring_dim : ring_dims) {
    const auto bytes = hint_bytes(config, ring_dim);
    table.add_row({fmt::format("hints at N = {}", ring_dim),
                   bytes ? file_size_text(*bytes) : "more than the protocol's limits"});
  }
  table.add_row({"traffic per token",
                 fmt::format("{} forward, {} in a training step", file_size_text(traffic.forward),
                             file_size_text(traffic.step()))});
  table.add_row({"a step of 2048 tokens", file_size_text(2048 * traffic.step())});
  return table.str();
}

void add_error_row(TextTable& table, std::string name, const ErrorSummary& summary) {
  const MatrixReport& row = summary.worst_row;
  table.add_row({std::move(name), fmt::format("{:.5f}", summary.relative_frobenius),
                 fmt::format("{:.2g}", summary.max_abs),
                 fmt::format("{:.4f} (layer {} {} row {})", row.error.worst_row, row.site.block,
                             model::to_string(row.site.group), row.error.worst_row_index),
                 std::to_string(summary.outlier_channels)});
}

std::vector<Notice> outlier_warnings(const model::ModelConfig& config,
                                     const std::vector<MatrixReport>& reports) {
  if (config->is_encoder()) return {};  // The remedy is for decoders.
  std::size_t count = 0;
  const MatrixReport* worst = nullptr;
  for (const MatrixReport& report : reports) {
    if (report.outliers.count == 0) continue;
    ++count;
    if (worst == nullptr || report.outliers.largest_ratio > worst->outliers.largest_ratio) {
      worst = &report;
    }
  }
  if (worst == nullptr) return {};
  return {Notice::warning(
      "weight_outliers",
      fmt::format(
          "{} of {} matrices have input channels with weights {:g} times the median "
          "channel's or more,\nwhich make int8 quantization coarse; the worst is channel {} of "
          "layer "
          "{} {} with {:.0f} times.\n`hippocrypt eval perplexity` with `--backend plain-fp32` "
          "and with your backend shows what that costs.",
          count, reports.size(), model::outlier_ratio, worst->outliers.largest_index,
          worst->site.block, model::to_string(worst->site.group), worst->outliers.largest_ratio))};
}

Json matrix_json(const MatrixReport& report) {
  return {{"block", report.site.block},
          {"group", model::to_string(report.site.group)},
          {"rows", report.rows},
          {"cols", report.cols},
          {"relative_frobenius", report.error.relative_frobenius},
          {"max_abs", report.error.max_abs},
          {"worst_row", report.error.worst_row},
          {"worst_row_index", report.error.worst_row_index},
          {"outlier_channels", report.outliers.count},
          {"largest_channel_ratio", report.outliers.largest_ratio},
          {"largest_channel_index", report.outliers.largest_index}};
}

Json summary_json(const ErrorSummary& summary) {
  return {{"relative_frobenius", summary.relative_frobenius},
          {"max_abs", summary.max_abs},
          {"worst_matrix", matrix_json(summary.worst_matrix)},
          {"worst_row", matrix_json(summary.worst_row)},
          {"outlier_channels", summary.outlier_channels}};
}

Json shape_json(const model::ModelConfig& config) {
  const auto& scaling = config->rope_scaling;
  Json rope = {{"theta", config->rope_theta}, {"scaling", kind_name(scaling.kind)}};
  if (scaling.kind != model::RopeScalingKind::none) rope["factor"] = scaling.factor;
  return {{"family", family_key(config)},
          {"encoder", config->is_encoder()},
          {"vocab", config->vocab},
          {"hidden", config->hidden},
          {"blocks", config->blocks},
          {"heads", config->heads},
          {"kv_heads", config->kv_heads},
          {"head_dim", config->head_dim},
          {"ffn", config->ffn},
          {"max_context", config->max_context},
          {"rms_epsilon", config->rms_epsilon},
          {"qkv_bias", config->qkv_bias},
          {"tied_head", config->tied_head},
          {"rope", config->learned_positions ? Json{} : std::move(rope)}};
}

}  // namespace

Result<std::vector<MatrixReport>> report_matrices(const model::Model& model) {
  std::vector<MatrixReport> out;
  for (const model::LinearSite site : model::linear_sites(0, model.config->blocks)) {
    const ConstMatrixView weights = model.base.at(site).view();
    HIPPOCRYPT_TRY(const auto error, model::quantization_error(weights));
    out.push_back({site, weights.rows(), weights.cols(), error,
                   model::outlier_channels(model::column_maxima(weights))});
  }
  return out;
}

ErrorSummary summarise(const std::vector<MatrixReport>& reports) {
  HIPPOCRYPT_CHECK(!reports.empty());
  ErrorSummary out;
  out.worst_row = out.worst_matrix = reports.front();
  double squared_error = 0.0, squared_norm = 0.0;
  for (const MatrixReport& report : reports) {
    squared_error += report.error.squared_error;
    squared_norm += report.error.squared_norm;
    out.max_abs = std::max(out.max_abs, report.error.max_abs);
    if (report.error.worst_row > out.worst_row.error.worst_row) out.worst_row = report;
    if (report.error.relative_frobenius > out.worst_matrix.error.relative_frobenius) {
      out.worst_matrix = report;
    }
    out.outlier_channels += report.outliers.count;
  }
  if (squared_norm > 0.0) out.relative_frobenius = std::sqrt(squared_error / squared_norm);
  return out;
}

std::string inspection_text(const model::ModelBundle& bundle,
                            const std::vector<MatrixReport>& reports, bool every_block) {
  TextTable errors{{{"int8 error", Align::left},
                    {"relative", Align::right},
                    {"largest", Align::right},
                    {"worst row", Align::left},
                    {"outliers", Align::right}}};
  for (std::size_t g = 0; g < model::linear_group_count; ++g) {
    const auto group = static_cast<model::LinearGroup>(g);
    add_error_row(errors, model::to_string(group), summarise(of_group(reports, group)));
  }
  add_error_row(errors, "all", summarise(reports));
  if (every_block) {
    for (const MatrixReport& report : reports) {
      add_error_row(
          errors,
          fmt::format("layer {} {}", report.site.block, model::to_string(report.site.group)),
          summarise({report}));
    }
  }
  std::string text = bundle.name + "\n\n" + facts_text(bundle) + "\n" + errors.str();
  for (const Notice& warning : outlier_warnings(bundle.model.config, reports))
    text += warning.line() + '\n';
  return text;
}

nlohmann::ordered_json inspection_json(const model::ModelBundle& bundle,
                                       const std::vector<MatrixReport>& reports) {
  const model::ModelConfig& config = bundle.model.config;
  const model::ParameterCounts counts = model::parameter_counts(config);
  const TokenTraffic traffic = token_traffic(config);
  Json hints = Json::object();
  for (const std::size_t ring_dim : ring_dims) {
    hints[std::to_string(ring_dim)] = or_null(hint_bytes(config, ring_dim));
  }
  Json groups = Json::object(), matrices = Json::array();
  for (std::size_t g = 0; g < model::linear_group_count; ++g) {
    const auto group = static_cast<model::LinearGroup>(g);
    groups[model::to_string(group)] = summary_json(summarise(of_group(reports, group)));
  }
  for (const MatrixReport& report : reports) matrices.push_back(matrix_json(report));
  return {{"model", bundle.name},
          {"shape", shape_json(config)},
          {"classifier", classifier_json(bundle)},
          {"tokenizer_tokens", bundle.tokenizer.vocab_size()},
          {"tokenizer", tokenizer_text(bundle.tokenizer)},
          {"chat_format", chat_text(bundle)},
          {"bos", or_null(bundle.special.bos)},
          {"eos", or_null(bundle.special.eos)},
          {"parameters",
           {{"total", counts.total()},
            {"frozen", counts.frozen},
            {"embedding", counts.embedding},
            {"head", counts.head}}},
          {"int8_bytes", config->blocks * model::int8_block_bytes(config)},
          {"hint_bytes", std::move(hints)},
          {"token_bytes", {{"forward", traffic.forward}, {"step", traffic.step()}}},
          {"notices", notices_json(outlier_warnings(bundle.model.config, reports))},
          {"int8_error",
           {{"all", summary_json(summarise(reports))},
            {"groups", std::move(groups)},
            {"matrices", std::move(matrices)}}}};
}

}  // namespace hippocrypt::app
