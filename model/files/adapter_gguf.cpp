#include "model/files/adapter_gguf.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <string_view>
#include <vector>

#include "model/core/decoder_family.hpp"
#include "model/files/gguf/gguf_names.hpp"
#include "model/files/gguf/gguf_writer.hpp"
#include "model/files/gguf/own_metadata.hpp"
#include "model/files/output_adapter_file.hpp"

namespace hippocrypt::model {
namespace {

/// One matrix of the file, which must outlive this.
struct NamedMatrix {
  std::string name;
  ConstMatrixView values;
};

/// Writes the file atomically, in pieces.
Status write_gguf(const AdapterGgufOptions& options, const LoraConfig& lora,
                  const std::vector<NamedMatrix>& tensors, const std::filesystem::path& path) {
  GgufHeader header;
  header.add_text("general.architecture", options.architecture);
  header.add_text("general.type", "adapter");
  header.add_text("adapter.type", "lora");
  if (!options.name.empty()) header.add_text("general.name", options.name);
  if (!options.privacy_statement.empty())
    header.add_text(gguf_statement_key, options.privacy_statement);
  header.add_number("adapter.lora.alpha", lora.alpha());
  if (lora.is_activated()) header.add_list("adapter.alora.invocation_tokens", lora.invocation());
  const GgmlType type = options.dtype == TensorDtype::f32 ? GgmlType::f32 : GgmlType::f16;
  for (const auto& [name, values] : tensors)
    header.add_tensor(name, std::array<std::uint64_t, 2>{values.rows(), values.cols()}, type);
  HIPPOCRYPT_TRY(AtomicFile file, AtomicFile::create(path));
  HIPPOCRYPT_TRY_VOID(file.append(std::move(header).take()));
  for (const auto& [name, values] : tensors)
    HIPPOCRYPT_TRY_VOID(append_gguf_tensor(file, {path.string(), name},
                                           {values.data(), values.rows() * values.cols()}, type));
  return file.commit();
}

}  // namespace

Status write_adapter_gguf(const LoraAdapter& adapter, const ModelConfig& model,
                          const AdapterGgufOptions& options, const std::filesystem::path& path) {
  const DecoderFamily* const family = find_family(&DecoderFamily::gguf, options.architecture);
  if (family == nullptr) {
    return Error{Errc::unsupported, path.string() + ": adapters for llama.cpp's architecture '" +
                                        options.architecture + "' cannot be written; only " +
                                        family_list(&DecoderFamily::gguf) + " can"};
  }
  if (options.dtype != TensorDtype::f32 && options.dtype != TensorDtype::f16) {
    return Error{Errc::unsupported, path.string() + ": a GGUF adapter is written as f32 or f16"};
  }
  std::vector<NamedMatrix> tensors;
  std::deque<Matrix> permuted;  // keeps its elements' places
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
      const auto& factors = adapter.at(block, i);
      for (const auto& [module, row_begin, rows] :
           gguf_matrices(model, adapter.shapes()[i].target)) {
        ConstMatrixView b = factors.b.view().row_block(row_begin, rows);
        if (family->interleaves_gguf && is_rotated_module(module))
          b = permuted.emplace_back(interleave_halves(b, model->head_dim)).view();
        const std::string stem = gguf_block_tensor(block, module);
        tensors.push_back({stem + ".weight.lora_a", factors.a.view()});
        tensors.push_back({stem + ".weight.lora_b", b});
      }
    }
  }
  const OutputRows output = output_rows_of(&adapter);
  // llama.cpp multiplies by alpha / rank, with one alpha for all matrices and the rank of each.
  const double inverse_scale = static_cast<double>(output.tokens.size()) / adapter.config().alpha();
  const Matrix selection = token_selection(output, model->vocab, static_cast<float>(inverse_scale));
  if (!output.empty()) {
    tensors.push_back({"output.weight.lora_a", output.rows.view()});
    tensors.push_back({"output.weight.lora_b", selection.view()});
  }
  return write_gguf(options, adapter.config(), tensors, path);
}

}  // namespace hippocrypt::model
