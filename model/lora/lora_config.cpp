#include "model/lora/lora_config.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <string>
#include <utility>

#include "model/core/decoder_family.hpp"

namespace hippocrypt::model {

const char* to_string(LoraTarget target) {
  constexpr std::array<const char*, lora_target_count> names{
      "q_proj", "k_proj", "v_proj", "o_proj", "gate_proj", "up_proj", "down_proj"};
  return names.at(static_cast<std::size_t>(target));
}

std::vector<LoraTarget> all_lora_targets(const ForeignLayout& layout) {
  std::vector<LoraTarget> targets(layout.empty() ? lora_target_count : layout.matrices.size());
  for (std::size_t i = 0; i < targets.size(); ++i) targets[i] = static_cast<LoraTarget>(i);
  return targets;
}

std::string lora_target_name(const ForeignLayout& layout, LoraTarget target) {
  if (layout.empty()) return to_string(target);
  return layout.matrices.at(static_cast<std::size_t>(target)).name;
}

namespace {

Result<LoraTarget> find_lora_target(const ForeignLayout& layout, std::string_view name) {
  std::string known;
  for (const LoraTarget target : all_lora_targets(layout)) {
    const std::string own = lora_target_name(layout, target);
    if (own == name) return target;
    known += (known.empty() ? "" : ", ") + own;
  }
  return Error{Errc::out_of_range, fmt::format("'{}' is not a LoRA target; choose one of {}",
                                               name.substr(0, 64), known)};
}

Status check_head_shape(const HeadShape& head, const ModelConfig& model) {
  if (!model->is_encoder()) {
    return Error{Errc::out_of_range,
                 "a head needs an encoder, but this model is a decoder; choose a model like BERT"};
  }
  if (head.layer > model->blocks) {
    return Error{Errc::out_of_range,
                 fmt::format("the head reads layer {}, but the model has only {} layers",
                             head.layer, model->blocks)};
  }
  // A head with name features is not stored in the layers of transformers.
  const std::size_t most =
      most_head_outputs(head.name_values > 0 ? ModelLiteral{} : model.literal(), head.kind);
  if (!head.outputs.empty() && head.outputs.size() <= most) return {};
  return Error{Errc::out_of_range,
               fmt::format("the head has {} outputs, but this model takes 1 to {}; change the "
                           "task's kinds or labels, or choose another model",
                           head.outputs.size(), most)};
}

}  // namespace

std::size_t most_head_outputs(const ModelLiteral& encoder, HeadShape::Kind kind) {
  const bool has_tags = kind == HeadShape::Kind::tags;
  if (has_tags && encoder.encoder == EncoderFamily::modernbert) return encoder.hidden - 1;
  if (!has_tags && encoder.encoder == EncoderFamily::distilbert) return encoder.hidden / 2;
  return std::size_t{1} << 16;
}

std::size_t deepest_head_layer(const ModelConfig& encoder, HeadShape::Kind kind) {
  const bool reads_any = kind == HeadShape::Kind::tags || encoder->encoder == EncoderFamily::bert ||
                         encoder->encoder == EncoderFamily::megatron_bert;
  return encoder->blocks - (reads_any ? 0 : 1);
}

Result<LoraTarget> lora_target_from_string(std::string_view name) {
  return find_lora_target({}, name);
}

std::string_view short_target_name(std::string_view name) {
  constexpr std::string_view ending = "_proj";
  constexpr std::array<std::string_view, 9> paths{"self_attn.q",   "self_attn.k", "self_attn.v",
                                                  "self_attn.qkv", "self_attn.o", "mlp.gate",
                                                  "mlp.up",        "mlp.gate_up", "mlp.down"};
  if (name == "input_linear" || name == "shared_mlp.input_linear") return "gate_up";
  if (name == "output_linear" || name == "shared_mlp.output_linear") return "down";
  if (!name.ends_with(ending)) return name;
  const std::string_view stem = name.substr(0, name.size() - ending.size());
  const std::size_t dot = stem.find('.');
  if (dot == stem.npos) return stem;
  return std::ranges::count(paths, stem) > 0 ? stem.substr(dot + 1) : name;
}

Result<LoraTarget> lora_target_named(const ForeignLayout& layout, const std::string& name) {
  auto exact = find_lora_target(layout, name);
  if (exact) return exact;
  for (const LoraTarget target : all_lora_targets(layout)) {
    if (short_target_name(lora_target_name(layout, target)) == short_target_name(name))
      return target;
  }
  return exact;
}

std::string lora_module_path(const ForeignLayout& layout, std::size_t block, LoraTarget target) {
  const std::string name = lora_target_name(layout, target);
  if (!layout.empty()) return fmt::format("{}.{}.{}", layout.layers, block, name);
  return fmt::format("model.layers.{}.{}.{}", block, target <= LoraTarget::o ? "self_attn" : "mlp",
                     name);
}

LoraTargetShape lora_target_shape(const ModelConfig& config, LoraTarget target) {
  const auto index = static_cast<std::size_t>(target);
  const ForeignLayout::Module matrix = config->modules().empty()
                                           ? separate_projections(config.literal()).at(index)
                                           : config->modules().matrices.at(index);
  return {target, matrix.group, matrix.row_begin, matrix.out, matrix.in};
}

Error adapter_not_invoked() {
  return {Errc::unsupported,
          "this adapter is activated only at an answer, and the text lacks the tokens that open "
          "one; ask in the prompt format of its task, or leave out the adapter"};
}

Result<LoraConfig> LoraConfig::create(LoraLiteral literal, const ModelConfig& model) {
  const bool has_head = literal.head.layer > 0;
  if (has_head) HIPPOCRYPT_TRY_VOID(check_head_shape(literal.head, model));
  if (has_head && literal.targets.empty()) {  // The settings of LoRA then mean nothing.
    return LoraConfig{{1, 1.0, {}, 0, std::move(literal.head)}, model};
  }
  if (literal.output_slots > 0 && (model->is_encoder() || !literal.invocation.empty())) {
    return Error{Errc::out_of_range,
                 "an output adapter needs a decoder, and cannot be part of an activated LoRA"};
  }
  if (literal.output_slots > 0 && literal.targets.empty()) {
    literal.rank = 1;
    literal.alpha = 1;
    literal.first_block = 0;
  } else if (literal.targets.empty()) {
    return Error{Errc::out_of_range, "LoRA needs at least one target"};
  }
  if (literal.first_block >= (has_head ? literal.head.layer : model->blocks)) {
    return Error{Errc::out_of_range, "LoRA needs at least one layer"};
  }
  std::sort(literal.targets.begin(), literal.targets.end());
  if (std::adjacent_find(literal.targets.begin(), literal.targets.end()) != literal.targets.end()) {
    return Error{Errc::out_of_range, "a LoRA target is named twice"};
  }
  for (const LoraTarget target : literal.targets) {
    if (target > all_lora_targets(model->modules()).back()) {
      return Error{Errc::out_of_range, "a LoRA target is not a matrix of this model"};
    }
    const std::size_t in = lora_target_shape(model, target).in;
    if (literal.rank == 0 || literal.rank > in) {
      return Error{Errc::out_of_range,
                   fmt::format("LoRA rank is {}; {} takes 1 to {}", literal.rank,
                               lora_target_name(model->modules(), target), in)};
    }
  }
  for (const std::uint32_t token : literal.invocation) {
    if (token < model->vocab && !model->is_encoder()) continue;
    return Error{Errc::out_of_range,
                 fmt::format("the adapter is activated by token {}, which this model cannot write; "
                             "use the decoder that it was made for",
                             token)};
  }
  if (!std::isfinite(literal.alpha)) {
    return Error{Errc::not_finite, "LoRA alpha must be a number"};
  }
  if (literal.alpha <= 0.0) {
    return Error{Errc::out_of_range,
                 fmt::format("LoRA alpha is {}; it must be above 0", literal.alpha)};
  }
  return LoraConfig{std::move(literal), model};
}

Hash256 LoraConfig::fingerprint() const {
  Sha256 hash;
  hash.add_field("hippocrypt lora config 1");
  hash.add_u64(literal_.rank).add_u64(std::bit_cast<std::uint64_t>(literal_.alpha));
  for (const LoraTarget target : literal_.targets) hash.add_field(name_of(target));
  if (literal_.first_block > 0) hash.add_u64(literal_.first_block);
  if (is_activated()) hash.add_field("activated");
  for (const std::uint32_t token : invocation()) hash.add_u64(token);
  if (has_selector()) hash.add_field("sentence selector");
  if (has_output()) hash.add_field("output adapter").add_u64(literal_.output_slots);
  if (has_head()) {
    hash.add_field("head").add_u64(head().layer).add_u64(static_cast<std::uint64_t>(head().kind));
    for (const std::string& output : head().outputs) hash.add_field(output);
    if (head().name_values > 0) hash.add_u64(head().name_values).add_u64(head().scratch_values);
  }
  return hash.finish();
}

}  // namespace hippocrypt::model
