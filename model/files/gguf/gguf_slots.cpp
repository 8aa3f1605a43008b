#include "model/files/gguf/gguf_slots.hpp"

#include "model/files/gguf/gguf_names.hpp"
#include "model/lora/lora_config.hpp"

namespace hippocrypt::model {
namespace {

void add_block_slots(const ModelConfig& config, std::uint32_t block, std::vector<GgufSlot>& slots) {
  for (const BlockVector norm : block_vectors) {
    const std::uint64_t size = size_of(norm, config);
    if (size == 0 || norm == BlockVector::qkv_bias) continue;
    slots.push_back({gguf_block_tensor(block, gguf_norm(norm)), {size}, [block, norm](Model& m) {
                       return std::span{m.client.of(norm)[block]};
                     }});
  }
  for (const LoraTarget target : all_lora_targets(config->modules())) {
    const LoraTargetShape shape = lora_target_shape(config, target);
    for (const auto& [module, row_begin, rows] : gguf_matrices(config, target)) {
      const std::size_t first = (shape.row_begin + row_begin) * shape.in, count = rows * shape.in;
      slots.push_back({gguf_block_tensor(block, module) + ".weight",
                       {rows, shape.in},
                       [site = LinearSite{block, shape.group}, first, count](Model& m) {
                         return m.base.at(site).values().subspan(first, count);
                       },
                       is_rotated_module(module)});
    }
    if (!config->qkv_bias || shape.group != LinearGroup::qkv) continue;
    const std::string_view module = gguf_module(config, target);
    slots.push_back({gguf_block_tensor(block, module) + ".bias",
                     {shape.out},
                     [block, shape](Model& m) {
                       return std::span{m.client.qkv_bias[block]}.subspan(shape.row_begin,
                                                                          shape.out);
                     },
                     is_rotated_module(module)});
  }
}

}  // namespace

std::vector<std::vector<GgufSlot>> gguf_slots_of(const ModelConfig& config) {
  std::vector<std::vector<GgufSlot>> all(config->blocks + 1);
  for (std::uint32_t block = 0; block < config->blocks; ++block) {
    add_block_slots(config, block, all[block]);
  }
  const std::vector<std::uint64_t> vocab_shape{config->vocab, config->hidden};
  std::vector<GgufSlot>& slots = all.back();
  slots.push_back(
      {"token_embd.weight", vocab_shape, [](Model& m) { return m.client.embedding.values(); }});
  slots.push_back({"output_norm.weight", {config->hidden}, [](Model& m) {
                     return std::span{m.client.final_norm};
                   }});
  if (!config->tied_head) {
    slots.push_back(
        {"output.weight", vocab_shape, [](Model& m) { return m.client.head.values(); }});
  }
  return all;
}

}  // namespace hippocrypt::model
