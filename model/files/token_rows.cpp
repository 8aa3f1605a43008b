#include "model/files/token_rows.hpp"

#include "model/files/gguf/gguf_file.hpp"
#include "model/files/hf_shards.hpp"
#include "model/files/hospital_part.hpp"
#include "model/files/open_weights.hpp"
#include "model/files/tensor_names.hpp"

namespace hippocrypt::model {
namespace {

class RowComparison {
 public:
  RowComparison(std::size_t width, std::uint32_t token, std::span<const std::uint32_t> others,
                double tolerance)
      : width_{width}, token_{token}, others_{others}, tolerance_{tolerance} {}

  bool in_gguf(const GgufFile& file) const {
    for (const char* name : {"output.weight", "token_embd.weight"}) {
      const auto found = file.tensors().find(name);
      if (found == file.tensors().end() || found->second.type == nullptr) continue;
      return has_twin(found->second.shape, [&](std::uint64_t row, std::span<float> values) {
        return file.read_rows(*found, row, values);
      });
    }
    return false;
  }

  bool in_safetensors(std::span<const SafetensorsFile> files,
                      std::initializer_list<std::string_view> names) const {
    for (const std::string_view name : names) {
      for (const SafetensorsFile& file : files) {
        for (const auto& entry : file.tensors()) {
          const TensorInfo& tensor = entry.second;
          if (language_tensor_name(entry.first) != name || tensor.dtype == TensorDtype::other)
            continue;
          return has_twin(tensor.shape, [&](std::uint64_t row, std::span<float> values) {
            return file.read_part(tensor, row * width_, values);
          });
        }
      }
    }
    return false;
  }

 private:
  bool is_near(std::span<const float> own, std::span<const float> other) const {
    constexpr double least_square = 1e-16;
    double distance = 0, length = 0;
    for (std::size_t i = 0; i < own.size(); ++i) {
      const double value = own[i], difference = value - double{other[i]};
      distance += difference * difference;
      length += value * value;
    }
    return distance <= tolerance_ * tolerance_ * length + least_square;
  }

  template <class ReadRow>
  bool has_twin(const std::vector<std::uint64_t>& shape, const ReadRow& read) const {
    if (shape.size() != 2 || shape[1] != width_ || token_ >= shape[0]) return false;
    std::vector<float> own(width_), other(width_);
    if (!read(token_, own)) return false;
    if (is_near(own, other)) return true;  // The row is zero.
    for (const std::uint32_t row : others_) {
      if (row != token_ && row < shape[0] && read(row, other) && is_near(own, other)) return true;
    }
    return false;
  }

  std::size_t width_;
  std::uint32_t token_;
  std::span<const std::uint32_t> others_;
  double tolerance_;
};

}  // namespace

bool is_untrained_token(const std::string& spec, std::uint32_t token,
                        std::span<const std::uint32_t> others, double tolerance) {
  const auto path = locate_model(spec);
  const auto config = open_config(spec);
  if (!path || !config) return false;
  const RowComparison rows{(*config)->hidden, token, others, tolerance};
  if (is_gguf_file(*path)) {
    const auto file = GgufFile::open(*path);
    return file && rows.in_gguf(*file);
  }
  if (is_hospital_part(*path)) {
    const auto file = SafetensorsFile::open(*path / "hospital_part.safetensors");
    return file && rows.in_safetensors({&*file, 1}, {"head", "embedding"});
  }
  const auto shards = HfShards::open(*path, default_safetensors_limit_bytes);
  return shards && rows.in_safetensors(shards->files(), {head_name, embedding_name});
}

}  // namespace hippocrypt::model
