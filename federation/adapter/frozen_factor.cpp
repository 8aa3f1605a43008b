#include "federation/adapter/frozen_factor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/base64.hpp"
#include "federation/adapter/adapter_factory.hpp"

namespace hippocrypt::federation {
namespace {

/// No value is then denormal, which some processors would turn into zero.
constexpr int largest_row_exponent = 100;
constexpr float largest_row_integer = 127;

std::string factor_entry_start(const model::ForeignLayout& layout, std::size_t block,
                               model::LoraTarget target) {
  return fmt::format("{}.{}=", block, model::lora_target_name(layout, target));
}

/// Returns no bytes if the entry is missing or is not base64.
std::string factor_entry_bytes(const std::vector<std::string>& entries, const std::string& start) {
  for (const std::string_view entry : entries) {
    if (entry.starts_with(start)) return decode_base64(entry.substr(start.size())).value_or("");
  }
  return {};
}

void append_factor_row(std::span<const float> row, std::string& bytes) {
  float largest = 0;
  for (const float value : row) largest = std::max(largest, std::abs(value));
  const int exponent =
      std::clamp(std::ilogb(largest_row_integer / largest), 0, largest_row_exponent);
  bytes += static_cast<char>(exponent);
  for (const float value : row) {
    const float scaled =
        std::clamp(std::ldexp(value, exponent), -largest_row_integer, largest_row_integer);
    bytes += static_cast<char>(std::lround(scaled));
  }
}

void read_factor_row(std::string_view bytes, std::span<float> row) {
  const int exponent = std::min<int>(static_cast<std::uint8_t>(bytes[0]), largest_row_exponent);
  for (std::size_t i = 0; i < row.size(); ++i)
    row[i] = std::ldexp(static_cast<float>(static_cast<std::int8_t>(bytes[i + 1])), -exponent);
}

}  // namespace

std::vector<std::string> frozen_factor_entries(const model::LoraAdapter& adapter) {
  std::vector<std::string> entries;
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
      const Matrix& a = adapter.at(block, i).a;
      std::string bytes;
      for (std::size_t r = 0; r < a.rows(); ++r) append_factor_row(a.row(r), bytes);
      entries.push_back(
          factor_entry_start(adapter.config().foreign(), block, adapter.shapes()[i].target) +
          encode_base64_url(bytes));
    }
  }
  return entries;
}

std::optional<std::uint32_t> frozen_factor_rank(const AdapterConfig& config,
                                                const model::ModelConfig& shape) {
  const auto targets = adapter_targets(config, shape);
  const std::size_t first = config.first_block(shape->blocks);
  if (!targets || config.frozen_factor->size() != (shape->blocks - first) * targets->size())
    return std::nullopt;
  std::size_t rank = 0;
  for (std::size_t block = first; block < shape->blocks; ++block) {
    for (const model::LoraTarget target : *targets) {
      const std::size_t inputs = model::lora_target_shape(shape, target).in;
      const std::string bytes = factor_entry_bytes(
          *config.frozen_factor, factor_entry_start(shape->modules(), block, target));
      if (rank == 0) rank = bytes.size() / (inputs + 1);
      if (rank == 0 || rank > inputs || bytes.size() != rank * (inputs + 1)) return std::nullopt;
    }
  }
  return static_cast<std::uint32_t>(rank);
}

Status load_frozen_factor(const std::vector<std::string>& entries, model::LoraAdapter& adapter) {
  for (std::size_t block = adapter.first_block(); block < adapter.blocks(); ++block) {
    for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
      Matrix& a = adapter.at(block, i).a;
      const std::string bytes = factor_entry_bytes(
          entries,
          factor_entry_start(adapter.config().foreign(), block, adapter.shapes()[i].target));
      if (bytes.size() != a.rows() * (a.cols() + 1)) {
        return Error{Errc::mismatch,
                     "adapter.frozen_factor does not fit the adapter; write the file again with "
                     "`hippocrypt init`"};
      }
      for (std::size_t r = 0; r < a.rows(); ++r)
        read_factor_row(std::string_view{bytes}.substr(r * (a.cols() + 1)), a.row(r));
    }
  }
  return {};
}

}  // namespace hippocrypt::federation
