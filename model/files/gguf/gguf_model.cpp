#include "model/files/gguf/gguf_model.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/parallel.hpp"
#include "model/files/gguf/gguf_config.hpp"
#include "model/files/gguf/gguf_slots.hpp"
#include "model/files/model_family.hpp"

namespace hippocrypt::model {
namespace {

/// Values that one piece of work turns into floats.
constexpr std::size_t piece_values = std::size_t{1} << 16;

/// The row of a head in rotate_half's order that row `row` of interleaved pairs is.
std::size_t halves_row(std::size_t row, std::size_t head_dim) {
  const std::size_t within = row % head_dim;
  return row - within + within % 2 * (head_dim / 2) + within / 2;
}

/// Rows [begin, begin + count) of one tensor; of a vector, its only row.
struct Piece {
  const GgufTensors::value_type* tensor;
  std::span<float> out;  ///< of the whole tensor
  bool is_turned;        ///< rows go into the order of rotate_half
  std::size_t begin, count;
};

std::size_t columns_of(const GgufTensors::value_type& tensor) {
  return static_cast<std::size_t>(tensor.second.shape.back());
}

Status read_piece(const GgufFile& file, std::size_t head_dim, const Piece& piece) {
  const std::size_t columns = columns_of(*piece.tensor);
  const std::span<float> out = piece.out;
  if (!piece.is_turned) {
    return file.read_rows(*piece.tensor, piece.begin,
                          out.subspan(piece.begin * columns, piece.count * columns));
  }
  if (piece.tensor->second.shape.size() == 1) {
    std::vector<float> values(out.size());
    HIPPOCRYPT_TRY_VOID(file.read_rows(*piece.tensor, 0, values));
    for (std::size_t i = 0; i < out.size(); ++i) out[halves_row(i, head_dim)] = values[i];
    return {};
  }
  for (std::size_t row = piece.begin; row < piece.begin + piece.count; ++row) {
    const auto place = out.subspan(halves_row(row, head_dim) * columns, columns);
    HIPPOCRYPT_TRY_VOID(file.read_rows(*piece.tensor, row, place));
  }
  return {};
}

/// Fills a part of the model, all tensors' pieces in one run. Of several errors the first piece's
/// is given.
Status read_tensors(const GgufFile& file, const std::vector<GgufSlot>& slots, bool is_interleaved,
                    std::size_t threads, Model& model) {
  std::vector<Piece> pieces;
  for (const GgufSlot& slot : slots) {
    const auto& tensor = *file.tensors().find(slot.name);
    const std::span<float> out = slot.values(model);
    const std::size_t rows = out.size() / columns_of(tensor);
    const std::size_t width = std::max<std::size_t>(1, piece_values / columns_of(tensor));
    for (std::size_t begin = 0; begin < rows; begin += width) {
      pieces.push_back(
          {&tensor, out, slot.is_rotated && is_interleaved, begin, std::min(width, rows - begin)});
    }
  }
  std::vector<Status> results(pieces.size());
  run_pieces(pieces.size(), threads, [&](std::size_t index, std::size_t) {
    results[index] = read_piece(file, model.config->head_dim, pieces[index]);
  });
  for (Status& result : results) HIPPOCRYPT_TRY_VOID(std::move(result));
  return {};
}

}  // namespace

Result<Model> load_gguf_model(const GgufFile& file, std::size_t threads, const BlockSink& sink) {
  HIPPOCRYPT_TRY(GgufConfig read, read_gguf_config(file));
  if (!read.unsupported.empty()) return unsupported_model(file.source(), read.unsupported);
  HIPPOCRYPT_TRY(const ModelConfig config, ModelConfig::create(std::move(read.literal)));
  const std::vector<std::vector<GgufSlot>> slots = gguf_slots_of(config);
  for (const auto& part : slots) {
    for (const GgufSlot& slot : part) HIPPOCRYPT_TRY_VOID(file.expect(slot.name, slot.shape));
  }
  HIPPOCRYPT_TRY_VOID(check_room(config, sink));
  Model model{config, {}, zero_client_weights<float>(config)};
  model.base.blocks.resize(config->blocks);
  HIPPOCRYPT_TRY_VOID(read_tensors(file, slots.back(), read.interleaved, threads, model));
  for (std::uint32_t block = 0; block < config->blocks; ++block) {
    model.base.blocks[block] = zero_block_weights(config);
    HIPPOCRYPT_TRY_VOID(read_tensors(file, slots[block], read.interleaved, threads, model));
    file.release_pages();
    if (sink) HIPPOCRYPT_TRY_VOID(sink(model, block));
  }
  return model;
}

Result<ModelConfig> load_gguf_config(const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(const GgufFile file, GgufFile::open(path));
  HIPPOCRYPT_TRY(GgufConfig read, read_gguf_config(file));
  if (!read.unsupported.empty()) return unsupported_model(file.source(), read.unsupported);
  return ModelConfig::create(std::move(read.literal));
}

}  // namespace hippocrypt::model
