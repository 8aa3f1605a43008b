#include "model/files/selector_file.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>

#include "base/base64.hpp"
#include "base/byte_reader.hpp"
#include "model/lora/sentence_selector.hpp"

namespace hippocrypt::model {
namespace {

constexpr const char* selector_key = "hippocrypt.sentence_selector";
/// This version of the format is followed by the weights as F32 in base64.
constexpr std::string_view selector_version = "1:";

bool is_finite_selector(std::span<const float> weights) {
  return std::ranges::all_of(weights, [](float value) { return std::isfinite(value); });
}

}  // namespace

Result<TensorMetadata> selector_metadata(std::span<const float> weights) {
  if (weights.empty()) return TensorMetadata{};
  if (!is_finite_selector(weights)) {
    return Error{Errc::not_finite,
                 "the sentence selector holds NaN or infinity; lower training.learning_rate"};
  }
  const ByteView bytes = raw_bytes(weights);
  const std::string encoded = encode_base64_url(std::string{bytes.begin(), bytes.end()});
  return TensorMetadata{{selector_key, std::string{selector_version} + encoded}};
}

Result<std::vector<float>> read_selector(const SafetensorsFile& file) {
  const auto entry = file.metadata().find(selector_key);
  if (entry == file.metadata().end()) return std::vector<float>{};
  Error unreadable{Errc::malformed,
                   file.source() +
                       ": its sentence selector is damaged or comes from a newer release; copy "
                       "the adapter again, or upgrade Hippocrypt"};
  const std::string_view text = entry->second;
  if (!text.starts_with(selector_version)) return unreadable;
  const auto bytes = decode_base64(text.substr(selector_version.size()));
  std::vector<float> weights(SentenceSelector::size);
  if (!bytes || bytes->size() != weights.size() * sizeof(float)) return unreadable;
  std::memcpy(weights.data(), bytes->data(), bytes->size());
  if (!is_finite_selector(weights)) return unreadable;
  return weights;
}

bool has_active_selector(const std::filesystem::path& folder) {
  const auto file = SafetensorsFile::open(folder / "adapter_model.safetensors");
  if (!file) return false;
  const auto weights = read_selector(*file);
  return weights && SentenceSelector{*weights}.is_active();
}

}  // namespace hippocrypt::model
