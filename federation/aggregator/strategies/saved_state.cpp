#include "federation/aggregator/strategies/saved_state.hpp"

#include <string>

#include "base/byte_reader.hpp"
#include "base/format_version.hpp"
#include "base/utf8.hpp"
#include "federation/aggregator/strategies/updates.hpp"

namespace hippocrypt::federation {
namespace {

constexpr std::uint32_t state_magic = 0x54535048;  // "HPST"
constexpr std::uint32_t state_version = 1;
constexpr std::uint32_t named_state_magic = 0x4E535048;  // "HPSN"
constexpr std::uint32_t named_state_version = 1;

Error malformed(const std::string& what) {
  return Error{Errc::malformed, "the strategy's saved state " + what};
}

Result<std::vector<float>> read_list(ByteReader& reader) {
  HIPPOCRYPT_TRY(const auto count, reader.read<std::uint64_t>());
  auto values = reader.read_list<float>(count);
  if (!values) return malformed("is cut short");
  if (is_finite(*values)) return values;
  return malformed("holds NaN or infinity");
}

}  // namespace

Bytes encode_state(StrategyKind strategy, const std::vector<std::vector<float>>& lists) {
  ByteWriter writer;
  writer.write(state_magic);
  writer.write(state_version);
  writer.write(static_cast<std::uint32_t>(strategy));
  writer.write(std::uint64_t{lists.size()});
  for (const auto& list : lists) {
    writer.write(std::uint64_t{list.size()});
    writer.append(raw_bytes(list));
  }
  return std::move(writer).take();
}

Result<std::vector<std::vector<float>>> decode_state(StrategyKind strategy, std::size_t lists,
                                                     ByteView state) {
  if (state.empty()) return std::vector<std::vector<float>>(lists);
  ByteReader reader{state};
  const auto magic = reader.read<std::uint32_t>();
  if (!magic || *magic != state_magic) return malformed("has an unknown format");
  HIPPOCRYPT_TRY(const auto version, reader.read<std::uint32_t>());
  HIPPOCRYPT_TRY_VOID(check_version("the strategy's saved state", version, state_version));
  HIPPOCRYPT_TRY(const auto kind, reader.read<std::uint32_t>());
  HIPPOCRYPT_TRY(const auto count, reader.read<std::uint64_t>());
  if (kind != static_cast<std::uint32_t>(strategy) || count != lists) {
    return malformed(std::string{"does not belong to "} + to_string(strategy) +
                     "; resume with the strategy that the run was started with");
  }
  std::vector<std::vector<float>> out;
  for (std::size_t i = 0; i < lists; ++i) {
    HIPPOCRYPT_TRY(auto list, read_list(reader));
    out.push_back(std::move(list));
  }
  if (reader.left() > 0) return malformed("has extra bytes at its end");
  return out;
}

Bytes encode_named_state(const std::string& name, ByteView state) {
  ByteWriter writer;
  writer.write(named_state_magic);
  writer.write(named_state_version);
  writer.write(std::uint64_t{name.size()});
  writer.append(as_bytes(name));
  writer.append(state);
  return std::move(writer).take();
}

Result<ByteView> decode_named_state(const std::string& name, ByteView saved) {
  ByteReader reader{saved};
  const auto magic = reader.read<std::uint32_t>();
  if (!magic || *magic != named_state_magic) {
    return malformed("does not belong to '" + name +
                     "'; resume with the strategy that the run was started with");
  }
  HIPPOCRYPT_TRY(const auto version, reader.read<std::uint32_t>());
  HIPPOCRYPT_TRY_VOID(check_version("the strategy's saved state", version, named_state_version));
  HIPPOCRYPT_TRY(const auto length, reader.read<std::uint64_t>());
  HIPPOCRYPT_TRY(const ByteView written, reader.take(length));
  const std::string owner(written.begin(), written.end());
  if (owner == name) return reader.take(reader.left());
  return Error{Errc::mismatch, "the saved state belongs to the strategy '" + shown(owner) +
                                   "', not to '" + name + "'; resume with the former"};
}

Result<std::vector<float>> state_of_size(const std::vector<float>& state, std::size_t size,
                                         float start) {
  if (state.empty()) return std::vector<float>(size, start);
  if (state.size() == size) return state;
  return Error{Errc::mismatch, "the strategy's state has " + std::to_string(state.size()) +
                                   " values; the adapter has " + std::to_string(size)};
}

Status check_state(const std::vector<float>& state) {
  if (is_finite(state)) return {};
  return Error{Errc::not_finite,
               "the updates are so large that the strategy's state would overflow"};
}

}  // namespace hippocrypt::federation
