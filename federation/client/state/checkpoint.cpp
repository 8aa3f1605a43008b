#include "federation/client/state/checkpoint.hpp"

#include "base/byte_reader.hpp"
#include "base/format_version.hpp"
#include "base/trailing_hash.hpp"

namespace hippocrypt::federation {
namespace {

constexpr std::uint32_t checkpoint_magic = 0x4b435048;  // "HPCK"
constexpr std::uint32_t checkpoint_version = 2;         // 1 had no clip
constexpr std::uint32_t kind_adamw = 0, kind_sgd = 1;

void write_floats(ByteWriter& writer, const std::vector<float>& values) {
  writer.write(std::uint64_t{values.size()});
  writer.append(raw_bytes(values));
}

void write_string(ByteWriter& writer, const std::string& text) {
  writer.write(std::uint64_t{text.size()});
  writer.append(as_bytes(text));
}

void write_optimizer(ByteWriter& writer, const OptimizerState& state) {
  if (const auto* adamw = std::get_if<model::AdamWState>(&state)) {
    writer.write(kind_adamw);
    writer.write(adamw->steps);
    write_floats(writer, adamw->first);
    write_floats(writer, adamw->second);
    return;
  }
  writer.write(kind_sgd);
  write_floats(writer, std::get<model::SgdState>(state).velocity);
}

/// Room for the lists, which are all that is long.
std::size_t size_of(const Checkpoint& checkpoint) {
  std::size_t values = checkpoint.values.size();
  if (const auto* adamw = std::get_if<model::AdamWState>(&checkpoint.optimizer)) {
    values += adamw->first.size() + adamw->second.size();
  } else {
    values += std::get<model::SgdState>(checkpoint.optimizer).velocity.size();
  }
  constexpr std::size_t rest = 4096;
  return values * sizeof(float) + rest;
}

Result<std::vector<float>> read_floats(ByteReader& reader) {
  HIPPOCRYPT_TRY(const auto count, reader.read<std::uint64_t>());
  return reader.read_list<float>(count);
}

Result<std::string> read_string(ByteReader& reader) {
  HIPPOCRYPT_TRY(const auto size, reader.read<std::uint64_t>());
  HIPPOCRYPT_TRY(const ByteView raw, reader.take(size));
  return std::string{raw.begin(), raw.end()};
}

Result<OptimizerState> read_optimizer(ByteReader& reader) {
  HIPPOCRYPT_TRY(const auto kind, reader.read<std::uint32_t>());
  if (kind == kind_sgd) {
    HIPPOCRYPT_TRY(auto velocity, read_floats(reader));
    return OptimizerState{model::SgdState{std::move(velocity)}};
  }
  if (kind != kind_adamw) {
    return Error{Errc::malformed, "unknown optimizer kind " + std::to_string(kind)};
  }
  model::AdamWState adamw;
  HIPPOCRYPT_TRY(adamw.steps, reader.read<std::uint64_t>());
  HIPPOCRYPT_TRY(adamw.first, read_floats(reader));
  HIPPOCRYPT_TRY(adamw.second, read_floats(reader));
  return OptimizerState{std::move(adamw)};
}

Result<std::vector<Setting>> read_settings(ByteReader& reader) {
  HIPPOCRYPT_TRY(const auto count, reader.read<std::uint64_t>());
  std::vector<Setting> settings;
  for (std::uint64_t i = 0; i < count; ++i) {  // each takes 16 bytes or more of what is left
    Setting setting;
    HIPPOCRYPT_TRY(setting.key, read_string(reader));
    HIPPOCRYPT_TRY(setting.value, read_string(reader));
    settings.push_back(std::move(setting));
  }
  return settings;
}

Result<Checkpoint> read_fields(ByteReader& reader, std::uint32_t version) {
  Checkpoint checkpoint;
  HIPPOCRYPT_TRY(checkpoint.settings, read_settings(reader));
  HIPPOCRYPT_TRY(checkpoint.steps_done, reader.read<std::uint64_t>());
  HIPPOCRYPT_TRY(checkpoint.loss_before, reader.read<double>());
  HIPPOCRYPT_TRY(checkpoint.seconds, reader.read<double>());
  HIPPOCRYPT_TRY(checkpoint.bytes_up, reader.read<std::uint64_t>());
  HIPPOCRYPT_TRY(checkpoint.bytes_down, reader.read<std::uint64_t>());
  HIPPOCRYPT_TRY(checkpoint.values, read_floats(reader));
  HIPPOCRYPT_TRY(checkpoint.optimizer, read_optimizer(reader));
  if (version >= 2) {
    HIPPOCRYPT_TRY(checkpoint.clip, reader.read<double>());
  }
  if (reader.left() > 0) return Error{Errc::malformed, "it has extra bytes at its end"};
  return checkpoint;
}

}  // namespace

Bytes encode(const Checkpoint& checkpoint) {
  ByteWriter writer{size_of(checkpoint)};
  writer.write(checkpoint_magic);
  writer.write(checkpoint_version);
  writer.write(std::uint64_t{checkpoint.settings.size()});
  for (const Setting& setting : checkpoint.settings) {
    write_string(writer, setting.key);
    write_string(writer, setting.value);
  }
  writer.write(checkpoint.steps_done);
  writer.write(checkpoint.loss_before);
  writer.write(checkpoint.seconds);
  writer.write(checkpoint.bytes_up);
  writer.write(checkpoint.bytes_down);
  write_floats(writer, checkpoint.values);
  write_optimizer(writer, checkpoint.optimizer);
  writer.write(checkpoint.clip);
  return with_hash(std::move(writer).take());
}

Result<Checkpoint> decode_checkpoint(ByteView bytes, const std::string& source) {
  const auto content = checked_content(bytes);
  if (!content) {
    return Error{Errc::tampered, source +
                                     ": its hash does not match its content; remove it to continue "
                                     "from the checkpoint before it"};
  }
  ByteReader reader{*content};
  const auto magic = reader.read<std::uint32_t>();
  const auto version = reader.read<std::uint32_t>();
  if (!magic || !version || *magic != checkpoint_magic) {
    return Error{Errc::malformed, source + ": this is not a training checkpoint"};
  }
  HIPPOCRYPT_TRY_VOID(check_version(source, *version, {1, checkpoint_version}));
  auto checkpoint = read_fields(reader, *version);
  if (!checkpoint) return checkpoint.error().with_detail(source + ": " + checkpoint.error().detail);
  return checkpoint;
}

}  // namespace hippocrypt::federation
