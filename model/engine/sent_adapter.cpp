#include "model/engine/sent_adapter.hpp"

#include <cstring>

#include "model/files/json.hpp"

namespace hippocrypt::model {
namespace {

Json adapter_request(const LoraValues& adapter) {
  HIPPOCRYPT_CHECK(adapter.rank > 0);
  Json matrices = Json::array();
  for (const LoraMatrix& matrix : adapter.matrices) {
    matrices.push_back(
        {matrix.module, matrix.a.size() / adapter.rank, matrix.b.size() / adapter.rank});
  }
  return {{"kind", "adapter"},
          {"rank", adapter.rank},
          {"scale", adapter.scale},
          {"trains_a", adapter.trains_a},
          {"trains_b", adapter.trains_b},
          {"output_tokens", adapter.output_tokens},
          {"matrices", std::move(matrices)}};
}

/// Makes `values` hold all factors and the output adapter's rows, and returns whether that has
/// changed them.
bool update_factors(const LoraValues& adapter, std::vector<float>& values) {
  std::vector<std::span<const float>> parts;
  for (const LoraMatrix& matrix : adapter.matrices) parts.insert(parts.end(), {matrix.a, matrix.b});
  if (!adapter.output_rows.empty()) parts.push_back(adapter.output_rows);
  std::size_t size = 0;
  for (const std::span<const float> part : parts) size += part.size();
  values.resize(size);
  bool is_changed = false;
  float* place = values.data();
  for (const std::span<const float> part : parts) {
    const auto bytes = std::as_bytes(part);
    is_changed = is_changed || std::memcmp(std::as_bytes(std::span{place, 1}).data(), bytes.data(),
                                           bytes.size()) != 0;
    if (is_changed) std::memcpy(place, bytes.data(), bytes.size());
    place += part.size();
  }
  return is_changed;
}

}  // namespace

Status SentAdapter::update(WorkerProcess& worker, const LoraValues& adapter) {
  std::string layout = json_text(adapter_request(adapter), JsonLayout::compact);
  if (!update_factors(adapter, factors_) && layout == layout_) return {};
  layout_ = std::move(layout);
  return worker.send(layout_, factors_);
}

}  // namespace hippocrypt::model
