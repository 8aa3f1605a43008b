// [encryption], [server].

#include "federation/common/settings/tables.hpp"

namespace hippocrypt::federation {
namespace {

using namespace settings;

constexpr std::array scales{ScaleKind::guaranteed, ScaleKind::checked};
constexpr std::array devices{ServerDevice::cpu, ServerDevice::gpu, ServerDevice::automatic};
constexpr IntegerRule tiles{1, 1024};
constexpr IntegerRule bits_up{18, 24}, bits_down{8, 16};
/// The scalar scheme's answers take 4 KB a value.
constexpr std::uint32_t most_lwe_tokens = 64;

}  // namespace

std::uint32_t most_tile_tokens(const EncryptionConfig& config) {
  if (config.oracle == OracleKind::encrypted_lwe) return most_lwe_tokens;
  const Result<crypto::Params> params = params_of(config);
  return params ? static_cast<std::uint32_t>(params->ring_dim()) : EncryptionConfig{}.tile_tokens;
}

SettingRows settings_of(EncryptionConfig& config) {
  return {
      {"oracle", choice(config.oracle, oracle_kinds), Use::result,
       "who multiplies by the frozen matrices: the blind server (`encrypted`), or the hospital "
       "itself (`plain-int8`, `plain-fp32`). `auto` [measures and "
       "chooses](how-to/compute-backend.md). "
       "`encrypted-lwe` is a scalar scheme for comparison, "
       "thousands of times slower, with tiles of at most 64 tokens"},
      {"server_blocks", whole(config.server_blocks, {0, 4096}), Use::other,
       "`auto` only: so many of the lowest blocks go to the server, and the others stay at home",
       "(measured)"},
      {"params", Text{&config.params, {"rlwe2048", "rlwe1024", "test512"}}, Use::other,
       "`rlwe1024`: half the hints and a smaller security margin, with a warning on every run "
       "([parameters](explanation/encryption.md#parameters))"},
      {"scale", choice(config.scale, scales), Use::other,
       "`checked` sends [fewer bytes](how-to/compute-backend.md#fewer-bytes) and checks the server "
       "less "
       "well. It changes the defaults of the next four settings to 22, 14, 20 and 11"},
      {"upload_bits", whole(config.upload_bits, bits_up), Use::other,
       "bits of a ciphertext value on its way to the server "
       "([noise](reference/performance.md#noise-of-the-encryption))"},
      {"download_bits", whole(config.download_bits, bits_down), Use::other,
       "bits of a value of the answer, at least 4 fewer"},
      {"backward_upload_bits", whole(config.backward_upload_bits, bits_up), Use::other,
       "`upload_bits` of backward products", "`upload_bits`"},
      {"backward_download_bits", whole(config.backward_download_bits, bits_down), Use::other,
       "`download_bits` of backward products", "`download_bits`"},
      {"train_tiles", whole(config.train_tiles, tiles), Use::result,
       "tiles in each pass of a training step. `train_tiles` × `tile_tokens` must be at least "
       "`max_patient_tokens`"},
      {"eval_tiles", whole(config.eval_tiles, tiles), Use::result,
       "tiles in each pass of an evaluation"},
      {"tile_tokens", whole(config.tile_tokens, {1, most_tile_tokens(config)}), Use::result,
       "tokens of a tile, at most N of `params`, which is 2048 or 1024", "N of `params`"},
      {"tiles_in_flight", whole(config.tiles_in_flight, {1, 16}), Use::other,
       "requests that a hospital has under way at the same time"},
      {"exact_channels", whole(config.exact_channels, {0, 4096}), Use::result,
       "input channels of each matrix, at most a sixteenth of them, for which the hospital "
       "corrects the rounding to int8 ([why](decisions/009-exact-channels.md)); 0 turns it off. "
       "A [packed model](explanation/local-compute.md) does not use it"},
      {"pad_mib", whole(config.pad_mib, {0, 1 << 20}), Use::other,
       "MiB of encryption pads that a hospital computes ahead on a thread of its own; useful if "
       "cores are idle. They are dropped at every reconnect, but a machine that is restored from a "
       "memory snapshot uses some of them again first, which can reveal text: leave it at 0 there"},
      {"blind_head", flag(config.blind_head), Use::result,
       "the server also multiplies by the output head: less work for the hospital, more traffic"},
      {"two_trips", flag(config.two_trips), Use::other,
       "the server also offers the matrices with which `generate --site` takes [two trips a "
       "block](how-to/compute-backend.md#two-trips-a-block)"},
      {"insecure_test", flag(config.insecure_test), Use::other,
       "allow `params = \"test512\"`, which protects nothing, with a warning on every run"},
  };
}

SettingRows settings_of(ServerConfig& config) {
  return {
      {"device", choice(config.device, devices), Use::other,
       "what multiplies: the processor, a [GPU](how-to/federation.md#a-gpu-at-the-server), or "
       "(`auto`) "
       "the "
       "faster of both in a measurement at the start"},
      {"threads", whole(config.threads, {0, 4096}), Use::other,
       "threads of the blind server; 0 means all of the machine"},
      {"hint_cache", path(config.hint_cache), Use::other,
       "folder that keeps hints and masks between runs; without it, every start computes new ones",
       "(none)"},
  };
}

}  // namespace hippocrypt::federation
