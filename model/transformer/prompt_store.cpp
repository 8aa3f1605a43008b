#include "model/transformer/prompt_store.hpp"

#include "base/long_work.hpp"
#include "model/core/transpose.hpp"

namespace hippocrypt::model {

PromptStore::PromptStore(const ModelConfig& config, std::filesystem::path folder)
    : config_{config}, folder_{std::move(folder)} {}

Status PromptStore::write(const KvCache& cache, Entry& entry) {
  const std::size_t tokens = entry.end - entry.first, dim = config_->head_dim;
  if (!has_spare_disk(tokens * KvCache::bytes_per_token(config_), folder_))
    return Error{Errc::limit_exceeded, "the disk is full"};
  if (!file_) {
    HIPPOCRYPT_TRY(file_, SealedFile::temporary(folder_));
  }
  Matrix layer = Matrix::for_overwrite(2 * config_.kv_width(), tokens);
  for (std::size_t block = 0; block < config_->blocks; ++block) {
    for (std::size_t head = 0; head < config_->kv_heads; ++head) {
      std::size_t at = 0;
      for (const auto& [keys, values] : cache.rows(block, head, entry.first, entry.end)) {
        const MatrixView part = layer.view().columns(at, keys.rows());
        transpose_into<float>(keys, part.row_block(head * dim, dim));
        transpose_into<float>(values, part.row_block(config_.kv_width() + head * dim, dim));
        at += keys.rows();
      }
    }
    HIPPOCRYPT_TRY(entry.places.emplace_back(),
                   file_->append(std::as_writable_bytes(layer.values())));
  }
  return {};
}

void PromptStore::keep(std::span<const std::uint32_t> prompt, const KvCache& cache,
                       std::size_t first, std::size_t end) {
  std::vector<std::uint32_t> key{prompt.begin(), prompt.end()};
  if (is_full_ || first >= end || entries_.contains(key)) return;
  Entry entry{first, end, {}};
  is_full_ = !write(cache, entry);
  if (!is_full_) entries_.emplace(std::move(key), std::move(entry));
}

void PromptStore::restore(std::span<const std::uint32_t> prompt, KvCache& cache,
                          std::size_t end) const {
  const auto found = entries_.find({prompt.begin(), prompt.end()});
  if (found == entries_.end()) return;
  const Entry& entry = found->second;
  const std::size_t known = cache.tokens(), width = config_.kv_width();
  end = std::min(end, entry.end);
  if (known < entry.first || known >= end) return;
  Matrix layer = Matrix::for_overwrite(2 * width, entry.end - entry.first);
  for (std::size_t block = 0; block < config_->blocks; ++block) {
    if (!file_->read(entry.places[block], std::as_writable_bytes(layer.values()))) return;
    const ConstMatrixView part = layer.view().columns(known - entry.first, end - known);
    cache.write(block, known, part.row_block(0, width), part.row_block(width, width));
  }
  cache.commit(end);
}

}  // namespace hippocrypt::model
