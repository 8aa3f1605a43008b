#include "model/files/adapter_gguf.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <string_view>
#include <vector>

#include "base/byte_reader.hpp"
#include "model/files/gguf/gguf_file.hpp"
#include "model/files/gguf/gguf_names.hpp"
#include "model/files/tensor_values.hpp"

namespace hippocrypt::model {
namespace {

/// Rows of each head from (first halves, second halves) to pairs, first and second in turn.
Matrix interleave_halves(const Matrix& from, std::size_t head_dim) {
  HIPPOCRYPT_CHECK(from.rows() % head_dim == 0);
  Matrix to{from.rows(), from.cols()};
  const std::size_t half = head_dim / 2;
  for (std::size_t head = 0; head < from.rows(); head += head_dim) {
    for (std::size_t i = 0; i < half; ++i) {
      const auto first = from.row(head + i), second = from.row(head + half + i);
      std::copy(first.begin(), first.end(), to.row(head + 2 * i).begin());
      std::copy(second.begin(), second.end(), to.row(head + 2 * i + 1).begin());
    }
  }
  return to;
}

bool rotates(LoraTarget target) { return target == LoraTarget::q || target == LoraTarget::k; }

/// One matrix of the file, which must outlive this.
struct NamedMatrix {
  std::string name;
  const Matrix* values = nullptr;
};

/// Values lie at multiples of the default alignment, which needs no general.alignment.
std::uint64_t aligned(std::uint64_t size) {
  return (size + default_gguf_alignment - 1) / default_gguf_alignment * default_gguf_alignment;
}

/// What comes before the values in a file of version 3 (ggml's docs/gguf.md): metadata as typed
/// key-value pairs, then the places of the tensors.
Bytes gguf_header(const AdapterGgufOptions& options, float alpha,
                  const std::vector<NamedMatrix>& tensors) {
  std::vector<std::pair<std::string_view, std::string_view>> texts{
      {"general.architecture", options.architecture},
      {"general.type", "adapter"},
      {"adapter.type", "lora"}};
  if (!options.name.empty()) texts.emplace_back("general.name", options.name);
  if (!options.privacy_statement.empty()) {
    texts.emplace_back("hippocrypt.privacy_statement", options.privacy_statement);
  }
  ByteWriter out;
  const auto write_text = [&out](std::string_view text) {
    out.write(std::uint64_t{text.size()});
    out.append(as_bytes(text));
  };
  out.append(as_bytes(gguf_magic));
  out.write(std::uint32_t{3});
  out.write(std::uint64_t{tensors.size()});
  out.write(std::uint64_t{texts.size() + 1});
  for (const auto& [key, text] : texts) {
    write_text(key);
    out.write(static_cast<std::uint32_t>(GgufType::text));
    write_text(text);
  }
  write_text("adapter.lora.alpha");
  out.write(static_cast<std::uint32_t>(GgufType::f32));
  out.write(alpha);
  const GgmlType type = options.dtype == TensorDtype::f32 ? GgmlType::f32 : GgmlType::f16;
  std::uint64_t offset = 0;
  for (const auto& [name, values] : tensors) {
    write_text(name);
    out.write(std::uint32_t{2});  // dimensions, the fastest first
    out.write(std::uint64_t{values->cols()});
    out.write(std::uint64_t{values->rows()});
    out.write(static_cast<std::uint32_t>(type));
    out.write(offset);
    offset += aligned(values->size() * value_bytes(options.dtype));
  }
  Bytes header = std::move(out).take();
  header.resize(aligned(header.size()));
  return header;
}

/// Writes the file atomically, in pieces.
Status write_gguf(const AdapterGgufOptions& options, float alpha,
                  const std::vector<NamedMatrix>& tensors, const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(AtomicFile file, AtomicFile::create(path));
  HIPPOCRYPT_TRY_VOID(file.append(gguf_header(options, alpha, tensors)));
  for (const auto& [name, values] : tensors) {
    HIPPOCRYPT_TRY_VOID(
        append_values(file, {path.string(), name}, values->values(), options.dtype));
    const std::uint64_t size = values->size() * value_bytes(options.dtype);
    HIPPOCRYPT_TRY_VOID(file.append(Bytes(aligned(size) - size)));
  }
  return file.commit();
}

}  // namespace

Status write_adapter_gguf(const LoraAdapter& adapter, const ModelConfig& model,
                          const AdapterGgufOptions& options, const std::filesystem::path& path) {
  constexpr std::array<std::string_view, 4> architectures{"llama", "qwen2", "qwen3", "gemma3"};
  if (std::find(architectures.begin(), architectures.end(), options.architecture) ==
      architectures.end()) {
    return Error{Errc::unsupported,
                 path.string() + ": adapters for llama.cpp's architecture '" +
                     options.architecture +
                     "' cannot be written; only llama, qwen2, qwen3 and gemma3 can"};
  }
  if (options.dtype != TensorDtype::f32 && options.dtype != TensorDtype::f16) {
    return Error{Errc::unsupported, path.string() + ": a GGUF adapter is written as f32 or f16"};
  }
  const bool interleaved = options.architecture == "llama";
  std::vector<NamedMatrix> tensors;
  std::deque<Matrix> permuted;  // keeps its elements' places
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
      const LoraTarget target = adapter.shapes()[i].target;
      const auto& factors = adapter.at(block, i);
      const Matrix* b = &factors.b;
      if (interleaved && rotates(target)) {
        b = &permuted.emplace_back(interleave_halves(factors.b, model->head_dim));
      }
      const std::string stem = gguf_block_tensor(block, gguf_module(target));
      tensors.push_back({stem + ".weight.lora_a", &factors.a});
      tensors.push_back({stem + ".weight.lora_b", b});
    }
  }
  return write_gguf(options, static_cast<float>(adapter.config().alpha()), tensors, path);
}

}  // namespace hippocrypt::model
